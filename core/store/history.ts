/**
 * What keys were before each change: the latest events, in the order of their revisions. With the live keys it gives
 * the value of any key at any revision from `compacted` on, and both values of each event. So nothing is stored twice.
 *
 *   revision   │ 7 forgotten │ 8        │ 9        │ 9        │ 10       │
 *   key        │             │ a        │ b        │ c        │ a        │     a at revision 9: what it was before 10
 *   before it  │             │ a's pair │ b's pair │ did not  │ a's pair │     new value of event 8: the same
 *              └ compacted                           exist
 *
 * The pairs lie in a ring at the end of the keys' bytes. No pair straddles the ring's end. When a new event needs room,
 * the oldest revisions are forgotten, each as a whole. Only the log decides when, so all replicas have the same history.
 */

import { assert } from "../assert";
import { stringHeaderBytes } from "../byte-string";
import { copy, exchange } from "../bytes";
import type { Limits } from "../limits";
import type { Reply } from "../reply";
import { WORK_ITEM, WORK_LOOK } from "../work";
import type { Bookmark } from "./bookmark";
import { arenaBytes, pairBytes } from "./capacity";
import { type Keys, keyBytes, NO_VALUE, NONE, VERSION_MAX } from "./keys";
import { NO_LEASE } from "./leases";
import type { Range } from "./range";

/** Columns of an event's numbers, as in a snapshot. All but the revision are 0 if the key did not exist before. */
export const EVENT_CREATE = 1;
export const EVENT_MOD = 2;
export const EVENT_VERSION = 3;
export const EVENT_LEASE = 4;
export const EVENT_INTEGERS = 5;

/** Hears what the history loses, and so knows which watches miss nothing (core/replica/kv/watches.ts). */
export interface HistoryReader {
	/** The events up to a revision are about to be forgotten. */
	forgets(revision: number): void;
	/** The change of the key of the pair at `bytes[pair]` is not kept, because its revision is too large. */
	omits(revision: number, bytes: Uint8Array, pair: number): void;
	/** A snapshot has taken the place of the events up to its revision. */
	skips(revision: number): void;
}

export class History {
	// XS finds a field by walking the object's fields in order, so the fields that every put uses stand first.

	protected readonly keys: Keys;
	/** Events in use, from `first` on, modulo the capacity. */
	count = 0;
	first = 0;
	readonly capacity: number;
	/** Events that are forgotten at once. */
	readonly block: number;
	/** Bytes of all pairs, and their limit. */
	used = 0;
	readonly usedMax: number;
	/** The oldest revision at which the state can still be read. Events up to it are forgotten. */
	compacted = 0;
	/** Where the next pair goes, the ring's first byte and the one after its last. */
	private end: number;
	private readonly ringStart: number;
	private readonly ringEnd: number;
	/** By event: its revision, and the numbers of the key before it, in EVENT_INTEGERS columns. */
	readonly numbers: Float64Array;
	/** The same memory as `numbers`, for `writeIntegers` of core/bytes. */
	readonly row: DataView;
	/** By event: the key's slot, and where its pair before the event begins and how long it is. */
	readonly slots: Uint16Array;
	readonly starts: Uint16Array | Uint32Array;
	readonly lengths: Uint16Array;
	/** No key was deleted after this revision. It may differ between replicas, and no command depends on it. */
	deletedAt = 0;
	reader: HistoryReader | null = null;

	constructor(keys: Keys, limits: Limits) {
		const events = limits.historyEvents;
		assert(events >= 2 && events < NONE, "events of the history out of range");
		assert(limits.historyBytes >= pairBytes(limits.keyBytes, limits.valueBytes), "the history does not hold a pair");
		this.keys = keys;
		this.capacity = events;
		this.block = Math.ceil(events / 16);
		this.usedMax = limits.historyBytes;
		this.ringStart = arenaBytes(limits);
		this.ringEnd = keys.bytes.length;
		this.end = this.ringStart;
		this.numbers = new Float64Array(events * EVENT_INTEGERS);
		this.row = new DataView(this.numbers.buffer);
		this.slots = new Uint16Array(events);
		this.starts = this.ringEnd <= 0x10000 ? new Uint16Array(events) : new Uint32Array(events);
		this.lengths = new Uint16Array(events);
	}

	clear(): void {
		this.compacted = 0;
		this.count = 0;
		this.first = 0;
		this.used = 0;
		this.end = this.ringStart;
	}

	/**
	 * Gives a live key another value, and describes the key in `reply`. The caller has checked that there is room.
	 * @param lease place of the key's lease, or NO_LEASE
	 * @param pair offset in `bytes` of the pair, which is `length` bytes long and has the same key
	 */
	replace(
		slot: number,
		revision: number,
		lease: number,
		bytes: Uint8Array,
		pair: number,
		length: number,
		reply: Reply,
	): void {
		// This function is long on purpose: every put runs it, and on an interpreter each call would cost time.
		const { keys } = this;
		const before = keys.pairLengths[slot];
		const version = keys.versions[slot];
		const createRevision = keys.createRevisions[slot];
		const leaseBefore = keys.leases[slot];
		if (this.count === this.capacity || this.used + before > this.usedMax) this.makeRoom(revision, before);
		if (this.compacted < revision) {
			let event = this.first + this.count;
			if (event >= this.capacity) event -= this.capacity;
			const start = this.end + before > this.ringEnd ? this.ringStart : this.end;
			const { numbers } = this;
			const row = event * EVENT_INTEGERS;
			numbers[row] = revision;
			numbers[row + EVENT_CREATE] = createRevision;
			numbers[row + EVENT_MOD] = keys.modRevisions[slot];
			numbers[row + EVENT_VERSION] = version;
			numbers[row + EVENT_LEASE] = leaseBefore === NO_LEASE ? 0 : keys.leaseIds[leaseBefore];
			this.slots[event] = slot;
			this.starts[event] = start;
			this.lengths[event] = before;
			this.count++;
			this.used += before;
			this.end = start + before;
			if (length === before) exchange(keys.bytes, start, keys.offsets[slot], bytes, pair, length);
			else copy(keys.bytes, start, keys.bytes, keys.offsets[slot], before);
		} else {
			this.reader?.omits(revision, bytes, pair);
			if (length === before) copy(keys.bytes, keys.offsets[slot], bytes, pair, length);
		}
		if (length !== before) {
			keys.resize(slot, length);
			copy(keys.bytes, keys.offsets[slot], bytes, pair, length);
		}
		// A key written 100 times a second reaches this limit in 16 months. That must not stop the cluster.
		const next = version < VERSION_MAX ? version + 1 : version;
		keys.versions[slot] = next;
		keys.modRevisions[slot] = revision;
		if (lease !== leaseBefore) keys.leases[slot] = lease;
		reply.createRevision = createRevision;
		reply.modRevision = revision;
		reply.version = next;
	}

	/**
	 * Creates a key that is not live, and describes it in `reply`. The caller has checked that there is room.
	 * @param lease place of the key's lease, or NO_LEASE
	 * @param pair offset in `bytes` of the pair, which is `length` bytes long and begins with the key
	 */
	create(
		revision: number,
		lease: number,
		bytes: Uint8Array,
		pair: number,
		keyLength: number,
		length: number,
		reply: Reply,
	): void {
		const { keys } = this;
		const isKept = this.makeRoom(revision, length);
		// Look for the slot of a deleted key only now, because making room may have freed it.
		const found = keys.find(bytes, pair + stringHeaderBytes(keyLength), keyLength);
		const slot = keys.create(found, revision, lease, bytes, pair, keyLength, length);
		if (isKept) this.keepNothing(slot, revision);
		else this.reader?.omits(revision, bytes, pair);
		reply.createRevision = revision;
		reply.modRevision = revision;
		reply.version = 1;
	}

	/** Creates a key or gives it another value. The parameters are as for `create`. */
	put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void {
		const { keys } = this;
		const keyLength = keyBytes(bytes, pair);
		const slot = keys.find(bytes, pair + stringHeaderBytes(keyLength), keyLength);
		if (slot !== NONE && keys.versions[slot] > 0) this.replace(slot, revision, lease, bytes, pair, length, reply);
		else this.create(revision, lease, bytes, pair, keyLength, length, reply);
	}

	/** Deletes a live key. */
	remove(slot: number, revision: number): void {
		const { keys } = this;
		const length = keys.pairLengths[slot];
		this.deletedAt = revision;
		if (this.makeRoom(revision, length)) {
			this.keep(slot, revision);
			keys.bury(slot, revision, this.end - length);
			return;
		}
		// Mark: a transaction deletes more than the history holds
		this.reader?.omits(revision, keys.bytes, keys.offsets[slot]);
		keys.bury(slot, revision, keys.offsets[slot]);
		keys.forget(slot);
	}

	/**
	 * Deletes the live keys of a range, in their order.
	 * @param lease the place of a lease, to delete only its keys; NO_LEASE for all
	 * @param bookmark is set if the turn's work is spent before the end, and the next call begins there
	 * @returns how many keys were deleted
	 */
	removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number {
		const { keys } = this;
		bookmark.resume(range);
		let place = range.start(keys);
		let removed = 0;
		for (let end = range.end(keys, place); place < end; ) {
			const slot = keys.sorted[place];
			if (keys.versions[slot] === 0 || (lease !== NO_LEASE && keys.leases[slot] !== lease) || range.hides(keys, slot)) {
				keys.work.left -= WORK_LOOK >> 1;
				place++;
				continue;
			}
			if (keys.work.left <= 0 && removed > 0) {
				bookmark.set(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
				break;
			}
			const { size } = keys;
			keys.work.left -= WORK_ITEM;
			this.remove(slot, revision);
			removed++;
			if (keys.size === size) continue;
			// The history forgot some deleted keys, so the places have moved. This slot still has its key's bytes.
			place = keys.seek(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
			end = range.end(keys, place);
		}
		return removed;
	}

	/**
	 * Makes room for an event with a pair of `length` bytes. It forgets a sixteenth of all events at once, which costs less
	 * than one with each put. Then the slots of deleted keys may be free.
	 * @returns false if a transaction is larger than the whole history: it then keeps nothing of this revision
	 */
	protected makeRoom(revision: number, length: number): boolean {
		while (this.count === this.capacity || this.used + length > this.usedMax) {
			let events = this.block;
			if (this.count < events) events = this.count;
			let last = this.first + events - 1;
			if (last >= this.capacity) last -= this.capacity;
			this.forget(this.numbers[last * EVENT_INTEGERS], events);
		}
		return this.compacted < revision;
	}

	/** Keeps what a live key is before `revision` changes it. */
	private keep(slot: number, revision: number): void {
		const { keys } = this;
		const length = keys.pairLengths[slot];
		const start = this.end + length > this.ringEnd ? this.ringStart : this.end;
		copy(keys.bytes, start, keys.bytes, keys.offsets[slot], length);
		const row = this.add(slot, revision, start, length);
		this.numbers[row + EVENT_CREATE] = keys.createRevisions[slot];
		this.numbers[row + EVENT_MOD] = keys.modRevisions[slot];
		this.numbers[row + EVENT_VERSION] = keys.versions[slot];
		this.numbers[row + EVENT_LEASE] = keys.leaseIds[keys.leases[slot]];
	}

	/** Notes that a key did not exist before `revision` created it. It is live now. */
	private keepNothing(slot: number, revision: number): void {
		const { bytes, offsets } = this.keys;
		const key = this.keys.keyOffset(slot) - offsets[slot] + this.keys.keyLength(slot);
		const start = this.end + key + 1 > this.ringEnd ? this.ringStart : this.end;
		copy(bytes, start, bytes, offsets[slot], key);
		bytes[start + key] = NO_VALUE;
		this.add(slot, revision, start, key + 1);
	}

	/** Adds an event whose pair is in the ring, as if the key did not exist before. @returns offset of its row in `numbers` */
	private add(slot: number, revision: number, start: number, length: number): number {
		const event = this.at(this.count);
		const row = event * EVENT_INTEGERS;
		this.numbers.fill(0, row, row + EVENT_INTEGERS);
		this.numbers[row] = revision;
		this.slots[event] = slot;
		this.starts[event] = start;
		this.lengths[event] = length;
		this.count++;
		this.used += length;
		this.end = start + length;
		return row;
	}

	/**
	 * Forgets all events up to a revision, and the keys that only they mention.
	 * @param known how many of the oldest events are surely among them, so that their revisions need no look
	 */
	forget(revision: number, known = 0): void {
		this.reader?.forgets(revision);
		const { capacity, keys, lengths, numbers } = this;
		let { count, first, used } = this;
		const unknown = count - known;
		while (count > unknown || (count > 0 && numbers[first * EVENT_INTEGERS] <= revision)) {
			used -= lengths[first];
			count--;
			if (++first === capacity) first = 0;
		}
		let gone = this.count - count;
		if (this.mayFreeSlots()) {
			let event = this.first;
			for (; gone > 0; gone--) {
				const slot = this.slots[event];
				if (keys.versions[slot] === 0 && keys.modRevisions[slot] === numbers[event * EVENT_INTEGERS]) keys.forget(slot);
				if (++event === capacity) event = 0;
			}
		}
		this.count = count;
		this.first = first;
		this.used = used;
		this.compacted = revision;
	}

	/** @returns true if some keys have a slot only for the history */
	protected mayFreeSlots(): boolean {
		return this.keys.size > this.keys.count;
	}

	/**
	 * Restores an event from a snapshot. Call it in the order of revisions, before `restoreKey`.
	 * @param pair offset in `bytes` of the key's pair before the event, which is `length` bytes long
	 * @returns offset in `numbers` of the event's row, whose other numbers the caller sets
	 */
	restore(revision: number, bytes: Uint8Array, pair: number, keyLength: number, length: number): number {
		const { keys } = this;
		const key = pair + stringHeaderBytes(keyLength);
		let slot = keys.find(bytes, key, keyLength);
		if (slot === NONE) {
			this.freeSlot();
			slot = keys.open(bytes, key, keyLength);
		}
		const start = this.end + length > this.ringEnd ? this.ringStart : this.end;
		copy(keys.bytes, start, bytes, pair, length);
		// The key counts as deleted until `restoreKey` brings it.
		keys.offsets[slot] = start;
		keys.pairLengths[slot] = 0;
		keys.versions[slot] = 0;
		keys.modRevisions[slot] = revision;
		return this.add(slot, revision, start, length);
	}

	/** Restores a live key from a snapshot. The parameters are as for `create`. */
	restoreKey(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number): number {
		const keyLength = keyBytes(bytes, pair);
		this.freeSlot();
		const found = this.keys.find(bytes, pair + stringHeaderBytes(keyLength), keyLength);
		return this.keys.create(found, revision, lease, bytes, pair, keyLength, length);
	}

	/** Makes sure that a key finds a slot. A correct snapshot never mentions too many keys, but a forged one may. */
	private freeSlot(): void {
		while (!this.keys.hasFreeSlot && this.count > 0) this.forget(this.revisionOf(this.first));
	}

	/** @returns the first event after a revision from `compacted` on, or NONE if the state has not changed since */
	after(revision: number): number {
		let low = 0;
		let high = this.count;
		while (low < high) {
			const middle = Math.floor((low + high) / 2);
			if (this.revisionOf(this.at(middle)) > revision) high = middle;
			else low = middle + 1;
		}
		return low === this.count ? NONE : this.at(low);
	}

	revisionOf(event: number): number {
		return this.numbers[event * EVENT_INTEGERS];
	}

	/** @returns the event at a place in their order, from 0 on */
	at(place: number): number {
		const event = this.first + place;
		return event < this.capacity ? event : event - this.capacity;
	}

	/**
	 * Finds what a key was before `event`. The next event of the key has it.
	 * @param event any event that is not after the key's last change
	 * @returns the first event of the key from `event` on
	 */
	endOf(slot: number, event: number): number {
		const { slots } = this;
		const found = slots.indexOf(slot, event);
		return found < 0 ? slots.indexOf(slot) : found;
	}
}
