/**
 * Computes how much a command adds at most, before it is applied. A command that may add too much waits:
 * - While a snapshot of an arena is written, the history must still reach back to a certain revision (snapshot-writer.ts).
 * - An engine on flash must have room for the command's records.
 */
import {
	ADDS,
	CHANGES_KEY,
	CHANGES_MANY_KEYS,
	COMPACT,
	type CommandReader,
	ENDS_LEASE,
	GRANT,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUTS_VALUE,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../command.ts";
import type { Limits } from "../limits.ts";
import { DONE } from "../reasons.ts";
import { WORK_LOOK } from "../work.ts";
import { pairBytes } from "./capacity.ts";
import type { Contents } from "./contents.ts";
import { NONE } from "./keys.ts";
import { NO_LEASE } from "./leases.ts";
import type { LongCommand } from "./long-command.ts";
import type { Range } from "./range.ts";
import { HELD } from "./snapshot-writer.ts";
import type { Transaction } from "./transaction.ts";

/** A store whose reader has read the command at hand. */
interface Measured extends Contents {
	readonly limits: Limits;
	readonly reader: CommandReader;
	readonly transaction: Transaction;
	readonly long: LongCommand;
}

export class Growth {
	/** The most events and bytes that the admitted commands add to the history. */
	private events = 0;
	private bytes = 0;
	private readonly store: Measured;

	constructor(store: Measured) {
		this.store = store;
	}

	/**
	 * Says whether the engine has room for the next entry, which has `length` bytes. To count the keys of a range may take
	 * several turns: it says no meanwhile.
	 */
	fitsEngine(operation: number, bytes: Uint8Array, length: number): boolean {
		const { appliedIndex, engine, limits, long, transaction } = this.store;
		const isLong = has(operation, CHANGES_MANY_KEYS);
		if (isLong && !long.count(appliedIndex + 1, operation, bytes)) return false;
		let puts = has(operation, CHANGES_KEY) ? 1 : 0;
		if (operation === TRANSACTION) puts = Math.min(transaction.operations, limits.operations);
		const pairs = computesValue(operation) ? length + limits.valueBytes : length;
		return engine.hasRoom?.(puts, puts === 0 ? 0 : pairs, isLong ? long.keys : 0) ?? true;
	}

	/** Begins again. Call it when the admitted commands have been applied. */
	clear(): void {
		this.events = 0;
		this.bytes = 0;
	}

	/**
	 * Decides whether an entry may be applied after those that were admitted since `clear`.
	 * @param floor the revision that must remain readable, or HELD
	 */
	admits(floor: number, operation: number, bytes: Uint8Array): boolean {
		if (floor === HELD || operation === 0) return floor !== HELD;
		const { limits, reader } = this.store;
		const { row } = reader;
		if (operation === COMPACT) return row[NUMBER] <= floor;
		if (has(operation, CHANGES_KEY)) {
			// A deletion counts with an empty value: a command before it may create the key, and the history keeps that too.
			let valueLength = computesValue(operation) ? limits.valueBytes : 0;
			if (has(operation, PUTS_VALUE)) valueLength = row[VALUE_LENGTH];
			this.addKey(bytes, row[KEY_OFFSET], row[KEY_LENGTH], pairBytes(row[KEY_LENGTH], valueLength));
		} else if (has(operation, CHANGES_MANY_KEYS) || operation === GRANT) {
			// Which keys or leases such a command finds may depend on the commands before it. They are applied first.
			if (this.events > 0) return false;
			if (operation !== GRANT) this.addMany(operation, bytes);
		}
		return this.outlasts(floor);
	}

	/**
	 * Says whether the state at a revision can still be read after the admitted commands. It repeats what
	 * `History.makeRoom` does, and may say no too early, but never too late.
	 * @param revision from `compacted` on
	 */
	private outlasts(revision: number): boolean {
		const { history } = this.store;
		const { capacity, count, lengths } = history;
		let room = history.usedMax - history.used;
		let gone = 0;
		for (; count - gone + this.events > capacity || room < this.bytes; gone++) {
			if (gone === count) return false;
			room += lengths[history.at(gone)];
		}
		if (gone === 0) return true;
		// The last of them may be the first of a block.
		const last = gone + history.block - 2;
		return last < count && history.revisionOf(history.at(last)) <= revision;
	}

	private addMany(operation: number, bytes: Uint8Array): void {
		const { everyKey, long, range, reader, transaction } = this.store;
		const { row } = reader;
		if (operation === TRANSACTION) {
			if (transaction.read(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) === DONE) transaction.measure(this, range);
		} else if (has(operation, ENDS_LEASE)) {
			const lease = long.leaseOf(operation);
			if (lease !== NO_LEASE) this.addRange(everyKey, lease);
		} else {
			range.set(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]);
			this.addRange(range, NO_LEASE);
		}
	}

	/** Adds the change of one key, which gets a pair of `length` bytes, or 0 if it is deleted. */
	addKey(bytes: Uint8Array, key: number, keyLength: number, length: number): void {
		const { keys } = this.store;
		const slot = keys.find(bytes, key, keyLength);
		const before = slot === NONE ? 0 : keys.pairLengths[slot];
		this.events++;
		this.bytes += Math.max(before, length);
	}

	/** Adds the deletion of all keys in a range, or only of those with a lease. */
	addRange(range: Range, lease: number): void {
		const { keys } = this.store;
		let position = range.start(keys);
		const end = range.end(keys, position);
		keys.work.left -= ((end - position) * WORK_LOOK) >> 1;
		for (; position < end; position++) {
			const slot = keys.sorted[position];
			if (keys.versions[slot] === 0 || (lease !== NO_LEASE && keys.leases[slot] !== lease)) continue;
			this.events++;
			this.bytes += keys.pairLengths[slot];
		}
	}
}

/** @returns true if a command gives its key a value that does not stand in the command */
function computesValue(operation: number): boolean {
	return has(operation, CHANGES_KEY) && has(operation, ADDS) && !has(operation, PUTS_VALUE);
}
