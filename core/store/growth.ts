/**
 * Decides which commands are applied while a snapshot is written. The history must then still reach back to a certain
 * revision (snapshot-writer.ts). So this file computes how much a command adds to the history at most, before it is
 * applied. A command that may add too much waits for the next slices.
 */
import {
	COMPACT,
	COMPARE_AND_PUT,
	type CommandReader,
	DELETE,
	DELETE_RANGE,
	EXPIRE,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT,
	PUT_LEASED,
	REVOKE,
	SESSION,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../command";
import { ENTRY_COMMAND } from "../entry";
import { DONE } from "../reasons";
import { WORK_LOOK } from "../work";
import { pairBytes } from "./capacity";
import type { Contents } from "./contents";
import { NONE } from "./keys";
import { NO_LEASE } from "./leases";
import type { Range } from "./range";
import { HELD } from "./snapshot-writer";
import type { Transaction } from "./transaction";

export class Growth {
	/** The most events and bytes that the admitted commands add. */
	private events = 0;
	private bytes = 0;
	private readonly store: Contents;
	private readonly reader: CommandReader;
	private readonly transaction: Transaction;

	constructor(store: Contents, reader: CommandReader, transaction: Transaction) {
		this.store = store;
		this.reader = reader;
		this.transaction = transaction;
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
	admits(floor: number, type: number, bytes: Uint8Array, offset: number, length: number): boolean {
		if (floor === HELD || type !== ENTRY_COMMAND) return floor !== HELD;
		const { row } = this.reader;
		const operation = this.reader.read(bytes, offset, length);
		const key = row[KEY_OFFSET];
		const keyLength = row[KEY_LENGTH];
		if (operation === PUT || operation === COMPARE_AND_PUT || operation === PUT_LEASED)
			this.addKey(bytes, key, keyLength, pairBytes(keyLength, row[VALUE_LENGTH]));
		else if (operation === DELETE) {
			// A command before it may create the key. Then the history also keeps that the key did not exist.
			this.addKey(bytes, key, keyLength, pairBytes(keyLength, 0));
		} else if (operation === COMPACT) return row[NUMBER] <= floor;
		else if (operation >= DELETE_RANGE && operation <= EXPIRE) {
			// Which keys such a command changes may depend on the commands before it. They are applied first.
			if (this.events > 0) return false;
			this.addMany(operation, bytes);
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
		const { transaction } = this;
		const { everyKey, range } = this.store;
		const { row } = this.reader;
		if (operation === DELETE_RANGE) {
			range.set(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]);
			this.addRange(range, NO_LEASE);
		} else if (operation === TRANSACTION) {
			if (transaction.read(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) === DONE) transaction.measure(this, range);
		} else if (operation === REVOKE || operation === EXPIRE) {
			const lease = this.store.leases.find(row[operation === REVOKE ? NUMBER : SESSION]);
			if (lease !== NO_LEASE) this.addRange(everyKey, lease);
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
		let place = range.start(keys);
		const end = range.end(keys, place);
		keys.work.left -= ((end - place) * WORK_LOOK) >> 1;
		for (; place < end; place++) {
			const slot = keys.sorted[place];
			if (keys.versions[slot] === 0 || (lease !== NO_LEASE && keys.leases[slot] !== lease)) continue;
			this.events++;
			this.bytes += keys.pairLengths[slot];
		}
	}
}
