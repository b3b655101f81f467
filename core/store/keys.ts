/**
 * The keys that are in RAM: their bytes, their numbers in arrays by slot, and a sorted index of the slots. A key has a slot
 * while it is live in the arena (arena.ts), or while the history mentions it. A key that only the history has in RAM has
 * version 0 here, and its bytes are in the history.
 *
 *   bytes   | pairs of the engine | pairs of the history (history.ts) |
 *
 * A key's slot and the place of its bytes depend on earlier commands, so no result depends on them. Only logical sizes
 * decide what is refused. So all replicas with the same log decide alike, also one that loaded a snapshot.
 */

import { assert } from "../assert";
import { stringHeaderBytes } from "../byte-string";
import { search } from "../bytes";
import type { Limits } from "../limits";
import type { Work } from "../work";
import { arenaBytes, capacityBytes, historyRingBytes, pairBytes, reserveBytes, slotCount } from "./capacity";

/** No slot. */
export const NONE = 0xffff;
export const VERSION_MAX = 0xffffffff;
/** The header of an empty byte string in CBOR: the value of a key that does not exist. */
export const NO_VALUE = 0x40;

/** CBOR: below 24 bytes, the header of a byte string is this plus the length. From 24 bytes on, it has two bytes. */
const SHORT_STRING = 0x40;
const LONG_STRING = SHORT_STRING + 24;

export class Keys {
	// XS finds a field by walking the object's fields in order, so the fields that every put uses stand first.

	/** Each pair is the CBOR byte strings of key and value in one piece. */
	readonly bytes: Uint8Array;
	/**
	 * The sorted index: the first `size` elements are the slots of all keys, deleted ones too, in ascending order. The free
	 * slots follow them.
	 */
	readonly sorted: Uint16Array;
	size = 0;
	/** The same memory as `sorted` and as `offsets`, for `search` of core/bytes. */
	readonly order: DataView;
	readonly starts: DataView;
	/** By slot: where the pair begins in `bytes`, and its length, which is 0 for a deleted key. */
	readonly offsets: Uint16Array | Uint32Array;
	readonly pairLengths: Uint16Array;
	/** By slot, u32: 0 for a deleted key. */
	readonly versions: Uint32Array;
	/** By slot, u48: the revision that changed the key last, which for a deleted key is its deletion. */
	readonly modRevisions: Float64Array;
	readonly createRevisions: Float64Array;
	/** By slot: the place of the key's lease in `leaseIds`, 0 for none. */
	readonly leases: Uint8Array | Uint16Array;
	/** Bytes of the live pairs, wherever they are; never above `capacity`. */
	used = 0;
	readonly capacity: number;
	/** Live keys, and their limit. */
	count = 0;
	readonly countMax: number;
	/** Slots of live keys. The other ones are taken only for the history. */
	liveSlots = 0;
	/** Ids of the leases by their place; the first is 0, which stands for none. */
	readonly leaseIds: Float64Array;
	readonly work: Work;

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
		this.createRevisions = new Float64Array(slots);
		this.modRevisions = new Float64Array(slots);
		this.versions = new Uint32Array(slots);
		this.leases = limits.leases < 0x100 ? new Uint8Array(slots) : new Uint16Array(slots);
		this.leaseIds = new Float64Array(limits.leases + 1);
		this.pairLengths = new Uint16Array(slots);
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
		for (let slot = 0; slot < this.sorted.length; slot++) this.sorted[slot] = slot;
		this.pairLengths.fill(0);
	}

	/** @returns the slot of a key, live or deleted, or NONE */
	find(bytes: Uint8Array, offset: number, length: number): number {
		const place = search(this.order, this.size, this.starts, this.bytes, bytes, offset, length);
		return place < 0 ? NONE : this.sorted[place];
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

	/** @returns the first place in `sorted` whose key is not below the given one; `size` if there is none */
	seek(bytes: Uint8Array, offset: number, length: number): number {
		const place = search(this.order, this.size, this.starts, this.bytes, bytes, offset, length);
		return place < 0 ? -1 - place : place;
	}

	/** @returns true if there is room for a new live key with a pair of `length` bytes */
	admits(length: number): boolean {
		return this.count < this.countMax && this.used + length <= this.capacity;
	}

	/** Opens a slot for a new key, and adds it to the index. The caller says at once where the key's bytes are. */
	open(bytes: Uint8Array, key: number, keyLength: number): number {
		assert(this.hasFreeSlot, "no free slot");
		const slot = this.sorted[this.size];
		const place = this.seek(bytes, key, keyLength);
		if (place < this.size) this.sorted.copyWithin(place + 1, place, this.size);
		this.sorted[place] = slot;
		this.size++;
		return slot;
	}

	/** @returns true if `open` has a free slot */
	get hasFreeSlot(): boolean {
		return this.size < this.sorted.length;
	}

	/** Frees the slot of a deleted key that the history no longer mentions. */
	forget(slot: number): void {
		const place = this.seek(this.bytes, this.keyOffset(slot), this.keyLength(slot));
		assert(this.sorted[place] === slot, "the sorted index is broken");
		this.sorted.copyWithin(place, place + 1, this.size);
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
