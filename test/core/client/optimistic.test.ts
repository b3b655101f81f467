import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Optimistic, SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../../core/client/optimistic.ts";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import * as commands from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { DONE } from "../../../core/reasons.ts";
import { Store } from "../../../core/store/store.ts";
import { type Bounds, isWithin } from "../../../sim/store/commands.ts";
import { StoreModel } from "../../../sim/store/model.ts";
import { cases, IS_QUICK } from "../../cases.ts";
import { encode } from "../store/machine.ts";

const KEYS = ["\0", "a", "a\0", "ab", "b", "c"];

/** A change by somebody else: a put or a deletion. */
interface Change {
	readonly isPut: boolean;
	readonly key: string;
}

interface Case {
	readonly before: readonly Change[];
	/** What the transaction reads, and the key that it writes. */
	readonly keys: readonly string[];
	readonly ranges: readonly Bounds[];
	readonly written: string;
	readonly since: readonly Change[];
}

const KEY = fc.constantFrom(...KEYS);
const CHANGES = (most: number) => fc.array(fc.record({ isPut: fc.boolean(), key: KEY }), { maxLength: most });
const CASE: fc.Arbitrary<Case> = fc.record({
	before: CHANGES(8),
	keys: fc.array(KEY, { maxLength: 2 }),
	// Reads have an empty end, which means none.
	ranges: fc.array(fc.record({ key: fc.constantFrom("", ...KEYS), end: fc.constantFrom("", ...KEYS) }), {
		maxLength: 2,
	}),
	written: KEY,
	since: CHANGES(3),
});

const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text));

/** The store and its model, which take the same changes. */
class Pair {
	readonly model = new StoreModel("balsa");
	readonly store = new Store(PROFILE_M);
	readonly #session: number;
	#sequence = 0;

	constructor() {
		this.model.revision = 0;
		this.#session = this.#apply(encode({ operation: commands.REGISTER })).session;
	}

	#apply(bytes: Uint8Array) {
		assert.equal(this.store.check(bytes, 0, bytes.length), DONE);
		return this.store.apply(this.store.appliedIndex + 1, ENTRY_COMMAND, bytes, 0, bytes.length);
	}

	change({ isPut, key }: Change): void {
		const operation = isPut ? commands.PUT : commands.DELETE;
		this.#apply(encode({ operation, session: this.#session, sequence: ++this.#sequence }, bytesOf(key)));
		this.model.answer(isPut ? { kind: "put", key, value: "", lease: 0 } : { kind: "delete", key });
		assert.equal(this.store.revision, this.model.revision);
	}

	/** @returns true if the comparisons of the program held */
	transact(builder: TransactionBuilder): boolean {
		builder.finish();
		const program = builder.bytes.slice(builder.offset, builder.offset + builder.length);
		const { TRANSACTION } = commands;
		const fields = { operation: TRANSACTION, session: this.#session, sequence: ++this.#sequence };
		const reply = this.#apply(encode(fields, program));
		assert.equal(reply.reason, DONE);
		return reply.count === 1;
	}

	/** @returns what the keys of a range are or were, as text */
	seen({ key, end }: Bounds, revision?: number): string {
		const bounds = { key, end: end === "" ? "\0" : end };
		const pairs = KEYS.filter((each) => isWithin(each, bounds)).map((each) => this.model.at(each, revision));
		return JSON.stringify(pairs);
	}
}

/** Runs one transaction among changes of others. @returns whether it was applied, and whether it should have been */
function run(isolation: number, { before, keys, ranges, since, written }: Case): { holds: boolean; isRight: boolean } {
	const pair = new Pair();
	for (const change of before) pair.change(change);
	const { revision } = pair.model;
	const builder = new TransactionBuilder(600);
	const optimistic = new Optimistic(builder);
	optimistic.begin(isolation, revision);
	const modOf = (key: string) => pair.model.at(key, revision)?.mod ?? 0;
	for (const key of keys) assert.equal(optimistic.read(modOf(key), bytesOf(key), 0, key.length), DONE);
	for (const { key, end } of ranges) {
		const count = JSON.parse(pair.seen({ key, end })).filter((each: unknown) => each !== null).length;
		const [from, to] = [bytesOf(key), bytesOf(end)];
		assert.equal(optimistic.readRange(count, from, 0, from.length, to, 0, to.length), DONE);
	}
	const target = bytesOf(written);
	assert.equal(optimistic.write(modOf(written), target, 0, target.length), DONE);
	builder.put(0, target, 0, target.length, target, 0, target.length);
	for (const change of since) pair.change(change);
	const read: Bounds[] =
		isolation === SERIALIZABLE ? [...keys.map((key) => ({ key, end: `${key}\0` })), ...ranges] : [];
	const guarded = [...read, { key: written, end: `${written}\0` }];
	const isRight = guarded.every((bounds) => pair.seen(bounds, revision) === pair.seen(bounds));
	return { holds: pair.transact(builder), isRight };
}

describe("optimistic transactions", () => {
	for (const [name, isolation] of Object.entries({ SNAPSHOT_ISOLATION, SERIALIZABLE }))
		it(`${name}: are applied exactly when what they depend on is as it was`, async () => {
			const counts = { applied: 0, refused: 0 };
			await fc.assert(
				fc.property(CASE, (each) => {
					const { holds, isRight } = run(isolation, each);
					assert.equal(holds, isRight);
					counts[holds ? "applied" : "refused"]++;
				}),
				{ numRuns: cases(3000) },
			);
			assert.ok(IS_QUICK || (counts.applied > 300 && counts.refused > 300), JSON.stringify(counts));
		});

	const put = (key: string): Change => ({ isPut: true, key });
	const remove = (key: string): Change => ({ isPut: false, key });
	const read: Case = {
		before: [put("a"), put("b")],
		keys: [],
		ranges: [{ key: "a", end: "c" }],
		written: "c",
		since: [],
	};
	for (const [title, since] of Object.entries({
		"a phantom": [put("ab")],
		"a deletion": [remove("a")],
		"a deletion hidden by a phantom": [remove("a"), put("ab")],
	}))
		it(`only SERIALIZABLE notices ${title} in a range that was read`, () => {
			assert.equal(run(SERIALIZABLE, { ...read, since }).holds, false);
			assert.equal(run(SNAPSHOT_ISOLATION, { ...read, since }).holds, true);
		});

	it("a deletion of the written key is a conflict at both levels", () => {
		const since = [remove("a")];
		for (const isolation of [SNAPSHOT_ISOLATION, SERIALIZABLE])
			assert.equal(run(isolation, { ...read, ranges: [], written: "a", since }).holds, false);
	});
});
