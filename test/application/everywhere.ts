/** The cases that each kind of `Cluster` runs: a member's, a client board's, and that of `connect()`. All have profile A. */
import assert from "node:assert/strict";
import type { Cluster } from "../../application/cluster.ts";
import * as recipes from "../../application/recipes/all.ts";

const { add, lastKnown, pulseCounter, Queue, share, update } = recipes;

export interface Site {
	/** The `Cluster` under test. */
	readonly own: Cluster;
	/** Another one, which has all calls. */
	readonly other: Cluster;
	/** What `own` has printed. */
	readonly lines: readonly string[];
	sleep(milliseconds: number): Promise<void>;
	/** Runs a function while `own` cannot reach a leader. */
	inOutage(act: () => Promise<void>): Promise<void>;
}

async function until({ sleep }: Site, holds: () => unknown): Promise<void> {
	for (let rounds = 0; !(await holds()); await sleep(20)) assert.ok(rounds++ < 1500, `never ${holds}`);
}

async function listed(cluster: Cluster, prefix: string): Promise<string[]> {
	await cluster.read("any");
	return Array.from(await cluster.list(prefix), ([, value]) => value);
}

const CASES = {
	async "reads, puts, deletes and transacts"({ own }) {
		await own.put("a", "grün", { timeoutMs: 20_000 });
		assert.equal(await own.transaction({ when: { a: "grün" }, put: { b: "1" } }), true);
		assert.deepEqual([await own.read("b"), await own.delete("a"), await own.read("a")], ["1", true, undefined]);
		await assert.rejects(own.read("a", { timeoutMs: 0 }), /timeoutMs must be above 0/);
	},

	async "lists and watches all keys of the program, and none of Balsa"(site) {
		const { other, own } = site;
		const seen: string[] = [];
		await other.put("meter/r202612291200", "17");
		own.watch("", (key, value) => seen.push(`${key}=${value}`));
		await until(site, () => seen.length > 0);
		await other.put("meter/w000000099999", "18");
		await other.put("shop/receipt/c7", "12.50");
		const job = own.lead("meter");
		await until(site, () => job.token);
		await add(other, "n");
		assert.deepEqual(await listed(own, ""), ["17", "18", "1", "12.50"]);
		job.close();
		await other.delete("meter/r202612291200");
		await until(site, () => seen.length >= 5);
		assert.deepEqual(seen.slice(1), [
			"meter/w000000099999=18",
			"shop/receipt/c7=12.50",
			"n=1",
			"meter/r202612291200=undefined",
		]);
	},

	async "gets a job after its holder, and loses it with its key"(site) {
		const { other, own } = site;
		const first = other.lead("job");
		await until(site, () => first.token);
		const tokens: number[] = [];
		const job = own.lead("job", { onStart: (token) => tokens.push(token), onStop: () => tokens.push(0) });
		await site.sleep(300);
		assert.equal(await own.transaction({ leading: job, put: { a: "" } }), false);
		first.close();
		await until(site, () => job.token);
		await other.delete(Reflect.get(job, "key"));
		await until(site, () => tokens.length === 3);
		assert.ok(tokens[1] === 0 && tokens[2] > tokens[0]);
	},

	async "lowers its share without losing it"(site) {
		const mine = share(site.own, "fuse", { total: 20, amount: 16, seconds: 30 });
		await until(site, () => mine.token);
		const { token } = mine;
		const theirs = share(site.other, "fuse", { total: 20, amount: 10 });
		mine.lower(11);
		await site.sleep(500);
		assert.equal(theirs.token, 0);
		mine.lower(10);
		await until(site, () => theirs.token);
		assert.equal(mine.token, token);
		assert.throws(() => mine.lower(11), /from 1 to 10/);
	},

	async "keeps an ephemeral key until it is closed"(site) {
		const { other, own } = site;
		await own.put("here", "1", { ephemeral: true });
		assert.equal(await other.delete("here"), true);
		await until(site, () => other.read("here"));
		own.close();
		await until(site, async () => !(await other.read("here")));
	},

	async "puts a value that expires"(site) {
		await site.own.put("reading", "21", { ttlSeconds: 1 });
		await site.own.put("kept", "1", { ttlSeconds: 1 });
		await site.own.put("kept", "2");
		assert.deepEqual(await listed(site.other, ""), ["2", "21"]);
		await until(site, async () => !(await site.other.read("reading")));
		assert.equal(await site.other.read("kept"), "2");
	},

	async "adds, updates and counts pulses beside another writer"({ other, own }) {
		const sums = await Promise.all([own, other, own, other, own].map((cluster) => add(cluster, "n")));
		assert.deepEqual(sums.sort(), [1, 2, 3, 4, 5]);
		const pulses = pulseCounter(own, "n");
		for (let pulse = 0; pulse < 1000; pulse++) pulses.add();
		await pulses.flush();
		assert.deepEqual([await update(own, "n", (sum) => `${sum}0`), pulses.pending], ["10050", 0]);
	},

	async "pushes in order, up to the capacity, and never an expired item"({ other, own, sleep }) {
		const queue = new Queue(own, "q", { capacity: 3 });
		await queue.push("a", { ttlSeconds: 600 });
		await queue.push("late", { ttlSeconds: 3 });
		await queue.push("b".repeat(256));
		await sleep(3000);
		await queue.push("c");
		await assert.rejects(queue.push("d"), { code: "NO_SPACE", mayHaveHappened: false });
		for (const value of "abc") assert.equal((await new Queue(other, "q").take()).value[0], value);
	},

	async "leaves room for a claim in a store that it fills"({ other, own }) {
		// Eight keys stay free, beside the spare room for jobs.
		for (let key = 0; key < 117; key += 3)
			await other.transaction({ put: Object.fromEntries([..."abc"].map((letter) => [letter + key, ""])) });
		let pushed = 0;
		await assert.rejects(async () => {
			for (; ; pushed++) await new Queue(own, "q").push("");
		}, /NO_SPACE/);
		assert.equal(pushed, 6);
		for (; pushed > 0; pushed--)
			await (await new Queue(other, "q").take({ timeoutMs: 8000 })).finish({ add: { n: 1 } });
		assert.equal(await own.read("n"), "6");
	},

	async "takes and finishes items, and claims none for a wait that has ended"({ other, own }) {
		const queue = new Queue(own, "q");
		await queue.push("first");
		await (await queue.take()).finish();
		await assert.rejects(queue.take({ timeoutMs: 200 }), { code: "TIMEOUT", mayHaveHappened: false, isPassing: true });
		const signal = { aborted: false };
		const cancelled = queue.take({ signal });
		signal.aborted = true;
		await assert.rejects(cancelled, { code: "CANCELLED" });
		const waiting = queue.take();
		for (const value of "ab") await new Queue(other, "q").push(value);
		assert.equal(await (await waiting).finish({ add: { beds: 1, litres: 20 } }), true);
		assert.deepEqual(await listed(other, ""), ["1", "20", "b"]);
		assert.equal(await (await queue.take()).finish({ put: { a: "", b: "", c: "", d: "" } }), true);
	},

	async "works, sets a bad item aside, and retries it"(site) {
		const queue = new Queue(site.own, "q");
		const seen: string[] = [];
		for (const value of ["bad", "good"]) await queue.push(value);
		queue.work(({ deliveries, value }) => assert.ok(seen.push(`${value} ${deliveries}`) > 2, "no water"), { tries: 2 });
		await until(site, async () => (await listed(site.other, "q/aside/")).length > 0);
		await until(site, async () => (await listed(site.other, "q/")).length === 1);
		assert.deepEqual(await listed(site.other, "q/aside/"), ["bad"]);
		assert.match(
			site.lines.join("\n"),
			/the worker of q has thrown .*no water.*set aside as q\/aside\/\w+, after 2 tries/s,
		);
		assert.equal(await new Queue(site.other, "q").retry(), 1);
		await until(site, async () => (await listed(site.other, "q/")).length === 0);
		assert.deepEqual(seen, ["bad 1", "bad 2", "good 1", "bad 1"]);
	},

	async "finishes its item and writes its pulses after `close`"(site) {
		const { other, own } = site;
		const queue = new Queue(own, "q");
		for (const value of "ab") await queue.push(value);
		pulseCounter(own, "n", { seconds: 3600 }).add(10);
		queue.work(async (item) => {
			own.close();
			await site.sleep(1200);
			await item.finish({ add: { n: 1 } });
		});
		await until(site, async () => (await other.read("n")) === "11");
		assert.deepEqual(await listed(other, "q/"), ["b"]);
	},

	async "ends calls at their deadlines in an outage, and does not make up for them"({ inOutage, other, own }) {
		const [queue, soon] = [new Queue(own, "q"), { timeoutMs: 300 }];
		let patient: Promise<number> | undefined;
		await inOutage(async () => {
			const first = queue.push("a", soon);
			patient = add(own, "n");
			const calls = [
				first,
				queue.push("b", { ttlSeconds: 1 }),
				add(own, "n", 10, soon),
				update(own, "n", () => "", soon),
			];
			await Promise.all(calls.map((call) => assert.rejects(call, { code: "TIMEOUT", mayHaveHappened: false })));
			await assert.rejects(own.read("n", soon), { isPassing: true });
		});
		assert.deepEqual([await patient, await listed(other, "")], [1, ["1"]]);
	},

	async "has the last known value"(site) {
		const settings = lastKnown(site.own, "s/");
		await site.other.put("s/a", "1");
		await until(site, () => settings.get("s/a") === "1");
	},
} satisfies Record<string, (site: Site) => Promise<void>>;

/**
 * Defines the tests.
 * @param run makes a new site, and runs a case there
 * @param lacks the cases that this kind of `Cluster` cannot run, each with the reason. It must refuse them by name
 */
export function runEverywhere(
	run: (test: (site: Site) => Promise<void>) => Promise<void>,
	lacks: Partial<Record<keyof typeof CASES, string>> = {},
): void {
	for (const [title, test] of Object.entries(CASES)) {
		const reason = lacks[title as keyof typeof CASES];
		if (reason === undefined) it(title, () => run(test));
		else it(`refuses "${title}", because ${reason}`, () => assert.rejects(run(test), /TypeError: .* needs a copy/));
	}
}
