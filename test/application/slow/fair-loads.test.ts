/** Conditions 9 to 11 of application/recipes/fair/campaign.ts: loads that disobey, and meters that err or die. */
import assert from "node:assert/strict";
import { ownProblems } from "../../../application/problems/own.ts";
import type { FairShareOptions } from "../../../application/recipes/all.ts";
import { RISEN_MS, SAFE, site } from "../fair-site.ts";
import type { Station } from "../plant.ts";

const codesOf = ({ runtime }: Station) => ownProblems(runtime, undefined).map(({ code }) => code);

/** Three cars of 10 A each, of which the first is at the Raft leader. */
async function threeCars(common: Partial<FairShareOptions> = {}) {
	const all = await site({ most: 16, ...common });
	const cars = [all.leader, all.second, all.third].map((station) => all.plug(station));
	await all.plant.advance(2 * RISEN_MS);
	return { ...all, cars, first: cars[0] };
}

describe("fairShare with a load that disobeys", () => {
	for (const options of [{}, { tolerance: 1 }])
		it(`cuts it off after the response time, and longer each time: ${JSON.stringify(options)}`, async () => {
			const { first, leader, plant } = await threeCars({ safe: SAFE, ...options });
			first.reads = () => (first.isOn() ? 16 : 0);
			for (const barMs of [60_000, 120_000]) {
				await plant.advance(5900);
				assert.ok(first.isOn());
				await plant.until(() => !first.isOn(), 300);
				await assert.rejects(plant.until(first.isOn, barMs));
				await plant.until(first.isOn, 3000);
				assert.deepEqual(codesOf(leader), ["LOAD_EXCEEDS"]);
			}
			assert.match(leader.lines.join(), /draws too much \(measured 16, allowed 10\)/);
			first.mine.close();
			assert.ok(!codesOf(leader).includes("LOAD_EXCEEDS"));
		});

	it("forgives rare peaks, and adds frequent ones up", async () => {
		const { first, plant } = await threeCars({ tolerance: 1 });
		first.reads = () => (plant.nowMs % 23_000 < 2000 ? 11.1 : 11);
		await assert.rejects(plant.until(() => !first.isOn(), 100_000));
		first.reads = () => (plant.nowMs % 3000 < 2000 ? 11.1 : 11);
		await plant.until(() => !first.isOn(), 11_000);
	});

	it("cuts it off in time although the program hangs", async () => {
		const { cars, plant, second } = await threeCars({ tolerance: 1 });
		cars[1].reads = () => 16;
		await plant.advance(3000);
		second.isRunning = false;
		await plant.until(() => !cars[1].isOn(), 3100);
	});

	it("cuts it off without a majority, also for a reading that is no number, and forgets that later", async () => {
		const { first, leader, plant, reach } = await threeCars({ tolerance: 1, safe: SAFE });
		plant.passes = () => false;
		await reach("6,6,6");
		await plant.advance(1000);
		first.reads = () => Number.NaN;
		await plant.until(() => !first.isOn(), 6100);
		first.reads = () => 0;
		await plant.until(first.isOn, 62_000);
		await plant.advance(590_000);
		assert.deepEqual(codesOf(leader), ["LOAD_EXCEEDS"]);
		await plant.advance(10_000);
		assert.deepEqual(codesOf(leader), []);
	});

	it("reports a load that draws although its contactor should be open", async () => {
		const { first, leader, plant, setTotal } = await threeCars({ tolerance: 1 });
		await setTotal("0");
		await plant.until(() => !first.isOn());
		first.reads = () => 10;
		await plant.advance(6500);
		assert.deepEqual(codesOf(leader), ["LOAD_EXCEEDS"]);
	});

	it("leaves it on without a tolerance, unless the total is clearly exceeded", async () => {
		const { cars, first, plant, reach } = await threeCars({ safe: SAFE });
		const staysOn = async (reading: number) => {
			first.reads = () => reading;
			await assert.rejects(plant.until(() => !first.isOn(), 8000));
		};
		for (const reading of [15, Infinity, Number.NaN]) await staysOn(reading);
		cars[2].mine.close();
		await reach("13,13,0");
		// The third board does not use the safe amount for which the others leave room.
		await staysOn(19);
	});
});

describe("fairShare with a meter that errs", () => {
	it("takes a reading for a confirmation only within the tolerance", async () => {
		const { plant, plug, reach, second, third } = await site({ tolerance: 0.6 });
		const first = plug(second);
		await plant.advance(2 * RISEN_MS);
		first.reads = () => 16.7;
		plug(third);
		await assert.rejects(reach("16,16", 3000));
		first.reads = () => 16.6;
		await reach("16,16", 500);
	});

	it("takes no confirmation from a load whose rest has just ended", async () => {
		const { plant, plug, reach, second, third } = await site();
		const resting = plug(second).mine.output(5, { restMs: 10_000 });
		await reach("32");
		await plant.until(() => !resting.isResting);
		plug(third);
		await assert.rejects(reach("16,16", 5000));
		await reach("16,16", 1500);
	});

	it("does not blame a slow load whose meter has confirmed too early by reading low", async () => {
		const { plant, plug, second } = await site({ tolerance: 0.8, most: 16 });
		const car = plug(second);
		await plant.advance(2 * RISEN_MS);
		for (const from of [16, 15, 14]) {
			car.mine.ask(from - 1);
			for (const [reading, forMs] of [
				[0.96 * from, 100],
				[1.04 * from, 4000],
				[from - 1, 3000],
			]) {
				car.reads = () => reading;
				await plant.advance(forMs);
			}
		}
		assert.deepEqual(car.told, [16, 15, 14, 13]);
	});
});

describe("fairShare with a meter that dies", () => {
	const OPTIONS = { safe: SAFE, maxAgeMs: 20_000 };

	for (const options of [{}, { ttlSeconds: 10 }])
		it(`gives the safe amounts until the total is written again: ${JSON.stringify(options)}`, async () => {
			const { amounts, cars, leader, plant, reach, setTotal } = await threeCars(OPTIONS);
			assert.deepEqual([amounts(), codesOf(leader)], ["6,6,6", []]);
			await plant.wait(leader.cluster.put("fuse/total", "24", options));
			await plant.advance(9000);
			assert.equal(amounts(), "8,8,8");
			await reach("6,6,6", 11_000);
			await plant.advance(10_000);
			assert.deepEqual(codesOf(leader), ["STALE_TOTAL"]);
			await setTotal("24");
			await reach("8,8,8");
			assert.deepEqual([codesOf(leader), ...cars.map(({ told }) => `${told}`)], [[], ...cars.map(() => "6,8,6,8")]);
		});

	it("does not take an old total for new after a power cut of the site", async () => {
		const { plant, plug, setTotal } = await threeCars(OPTIONS);
		await setTotal("32");
		for (const station of plant.stations) station.boot();
		const { told } = plug(plant.stations[0]);
		await plant.advance(21_000);
		assert.deepEqual([told, codesOf(plant.stations[0])], [[6], ["STALE_TOTAL"]]);
	});
});
