/** Every revision that the store says it still has, against a copy of the whole state that was kept at each revision. */
import assert from "node:assert/strict";
import {
	COMPACT,
	COMPARE_AND_PUT,
	DELETE,
	DELETE_RANGE,
	EXPIRE,
	GRANT,
	PUT,
	PUT_LEASED,
	REVOKE,
	TRANSACTION,
} from "../../../core/command.ts";
import { COMPACTED, DONE, FUTURE_REVISION } from "../../../core/reasons.ts";
import { Random } from "../../../sim/random.ts";
import { bytesOf, encode, Machine, SMALL, writeRange } from "./machine.ts";
import { program } from "./program.ts";

const KEYS = ["a", "ab", "b", "c", "key 5", "k".repeat(24), "k".repeat(40), "\0", "zz", "y", "x", "w", "v", "u", "t"];

type State = ReadonlyMap<string, string>;

/** The present state as a map from keys to all that is known of them. */
function stateOf({ store }: Machine): State {
	const state = new Map<string, string>();
	for (const key of KEYS) {
		const bytes = bytesOf(key);
		if (store.view.get(bytes, 0, bytes.length, 0)) state.set(key, describeFound(store));
	}
	return state;
}

function describeFound({ keys, view }: Machine["store"]): string {
	const { createRevision, lease, modRevision, valueLength, valueOffset, version } = view.found;
	const value = Buffer.from(keys.bytes.subarray(valueOffset, valueOffset + valueLength)).toString("latin1");
	return `${createRevision} ${modRevision} ${version} ${lease} ${value}`;
}

/** Drives a store with random commands, and keeps each state that it was in. */
class Run {
	machine = new Machine({ ...SMALL, historyEvents: 14, historyBytes: 300, leases: 3 });
	readonly states: State[] = [new Map()];
	private readonly random: Random;
	private sequence = 0;
	private readonly leases: number[] = [];

	constructor(seed: number) {
		this.random = new Random(seed);
		this.machine.register(1, 1);
	}

	private key(): string {
		return KEYS[this.random.below(KEYS.length)];
	}

	private value(): string {
		return "v".repeat(this.random.below(this.random.chance(100) ? 120 : 12));
	}

	step(): void {
		const { machine, random } = this;
		const before = machine.store.revision;
		const fields = { session: 1, sequence: ++this.sequence, number: 0 };
		const kind = random.below(100);
		const lease = this.leases[random.below(4)] ?? 2;
		if (kind < 45) machine.apply(encode({ ...fields, operation: PUT }, this.key(), this.value()));
		else if (kind < 60) machine.apply(encode({ ...fields, operation: DELETE }, this.key()));
		else if (kind < 65)
			machine.apply(encode({ ...fields, operation: COMPARE_AND_PUT, number: before }, this.key(), this.value()));
		else if (kind < 72)
			machine.apply(encode({ ...fields, operation: PUT_LEASED, number: lease }, this.key(), this.value()));
		else if (kind < 76) machine.apply(encode({ ...fields, operation: DELETE_RANGE }, this.key(), this.key()));
		else if (kind < 78) machine.apply(encode({ ...fields, operation: COMPACT, number: random.below(before + 2) }));
		else if (kind < 82) {
			const { createRevision: id } = machine.apply(encode({ ...fields, operation: GRANT, number: 10 }));
			if (id > 0) this.leases.unshift(id);
		} else if (kind < 84) machine.apply(encode({ ...fields, operation: REVOKE, number: lease }));
		else if (kind < 86) machine.apply(encode({ operation: EXPIRE, session: lease }));
		else this.transact(fields);
		const { revision } = machine.store;
		assert.ok(revision === before || revision === before + 1);
		if (revision > before) this.states.push(stateOf(machine));
	}

	private transact(fields: { session: number; sequence: number }): void {
		const puts = [this.key(), this.key(), this.key()].map((key) => ({ kind: 1, number: 0, key, second: this.value() }));
		const others = [{ kind: 2, number: 0, key: this.key(), second: this.key() }];
		const bytes = program([{ target: 1, relation: 4, number: 0, key: this.key() }], puts, others);
		const payload = encode({ ...fields, operation: TRANSACTION }, bytes);
		// The leader proposes only what passes this check.
		if (this.machine.store.check(payload, 0, payload.length) === DONE) this.machine.apply(payload);
	}

	/** Compares every revision that can be read, key by key and as a range. */
	compare(): void {
		const { store } = this.machine;
		const { view } = store;
		assert.equal(view.check(store.revision + 1, store.revision), FUTURE_REVISION);
		const { compacted } = store.history;
		if (compacted > 1) assert.equal(view.check(compacted - 1, store.revision), COMPACTED);
		const page = new Uint8Array(4000);
		for (let revision = Math.max(1, compacted); revision <= store.revision; revision++) {
			assert.equal(view.check(revision, store.revision), DONE);
			const expected = this.states[revision];
			const found = new Map<string, string>();
			for (const key of KEYS) {
				const bytes = bytesOf(key);
				if (view.get(bytes, 0, bytes.length, revision)) found.set(key, describeFound(store));
			}
			assert.deepEqual(found, expected, `revision ${revision} of ${store.revision}`);
			writeRange(store, new Uint8Array(0), new Uint8Array(0), 0, page, 0, page.length, revision);
			assert.deepEqual([view.count, view.isMore], [expected.size, false]);
		}
	}
}

describe("core/store/history", () => {
	it("gives every revision that it has not forgotten as it was, also after a snapshot", () => {
		let longest = 0;
		for (let seed = 1; seed <= 60; seed++) {
			const run = new Run(seed);
			for (let step = 0; step < 150; step++) {
				run.step();
				if (step % 10 !== 0) continue;
				run.compare();
				const { store } = run.machine;
				longest = Math.max(longest, store.revision - store.history.compacted);
				const copy = run.machine.copy();
				assert.equal(copy.store.stateHash(), store.stateHash());
				assert.deepEqual(copy.snapshot(), run.machine.snapshot());
				if (step % 20 === 0) run.machine = copy;
			}
		}
		assert.ok(longest > 10, "the history never was long");
	});
});
