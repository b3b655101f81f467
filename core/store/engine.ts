/**
 * The interface to the storage of the live keys: an arena in RAM (arena.ts), or an LSM tree on flash (lsm/engine.ts).
 * An engine finds and writes keys, and records each change in the history. The rules of all commands are in store.ts,
 * so both engines give the same replies and the same state.
 *
 * A pair is a key followed by its value, both as CBOR byte strings. A parameter `lease` is a lease slot (leases.ts) or
 * NO_LEASE, and a parameter `slot` is a key slot (keys.ts).
 */
import type { Reply } from "../reply.ts";
import type { Found, History } from "./history.ts";
import type { Keys } from "./keys.ts";
import type { Leases } from "./leases.ts";
import type { Bookmark, Range } from "./range.ts";

export interface Engine {
	readonly keys: Keys;
	readonly history: History;
	/** The result of `get`, `look` and `next`. */
	readonly found: Found;
	/** null if a snapshot must hold the keys themselves. */
	readonly manifest: Manifest | null;

	/**
	 * Looks up a key in the present state, and makes it the current key, on which `put` and `remove` act.
	 * @returns false if the key is not live
	 */
	get(bytes: Uint8Array, key: number, keyLength: number): boolean;
	/**
	 * As `get`, but does not fill `found`.
	 * @returns bytes of the key's pair; 0 if the key is not live
	 */
	pairLengthOf(bytes: Uint8Array, key: number, keyLength: number): number;
	/**
	 * Fills `found` with the present state of the key in a slot.
	 * @returns false if the key is not live
	 */
	look(slot: number): boolean;
	/** As `View.seek`. */
	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null): void;
	/** As `View.next`. */
	next(): boolean;
	keysOfLease(lease: number): number;

	/** Stores the pair `bytes[pair, +length)` for the current key and fills `reply`. The caller has checked for room. */
	put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void;
	/** Deletes the current key, which must be live. */
	remove(revision: number): void;
	/**
	 * Deletes the live keys of a range in their order: those of a lease, or all for NO_LEASE.
	 * @param bookmark is set if the turn's work budget runs out before the end; the next call continues there
	 * @returns how many keys were deleted
	 */
	removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number;
	/**
	 * A fast path for the most common put, which no rule can refuse: the key is live, and its pair does not grow.
	 * @param command the row of a PUT whose pair ends at `bytes[end]`
	 * @returns false if the engine has done nothing
	 */
	overwrite(command: Float64Array, bytes: Uint8Array, end: number, revision: number, reply: Reply): boolean;
	/**
	 * Checks whether the puts and deletions can be written without waiting. An engine without this method never waits.
	 * @param pairBytes an upper bound for the bytes of all puts together
	 */
	hasRoom?(puts: number, pairBytes: number, deletions: number): boolean;

	/**
	 * Adds a live key from a snapshot.
	 * @param numbers create revision, modification revision, version and id of the lease
	 */
	restore(numbers: Float64Array, lease: number, bytes: Uint8Array, pair: number, length: number): void;
	/** Removes all keys and the history. */
	clear(): void;
	/** The number of indexes that `hash` must cover to include all keys. */
	readonly hashedCount: number;
	/** @returns an unsigned 32-bit hash of the live keys at the indexes `[from, to)`, continued from `seed` */
	hash(seed: number, from: number, to: number): number;
}

/** The last item of a snapshot whose keys are already on flash. It refers to the keys instead of containing them. */
export interface Manifest {
	readonly bytesMax: number;
	/** @returns the offset after the item */
	write(leases: Leases, target: Uint8Array, offset: number): number;
	beginsAt(bytes: Uint8Array, offset: number): boolean;
	/**
	 * Verifies the item `bytes[start, end)` of a state that has `leases` leases, and loads it if `load` is true.
	 * @returns false if the item is not valid
	 */
	read(bytes: Uint8Array, start: number, end: number, leases: number, load: boolean): boolean;
}
