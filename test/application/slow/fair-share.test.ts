/** Conditions 1 to 6 of application/recipes/fair/campaign.ts. */
import assert from "node:assert/strict";
import { ownProblems } from "../../../application/problems/own.ts";
import { type FairShareOptions, share } from "../../../application/recipes/all.ts";
import { CLIENT_ID, RECEIVER_AT, SENDER_AT } from "../../../core/wire/frame.ts";
import { RISEN_MS, SAFE, site } from "../fair-site.ts";
import type { Station } from "../plant.ts";

/** Two cars of 16 A each, of which the first is at a follower. */
async function twoCars(common: Partial<FairShareOptions> = {}) {
	const all = await site(common);
	const [first, other] = [all.plug(all.second), all.plug(all.third)];
	await all.plant.advance(3 * RISEN_MS);
	return { ...all, first, other };
}

describe("fairShare", () => {
	it("gives one, two and three cars 16, 16 and 10 A, and what one does not need to the others", async () => {
		const { leader, plant, plug, reach, second, third } = await site({ most: 16 });
		const first = plug(leader);
		await reach("16");
		plug(second);
		await reach("16,16");
		plug(third);
		await reach("10,10,10");
		first.mine.ask(6);
		await reach("6,13,13");
		first.mine.close();
		await reach("0,16,16");
		await plant.advance(1000);
		const { revision } = leader.member.store;
		await plant.advance(120_000);
		assert.equal(leader.member.store.revision, revision, "a steady site writes");
	});

	it("lets boards wait in order if the least amounts do not fit", async () => {
		const { leader, plug, reach, second, setTotal, third } = await site();
		await setTotal("15");
		const first = plug(leader, { least: 8 });
		await reach("15");
		plug(second, { least: 8 });
		await reach("15,0");
		await setTotal("15.9");
		plug(third);
		await assert.rejects(reach("9,0,6", 3000));
		first.mine.close();
		await reach("0,8,7");
	});

	it("leaves room for each safe amount, and reports a total below their sum", async () => {
		const { leader, plug, reach, second, setTotal } = await site({ safe: SAFE, most: 16 });
		plug(leader);
		plug(second);
		await reach("13,13");
		for (const [value, message] of Object.entries({
			"-3": /below the sum/,
			"12 A": /is no number, so it counts as 18/,
		})) {
			await setTotal(value);
			await reach("6,6");
			assert.match(leader.lines.join(), message);
			assert.match(JSON.stringify(ownProblems(leader.runtime, undefined)), /^\[\{"code":"SHARE_TOTAL","name":"fuse"/);
			await setTotal(" 100\n");
			await reach("13,13");
			assert.deepEqual(ownProblems(leader.runtime, undefined), []);
		}
	});

	it("raises a board only after the other has confirmed that it uses less", async () => {
		const { amounts, plant, plug, reach, second, third } = await site();
		const first = plug(second);
		await plant.advance(2 * RISEN_MS);
		first.confirms = false;
		plug(third);
		await reach("16,0");
		first.mine.confirm(17);
		await plant.advance(4000);
		assert.equal(amounts(), "16,0");
		first.mine.confirm(16);
		await reach("16,16", 500);
	});

	it("takes no confirmation from a load that may still be rising", async () => {
		const { amounts, plant, plug, reach, second, third } = await site();
		const first = plug(second);
		await reach("32");
		plug(third);
		await plant.advance(5000);
		assert.equal(amounts(), "16,0");
		await reach("16,16", 1500);
		assert.deepEqual(first.told, [32, 16]);
	});

	for (const blockedMs of [0, 1200])
		it(`keeps an early confirmation until the end of the response time, unless it is blocked: ${blockedMs} ms`, async () => {
			const { amounts, plant, plug, reach, second, third } = await site();
			const first = Object.assign(plug(second), { confirms: false });
			await reach("32");
			await plant.advance(2000);
			plug(third);
			await reach("16,0");
			first.mine.confirm(0);
			second.isRunning = false;
			await plant.advance(blockedMs);
			second.isRunning = true;
			await plant.advance(5300 - blockedMs);
			assert.equal(amounts(), "16,0");
			await plant.advance(900);
			assert.equal(first.isOn(), blockedMs === 0);
		});

	it("switches the outputs of a board off that does not confirm in time, and lets it ask again", async () => {
		const { first, leader, plant, plug, reach, second } = await twoCars();
		first.confirms = false;
		plug(leader);
		await reach("10,10,0");
		await plant.advance(5900);
		assert.ok(first.isOn());
		await plant.advance(150);
		assert.deepEqual([first.isOn(), first.told.at(-1)], [false, 0]);
		assert.match(second.lines.join(), /confirm\(\) has not/);
		await reach("10,10,10", 15_000);
	});

	it("backs off ever longer if no board confirms, and lists that as a problem", async () => {
		const { plant, plug, reach, second, third } = await site({ followSeconds: 2 });
		const cars = [Object.assign(plug(second), { confirms: false })];
		await reach("32");
		cars.push(Object.assign(plug(third), { confirms: false }));
		const codes = new Set<string>();
		for (let seconds = 0; seconds < 120; seconds++) {
			await plant.advance(1000);
			for (const { runtime } of plant.stations) for (const { code } of ownProblems(runtime, undefined)) codes.add(code);
		}
		for (const { told } of cars) assert.ok(told.filter((amount) => amount === 0).length <= 8, `${told}`);
		assert.deepEqual([...codes], ["JOB_FAILS"], cars.map(({ told }) => told).join(" / "));
	});

	it("switches the outputs off at once if onAmount throws, also on the Raft leader", async () => {
		const { leader, plant, plug, reach, second } = await site();
		let throws = false;
		const first = plug(leader, { onAmount: () => assert.ok(!throws) });
		await reach("32");
		throws = true;
		plug(second);
		await reach("0,32", 1000);
		assert.ok(!first.isOn());
		throws = false;
		await plant.advance(15_000);
		await reach("16,16");
	});

	it("does not raise to a claim that its own write may be lowering", async () => {
		const { amounts, plant, plug, reach, second, setTotal } = await site();
		plug(second);
		await plant.advance(2 * RISEN_MS);
		plant.passes = ({ bytes, from }) => from !== second.id || bytes[SENDER_AT] !== CLIENT_ID;
		await setTotal("16");
		await plant.advance(500);
		await setTotal("32");
		await plant.advance(500);
		assert.equal(amounts(), "16");
		plant.heal();
		await reach("32");
	});

	it("lowers a board that is cut off to its safe amount, and gives it the response time", async () => {
		const { amounts, first, plant, reach, second } = await twoCars({ safe: SAFE });
		plant.isolate(second);
		await reach("6,13", 4100);
		await plant.advance(6000);
		assert.equal(amounts(), "6,13");
		await reach("6,20", 2000);
		await plant.advance(60_000);
		assert.ok(first.isOn());
		plant.heal();
		await reach("13,13");
	});

	it("keeps the claim of a board that gets no answers until its load has followed", async () => {
		const { amounts, first, plant, reach, second } = await twoCars();
		first.confirms = false;
		plant.dropAnswers(second);
		await reach("0,16", 4100);
		await plant.advance(5000);
		assert.equal(amounts(), "0,16");
	});

	it("keeps the claim of a board that has restarted for the response time", async () => {
		const { other, plant, second } = await twoCars();
		second.boot();
		await plant.advance(6000);
		assert.equal(other.mine.amount, 16);
		await plant.until(() => other.mine.amount === 32, 6000);
	});

	it("opens the outputs of a board that hangs before its amount goes to another", async () => {
		const { first, other, plant, second } = await twoCars();
		second.isRunning = false;
		await plant.until(() => !first.isOn(), 10_100);
		assert.equal(other.mine.amount, 16);
	});

	it("counts an older share, and keeps a younger one waiting", async () => {
		const { leader, plant, plug, reach, second, third } = await site();
		const older = share(leader.cluster, "fuse", { total: 32, amount: 20 });
		await plant.until(() => older.token > 0);
		const car = plug(second, { most: 16 });
		await reach("12");
		const younger = share(third.cluster, "fuse", { total: 32, amount: 1 });
		older.close();
		await reach("16");
		assert.equal(younger.token, 0);
		car.mine.close();
		await plant.until(() => younger.token > 0, 7000);
	});

	it("follows a lower total within its lease, although renewals are answered and its copy stands still", async () => {
		for (const phaseMs of [0, 300, 600]) {
			const { first, plant, second, setTotal } = await twoCars();
			await plant.advance(phaseMs);
			plant.passes = ({ bytes, to }) => to !== second.id || bytes[RECEIVER_AT] === CLIENT_ID;
			await setTotal("12");
			await plant.until(() => first.mine.amount === 0, 4000);
		}
	});

	it("takes only what the claims leave if it has missed a total", async () => {
		const { first, other, plant, second, setTotal, third } = await twoCars();
		const freeze = ({ runtime }: Station) => Object.assign(runtime, { turn: () => 0 });
		const frozen = freeze(third);
		await setTotal("11");
		await plant.until(() => first.mine.amount + other.mine.amount === 27 || first.mine.amount === 0, 500);
		freeze(second);
		await setTotal("12");
		await plant.advance(300);
		Reflect.deleteProperty(frozen, "turn");
		await plant.advance(100);
		assert.ok(first.mine.amount + other.mine.amount <= 12, `${first.told} and ${other.told}`);
	});

	it("writes its claim three times a minute at most while the total changes each second", async () => {
		const { leader, plant, setTotal } = await twoCars();
		const { revision } = leader.member.store;
		for (let second = 0; second < 1000; second++) {
			await setTotal(String(12 + ((7 * second) % 20)));
			await plant.advance(1000);
		}
		const claims = leader.member.store.revision - revision - 1000;
		assert.ok(claims > 20 && claims <= 2 * (10 + plant.nowMs / 20_000), `${claims} writes`);
	});

	it("gives its safe amount to a board whose key finds no room in the store", async () => {
		const { leader, plant, plug, reach, second } = await site({ safe: SAFE });
		// As a leader of release 0.8.0, which lets the store fill to its last key.
		delete leader.member.store.keys.hasSpare;
		await assert.rejects(async () => {
			for (let at = 0; ; at++) await plant.wait(leader.cluster.put(`filler${at}`, ""));
		}, /NO_SPACE/);
		plug(second);
		await assert.rejects(reach("20", 2000));
		await reach("6");
		await plant.wait(leader.cluster.delete("filler0"));
		await reach("20");
	});

	it("refuses settings that cannot work, with the reason", async () => {
		const { leader, plug } = await site();
		const other = (leader.id % 3) + 1;
		for (const [options, message] of [
			[{ safe: { 1: 16, 2: 16, 3: 16 } }, /add up to 48/],
			[{ safe: { [leader.id]: 5 } }, /below its least amount of 6/],
			[{ safe: { [other]: 30 } }, /leave board \d only 2/],
			[{ safe: [6, 6, 6] }, /by member id/],
			[{ safe: 6 }, /by member id/],
			[{ most: 5 }, /most must be a whole number from 6 to 32/],
			[{ followSeconds: 0.5 }, /followSeconds must be/],
			[{ onAmount: undefined }, /needs the option onAmount/],
		] as const)
			assert.throws(() => plug(leader, options as never), message);
		plug(leader, { safe: SAFE });
		assert.throws(() => plug(leader, { safe: SAFE }), /only one safe amount/);
	});
});
