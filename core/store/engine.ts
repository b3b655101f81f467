/**
 * The port behind which the live keys are: in an arena in RAM (arena.ts), or in an LSM tree on flash (lsm/engine.ts). An
 * engine finds and writes keys, and notes each change in the history. It decides nothing: the rules of all commands are in
 * store.ts, so both engines give the same replies and the same state.
 *
 * A pair is the CBOR byte strings of a key and its value, in one piece. A lease is given by its place, or NO_LEASE.
 */
import type { Reply } from "../reply";
import type { Found, History } from "./history";
import type { Keys } from "./keys";
import type { Leases } from "./leases";
import type { Bookmark, Range } from "./range";

export interface Engine {
	readonly keys: Keys;
	readonly history: History;
	/** The result of `get`, `look` and `next`. */
	readonly found: Found;
	/** null if a snapshot must hold the keys themselves. */
	readonly manifest: Manifest | null;

	/** Looks for a key in the present state. It is the key at hand then. @returns false if it is not live */
	get(bytes: Uint8Array, key: number, keyLength: number): boolean;
	/** As `get`, without `found`. @returns bytes of the key's pair, 0 if it is not live */
	pairLengthOf(bytes: Uint8Array, key: number, keyLength: number): number;
	/** Describes the present state of a slot's key. @returns false if it is not live */
	look(slot: number): boolean;
	/** As `View.seek` and `View.next`. */
	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null): void;
	next(): boolean;
	keysOfLease(lease: number): number;

	/** Gives the key at hand the pair `bytes[pair, +length)`, and describes it in `reply`. The caller has checked the room. */
	put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void;
	/** Deletes the key at hand, which is live. */
	remove(revision: number): void;
	/**
	 * Deletes the live keys of a range in their order: those of a lease, or all for NO_LEASE.
	 * @param bookmark is set if the turn's work is spent before the end, and the next call begins there
	 * @returns how many keys were deleted
	 */
	removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number;
	/**
	 * A short path for the usual put, which no rule refuses: the key is live, and its pair does not grow.
	 * @param command the row of a PUT whose pair ends at `bytes[end]`
	 * @returns false if the engine has done nothing
	 */
	overwrite(command: Float64Array, bytes: Uint8Array, end: number, revision: number, reply: Reply): boolean;
	/**
	 * Says whether so many puts and deletions can be written now without a wait. An engine without this method never waits.
	 * @param pairBytes of all puts together, at most
	 */
	hasRoom?(puts: number, pairBytes: number, deletions: number): boolean;

	/** Adds a live key of a snapshot. @param numbers create revision, modification revision, version and id of the lease */
	restore(numbers: Float64Array, lease: number, bytes: Uint8Array, pair: number, length: number): void;
	/** Removes all keys and the history. */
	clear(): void;
	/** How many places `hash` passes. */
	readonly hashedPlaces: number;
	/** @returns an unsigned 32-bit hash of the live keys at the places from `from` to before `to`, which continues `seed` */
	hash(seed: number, from: number, to: number): number;
}

/** The last item of a snapshot, which stands in place of keys that are on flash already. */
export interface Manifest {
	readonly bytesMax: number;
	/** @returns the offset after the item */
	write(leases: Leases, target: Uint8Array, offset: number): number;
	beginsAt(bytes: Uint8Array, offset: number): boolean;
	/** Verifies or loads the item `bytes[start, end)` of a state with so many leases. @returns false if it is not valid */
	read(bytes: Uint8Array, start: number, end: number, leases: number, load: boolean): boolean;
}
