/**
 * The room that is kept free for the waiters of jobs and locks (core/client/keys.ts). It has two parts:
 *
 *   | keys and values | free | spare: for later jobs, and for people | vacated: by waiters that may return |
 *
 * Each node counts by itself, and no result of a command depends on it. The leader keeps other writes out of this room
 * before they enter the log (core/replica/kv/room.ts).
 */
import { stringHeaderBytes } from "../byte-string.ts";
import { spareBytes, spareKeys } from "./capacity.ts";
import { type Keys, keyBytes } from "./keys.ts";

/** A waiter's key ends with a slash, a letter, and the id of its lease in so many hexadecimal digits. */
const ID_DIGITS = 12;
const SLASH = 0x2f;
const LETTER_R = 0x72;
const LETTER_W = 0x77;

/** @param lease the id of the lease to which the key is attached, or 0 */
export function isWaiterKey(bytes: Uint8Array, key: number, keyLength: number, lease: number): boolean {
	const end = key + keyLength;
	const first = end - ID_DIGITS;
	if (lease === 0 || first - 2 < key || bytes[first - 2] !== SLASH) return false;
	let id = 0;
	for (let at = first; at < end; at++) id = 16 * id + bytes[at] - (bytes[at] > 0x39 ? 0x57 : 0x30);
	return id === lease && (bytes[first - 1] === LETTER_W || bytes[first - 1] === LETTER_R);
}

function isWaiterPair(lease: number, bytes: Uint8Array, pair: number): boolean {
	const keyLength = keyBytes(bytes, pair);
	return isWaiterKey(bytes, pair + stringHeaderBytes(keyLength), keyLength, lease);
}

/**
 * Counts the pair `bytes[pair, +length)` if it is a waiter's.
 * @param change 1 if it has left the store, and -1 if it has entered
 */
export function vacate(keys: Keys, change: number, lease: number, bytes: Uint8Array, pair: number, length: number) {
	if (lease === 0 || !isWaiterPair(lease, bytes, pair)) return;
	if (change > 0 && (keys.vacated === 0 || length > keys.waiterBytes)) keys.waiterBytes = length;
	keys.vacated = Math.max(keys.vacated + change, 0);
	keys.waiters = Math.max(keys.waiters - change, 0);
}

/** Notes a pair that has found no room. If it is a waiter's, it gets the next room that is freed. */
export function turnAway(keys: Keys, lease: number, bytes: Uint8Array, pair: number, length: number): void {
	if (keys.vacated > 0 || !isWaiterPair(lease, bytes, pair)) return;
	keys.vacated = 1;
	keys.waiterBytes = length;
}

/**
 * Estimates how many of the departed waiters may return, because the store cannot tell a closed job from an interrupted
 * one. Each waiter that is still there may have a rival that has lost its power. A job that this node's program has
 * withdrawn, as after a fault, may be withdrawn on all members. Without a program, some room stays for locks.
 */
export function returningWaiters({ countMax, hasSpare, ports, vacated, waiters }: Keys, members: number): number {
	if (vacated <= waiters) return vacated;
	const expected = waiters + members * (ports?.jobs?.absentJobs ?? 0);
	return Math.min(vacated, hasSpare ? expected : Math.max(expected, spareKeys(countMax)));
}

/**
 * @param returning the result of `returningWaiters`
 * @param usesSpare true for a write that may take the spare room
 * @returns how many keys a write may add; negative if the headroom is not free
 */
export function freeKeys({ count, countMax, hasSpare }: Keys, returning: number, usesSpare = false): number {
	return countMax - count - returning - (hasSpare && !usesSpare ? spareKeys(countMax) : 0);
}

/** As `freeKeys`, for the bytes of keys and values. */
export function freeBytes(keys: Keys, returning: number, usesSpare = false): number {
	const { capacity, hasSpare, used, waiterBytes } = keys;
	return capacity - used - returning * waiterBytes - (hasSpare && !usesSpare ? spareBytes(capacity) : 0);
}
