import assert from "node:assert/strict";
import { PROFILE_F } from "../../../core/limits.ts";
import { Store } from "../../../core/store/store.ts";
import { WORK_RECORD } from "../../../core/work.ts";
import { Random } from "../../../sim/random.ts";
import { BalsaSubject } from "../../../sim/store/balsa-subject.ts";
import type { Answer, Command } from "../../../sim/store/commands.ts";
import { Machine, onFlash, storeOf } from "./machine.ts";
import { Pauses, sliced } from "./sliced.ts";

const { memtableBytes: _bytes, treeSectors: _sectors, ...shared } = PROFILE_F;
const LIMITS = Object.freeze({ ...shared, keys: 400, liveBytes: 16_000, historyEvents: 32, commandKeys: 60 });
const UNFILTERED = { keysOnly: false, countOnly: false, minMod: 0, maxMod: 0, minCreate: 0, maxCreate: 0 };
const KEYS = 500;

const keyOf = (number: number) => `${"ab"[number % 2].repeat(18)}${String(number).padStart(3, "0")}`;

/** The same commands for an arena and for a tree. */
class Both {
	readonly arena = new BalsaSubject(LIMITS, new Store(LIMITS));
	readonly tree = new BalsaSubject(LIMITS, storeOf(onFlash(LIMITS)));

	answer(command: Command): Answer {
		const answer = this.arena.answer(command);
		assert.deepEqual(this.tree.answer(command), answer);
		assert.equal(this.tree.store.stateHash(), this.arena.store.stateHash());
		return answer;
	}

	put(number: number, lease = 0): string {
		return this.answer({ kind: "put", key: keyOf(number), value: `value ${number}`, lease }).reason;
	}
}

function draw(random: Random, revision: number): Command {
	const number = random.below(KEYS);
	const bounds = { key: keyOf(number), end: random.chance(50) ? "\0" : keyOf(number + 2 * random.below(90)) };
	const lease = random.chance(200) ? random.between(1, 3) : 0;
	const kind = random.below(1000);
	if (kind < 700)
		return { kind: "put", key: bounds.key, value: "v".repeat(random.below(random.chance(30) ? 256 : 30)), lease };
	if (kind < 780) return { kind: "delete", key: bounds.key };
	if (kind < 788) return { kind: "deleteRange", ...bounds };
	if (kind < 792) return { kind: "revoke", lease: random.between(1, 3) };
	if (kind < 830) return { kind: "leaseKeys", lease: random.between(1, 3) };
	const past = random.chance(600) ? Math.max(1, revision - random.below(30)) : 0;
	return { kind: "range", ...bounds, revision: past, limit: random.below(40), ...UNFILTERED };
}

describe("core/store/lsm", () => {
	it("answers as the arena does with hundreds of keys, also after starts from its manifest or from an arena's snapshot", () => {
		const both = new Both();
		const random = new Random(1);
		const reasons = new Set<string>();
		const grant = (lease: number) => both.answer({ kind: "grant", lease, seconds: 100 });
		for (let lease = 1; lease <= 3; lease++) grant(lease);
		for (let number = 1; number <= 4000; number++) {
			if (number % 500 === 0) both.tree.store = new Machine(onFlash(LIMITS), both.tree.store).copy().store;
			if (number === 2250) {
				const machine = new Machine(onFlash(LIMITS));
				assert.ok(machine.restore(new Machine(LIMITS, both.arena.store).snapshot()));
				both.tree.store = machine.store;
			}
			const command = draw(random, both.arena.store.revision);
			reasons.add(both.answer(command).reason);
			if (command.kind === "revoke") grant(command.lease);
		}
		for (const reason of ["DONE", "COMPACTED", "TOO_MANY_OPERATIONS"]) assert.ok(reasons.has(reason), reason);
	});

	it("reaches the same state in both engines with hundreds of keys, however the slices fall", () => {
		const random = new Random(2);
		const pauses = new Pauses();
		const whole = new BalsaSubject(LIMITS, new Store(LIMITS));
		const both = new Both();
		for (const { store } of [both.arena, both.tree]) sliced(store, random, pauses);
		const answer = (command: Command) => assert.deepEqual(both.answer(command), whole.answer(command));
		for (let lease = 1; lease <= 3; lease++) answer({ kind: "grant", lease, seconds: 100 });
		for (let number = 1; number <= 3000; number++) {
			const command = draw(random, whole.store.revision);
			answer(command);
			if (command.kind === "revoke") answer({ kind: "grant", lease: command.lease, seconds: 100 });
			assert.equal(both.tree.store.stateHash(), whole.store.stateHash());
		}
		for (const [what, count] of Object.entries(pauses)) assert.ok(count > 100, `${what}: ${count} pauses`);
	});

	it("passes the tombstones at the front of a queue once, and still finds a key that is put among them", () => {
		const both = new Both();
		const { store } = both.tree;
		const name = (number: number) => `q${String(number).padStart(3, "0")}`;
		for (let number = 0; number < 400; number++) both.answer({ kind: "put", key: name(number), value: "", lease: 0 });
		const workOf = (end: number): number => {
			store.work.left = 1e9;
			assert.equal(both.answer({ kind: "deleteRange", key: "q", end: name(end) }).count, 40);
			return 1e9 - store.work.left;
		};
		const works = [40, 80, 120, 160, 200, 240, 280, 320, 360].map(workOf);
		assert.ok(works[8] < 2 * works[1], `${works}`);
		for (const number of [359, 200, 0]) {
			both.answer({ kind: "put", key: name(number), value: "again", lease: 0 });
			const { range } = both.answer({ kind: "range", key: "q", end: "r", revision: 0, limit: 1, ...UNFILTERED });
			assert.equal(range?.pairs[0].key, name(number));
		}
	});

	for (const leases of [0, 15, 16])
		it(`passes those tombstones again after a start only if its leases leave no room for their range: ${leases}`, () => {
			const both = new Both();
			const name = (number: number) => `q${String(number).padStart(3, "0")}`;
			const deleteBefore = (end: number) => both.answer({ kind: "deleteRange", key: "q", end: name(end) }).count;
			for (let lease = 1; lease <= leases; lease++) both.answer({ kind: "grant", lease, seconds: 100 });
			for (let number = 0; number < 400; number++) both.answer({ kind: "put", key: name(number), value: "", lease: 0 });
			for (let end = 40; end <= 360; end += 40) deleteBefore(end);
			both.answer({ kind: "put", key: name(300), value: "again", lease: 0 });
			both.tree.store = new Machine(onFlash(LIMITS), both.tree.store).copy().store;
			const { work } = both.tree.store;
			work.left = 1e9;
			assert.equal(deleteBefore(301), 1);
			assert.equal(1e9 - work.left > 300 * WORK_RECORD, leases === 16, `${1e9 - work.left}`);
		});

	it("refuses a deletion and a transaction whose ranges have more than `commandKeys` keys, in both engines", () => {
		const both = new Both();
		for (let number = 0; number <= 60; number++) both.put(2 * number);
		const all = { key: "a", end: "b" };
		const compare = { ...all, target: "version", relation: ">", number: 0, value: "" } as const;
		const transaction: Command = { kind: "transaction", comparisons: [compare], thens: [], elses: [] };
		assert.equal(both.answer(transaction).reason, "TOO_MANY_OPERATIONS");
		assert.equal(both.answer({ kind: "deleteRange", ...all }).reason, "TOO_MANY_OPERATIONS");
		both.answer({ kind: "delete", key: keyOf(0) });
		assert.equal(both.answer(transaction).reason, "DONE");
		assert.equal(both.answer({ kind: "deleteRange", ...all }).count, 60);
		assert.equal(both.tree.store.keys.count, 0);
	});

	it("attaches `commandKeys` keys to a lease and no more, and deletes them all with it, in both engines", () => {
		const both = new Both();
		both.answer({ kind: "grant", lease: 1, seconds: 100 });
		for (let number = 121; number > 1; number--) assert.equal(both.put(number, number % 4 < 2 ? 1 : 0), "DONE");
		assert.equal(both.put(0, 1), "NO_SPACE");
		const put = { kind: "put", key: "k", value: "", lease: 1 } as const;
		assert.equal(both.answer({ kind: "transaction", comparisons: [], thens: [put], elses: [] }).reason, "NO_SPACE");
		assert.equal(both.answer({ kind: "revoke", lease: 1 }).count, 60);
		assert.equal(both.tree.store.keys.count, 60);
	});
});
