/** Snapshots that are written while random commands are applied. */
import assert from "node:assert/strict";
import { DELETE, PUT } from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { type Limits, PROFILE_M } from "../../../core/limits.ts";
import { storeItemBytes } from "../../../core/store/snapshot.ts";
import { Random } from "../../../sim/random.ts";
import { BalsaSubject } from "../../../sim/store/balsa-subject.ts";
import { StoreModel } from "../../../sim/store/model.ts";
import { RandomCommands } from "../../../sim/store/random-commands.ts";
import { writeInPieces } from "../../../sim/world/pieces.ts";
import { encode, Machine } from "./machine.ts";

/** Its history holds some transactions, but not all keys with long values. */
const SMALL: Limits = Object.freeze({
	...PROFILE_M,
	keyBytes: 2,
	valueBytes: 30,
	liveBytes: 400,
	historyEvents: 24,
	historyBytes: 260,
	leases: 3,
	operations: 8,
});
/** Some transactions are longer than its history. */
const TINY: Limits = Object.freeze({ ...SMALL, historyEvents: 4, historyBytes: 100 });
const LARGE: Limits = Object.freeze({ ...SMALL, historyEvents: 500, historyBytes: 10_000 });

interface Counts {
	/** Snapshots that were written, and commands that were applied meanwhile or had to wait for an item. */
	written: number;
	applied: number;
	waited: number;
}

/** Runs the commands of a seed. `writeInPieces` compares each snapshot with one that was written at once. */
function run(seed: number, limits: Limits, counts: Counts): void {
	const subject = new BalsaSubject(limits);
	const { store } = subject;
	const { keys, leases, operations } = limits;
	const model = new StoreModel("balsa", { keys, bytes: store.keys.capacity, leases, operations });
	const source = new RandomCommands(seed, model, true);
	const random = new Random(seed);
	const target = new Uint8Array(storeItemBytes(limits));
	writeInPieces(store);
	const apply = store.apply.bind(store);
	store.apply = (index, type, bytes, offset, length) => {
		for (let items = random.below(3); items > 0 && !store.isWritten; items--)
			store.writeItems(target, 0, target.length);
		let hasWaited = false;
		while (!store.isWritten && !store.admits(type, bytes, offset, length)) {
			store.writeItems(target, 0, target.length);
			hasWaited = true;
		}
		if (hasWaited) counts.waited++;
		if (!store.isWritten) counts.applied++;
		return apply(index, type, bytes, offset, length);
	};
	for (let number = 1; number <= 1000; number++) {
		if (store.isWritten && random.chance(200)) {
			store.beginWriting(new Float64Array(6));
			counts.written++;
		}
		const command = source.next();
		model.answer(command);
		subject.answer(command);
		model.compacted = store.history.compacted;
	}
}

describe("a snapshot that is written while commands are applied", () => {
	for (const [title, limits, least] of [
		["of a store with a long history", LARGE, 1000],
		["of a store that forgets soon", SMALL, 1000],
		["of a store whose history holds no transaction", TINY, 100],
	] as const)
		it(`is the same as one that was written at once, ${title}`, () => {
			const counts = { written: 0, applied: 0, waited: 0 };
			for (let seed = 1; seed <= 20; seed++) run(seed, limits, counts);
			assert.ok(counts.written > 300 && counts.applied > least && counts.waited > 100, JSON.stringify(counts));
		});

	// Seed 669718: a key was created and deleted between two slices, and the history forgot more than was expected.
	it("allows several commands before the first of them is applied", () => {
		let applied = 0;
		for (let seed = 1; seed <= 200; seed++) {
			const random = new Random(seed);
			const machine = new Machine(SMALL);
			const { store } = machine;
			const { session } = machine.register(1, 1);
			const target = new Uint8Array(storeItemBytes(SMALL));
			let sequence = 0;
			const next = () => {
				const key = `${random.below(12)}`;
				const fields = { operation: random.below(3) === 0 ? DELETE : PUT, session, sequence: ++sequence };
				return encode(fields, key, fields.operation === PUT ? "x".repeat(random.below(31)) : "");
			};
			for (let count = random.below(60); count > 0; count--) machine.apply(next());
			store.beginWriting(new Float64Array(6));
			while (!store.isWritten) {
				store.writeItems(target, 0, random.below(target.length));
				const batch: Uint8Array[] = [];
				for (
					let payload = next();
					batch.length < 6 && store.admits(ENTRY_COMMAND, payload, 0, payload.length);
					payload = next()
				)
					batch.push(payload);
				for (const payload of batch) machine.apply(payload);
				applied += batch.length;
			}
		}
		assert.ok(applied > 1000, `${applied} commands`);
	});
});
