/** The rules of application/record/record.ts. test/site has the record under random faults. */
import assert from "node:assert/strict";
import type { LeadOptions } from "../../../application/job/campaign.ts";
import { ownProblems } from "../../../application/problems/own.ts";
import { outputRecord, share } from "../../../application/recipes/all.ts";
import { recordOf, recordText } from "../../../application/record/value.ts";
import { fill } from "../../release/site.ts";
import { withPins } from "../pins.ts";
import { type Datagram, elected, type Station } from "../plant.ts";

const [PIN, KEY] = [4, "pump/record"];
const LONE = { allowManyHoldersAfterMs: 3000 };

/** Each step checks the rest, and that no pin which obeys the record is on while the record says "off". */
async function site(restMs = 10_000) {
	const { leader, plant, second: a, stations, third: b } = await elected();
	const pins = new Map(stations.map((station) => [station, withPins(plant, station)]));
	const isOn = (station: Station) => pins.get(station)?.(PIN) === true;
	const obeying = new Set<Station>();
	const model = { onMs: 0, starts: 0, lastOnMs: -Infinity };
	plant.onStep = () => {
		const running = stations.filter(isOn);
		if (running.length === 0) return;
		if (running.some((one) => obeying.has(one))) assert.doesNotMatch(leader.cluster.get(KEY) ?? "", /^(off|resting)/);
		const offMs = plant.nowMs - model.lastOnMs;
		if (offMs > 10) assert.ok(offMs >= restMs, `a rest of ${offMs} ms`);
		if (offMs > 10) model.starts++;
		model.onMs += 10 * running.length;
		model.lastOnMs = plant.nowMs;
	};
	async function join(station: Station, level: number, options: Partial<LeadOptions> = {}, hasRecord = true) {
		const record = outputRecord(station.cluster, KEY);
		const job = station.cluster.lead("pump", options);
		const output = job.output(PIN, { restMs, ...(hasRecord && { record }) });
		if (hasRecord && options !== LONE) obeying.add(station);
		output.write(level);
		await plant.advance(500);
		return { job, output, record, isOn: () => isOn(station) };
	}
	/** Keeps a follower's writes of the record in the network. @returns a function that lets them arrive */
	function delayWrites({ id }: Station) {
		const { passes } = plant;
		let held: Datagram[] | undefined = [];
		plant.passes = (one) =>
			held && one.from === id && Buffer.from(one.bytes).includes(" starts ") ? held.push(one) < 0 : passes(one);
		return () => {
			assert.ok(held?.length);
			leader.inbox.push(...held);
			held = undefined;
			return plant.advance(500);
		};
	}
	return { plant, leader, a, b, model, join, delayWrites, shown: outputRecord(leader.cluster, KEY) };
}

describe("the record of an output", () => {
	it("has a format that later releases must read", () => {
		const text = "resting 0000000012 starts 0000003600 s 00000000002a 00000000002f";
		const value = { state: "resting", starts: 12, seconds: 3600, holder: 42, enrolled: 47 } as const;
		assert.deepEqual([recordOf(text), recordText(value)], [value, text]);
		assert.equal(recordText({ ...value, state: "on", starts: 1e15 }).length, 64);
		for (const [state, start] of [
			["on", "on      "],
			["starting", "on     0"],
		] as const) {
			const other = start + text.slice(8);
			assert.deepEqual([recordOf(other), recordText({ ...value, state })], [{ ...value, state }, other]);
		}
	});

	it("says starting until the pin has risen, which programs read as on", async () => {
		const { a, join, leader, plant, shown } = await site(0);
		const { isOn, output } = await join(a, 0);
		const stored = () => recordOf(leader.cluster.get(KEY))?.state;
		output.write(1);
		await plant.until(() => stored() !== "off", 500);
		a.isRunning = false;
		await plant.advance(500);
		assert.deepEqual([stored(), isOn(), shown.state], ["starting", false, "on"]);
		a.isRunning = true;
		await plant.until(() => stored() === "on", 500);
		assert.ok(isOn());
	});

	it("shows each state, and no dead holder's as on", async () => {
		const { a, b, join, plant, shown } = await site();
		assert.deepEqual([shown.state, shown.hours], ["unknown", undefined]);
		const { output } = await join(a, 0);
		assert.equal(shown.state, "resting");
		await plant.until(() => shown.state === "off", 10_000);
		output.write(1);
		const other = outputRecord(b.cluster, KEY);
		await plant.advance(70_000);
		assert.deepEqual([other.state, other.hours, other.starts], ["on", 1 / 60, 1]);
		a.isRunning = false;
		await plant.until(() => shown.state === "unknown", 5500);
		await join(b, 0);
		assert.equal(shown.state, "resting");
		plant.passes = () => false;
		await plant.until(() => shown.state === "unknown", 5000);
	});

	it("lets an idle pump start right after a takeover, also past a dead waiter", async () => {
		const { a, b, join, leader, plant } = await site();
		await join(a, 0);
		await join(b, 0);
		const last = await join(leader, 1);
		await plant.advance(10_000);
		a.isRunning = false;
		await plant.advance(2000);
		b.runtime.turn = () => 0;
		await plant.until(() => last.job.token > 0);
		await plant.until(last.isOn, 200);
	});

	it("leaves the remainder of a rest, also through an empty queue", async () => {
		const { a, join, leader, plant, shown } = await site();
		const first = await join(a, 1);
		await plant.until(first.isOn);
		first.job.close();
		await plant.advance(6000);
		assert.equal(shown.state, "off");
		await plant.until((await join(leader, 1)).isOn, 4000);
	});

	it("counts each second once through lost answers, an outage and a hang", async () => {
		const { a, join, model, plant, shown } = await site(0);
		const { isOn, output } = await join(a, 1);
		for (const fault of [() => plant.dropAnswers(a), () => plant.isolate(a), () => (a.isRunning = false)]) {
			await plant.until(isOn);
			await plant.advance(20_000);
			fault();
			if (a.isRunning) output.write(0);
			await plant.advance(25_000);
			plant.heal();
			a.isRunning = true;
			output.write(1);
		}
		output.write(0);
		await plant.advance(30_000);
		assert.ok(Math.abs(3_600_000 * Number(shown.hours) - model.onMs) < 1100, `${shown.hours} h, ${model.onMs} ms`);
		assert.equal(shown.starts, 3);
	});

	it("has six writes a minute at most, for an output that switches each second", async () => {
		const { a, join, leader, model, plant, shown } = await site(0);
		const { output } = await join(a, 0);
		const before = leader.member.store.revision;
		for (let second = 1; second <= 240; second++) {
			output.write(second % 2);
			await plant.advance(1000);
		}
		assert.ok(leader.member.store.revision - before <= 12 + 6 * 4);
		await plant.advance(20_000);
		assert.deepEqual([shown.state, shown.starts, model.starts], ["off", 120, 120]);
	});

	for (const hasJob of [true, false])
		it(`says off within 30 s although its writes are limited and one is lost, ${hasJob ? "with" : "without"} a job`, async () => {
			const { a, join, leader, plant } = await site(0);
			const output = hasJob
				? (await join(a, 1)).output
				: a.cluster.output(PIN, { record: outputRecord(a.cluster, KEY) });
			const stored = () => recordOf(leader.cluster.get(KEY));
			for (let second = 0; second <= 60; second++) {
				output.write(1 - (second % 2));
				await plant.advance(1000);
			}
			await plant.until(() => stored()?.state === "on", 30_000);
			const { passes } = plant;
			let lostUntilMs = 0;
			plant.passes = (one) => {
				if (one.from !== a.id || !Buffer.from(one.bytes).includes(" starts ")) return passes(one);
				lostUntilMs ||= plant.nowMs + 6000;
				return plant.nowMs > lostUntilMs;
			};
			output.write(0);
			await plant.until(() => stored()?.state === "off", 30_000);
		});

	it("goes on in a full store, and without room the pump runs and the owner is told", async () => {
		const { a, join, leader, plant, shown } = await site(1000);
		const { isOn, output } = await join(a, 0);
		await plant.wait(fill(leader.cluster));
		output.write(1);
		await plant.until(() => shown.starts === 1, 1000);
		output.write(0);
		await plant.wait(leader.cluster.transaction({ delete: [KEY], put: { "other/thing": "x".repeat(64) } }));
		output.write(1);
		await plant.until(isOn, 1100);
		assert.deepEqual([shown.state, ownProblems(a.runtime, undefined)[0].code], ["unknown", "WRITE_REFUSED"]);
		await plant.wait(leader.cluster.delete("other/thing"));
		await plant.until(() => shown.state === "on", 32_000);
		// The record has its room again, but the store is still full.
		assert.deepEqual(
			ownProblems(a.runtime, undefined).map(({ code }) => code),
			["NO_SPACE"],
		);
	});

	it("leaves a foreign value alone, and trusts no queue position of another cluster", async () => {
		const { a, join, leader, plant } = await site(0);
		await plant.wait(leader.cluster.put(KEY, "mine"));
		const { isOn, job } = await join(a, 1);
		assert.deepEqual([isOn(), leader.cluster.get(KEY)], [true, "mine"]);
		assert.match(ownProblems(a.runtime, undefined)[0].text, /delete it/);
		await plant.wait(leader.cluster.put(KEY, "on 5 starts 9 s ffff ffff"));
		await plant.advance(500);
		assert.equal(recordOf(leader.cluster.get(KEY))?.enrolled, job.token);
	});

	it("refuses wrong arguments", async () => {
		const { a, join } = await site(0);
		const { job, record } = await join(a, 0);
		for (const key of ["pump", "/x", 4]) assert.throws(() => outputRecord(a.cluster, key as never), /with its job/);
		assert.throws(() => job.output(5, { record: {} as never }), /must come from outputRecord/);
		assert.throws(() => job.output(PIN), /open already with another record/);
		assert.throws(() => job.output(5, { record }), /a record of its own/);
		for (const other of [a.cluster.lead("fan"), share(a.cluster, "pump", { total: 2, amount: 1 })])
			assert.throws(() => other.output(6, { record }), /only an output of lead\("pump"\)/);
	});

	describe("never says off beside a high pin", () => {
		it("if it is opened while the board holds the job", async () => {
			const { a, join, plant } = await site(0);
			(await join(a, 0)).job.close();
			await plant.advance(500);
			a.boot();
			const job = a.cluster.lead("pump");
			await plant.until(() => job.token > 0);
			const record = outputRecord(a.cluster, KEY);
			const output = job.output(PIN, { record });
			plant.nowMs += 10;
			output.write(1);
			await plant.until(() => record.state === "on", 500);
			await plant.advance(100);
		});

		it("if an on or an off is late, and switching off waits for neither", async () => {
			const { a, delayWrites, join, plant } = await site(0);
			const { isOn, output } = await join(a, 0);
			for (let round = 0; round < 2; round++) {
				const release = delayWrites(a);
				for (const level of [0, 1]) {
					output.write(level);
					assert.ok(!isOn());
					await plant.advance(300);
				}
				await release();
				assert.ok(isOn());
			}
		});

		it("if its creation is late", async () => {
			const { a, delayWrites, join } = await site(0);
			const release = delayWrites(a);
			const { isOn, output } = await join(a, 0);
			output.write(1);
			assert.ok(isOn());
			await release();
		});

		it("if a waiter enrols late", async () => {
			const { a, b, delayWrites, join, plant } = await site(0);
			const { isOn, output } = await join(a, 0);
			const release = delayWrites(b);
			await join(b, 0);
			output.write(1);
			await plant.until(isOn);
			await release();
		});

		for (const hasClosed of [false, true])
			it(`if the off of a holder that has ${hasClosed ? "closed the job" : "died"} is late`, async () => {
				const { a, b, delayWrites, join, plant } = await site(0);
				const { job, output } = await join(a, 1);
				// Without an allowance, the write comes after the key has left the queue.
				for (let step = 0; step < 16 && hasClosed; step++, await plant.advance(200)) output.write(step % 2);
				const release = delayWrites(a);
				if (hasClosed) job.close();
				else output.write(0);
				await plant.advance(hasClosed ? 18_000 : 100);
				a.isRunning = false;
				delayWrites(b);
				await plant.until((await join(b, 1, {}, !hasClosed)).isOn);
				await release();
				assert.match(`${b.cluster.get(KEY)}`, /^on/);
			});
	});

	describe("shortens no rest", () => {
		for (const missed of ["a run", "a run and many writes", "a run without the record", "a run before its boot"])
			it(`at a board that has missed ${missed}`, async () => {
				const { a, b, join, leader, plant } = await site();
				(await join(b, 0)).job.close();
				const enrolled = missed === "a run" ? await join(a, 0) : undefined;
				await plant.advance(11_000);
				b.runtime.turn = () => 0;
				const other = enrolled ?? (await join(a, 0, {}, !missed.includes("without")));
				other.output.write(1);
				await plant.until(other.isOn);
				other.job.close();
				for (let at = 0; at < 40 && missed.includes("many"); at++) await plant.wait(leader.cluster.put("x", "y"));
				await plant.advance(500);
				Reflect.deleteProperty(b.runtime, "turn");
				if (missed.includes("boot")) b.boot();
				await plant.until((await join(b, 1)).isOn);
			});

		it("behind a holder without the record", async () => {
			const { a, b, join, leader, plant, shown } = await site();
			const [first, plain, last] = [await join(a, 0), await join(b, 1, {}, false), await join(leader, 1)];
			first.job.close();
			await plant.until(plain.isOn);
			assert.equal(shown.state, "unknown");
			plain.job.close();
			await plant.until(last.isOn);
		});

		it("in or behind a job with many holders, which does not wait for it", async () => {
			const { a, b, delayWrites, join, leader, plant } = await site();
			const [first, lone, last] = [await join(a, 0), await join(b, 1, LONE), await join(leader, 1)];
			await plant.advance(11_000);
			delayWrites(b);
			first.job.close();
			await assert.rejects(plant.until(lone.isOn, 10_000));
			await plant.until(lone.isOn, 1000);
			b.isRunning = false;
			await plant.until(last.isOn);
		});
	});

	it("does not crash a program that joins its job again during a planned restart, and keeps the pin off", async () => {
		const { a, join, plant } = await site(0);
		const { isOn, record } = await join(a, 1);
		await plant.until(isOn);
		a.runtime.windDown(() => {});
		a.cluster.lead("pump").output(PIN, { record }).write(1);
		await assert.rejects(plant.until(isOn, 2000));
	});

	it("adds what boards have run without a majority", async () => {
		const { a, b, join, model, plant, shown } = await site(0);
		const pumps = [await join(a, 1, LONE), await join(b, 1, LONE)];
		plant.passes = () => false;
		await plant.advance(100_000);
		for (const { output } of pumps) output.write(0);
		plant.heal();
		await plant.advance(20_000);
		assert.ok(model.onMs > 190_000 && Math.abs(3_600_000 * Number(shown.hours) - model.onMs) < 2100);
		assert.deepEqual([shown.state, shown.starts], ["off", 2]);
	});
});
