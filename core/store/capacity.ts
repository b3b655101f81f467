/** How much memory the parts of the store take, computed from the limits. */
import { stringHeaderBytes } from "../byte-string.ts";
import type { Limits } from "../limits.ts";

/** The most bytes of an item's numbers (view.ts): three integers of 48 bits and one of 32 bits in CBOR. */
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

/**
 * Computes the bytes of the history's ring buffer. No pair wraps around the ring's end, so the ring needs room for one
 * largest pair beyond `historyBytes`.
 */
export function historyRingBytes(limits: Limits): number {
	return limits.historyBytes + pairBytes(limits.keyBytes, limits.valueBytes);
}

/** @returns the most bytes of keys and values that the store accepts */
export function capacityBytes(limits: Limits): number {
	return limits.liveBytes - reserveBytes(limits);
}

/** @returns how many of its keys a store with a program keeps for jobs that begin later (headroom.ts) */
export function spareKeys(keys: number): number {
	return Math.min(Math.floor(keys / 12), 64);
}

/** As `spareKeys`, for the store's `capacityBytes`. */
export function spareBytes(capacity: number): number {
	return Math.min(Math.floor(capacity / 12), 4096);
}

/** @returns bytes of the arena; with the keys on flash, it is only a buffer for three pairs (lsm/records.ts) */
export function arenaBytes(limits: Limits): number {
	return limits.treeSectors === undefined ? limits.liveBytes : 3 * pairBytes(limits.keyBytes, limits.valueBytes);
}

/**
 * Computes how many key slots are needed: one for each live key, and one for each deleted key that the history
 * mentions. The history has an event for each of those deletions. If the store is full again, the history also has an
 * event for each key that was created instead, so at most half of the events are deletions. With the keys on flash,
 * only the keys that the history mentions need a slot.
 */
export function slotCount(limits: Limits): number {
	return limits.treeSectors === undefined ? limits.keys + (limits.historyEvents >> 1) : limits.historyEvents;
}
