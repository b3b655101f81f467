/** Counters on a bad day: slow links, lost answers, and writers that end without a word. */
import assert from "node:assert/strict";
import * as recipes from "../../../application/recipes/all.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { ClientStation, elected, keysOf, losingAnswers, Plant } from "../plant.ts";

const { add, pulseCounter, Queue, update } = recipes;

describe("a board with a slow link", () => {
	for (const kind of ["member", "client"])
		it(`counts all its pulses as a ${kind}, while another board adds five times a second`, async () => {
			const plant = new Plant(3, { hasKey: true });
			const [quick, follower] = await plant.elect();
			const slow = kind === "member" ? follower : new ClientStation(plant, 101);
			await plant.wait(add(slow.cluster, "n", 0));
			plant.slow(slow, 100);
			const calls: Promise<number>[][] = [[], []];
			for (let pulse = 0; pulse < 150; pulse++) {
				calls[0].push(add(quick.cluster, "n").catch(() => 0));
				// Only eight calls may wait. A client needs more round trips for a write, and so does a board's first conflict.
				if ((kind === "member" && pulse >= 10) || pulse % 2 === 0) calls[1].push(add(slow.cluster, "n").catch(() => 0));
				await plant.advance(200);
			}
			const sums = await plant.wait(Promise.all(calls.map((own) => Promise.all(own))));
			const sorted = (numbers: number[]) => [...numbers].sort((one, other) => one - other);
			assert.deepEqual(
				sums.map((own) => own.filter((sum) => sum === 0).length),
				[0, 0],
			);
			assert.deepEqual(sums, sums.map(sorted));
			assert.ok(sorted(sums.flat()).every((sum, at) => sum === at + 1));
		});

	it("may have twelve calls of add waiting while others compete for the key, and no more", async () => {
		const { leader, plant, second } = await elected();
		plant.slow(second, 100);
		const calls = [add(second.cluster, "n", 1000)];
		while (!leader.cluster.get(`balsa/receipt/${second.id}`)?.startsWith("?")) {
			assert.ok(plant.nowMs < 30_000);
			void add(leader.cluster, "n");
			await plant.advance(100);
		}
		while (calls.length < 12) calls.push(add(second.cluster, "n", 1000));
		await assert.rejects(add(second.cluster, "n"), { code: "BUSY" });
		await assert.rejects(update(second.cluster, "m", String), { code: "BUSY" });
		assert.equal(Math.floor((await plant.wait(Promise.all(calls)))[11] / 1000), 12);
	});

	it("gets its update, its push and its finish through beside two boards that never pause", async () => {
		const { leader, plant, second, third } = await elected();
		plant.slow(third, 200);
		for (const { cluster } of [leader, second])
			void (async () => {
				for (;;) await add(cluster, "n");
			})();
		const queue = new Queue(third.cluster, "q");
		await plant.wait(update(third.cluster, "n", () => "1000000"));
		await plant.wait(queue.push("a"));
		assert.equal(await plant.wait((await plant.wait(queue.take())).finish({ add: { n: 1_000_000 } })), true);
		assert.ok(Number(leader.cluster.get("n")) > 2_000_000);
	});

	it("delays the others only once if it dies with a ticket", async () => {
		const { leader, plant, second } = await elected();
		plant.slow(second, 100);
		void add(second.cluster, "n");
		while (!leader.cluster.get(`balsa/receipt/${second.id}`)?.startsWith("?")) {
			assert.ok(plant.nowMs < 30_000);
			void add(leader.cluster, "n");
			await plant.advance(100);
		}
		second.isRunning = false;
		await plant.wait(add(leader.cluster, "n", 1, { timeoutMs: 2500 }));
		await plant.wait(add(leader.cluster, "n", 1, { timeoutMs: 200 }));
	});
});

describe("receipts", () => {
	it("of ended processes are bounded, and those of release 0.3.0 stay", async () => {
		const plant = new Plant(1, { hasKey: true });
		const [member] = await plant.elect();
		await plant.wait(member.cluster.put("receipt/c4294967297", "1x3kq9z1b2c3d4"));
		for (let run = 1; run <= 140; run++) {
			assert.equal(await plant.wait(add(new ClientStation(plant, 1_000_000 + run).cluster, "n")), run);
			plant.clients.clear();
		}
		const left = keysOf(member, "receipt/");
		assert.deepEqual([left.length, left.at(-1), member.member.store.leases.count], [33, "receipt/c4294967297", 0]);
	});

	it("of ended processes leave room in a store that is nearly full", async () => {
		const plant = new Plant(1, { hasKey: true, limits: { ...PROFILE_A, keys: 80 } });
		const [member] = await plant.elect();
		for (let key = 0; key < 54; key++) await plant.wait(member.cluster.put(`setting/${key}`, ""));
		for (let run = 1; run <= 25; run++) await plant.wait(add(new ClientStation(plant, 1_000_000 + run).cluster, "n"));
		// Six of the 80 keys are kept for jobs, and eight stay free.
		assert.equal(keysOf(member, "").length, 66);
	});

	for (const [count, kind, firstId] of [
		[20, "processes", 1_000_000],
		[40, "client boards", 101],
	] as const)
		it(`of ${count} ${kind} that add at once all stay, through a long outage and an election`, async () => {
			const plant = new Plant(3, { hasKey: true });
			const [leader] = await plant.elect();
			const clients = Array.from({ length: count }, (_, at) => new ClientStation(plant, firstId + at));
			const sums: unknown[] = [];
			const note = (outcome: unknown) => sums.push(outcome);
			for (const { cluster } of [...clients, ...clients]) add(cluster, "n").then(note, note);
			await plant.until(() => sums.length >= count / 2, 60_000);
			plant.passes = () => false;
			await plant.advance(15_000);
			plant.isolate(leader);
			await plant.until(() => sums.length === 2 * count, 120_000);
			assert.deepEqual(new Set(sums), new Set(sums.map((_, at) => at + 1)));
		});

	for (const isFirst of [true, false])
		it(`leave the outcome unknown if one is deleted during a ${isFirst ? "first" : "later"} call in doubt`, async () => {
			const { leader, plant, second } = await elected();
			if (!isFirst) await plant.wait(add(second.cluster, "n", 0));
			const call = assert.rejects(add(second.cluster, "n"), { code: "OUTCOME_UNKNOWN" });
			await losingAnswers(plant, second, () => plant.wait(leader.cluster.delete(`balsa/receipt/${second.id}`)));
			await plant.wait(call);
			assert.equal(await plant.wait(add(second.cluster, "n")), 2);
		});

	it("keep a push from happening again after its item is finished", async () => {
		const { leader, plant, second } = await elected();
		const pushed = new Queue(second.cluster, "q").push("a");
		const finished = new Queue(leader.cluster, "q").take().then((item) => item.finish());
		await losingAnswers(plant, second, () => plant.wait(finished));
		await plant.wait(pushed);
		assert.deepEqual(keysOf(leader, "q/"), []);
	});

	it("settle a write in doubt whose repetition is refused", async () => {
		const { plant, second } = await elected();
		const { cluster } = second;
		const call = add(cluster, "n");
		await losingAnswers(plant, second, async () => {
			cluster.transaction = () => cluster.put("n", "x".repeat(300)).then(() => true);
		});
		assert.equal(await plant.wait(call), 1);
	});

	it("say at a deadline that an unanswered write may have happened", async () => {
		const { plant, second } = await elected();
		const call = assert.rejects(add(second.cluster, "n", 1, { timeoutMs: 2000 }), { mayHaveHappened: true });
		await losingAnswers(plant, second, () => plant.wait(call));
		assert.equal(await plant.wait(add(second.cluster, "n")), 2);
	});
});

describe("a pulse counter", () => {
	it("has the exact sum of five boards after ten minutes, with a slow board and an outage of a minute", async () => {
		const { leader, plant, stations } = await elected(5);
		const counters = stations.map(({ cluster }) => pulseCounter(cluster, "litres", { seconds: 2 }));
		let mostPending = 0;
		for (let tenth = 0; tenth < 6000; tenth++) {
			if (tenth === 0 || tenth === 3600) plant.slow(stations[4], 200);
			if (tenth === 3000) plant.passes = () => false;
			for (const counter of counters) counter.add();
			if (tenth < 3000 || tenth > 3900) mostPending = Math.max(mostPending, ...counters.map(({ pending }) => pending));
			await plant.advance(100);
		}
		await plant.advance(10_000);
		assert.equal(leader.cluster.get("litres"), "30000");
		assert.ok(mostPending <= 100, `a board has held back ${mostPending} pulses`);
	});

	it("writes once in an interval, and not at all without pulses", async () => {
		const { leader, plant } = await elected(1);
		const counter = pulseCounter(leader.cluster, "n", { seconds: 10 });
		plant.onStep = () => counter.add();
		await plant.advance(10_000);
		const { log } = leader.member.raft;
		const { lastIndex } = log;
		await plant.advance(50_000);
		plant.onStep = () => {};
		await plant.advance(60_000);
		assert.deepEqual([log.lastIndex - lastIndex, leader.cluster.get("n")], [6, "6000"]);
	});

	it("keeps its pulses while the key is no number, reports that, and backs off", async () => {
		const { leader, plant } = await elected(1);
		await plant.wait(leader.cluster.put("n", "0.0"));
		const counter = pulseCounter(leader.cluster, "n", { seconds: 1 });
		counter.add(5);
		await assert.rejects(plant.wait(counter.flush()), RangeError);
		await plant.advance(60_000);
		assert.equal(leader.lines.filter((line) => line.startsWith("the count of n has thrown")).length, 5);
		await plant.wait(leader.cluster.put("n", "1"));
		await plant.until(() => leader.cluster.get("n") === "6");
	});
});
