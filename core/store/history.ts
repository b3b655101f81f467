/**
 * The latest changes to keys (events), in the order of their revisions. Each event stores what its key was before the
 * change. Together with the live keys, this gives the value of any key at any revision from `compacted` on, and the old
 * and new value of each event. So no value is stored twice.
 *
 *   revision   │ 7 forgotten │ 8        │ 9        │ 9        │ 10       │
 *   key        │             │ a        │ b        │ c        │ a        │     a at revision 9: what it was before 10
 *   before it  │             │ a's pair │ b's pair │ did not  │ a's pair │     new value of event 8: the same
 *              └ compacted                           exist
 *
 * The pairs lie in a ring buffer at the end of `Keys.bytes`, and no pair wraps around the ring's end. When a new event
 * needs room, the oldest revisions are forgotten, always with all their events. This depends only on the Raft log, so
 * all replicas have the same history.
 */

import { assert } from "../assert.ts";
import { stringHeaderBytes } from "../byte-string.ts";
import { copy } from "../bytes.ts";
import { Columns } from "../columns.ts";
import type { Limits } from "../limits.ts";
import { arenaBytes, pairBytes } from "./capacity.ts";
import { type Keys, keyBytes, NONE, valueBytes } from "./keys.ts";

/** Columns of an event's numbers, as in a snapshot. All but the revision are 0 if the key did not exist before. */
export const EVENT_CREATE = 1;
export const EVENT_MOD = 2;
export const EVENT_VERSION = 3;
export const EVENT_LEASE = 4;
export const EVENT_INTEGERS = 5;

/**
 * The result of a lookup: a key in its present or an earlier state. Its bytes stay in `Keys.bytes` until the next read
 * or command.
 */
export class Found {
	createRevision = 0;
	modRevision = 0;
	version = 0;
	/** Id of the key's lease, 0 for none. */
	lease = 0;
	/** Offset in `Keys.bytes` of the pair: the key and the value as CBOR byte strings. */
	pairOffset = 0;
	pairLength = 0;
	keyLength = 0;

	get keyOffset(): number {
		return this.pairOffset + stringHeaderBytes(this.keyLength);
	}

	get valueLength(): number {
		return valueBytes(this.keyLength, this.pairLength);
	}

	get valueOffset(): number {
		return this.pairOffset + this.pairLength - this.valueLength;
	}
}

/** Is notified of what the history drops, to find out which watches miss events (core/replica/kv/watches.ts). */
export interface HistoryReader {
	/** The events up to a revision are about to be forgotten. */
	forgets(revision: number): void;
	/**
	 * A change to the key of the pair at `bytes[pair]` is not kept, because its revision changes more than the history
	 * holds.
	 */
	omits(revision: number, bytes: Uint8Array, pair: number): void;
	/** A snapshot was loaded, so the events up to its revision were skipped. */
	skips(revision: number): void;
}

export class History {
	// XS finds a field by walking the object's fields in order, so the fields that every put uses come first.

	private readonly keys: Keys;
	/** Number of events in use. They start at index `first` and wrap around at `capacity`. */
	count = 0;
	first = 0;
	readonly capacity: number;
	/** How many events `makeRoom` forgets at once. */
	readonly block: number;
	/** Bytes of the pairs of all events. */
	used = 0;
	readonly usedMax: number;
	/** The oldest revision at which the state can still be read. Events up to it are forgotten. */
	compacted = 0;
	/** Offset in `Keys.bytes` at which the next pair goes. */
	end: number;
	/** Offset in `Keys.bytes` of the ring's first byte. */
	readonly ringStart: number;
	/** Offset in `Keys.bytes` after the ring's last byte. */
	readonly ringEnd: number;
	/** By event: its revision and the numbers that the key had before the event, in EVENT_INTEGERS columns. */
	readonly numbers: Float64Array;
	/** The same memory as `numbers`, for `writeIntegers` of core/bytes. */
	readonly row: DataView;
	/** By event: the key's slot. */
	readonly slots: Uint16Array;
	/** By event: the offset of the pair that the key had before the event. */
	readonly starts: Uint16Array | Uint32Array;
	/** By event: the length of that pair. */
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
		const columns = new Columns(events, 4);
		this.slots = columns.uint16();
		this.lengths = columns.uint16();
		columns.end();
		this.starts = this.ringEnd <= 0x10000 ? new Uint16Array(events) : new Uint32Array(events);
	}

	clear(): void {
		this.compacted = 0;
		this.count = 0;
		this.first = 0;
		this.used = 0;
		this.end = this.ringStart;
	}

	/**
	 * Makes room for an event with a pair of `length` bytes. It forgets a sixteenth of the capacity at once, which is
	 * cheaper than forgetting one event with each put. This may free the slots of deleted keys.
	 * @returns false if a transaction is larger than the whole history, which then keeps no event of this revision
	 */
	makeRoom(revision: number, length: number): boolean {
		while (this.count === this.capacity || this.used + length > this.usedMax) {
			let events = this.block;
			if (this.count < events) events = this.count;
			let last = this.first + events - 1;
			if (last >= this.capacity) last -= this.capacity;
			this.forget(this.numbers[last * EVENT_INTEGERS], events);
		}
		return this.compacted < revision;
	}

	/**
	 * Adds an event, as if the key did not exist before. The caller has made room.
	 * @param pair offset in `bytes` of the key's pair before the event, which is `length` bytes long
	 * @returns offset of the event's row in `numbers`
	 */
	add(slot: number, revision: number, bytes: Uint8Array, pair: number, length: number): number {
		const event = this.at(this.count);
		const row = event * EVENT_INTEGERS;
		const start = this.end + length > this.ringEnd ? this.ringStart : this.end;
		copy(this.keys.bytes, start, bytes, pair, length);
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
	 * @param known how many of the oldest events are known to be among them, so that their revisions need not be checked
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
		if (keys.size > keys.liveSlots) {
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

	/**
	 * As `add`, for a key that is not live in RAM: either a snapshot is being loaded and its keys are not restored yet,
	 * or the engine keeps its keys on flash. Call it in the order of revisions.
	 */
	restore(revision: number, bytes: Uint8Array, pair: number, keyLength: number, length: number): number {
		const { keys } = this;
		const key = pair + stringHeaderBytes(keyLength);
		let slot = keys.find(bytes, key, keyLength);
		if (slot === NONE) {
			this.freeSlot();
			slot = keys.open(bytes, key, keyLength);
		}
		const row = this.add(slot, revision, bytes, pair, length);
		keys.offsets[slot] = this.end - length;
		keys.pairLengths[slot] = 0;
		keys.versions[slot] = 0;
		keys.modRevisions[slot] = revision;
		return row;
	}

	/** Forgets events until a key slot is free. A correct snapshot never mentions too many keys, but a forged one may. */
	freeSlot(): void {
		while (!this.keys.hasFreeSlot && this.count > 0) this.forget(this.revisionOf(this.first));
	}

	/**
	 * Finds the first event after a revision, which must not be below `compacted`.
	 * @returns the event, or NONE if the state has not changed since that revision
	 */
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

	/** @returns the index in the event arrays of the event at this position, where 0 is the oldest event */
	at(position: number): number {
		const event = this.first + position;
		return event < this.capacity ? event : event - this.capacity;
	}

	/**
	 * Fills `found` with the state that the key in a slot had before the event `since`. That state is stored in the key's
	 * first event from `since` on.
	 * @param since any event that is not after the key's last change
	 * @returns false if the key did not exist
	 */
	lookBack(slot: number, since: number, found: Found): boolean {
		const { numbers, slots } = this;
		let event = slots.indexOf(slot, since);
		if (event < 0) event = slots.indexOf(slot);
		const row = event * EVENT_INTEGERS;
		found.createRevision = numbers[row + EVENT_CREATE];
		found.modRevision = numbers[row + EVENT_MOD];
		found.version = numbers[row + EVENT_VERSION];
		found.lease = numbers[row + EVENT_LEASE];
		found.pairOffset = this.starts[event];
		found.keyLength = keyBytes(this.keys.bytes, found.pairOffset);
		found.pairLength = this.lengths[event];
		return found.version > 0;
	}
}
