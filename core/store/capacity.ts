/** How much memory the parts of the store take, computed from the limits. */
import { stringHeaderBytes } from "../byte-string";
import type { Limits } from "../limits";

/** The most bytes of an item's numbers (items.ts): three integers of 48 bits and one of 32 in CBOR. */
const NUMBERS_BYTES_MAX = 9 + 9 + 5 + 9;

/** @returns bytes of `liveBytes` that a key and its value take: both are CBOR byte strings, as in their command */
export function pairBytes(keyLength: number, valueLength: number): number {
	return stringHeaderBytes(keyLength) + keyLength + stringHeaderBytes(valueLength) + valueLength;
}

/** @returns the most bytes of a key with its value and numbers */
export function itemBytesMax(limits: Limits): number {
	return NUMBERS_BYTES_MAX + pairBytes(limits.keyBytes, limits.valueBytes);
}

/**
 * Computes the bytes of `liveBytes` that no pair may use: a sixteenth, but at least one largest pair. They keep
 * room to move pairs together when the store is full, and for operations that must never be refused.
 */
export function reserveBytes(limits: Limits): number {
	return Math.max(Math.ceil(limits.liveBytes / 16), pairBytes(limits.keyBytes, limits.valueBytes));
}

/** @returns bytes of the ring of the history: no pair straddles its end, so it needs one largest pair more than its limit */
export function historyRingBytes(limits: Limits): number {
	return limits.historyBytes + pairBytes(limits.keyBytes, limits.valueBytes);
}

/** @returns bytes of keys and values that the store takes */
export function capacityBytes(limits: Limits): number {
	return limits.liveBytes - reserveBytes(limits);
}

/** @returns bytes of the arena. With the keys on flash it has only three pairs that were read from there (lsm/records.ts) */
export function arenaBytes(limits: Limits): number {
	return limits.treeSectors === undefined ? limits.liveBytes : 3 * pairBytes(limits.keyBytes, limits.valueBytes);
}

/**
 * Computes how many keys need a slot at once: the live ones, and the deleted ones that the history mentions. The
 * history has an event for each of those deletions. If the store is full again, it also has one for each key that was
 * created in their place. So at most half of the events are deletions. With the keys on flash, only those that the
 * history mentions have a slot.
 */
export function slotCount(limits: Limits): number {
	return limits.treeSectors === undefined ? limits.keys + (limits.historyEvents >> 1) : limits.historyEvents;
}
