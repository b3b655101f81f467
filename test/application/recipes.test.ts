/** `list`, `ready`, and the module "balsa/recipes", with every datagram in the test's hand. */
import assert from "node:assert/strict";
import { add, Queue, share, update } from "../../application/recipes/all.ts";
import { elected, losingAnswers } from "./plant.ts";

describe("list", () => {
	it("gives the keys of a prefix in their order, without those of lead, while its loop reads other keys", async () => {
		const { leader, plant } = await elected();
		const { cluster } = leader;
		cluster.lead("a", { onStart() {}, onStop() {} });
		await plant.wait(cluster.transaction({ put: { "a/2": "y", "a/1": "ü", a0: "no", b: "z" } }));
		await plant.advance(1000);
		const seen = Array.from(cluster.list("a/"), (pair) => [...pair, cluster.get("b")]);
		assert.deepEqual(seen.flat(), ["a/1", "ü", "z", "a/2", "y", "z"]);
		assert.deepEqual([...cluster.list("b", { bytes: true })], [["b", Uint8Array.of(122)]]);
	});
});

describe("ready", () => {
	it("gives the id once the board has its copy, and rejects when the Cluster is closed", async () => {
		const { leader, plant, second } = await elected();
		await plant.wait(leader.cluster.put("a", "1"));
		plant.isolate(second);
		second.boot();
		const closed = second.cluster.ready();
		second.cluster.close();
		await assert.rejects(closed, { code: "CLOSED" });
		second.boot();
		const ready = second.cluster.ready().then((id) => [id, second.cluster.get("a")]);
		await plant.advance(15_000);
		plant.heal();
		assert.deepEqual(await plant.wait(ready), [second.id, "1"]);
	});
});

describe("update and add", () => {
	it("count once if the answer is lost and another board changes the value meanwhile", async () => {
		const { leader, plant, second } = await elected();
		await plant.wait(add(second.cluster, "n"));
		const calls = Promise.all([add(second.cluster, "n", 10), add(second.cluster, "n", 1000)]);
		await losingAnswers(plant, second, async () => assert.equal(await plant.wait(add(leader.cluster, "n", 100)), 111));
		assert.deepEqual(await plant.wait(calls), [11, 1111]);
	});

	it("wait for the end of an outage, and refuse a ninth call", async () => {
		const { plant, second } = await elected();
		plant.isolate(second);
		const calls = Promise.all(Array.from({ length: 8 }, () => add(second.cluster, "n")));
		await assert.rejects(add(second.cluster, "n"), { code: "BUSY", mayHaveHappened: false });
		await plant.advance(25_000);
		plant.heal();
		assert.equal((await plant.wait(calls))[7], 8);
	});

	it("say that the outcome is unknown if the Cluster is closed while an answer is missing", async () => {
		const { plant, second } = await elected();
		await plant.wait(add(second.cluster, "n"));
		const call = assert.rejects(add(second.cluster, "n"), { code: "OUTCOME_UNKNOWN" });
		await losingAnswers(plant, second, async () => second.cluster.close());
		await plant.wait(call);
	});

	it("delete for undefined, and change nothing if the function throws or the value is no number", async () => {
		const { leader, plant } = await elected();
		const { cluster } = leader;
		assert.equal(await plant.wait(update(cluster, "a", (value) => `${value}`)), "undefined");
		await assert.rejects(plant.wait(update(cluster, "a", () => assert.fail("mine"))), /mine/);
		await assert.rejects(plant.wait(add(cluster, "a")), /cannot be added to the counter's value "undefined"/);
		await assert.rejects(add(cluster, "a", 0.5), RangeError);
		await assert.rejects(add({} as never, "a"), /needs the Cluster/);
		assert.equal(cluster.get("a"), "undefined");
		await plant.wait(update(cluster, "a", () => undefined));
		assert.equal(cluster.get("a"), undefined);
	});
});

describe("a queue", () => {
	async function filled(...values: string[]) {
		const all = await elected();
		const queues = all.stations.map(({ cluster }) => new Queue(cluster, "q", { capacity: 3 }));
		for (const value of values) await all.plant.wait(queues[1].push(value));
		return { ...all, queues };
	}

	it("gives each item to one board, the oldest first, and refuses more than its capacity", async () => {
		const { plant, queues } = await filled("a", "b", "c");
		await assert.rejects(plant.wait(queues[0].push("d")), { code: "NO_SPACE" });
		const first = await plant.wait(queues[2].take());
		const others = await plant.wait(Promise.all([queues[0].take(), queues[1].take()]));
		assert.deepEqual([first.value, ...others.map(({ value }) => value).sort()], ["a", "b", "c"]);
		await plant.wait(first.release());
		assert.deepEqual([first.isHeld, (await plant.wait(queues[0].take({ bytes: true }))).value[0]], [false, 97]);
	});

	it("returns the item of a board that is cut off, which can then no longer finish it", async () => {
		const { leader, plant, queues, second } = await filled("a");
		const lost = await plant.wait(queues[1].take());
		plant.isolate(second);
		const again = await plant.wait(queues[0].take());
		assert.deepEqual([lost.isHeld, again.isHeld, again.value], [false, true, "a"]);
		plant.heal();
		assert.equal(await plant.wait(lost.finish({ add: { n: 1 } })), false);
		assert.equal(await plant.wait(again.finish({ add: { n: 1 }, put: { last: "a" } })), true);
		assert.equal(await plant.wait(again.finish({ add: { n: 1 } })), false);
		const { cluster } = leader;
		assert.deepEqual([cluster.get("n"), cluster.get("last"), [...cluster.list("q/")]], ["1", "a", []]);
	});

	it("pushes and finishes once although the answers are lost", async () => {
		const { leader, plant, queues, second } = await filled("a");
		const pushed = queues[1].push("b");
		await losingAnswers(plant, second);
		await plant.wait(pushed);
		const finished = (await plant.wait(queues[1].take())).finish({ add: { n: 1 } });
		await losingAnswers(plant, second);
		assert.equal(await plant.wait(finished), true);
		const { cluster } = leader;
		assert.deepEqual([cluster.get("n"), Array.from(cluster.list("q/"), ([, value]) => value)], ["1", ["b"]]);
	});

	it("ends a waiting take and gives up its lease when the Cluster is closed", async () => {
		const { leader, plant, queues, second } = await filled();
		const call = assert.rejects(queues[1].take(), { code: "CLOSED" });
		await plant.until(() => leader.member.store.leases.count === 1);
		second.cluster.close();
		await call;
		await plant.until(() => leader.member.store.leases.count === 0, 1000);
	});
});

describe("share", () => {
	it("serves boards in their order as far as the total reaches, and stops one that is cut off first", async () => {
		const { plant, stations } = await elected(5);
		const story: string[] = [];
		for (const [at, amount] of [10, 16, 16, 6].entries()) {
			const [onStart, onStop] = ["+", "-"].map((sign) => () => story.push(`${sign}${at}`));
			share(stations[at].cluster, "fuse", { total: 32, amount, onStart, onStop });
			await plant.advance(500);
		}
		assert.deepEqual(story, ["+0", "+1"]);
		plant.isolate(stations[1]);
		await plant.advance(8000);
		assert.deepEqual([story[2], story.slice(3).sort()], ["-1", ["+2", "+3"]]);
	});

	it("waits for a board that leads under the same name, and shares its lease with lead", async () => {
		const { leader, plant, second } = await elected();
		const callbacks = { onStart() {}, onStop() {} };
		const leadership = leader.cluster.lead("fuse", { ...callbacks, label: "1" });
		await plant.until(() => leadership.token > 0);
		second.cluster.lead("other", callbacks);
		const mine = share(second.cluster, "fuse", { ...callbacks, total: 5 });
		await plant.advance(2000);
		assert.deepEqual([mine.token, leader.member.store.leases.count], [0, 2]);
		leadership.close();
		await plant.until(() => mine.token > 0, 1000);
		assert.throws(() => share(second.cluster, "a", { ...callbacks, total: 5, amount: 6 }), /amount/);
	});
});
