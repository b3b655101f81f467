/** Boards of the previous release and of today's code share a job, a budget, a queue, a counter and their alarms. */
import assert from "node:assert/strict";
import { LEADER } from "../../core/raft/data/role.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type { Item } from "../../host/exports/application-recipes.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory } from "./builds.ts";
import { MixedBoards } from "./mixed-boards.ts";
import type { Kit } from "./site.ts";

const IDS = [1, 2, 3, 4, 5];
const TOTAL = 32;
const TASKS = ["add", "finish", "fuse", "pump", "push"];

/** What all boards have done. */
class Ledger {
	readonly sums: number[] = [];
	/** The sum of the values of all items. */
	pushed = 0;
	readonly finished: string[] = [];
	readonly tokens: number[] = [];
}

/** The program of one boot. */
class Program {
	readonly held = { pump: 0, fuse: 0 };
	item: string | undefined;
	/** Once this is false, `isProducing` follows when no write is under way. */
	mayProduce = true;
	isProducing = true;
	readonly done = new Set<string>();
	readonly #kit: Kit;
	readonly #ledger: Ledger;

	constructor(kit: Kit, id: number, ledger: Ledger, fail: (error: unknown) => void) {
		this.#kit = kit;
		this.#ledger = ledger;
		Promise.all([
			this.#takeTurns("pump", 1),
			this.#takeTurns("fuse", 8 + 2 * id),
			this.#produce(),
			this.#work(id),
		]).catch(fail);
	}

	losePower(): void {
		this.held.pump = this.held.fuse = 0;
		this.item = undefined;
	}

	/** Holds the job or its share for a while, again and again, so that each board hands over to others. */
	async #takeTurns(name: "pump" | "fuse", amount: number): Promise<void> {
		const { cluster, delay, share } = this.#kit;
		const onStop = () => (this.held[name] = 0);
		const onStart = (token: number) => {
			this.held[name] = amount;
			this.done.add(name);
			if (name === "pump") this.#ledger.tokens.push(token);
		};
		for (const options = { onStart, onStop }; ; await delay(500)) {
			const job =
				name === "pump" ? cluster.lead(name, options) : share(cluster, name, { ...options, total: TOTAL, amount });
			while (this.held[name] === 0) await delay(100);
			await delay(1000);
			// In an outage this waits, so that the lease ends the job.
			await cluster.read("sum").catch(() => {});
			job.close();
		}
	}

	async #produce(): Promise<void> {
		const { add, cluster, delay, Queue } = this.#kit;
		for (const queue = new Queue(cluster, "work"); this.mayProduce; await delay(2000)) {
			const sum = await add(cluster, "sum");
			this.#ledger.sums.push(sum);
			await queue.push(`${sum}`);
			this.#ledger.pushed += sum;
			this.done.add("add").add("push");
		}
		this.isProducing = false;
	}

	/** Boards with an odd id have a worker, and the others take the items themselves. */
	async #work(id: number): Promise<void> {
		const queue = new this.#kit.Queue(this.#kit.cluster, "work");
		if (id % 2 === 1) queue.work((item) => this.#handle(item), { tries: 1000, countOutages: false });
		else for (;;) await this.#handle(await queue.take());
	}

	async #handle(item: Item): Promise<void> {
		this.item = item.value;
		for (let step = 0; step < 12 && item.isHeld; step++) await this.#kit.delay(100);
		this.item = undefined;
		if (!(await item.finish({ add: { finished: Number(item.value) } }))) return;
		this.#ledger.finished.push(item.value);
		this.done.add("finish");
	}
}

function assertDistinct(values: readonly unknown[], what: string): void {
	assert.equal(new Set(values).size, values.length, what);
}

function checkSafety(programs: readonly Program[]): void {
	const held = (name: "pump" | "fuse") => programs.reduce((sum, program) => sum + program.held[name], 0);
	assert.ok(held("pump") <= 1, "two boards hold the job");
	assert.ok(held("fuse") <= TOTAL, "the shares exceed the budget");
	assertDistinct(
		programs.flatMap(({ item }) => item ?? []),
		"two boards work on one item",
	);
}

async function roll(): Promise<void> {
	const ledger = new Ledger();
	const programs: Program[] = [];
	let failure: unknown;
	const boards = await MixedBoards.start(IDS.length, (kit, id) => {
		programs[id - 1] = new Program(kit, id, ledger, (error) => (failure ??= error));
	});
	boards.rule = () => {
		assert.ifError(failure);
		checkSafety(programs);
	};
	/** A power cut during `add` or `push` would leave the exact sums unknown. */
	const stopProducing = async (program: Program) => {
		program.mayProduce = false;
		await boards.until(() => !program.isProducing);
	};
	await boards.advance(10_000);

	// Board 1 returns to the release once, as after a failed trial.
	for (const id of [1, 2, 1, 3, 4, 5, 1]) {
		await stopProducing(programs[id - 1]);
		programs[id - 1].losePower();
		boards.swap(id);
		await boards.advance(1000);
		// Each build in turn loses the network while it holds the job.
		for (const isUpdated of new Set(IDS.map((each) => boards.isUpdated(each)))) {
			const holder = () =>
				IDS.find((each) => programs[each - 1].held.pump && boards.isUpdated(each) === isUpdated) ?? 0;
			await boards.until(() => holder() > 0);
			boards.cutOff = holder();
			await boards.advance(9000);
			boards.cutOff = 0;
		}
		for (const { done } of programs) done.clear();
		await boards.until(() => programs.every(({ done }) => TASKS.every((task) => done.has(task))));
	}

	for (const program of programs) await stopProducing(program);
	await boards.advance(20_000);
	const { cluster } = boards.board(1);
	assert.deepEqual([...cluster.list("work/")], []);
	assert.deepEqual([cluster.get("sum"), cluster.get("finished")], [`${ledger.sums.length}`, `${ledger.pushed}`]);
	assertDistinct(ledger.sums, "two calls of add got one sum");
	assertDistinct(ledger.finished, "an item was finished twice");
	assert.deepEqual(
		ledger.tokens,
		ledger.tokens.toSorted((one, other) => one - other),
	);
}

/** Only one board of each build has power, so each write needs both. */
async function countWithoutRouter(): Promise<void> {
	const counts = [0, 0, 0];
	const count = async ({ add, cluster, delay }: Kit, id: number) => {
		for (; ; await delay(500)) counts[id - 1] = await add(cluster, "sum");
	};
	const boards = await MixedBoards.start(3, count, { key: true, spareChannel: 6 });
	await boards.advance(10_000);
	boards.swap(1);
	await boards.advance(15_000);
	boards.board(3).cutPower();
	boards.setWifi(false);
	await boards.advance(15_000);
	const wanted = Math.max(...counts) + 20;
	await boards.until(() => Math.min(counts[0], counts[1]) > wanted);
}

/** Each leader goes on from the checkpoints that a leader of the other build has written. */
async function expire(): Promise<void> {
	const ttlSeconds = 20;
	const putMs = new Map<string, number>();
	const agesMs = new Map<string, number>();
	let [isWriting, nowMs] = [true, 0];
	const boards = await MixedBoards.start(3, async ({ cluster, delay }, id) => {
		cluster.watch("value/", (key, value) => {
			if (value === undefined && !agesMs.has(key)) agesMs.set(key, nowMs - putMs.get(key)!);
		});
		for (await delay(5000); isWriting; await delay(4000)) {
			const key = `value/${id}/${nowMs}`;
			putMs.set(key, nowMs);
			await cluster.put(key, "on", { ttlSeconds }).catch(() => {});
		}
	});
	boards.rule = () => (nowMs = boards.nowMs);
	await boards.advance(3000);
	boards.swap(1);
	await boards.advance(10_000);
	const termOf = (id: number) =>
		boards.board(id).member?.raft.role === LEADER ? boards.board(id).member!.raft.term : 0;
	const leaders = new Set<boolean>();
	for (let round = 0; round < 12; round++) {
		const [leader] = [1, 2, 3].sort((one, other) => termOf(other) - termOf(one));
		boards.cutOff = leader;
		leaders.add(boards.isUpdated(leader));
		await boards.advance(6000);
	}
	[boards.cutOff, isWriting] = [0, false];
	await boards.advance(10_000);
	await boards.until(() => [...boards.board(2).cluster.list("value/")].length === 0);
	assert.equal(leaders.size, 2, "both builds have led");
	assert.ok(agesMs.size > 20 && Math.min(...agesMs.values()) >= 1000 * ttlSeconds, `${[...agesMs]}`);
}

/** Each build posts in turn, and ends what the other one has begun. */
async function shareAlarms(): Promise<void> {
	const raised = new Map<string, number>();
	const names = ["a", "b", "küche"];
	const main = async (kit: Kit, id: number) => {
		(kit as Kit & typeof Alerts).sendAlerts(kit.cluster, { remindMinutes: 1 });
		for (; ; await kit.delay(1000))
			for (const name of names)
				kit.alarm(kit.cluster, name, raised.get(name) === id ? "on" : undefined, { site: name !== "a" });
	};
	const program = new URL("../stored/owner.program.js", import.meta.url);
	const boards = await MixedBoards.start(3, main, { program });
	const posts: string[] = [];
	for (const { chip } of [1, 2, 3].map((id) => boards.board(id)))
		chip.server.answer = ({ message, state }) => {
			if (state !== "alive") posts.push(message);
			return 200;
		};
	await boards.advance(5000);
	boards.swap(3);
	for (const [at, id] of [3, 2, 3].entries()) {
		raised.set(names[at], id);
		await boards.advance(15_000);
		boards.swap(1);
		await boards.advance(10_000);
		raised.clear();
		// The end of an alarm of the site takes about 50 s.
		await boards.advance(60_000);
		const source = names[at] === "a" ? ` (board ${id})` : "";
		assert.deepEqual(posts.splice(0), [`${names[at]}: on${source}`, `Over: ${names[at]}${source}`]);
	}
}

describe(`boards of ${LAST_RELEASE.version} and of today's code`, () =>
	inHistory([LAST_RELEASE], () => {
		it("share a job, a budget, a queue and a counter through a rolling update", roll);
		it("reach each other on the spare path", countWithoutRouter);
		it("end values after their time and never earlier, while they take turns as the leader", expire);
		it("post each other's alarms once", shareAlarms);
	}));
