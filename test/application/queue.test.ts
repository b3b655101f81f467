/** Queues on a bad day: bad items, crashes, outages, a full store, and boards that act at the same moment. */
import assert from "node:assert/strict";
import { type Item, Queue } from "../../application/recipes/all.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { LoneMember } from "../../scripts/measure/scans.ts";
import { Random } from "../../sim/random.ts";
import { cases } from "../cases.ts";
import { ClientStation, elected, isDrained, keysOf, losingAnswers, Plant, type Station } from "./plant.ts";

async function filled(values: string, count = 3) {
	const all = await elected(count);
	const queues = all.stations.map(({ cluster }) => new Queue(cluster, "q", { capacity: 100 }));
	for (const value of values) await all.plant.wait(queues[0].push(value));
	return { ...all, queues };
}

/** Lets something happen just before a board's next transaction. */
function beforeTransaction({ cluster }: Station, act: () => Promise<unknown>): void {
	const real = cluster.transaction.bind(cluster);
	cluster.transaction = (...given) => {
		cluster.transaction = real;
		return act().then(() => real(...given));
	};
}

describe("take", () => {
	it("gives a released item again at once, later with a backoff, and keeps the order", async () => {
		const { plant, queues } = await filled("ab", 1);
		let seen = "";
		void (async () => {
			for (;;) {
				const item = await queues[0].take();
				seen += item.value;
				await item.release();
			}
		})();
		await plant.advance(900);
		assert.equal(seen, "aaaa");
		await plant.advance(600_000);
		assert.equal(seen.length, 13);
		assert.doesNotMatch(seen, /b/);
	});

	it("backs off across crashes, also for calls whose timeout is shorter than the backoff", async () => {
		const { leader, plant } = await filled("a", 1);
		for (let crash = 0; crash < 7; crash++) {
			await plant.wait(new Queue(leader.cluster, "q").take());
			leader.boot();
		}
		const [queue, startMs] = [new Queue(leader.cluster, "q"), await plant.elect().then(() => plant.nowMs)];
		let item: Item | undefined;
		while (!item && plant.nowMs < startMs + 12_000)
			item = await plant.wait(queue.take({ timeoutMs: 1000 }).catch(() => undefined));
		assert.deepEqual([item?.deliveries, plant.nowMs - startMs >= 8000], [8, true]);
	});

	for (const hasLooked of [true, false])
		it(`${hasLooked ? "gives an item back once" : "keeps an item through an outage unless"} isHeld was read as false`, async () => {
			const { plant, queues } = await filled("a");
			const item = await plant.wait(queues[1].take());
			plant.passes = () => false;
			await plant.advance(20_000);
			if (hasLooked) assert.equal(item.isHeld, false);
			plant.heal();
			await plant.advance(15_000);
			assert.equal(item.isHeld, !hasLooked);
			if (hasLooked) assert.equal((await plant.wait(queues[2].take())).value, "a");
			assert.equal(await plant.wait(item.finish()), !hasLooked);
		});

	it("gives back a claim whose answer has not come by the deadline, and does not count it", async () => {
		const { plant, queues, second } = await filled("a");
		const call = assert.rejects(queues[1].take({ timeoutMs: 1000 }), { code: "TIMEOUT" });
		await losingAnswers(plant, second, () => plant.wait(call));
		assert.equal((await plant.wait(queues[2].take({ timeoutMs: 3000 }))).deliveries, 1);
	});

	it("does not give an item that was deleted just before the claim", async () => {
		const { leader, plant, queues, second } = await filled("ab");
		beforeTransaction(second, () => leader.cluster.delete(keysOf(leader, "q/")[0]));
		assert.equal((await plant.wait(queues[1].take())).value, "b");
	});

	it("does not give an item whose lease has ended before the answer to its claim came", async () => {
		const { plant, queues, second } = await filled("ab");
		const real = second.cluster.transaction.bind(second.cluster);
		second.cluster.transaction = async (...given) => {
			second.cluster.transaction = real;
			const holds = await real(...given);
			plant.isolate(second);
			await plant.sleep(8000).then(() => queues[0].take());
			plant.heal();
			return holds;
		};
		assert.equal((await plant.wait(queues[1].take())).value, "b");
	});

	it("removes the note of an item that somebody has deleted", async () => {
		const { leader, plant, queues } = await filled("ab", 1);
		await plant.wait((await plant.wait(queues[0].take())).release());
		await plant.wait(leader.cluster.delete(keysOf(leader, "q/")[0]));
		await plant.wait((await plant.wait(queues[0].take())).finish());
		assert.deepEqual(keysOf(leader, "q/"), []);
	});
});

describe("push and finish", () => {
	it("keep the items of three boards that push at once, and 100 in all", async () => {
		const { leader, plant, queues } = await filled("a");
		for (let round = 0; round < 33; round++) await plant.wait(Promise.all(queues.map((queue) => queue.push("b"))));
		assert.equal(keysOf(leader, "q/").length, 100);
	});

	it("change nothing if the item is lost just before the transaction", async () => {
		const { leader, plant, queues, second } = await filled("a");
		const item = await plant.wait(queues[1].take());
		beforeTransaction(second, () => leader.cluster.delete(keysOf(leader, "q/")[1]));
		assert.deepEqual([await plant.wait(item.finish({ add: { n: 1 } })), leader.cluster.get("n")], [false, undefined]);
	});

	it("work with the longest name and the longest value", async () => {
		const { leader, plant } = await elected(1);
		const queue = new Queue(leader.cluster, "q".repeat(45));
		await plant.wait(queue.push("x".repeat(256)));
		assert.equal(await plant.wait((await plant.wait(queue.take())).finish({ put: { a: "1", b: "2", c: "3" } })), true);
	});

	it("work with changes that fill the request, and a worker sets the longest item aside", async () => {
		const { leader, plant } = await elected(1);
		const [door, long] = ["door/requests", "q".repeat(45)].map((name) => new Queue(leader.cluster, name));
		const value = "x".repeat(256);
		await plant.wait(Promise.all([door.push("a"), long.push(value)]));
		door.work((item) => item.finish({ put: { "door/last": value } }), { tries: 1 });
		long.work(() => assert.fail(), { tries: 1 });
		await plant.advance(2000);
		assert.match(keysOf(leader, "").join(), /^balsa\/receipt\/1,door\/last,q+\/aside\/\w+$/);
	});

	for (const folder of ["q", "q/aside"])
		it(`end with NO_SPACE in a full store on flash that has 300 keys in ${folder}/`, async () => {
			const member = new LoneMember();
			const { cluster } = member;
			const [queue, value] = [new Queue(cluster, "q", { capacity: 1000 }), "x".repeat(250)];
			await member.forItems("big", 1405, (key) => cluster.put(key, value));
			await member.forItems(folder, 300, (key) => cluster.put(key, ""));
			let pushed = 0;
			await assert.rejects(async () => {
				for (; ; pushed++) await member.run(() => queue.push(value.slice(150)));
			}, /NO_SPACE/);
			assert.ok(pushed > 16, `only ${pushed} items fit`);
			const { result } = await member.run(async () => (await queue.take()).finish());
			assert.equal(result, true);
		});

	it("work with the longest name and a time to live, when a claim needs the room of a receipt", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 5 } });
		const [leader] = await plant.elect();
		const queue = new Queue(leader.cluster, "q".repeat(45));
		await plant.wait(queue.push("a", { ttlSeconds: 86_400 }));
		const [, key] = keysOf(leader, "q");
		await plant.wait(leader.cluster.put(key, `${leader.cluster.get(key)?.replace("0", "1000")},6:234567`));
		await plant.wait(leader.cluster.transaction({ put: { a: "", b: "" } }));
		assert.equal((await plant.wait(queue.take())).value, "a");
	});

	it("push items of any length into a tight store, from a client with a long prefix", async () => {
		const plant = new Plant(1, { hasKey: true, limits: { ...PROFILE_A, keys: 20 } });
		const [leader] = await plant.elect();
		const client = new ClientStation(plant, 101);
		client.remote.prefix = "site/greenhouse/north/";
		const [own, other] = [client, leader].map(({ cluster }) => new Queue(cluster, `${client.remote.prefix}q`));
		for (let length = 130; length <= 160; length++) {
			await plant.wait(own.push("x".repeat(length), { ttlSeconds: 86_400 }));
			const item = await plant.wait(other.take());
			assert.deepEqual([item.value.length, await plant.wait(item.finish())], [length, true]);
		}
	});

	it("go on in a store that others have filled since", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 4 } });
		const [{ cluster }] = await plant.elect();
		const queue = new Queue(cluster, "q");
		await plant.wait(Promise.all(["a", "b"].map(queue.push as (value: string) => unknown, queue)));
		await plant.wait(cluster.put("n", "0"));
		queue.work((item) => (item.value === "a" ? assert.fail() : item.finish({ add: { n: 1 } })));
		await plant.until(() => cluster.get("n") === "1");
	});
});

describe("an item with a time to live", () => {
	it("outlasts the death of the leader, but not a common power cut", async () => {
		const { leader, plant, queues, second, stations } = await filled("");
		for (const value of "ab") await plant.wait(queues[1].push(value, { ttlSeconds: 3600 }));
		await plant.wait(queues[1].push("c"));
		leader.isRunning = false;
		const item = await plant.wait(queues[1].take());
		assert.deepEqual([item.value, await plant.wait(item.finish())], ["a", true]);
		for (const station of stations) station.boot();
		assert.equal((await plant.wait(new Queue(second.cluster, "q").take())).value, "c");
		assert.match(second.lines.join(), /the item q\/\w+ has expired/);
	});

	it("goes to a waiting board if its holder was the leader, and dies", async () => {
		const { leader, plant, queues } = await filled("");
		await plant.wait(queues[0].push("a", { ttlSeconds: 30 }).then(() => queues[0].take()));
		await plant.advance(500);
		const waiting = queues[1].take();
		await plant.advance(500);
		leader.isRunning = false;
		assert.equal((await plant.wait(waiting)).deliveries, 2);
	});

	it("is not called expired when its work has failed", async () => {
		const { leader, plant, queues } = await filled("", 1);
		await plant.wait(queues[0].push("a", { ttlSeconds: 60 }));
		queues[0].work(() => assert.fail(), { tries: 1 });
		await plant.until(() => leader.lines.some((line) => line.endsWith("has failed its last try, and is removed")));
		assert.deepEqual(keysOf(leader, "q/"), []);
	});

	it("is not delivered if it expires while its claim is under way", async () => {
		const { plant, queues, second } = await filled("");
		await plant.wait(Promise.all([queues[0].push("a", { ttlSeconds: 2 }), queues[0].push("b")]));
		beforeTransaction(second, () => plant.sleep(2000));
		assert.equal((await plant.wait(queues[1].take())).value, "b");
	});
});

describe("a worker", () => {
	it("sets aside an item that crashes its board each time", async () => {
		const { leader, plant } = await filled("ab", 1);
		let seen = "";
		while (!seen.includes("b")) {
			const { length } = seen;
			leader.boot();
			new Queue(leader.cluster, "q").work(({ value }) => new Promise(() => (seen += value)));
			await plant.until(() => seen.length > length);
		}
		assert.deepEqual([seen, keysOf(leader, "q/aside/").length], ["aaaab", 1]);
	});

	it("goes on after work that never ends, if it has a timeout", async () => {
		const { leader, plant, queues } = await filled("ab", 1);
		queues[0].work(({ value }) => value === "b" || new Promise(() => {}), { timeoutMs: 500, tries: 1 });
		await plant.until(() => isDrained(leader));
		assert.match(leader.lines[0], /has not ended within 500 ms/);
	});

	it("makes a planned restart wait for its item", async () => {
		const { leader, plant, queues, second } = await filled("ab");
		let left: string[] | undefined;
		queues[1].work(() => {
			second.runtime.windDown(() => (left = Array.from(leader.cluster.list("q/"), ([, value]) => value)));
			return plant.sleep(7000);
		});
		await plant.until(() => left !== undefined && leader.member.store.leases.count === 0, 8000);
		assert.deepEqual(left, ["b"]);
	});

	for (let seed = 1; seed <= cases(8); seed++)
		it(`ends each item through bad items, a full store, outages and restarts (seed ${seed})`, () =>
			new BadDay(seed).run());
});

class BadDay {
	readonly plant = new Plant(3, { limits: { ...PROFILE_A, keys: 24 } });
	readonly random: Random;
	/** For each item: the time after which it must not be delivered. */
	readonly endsMs: number[] = [];
	readonly accepted: number[] = [];
	readonly refused: number[] = [];
	readonly late: number[] = [];
	/** The items in the order in which the store has finished them. */
	readonly finished = new Map<string | undefined, number>();

	constructor(seed: number) {
		this.random = new Random(seed);
	}

	async run(): Promise<void> {
		const { plant } = this;
		for (const station of plant.stations) this.boot(station);
		for (let step = 0; step < 120; step++) {
			this.act(plant.stations[this.random.below(3)]);
			await plant.advance(this.random.below(1500));
		}
		plant.heal();
		const [leader] = await plant.advance(15_000).then(() => plant.elect());
		for (const key of keysOf(leader, "fill/")) await plant.wait(leader.cluster.delete(key));
		await plant.until(() => isDrained(leader), 120_000);
		await plant.advance(1000);
		this.check(leader);
	}

	/** Each seventh item is bad. */
	boot(station: Station): void {
		station.boot();
		const { cluster } = station;
		let last = -1;
		cluster.watch("done/", (key, value) => {
			if (key === "done/a") last = Number(value);
			else this.finished.set(value, last);
		});
		new Queue(cluster, "q").work(async (item) => {
			const number = Number(item.value);
			if (this.plant.nowMs > this.endsMs[number]) this.late.push(number);
			await this.plant.sleep(this.random.below(2000));
			if (number % 7 === 0) throw new Error("a bad item");
			if (item.isHeld) await item.finish({ put: { "done/a": item.value }, add: { "done/count": 1 } });
		});
	}

	act(station: Station): void {
		const { plant, random } = this;
		const { cluster } = station;
		const quietly = (call: Promise<unknown>) => call.catch(() => {});
		const eight = () => Array.from({ length: 8 }, () => `fill/${random.below(16)}`);
		const faults = [
			() => plant.isolate(station),
			() => plant.dropAnswers(station),
			() => plant.slow(station, 200),
			() => (plant.passes = () => random.below(10) > 3),
			() => (plant.passes = () => false),
			() => this.boot(station),
			() => random.below(2) && plant.stations.map((one) => this.boot(one)),
			() => eight().map((key) => quietly(cluster.put(key, ""))),
			() => eight().map((key) => quietly(cluster.put(key, ""))),
			() => eight().map((key) => quietly(cluster.delete(key))),
			() => plant.heal(),
			() => plant.heal(),
		];
		(faults[random.below(30)] ?? (() => this.push(station)))();
	}

	push({ cluster }: Station): void {
		const options = [{}, { timeoutMs: 2000 }, { ttlSeconds: 6 }][this.random.below(3)];
		const number = this.endsMs.push(this.plant.nowMs + 1000 * (options.ttlSeconds ?? Infinity)) - 1;
		new Queue(cluster, "q").push(String(number), options as never).then(
			() => this.accepted.push(number),
			({ mayHaveHappened }) => mayHaveHappened || this.refused.push(number),
		);
	}

	check(leader: Station): void {
		const { cluster, member } = leader;
		const ended = [...this.finished.values(), ...Array.from(cluster.list("q/aside/"), ([, value]) => Number(value))];
		assert.ok(this.accepted.length > 0);
		assert.equal(this.finished.size, Number(cluster.get("done/count") ?? 0), "the test has missed a finish");
		assert.equal(new Set(ended).size, ended.length, "an item has ended twice");
		const lost = this.accepted.filter((number) => this.endsMs[number] === Infinity && !ended.includes(number));
		const unwanted = this.refused.filter((number) => ended.includes(number));
		assert.deepEqual({ lost, unwanted, late: this.late }, { lost: [], unwanted: [], late: [] });
		// At most one receipt and one lease for each board.
		const own = keysOf(leader, "").filter((key) => !/^(done|fill|q\/aside)\//.test(key));
		assert.ok(own.length <= 3 && own.every((key) => key.startsWith("balsa/receipt/")), own.join());
		assert.equal(member.store.leases.count, 3);
	}
}
