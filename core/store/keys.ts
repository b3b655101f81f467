/**
 * The keys that are in RAM: their bytes, their numbers in arrays by slot, and a sorted index of the slots. A key has a
 * slot while it is live in the arena (arena.ts), or while the history mentions it. If only the history has the key in
 * RAM, its version here is 0, and its bytes are in the history.
 *
 *   bytes   | pairs of the engine | pairs of the history (history.ts) |
 *
 * A key's slot and the offset of its bytes depend on earlier commands, so no result may depend on them. Only logical
 * sizes decide whether a command is refused. So all replicas with the same log make the same decisions, including a
 * replica that has loaded a snapshot.
 */

import { assert } from "../assert.ts";
import { stringHeaderBytes } from "../byte-string.ts";
import { search } from "../bytes.ts";
import { Columns } from "../columns.ts";
import type { Limits } from "../limits.ts";
import type { Work } from "../work.ts";
import { arenaBytes, capacityBytes, historyRingBytes, pairBytes, reserveBytes, slotCount } from "./capacity.ts";

/** No slot. */
export const NONE = 0xffff;
export const VERSION_MAX = 0xffffffff;
/** The header of an empty byte string in CBOR: the value of a key that does not exist. */
export const NO_VALUE = 0x40;

/** CBOR: below 24 bytes, the header of a byte string is this plus the length. From 24 bytes on, it has two bytes. */
const SHORT_STRING = 0x40;
const LONG_STRING = SHORT_STRING + 24;

export class Keys {
	// XS finds a field by walking the object's fields in order, so the fields that every put uses come first.

	/** Holds the pairs. A pair is a key followed by its value, both as CBOR byte strings. */
	readonly bytes: Uint8Array;
	/**
	 * The sorted index: the first `size` elements are the slots of all keys, deleted ones too, in ascending order. The free
	 * slots follow them.
	 */
	readonly sorted: Uint16Array;
	size = 0;
	/** The same memory as `sorted`, for `search` of core/bytes. */
	readonly order: DataView;
	/** The same memory as `offsets`, for `search` of core/bytes. */
	readonly starts: DataView;
	/** By slot: the offset of the pair in `bytes`. */
	readonly offsets: Uint16Array | Uint32Array;
	/** By slot: the length of the pair; 0 for a deleted key. */
	readonly pairLengths: Uint16Array;
	/** By slot, u32: 0 for a deleted key. */
	readonly versions: Uint32Array;
	/** By slot, u48: the revision that changed the key last, which for a deleted key is its deletion. */
	readonly modRevisions: Float64Array;
	readonly createRevisions: Float64Array;
	/** By key slot: the slot of the key's lease, which is an index in `leaseIds`; 0 for none. */
	readonly leases: Uint8Array | Uint16Array;
	/** Bytes of the live pairs, in RAM or on flash; never above `capacity`. */
	used = 0;
	readonly capacity: number;
	/** Number of live keys. */
	count = 0;
	readonly countMax: number;
	/** Number of slots that hold live keys. The other slots in use hold keys that only the history needs. */
	liveSlots = 0;
	/** By lease slot: the lease's id. Slot 0 has id 0, which stands for no lease. */
	readonly leaseIds: Float64Array;
	readonly work: Work;
	// The fields of headroom.ts are not replicated state.
	/** True if a program runs beside this node. To save RAM, other nodes lack the field. */
	declare hasSpare?: true;
	/** Only beside a program: the node's ports, which tell of its jobs (core/replica/node-ports.ts). */
	declare ports?: { readonly jobs?: { readonly absentJobs?: number } };
	/** How many waiters the store has. With the keys on flash, those of a loaded snapshot are missing. */
	waiters = 0;
	/** How many waiters have left the store, and were not replaced by others. */
	vacated = 0;
	/** The longest of their pairs. */
	waiterBytes = 0;

	constructor(limits: Limits, work: Work) {
		this.work = work;
		const slots = slotCount(limits);
		const bytes = arenaBytes(limits) + historyRingBytes(limits);
		assert(slots >= 1 && slots < NONE, "keys out of range");
		assert(limits.keyBytes >= 1 && limits.keyBytes <= 255, "a key's length does not fit a byte");
		assert(pairBytes(limits.keyBytes, limits.valueBytes) <= 0xffff, "a pair's length does not fit 16 bits");
		this.bytes = new Uint8Array(bytes);
		this.capacity = capacityBytes(limits);
		assert(this.capacity >= reserveBytes(limits), "live bytes do not hold a pair and the reserve");
		this.countMax = limits.keys;
		const columns = new Columns(slots, limits.leases < 0x100 ? 23 : 24);
		this.createRevisions = columns.float64();
		this.modRevisions = columns.float64();
		this.versions = columns.uint32();
		this.pairLengths = columns.uint16();
		this.leases = limits.leases < 0x100 ? columns.uint8() : columns.uint16();
		columns.end();
		this.leaseIds = new Float64Array(limits.leases + 1);
		this.offsets = bytes <= 0x10000 ? new Uint16Array(slots) : new Uint32Array(slots);
		this.starts = new DataView(this.offsets.buffer);
		this.sorted = new Uint16Array(slots);
		this.order = new DataView(this.sorted.buffer);
		this.clear();
	}

	clear(): void {
		this.count = 0;
		this.liveSlots = 0;
		this.size = 0;
		this.used = 0;
		this.waiters = 0;
		this.vacated = 0;
		for (let slot = 0; slot < this.sorted.length; slot++) this.sorted[slot] = slot;
		this.pairLengths.fill(0);
	}

	/** @returns the slot of a key, live or deleted, or NONE */
	find(bytes: Uint8Array, offset: number, length: number): number {
		const index = search(this.order, this.size, this.starts, this.bytes, bytes, offset, length);
		return index < 0 ? NONE : this.sorted[index];
	}

	keyOffset(slot: number): number {
		const offset = this.offsets[slot];
		return offset + (this.bytes[offset] < LONG_STRING ? 1 : 2);
	}

	keyLength(slot: number): number {
		return keyBytes(this.bytes, this.offsets[slot]);
	}

	valueOffset(slot: number): number {
		return this.offsets[slot] + this.pairLengths[slot] - this.valueLength(slot);
	}

	/** @returns bytes of a slot's value: the rest of its pair after the key, without the value's header */
	valueLength(slot: number): number {
		return valueBytes(this.keyLength(slot), this.pairLengths[slot]);
	}

	/** @returns the first index in `sorted` whose key is not below the given key; `size` if there is none */
	seek(bytes: Uint8Array, offset: number, length: number): number {
		const index = search(this.order, this.size, this.starts, this.bytes, bytes, offset, length);
		return index < 0 ? -1 - index : index;
	}

	/** @returns true if there is room for a new live key with a pair of `length` bytes */
	admits(length: number): boolean {
		return this.count < this.countMax && this.used + length <= this.capacity;
	}

	/** Allocates a slot for a new key, and adds it to `sorted`. The caller must set the slot's `offsets` entry next. */
	open(bytes: Uint8Array, key: number, keyLength: number): number {
		assert(this.hasFreeSlot, "no free slot");
		const slot = this.sorted[this.size];
		const index = this.seek(bytes, key, keyLength);
		if (index < this.size) this.sorted.copyWithin(index + 1, index, this.size);
		this.sorted[index] = slot;
		this.size++;
		return slot;
	}

	/** @returns true if `open` has a free slot */
	get hasFreeSlot(): boolean {
		return this.size < this.sorted.length;
	}

	/** Frees the slot of a deleted key that the history no longer mentions. */
	forget(slot: number): void {
		const index = this.seek(this.bytes, this.keyOffset(slot), this.keyLength(slot));
		assert(this.sorted[index] === slot, "the sorted index is broken");
		this.sorted.copyWithin(index, index + 1, this.size);
		this.size--;
		this.sorted[this.size] = slot;
	}
}

/** @returns bytes of the key in the pair that begins at `offset` */
export function keyBytes(pairs: Uint8Array, offset: number): number {
	const head = pairs[offset];
	return head < LONG_STRING ? head - SHORT_STRING : pairs[offset + 1];
}

/** @returns bytes of the value in a pair: the rest after the key, without the value's header */
export function valueBytes(keyLength: number, pairLength: number): number {
	const rest = pairLength - keyLength - stringHeaderBytes(keyLength);
	return rest - (rest < 1 + 24 ? 1 : rest < 2 + 0x100 ? 2 : 3);
}
