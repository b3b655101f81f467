/** Rest times, and jobs that run without a majority. test/site has both under random faults. */
import assert from "node:assert/strict";
import type { LeadOptions } from "../../application/job/campaign.ts";
import { faultContact, share } from "../../application/recipes/all.ts";
import { withPins } from "./pins.ts";
import { elected, type Plant, type Station } from "./plant.ts";

const PIN = 4;

function pumpAt(plant: Plant, station: Station, options: Partial<LeadOptions>, restMs = 0) {
	const isOn = withPins(plant, station);
	const calls: string[] = [];
	const callbacks = {
		onStart(token: number) {
			calls.push(token ? "start" : "alone");
			output.write(1);
		},
		onStop: () => calls.push("stop"),
	};
	const job = station.cluster.lead("pump", { ...callbacks, ...options });
	const output = job.output(PIN, { restMs });
	output.write(1);
	return { station, job, output, calls, isOn: () => isOn(PIN) };
}

/** Starts a pump on each board. The first one holds the job. */
async function site(options: Partial<LeadOptions>, restMs = 0) {
	const { plant, stations } = await elected();
	const pumps: ReturnType<typeof pumpAt>[] = [];
	for (const station of [...stations].reverse()) {
		pumps.push(pumpAt(plant, station, options, restMs));
		await plant.advance(500);
	}
	return { plant, pumps, holder: pumps[0], running: () => pumps.filter(({ isOn }) => isOn()).length };
}

describe("an output with a rest time", () => {
	it("rests from the start of the job and from each stop, and writes during the rest do not prolong it", async () => {
		const { holder, plant, pumps, running } = await site({}, 10_000);
		assert.deepEqual([running(), ...pumps.map(({ output }) => output.isResting)], [0, true, false, false]);
		await plant.until(holder.isOn, 9000);
		assert.equal(holder.output.isResting, false);
		for (let step = 0; step < 10; step++) {
			holder.output.write(0);
			holder.output.write(1);
			await plant.advance(1000);
			assert.equal(running(), 0);
		}
		await plant.until(holder.isOn, 200);
		holder.job.close();
		await plant.advance(10_000);
		assert.equal(running(), 0);
		await plant.until(pumps[1].isOn, 500);
	});

	it("cannot have the pin of a fault contact, nor the other way round", async () => {
		const { job, station } = (await site({})).holder;
		assert.throws(() => faultContact(station.cluster, PIN), /pin 4 is an output of a job/);
		const contact = faultContact(station.cluster, 5);
		assert.throws(() => job.output(5), /pin 5 is a fault contact/);
		contact.close();
		job.output(5);
	});

	it("refuses another time for an open pin, and a time that is no whole number", async () => {
		const { job } = (await site({}, 1000)).holder;
		assert.throws(() => job.output(PIN), /open already with another restMs/);
		for (const restMs of [-1, 0.5, Number.NaN]) assert.throws(() => job.output(5, { restMs }), /restMs must be/);
	});
});

describe("a job with allowManyHoldersAfterMs", () => {
	const LONE = { allowManyHoldersAfterMs: 10_000 };
	const outage = (plant: Plant) => (plant.passes = () => false);

	it("runs on each board after that time, without a token, and then on one without a gap", async () => {
		const { holder, plant, pumps, running } = await site(LONE, 1000);
		outage(plant);
		await plant.advance(8900);
		assert.equal(running(), 0);
		await plant.until(() => running() === 3, 1500);
		assert.deepEqual([holder.calls, holder.job.token], [["start", "stop", "alone"], 0]);
		await plant.advance(60_000);
		plant.onStep = () => assert.ok(running() > 0);
		plant.heal();
		await plant.until(() => running() === 1, 15_000);
		await plant.advance(10_000);
		assert.equal(pumps.filter(({ isOn, job }) => isOn() && job.token > 0).length, 1);
	});

	it("waits only for the rest of its own output when it starts without a majority", async () => {
		const { holder, plant, pumps } = await site(LONE, 20_000);
		await plant.advance(25_000);
		outage(plant);
		await plant.until(() => !holder.isOn(), 4000);
		await plant.until(pumps[1].isOn, 7000);
		await plant.advance(12_000);
		assert.ok(!holder.isOn());
		await plant.until(holder.isOn, 3000);
	});

	it("leaves no gap either if the first board of the queue has died in the outage", async () => {
		const { holder, plant, running } = await site(LONE);
		outage(plant);
		holder.station.isRunning = false;
		await plant.advance(20_000);
		plant.onStep = () => assert.ok(running() > 0);
		plant.heal();
		await plant.until(() => running() === 1, 15_000);
		await plant.advance(10_000);
	});

	it("never stops its holder if the time is shorter than the lease", async () => {
		const { holder, plant } = await site({ allowManyHoldersAfterMs: 3000 });
		plant.onStep = () => assert.ok(holder.isOn());
		outage(plant);
		await plant.advance(20_000);
		assert.deepEqual([holder.calls, holder.job.token], [["start"], 0]);
	});

	it("runs beside the real holder on a board that hears the leader but does not reach it", async () => {
		const { plant, pumps, running } = await site(LONE);
		const { job, station } = pumps[1];
		plant.passes = ({ from }) => from !== station.id;
		await plant.until(() => running() === 2, 11_000);
		plant.heal();
		const isWritten = await plant.wait(station.cluster.transaction({ leading: job, put: { a: "1" } }));
		assert.deepEqual([isWritten, running()], [false, 2]);
	});

	it("runs after a boot, and at once if the program asks late in an outage", async () => {
		const { holder, plant } = await site(LONE);
		outage(plant);
		await plant.advance(15_000);
		holder.job.close();
		const again = pumpAt(plant, holder.station, LONE);
		await plant.until(again.isOn, 100);
		holder.station.boot();
		await plant.until(pumpAt(plant, holder.station, LONE).isOn, 10_100);
	});

	it("switches its outputs off while the program hangs, and lets them rest afterwards", async () => {
		const { holder, plant } = await site(LONE, 2000);
		outage(plant);
		await plant.advance(20_000);
		holder.station.isRunning = false;
		await plant.until(() => !holder.isOn(), 4100);
		holder.station.isRunning = true;
		await plant.advance(2000);
		assert.ok(!holder.isOn());
		await plant.until(holder.isOn, 200);
	});

	it("tries again with a backoff if onStart throws in the outage", async () => {
		let starts = 0;
		const { holder, plant } = await site(LONE);
		holder.job.close();
		const pump = pumpAt(plant, holder.station, { ...LONE, onStart: () => assert.ok(++starts > 3) });
		await plant.advance(500);
		outage(plant);
		await plant.until(() => starts === 1, 11_000);
		await plant.advance(6500);
		assert.equal(starts, 3);
		await plant.until(pump.isOn, 1000);
	});

	it("leaves nothing behind when it is given up a thousand times in an outage", async () => {
		const { holder, plant } = await site(LONE);
		const { cluster, runtime } = holder.station;
		outage(plant);
		await plant.advance(15_000);
		for (let round = 0, { job } = holder; round < 1000; round++) {
			job.close();
			job = cluster.lead("pump", LONE);
			await plant.advance(30);
		}
		assert.ok(runtime.activities.length <= 4, `${runtime.activities.length} activities`);
	});

	it("is refused by share", async () => {
		const { leader } = await elected();
		assert.throws(() => share(leader.cluster, "fuse", { total: 2, ...LONE }), /share refuses allowManyHoldersAfterMs/);
	});
});
