/**
 * All that watches, jobs and recipes know of the store: some of its keys at one revision, and their changes. A member
 * serves a view from its own store (member/copy.ts). A process that is a client serves it over the network
 * (platform/node/client/remote-view.ts). A view may be behind, but it never goes back.
 */
import type { Pair } from "../client/keys";
import { copyOf } from "../client/recipes/names";

/** Used instead of a revision while a view has no state to show. */
export const NO_STATE = -1;

export interface Revisions {
	readonly createRevision: number;
	readonly modRevision: number;
	/** How often the key was put since it was created. */
	readonly version: number;
	readonly lease: number;
}

export interface Entry extends Pair, Revisions {}

/** Where a key and its value stand in a buffer. */
interface Located extends Revisions {
	readonly keyOffset: number;
	readonly keyLength: number;
	readonly valueOffset: number;
	readonly valueLength: number;
}

export interface Listener {
	/** @param entry undefined for a deletion */
	onEvent(key: Uint8Array, entry: Entry | undefined): void;
}

export interface View {
	/** The view has all changes up to this revision. Over the network, some keys may already be in a later state. */
	readonly revision: number;
	/** Differs from its earlier value if a key or a lease may have changed. */
	readonly changes: number;
	/** No lease that a key of the view is attached to, or has been, has a higher id. */
	readonly leaseIdMax: number;
	/** Why the cluster refuses to show these keys, if it does. */
	readonly refusal?: number;
	/** @returns true if the view has this revision or a later one. Otherwise it tries to get there */
	reach(revision: number): boolean;
	/** Finds a key without allocating. The result is valid until the next use of any view. */
	find(key: Uint8Array): Revisions | undefined;
	get(key: Uint8Array): Entry | undefined;
	/** @returns the keys of a range, in the order of their bytes. Without `to`, those that begin with `from` */
	entries(from: Uint8Array, to?: Uint8Array): Iterable<Entry>;
	/**
	 * As `entries`, for a view that may have to pass thousands of deleted keys on flash. It yields undefined when those
	 * have taken the work of a turn. Go on in a later turn, in which the view has a state.
	 */
	scan?(prefix: Uint8Array): Iterable<Entry | undefined>;
	/** @returns true if the view knows that no key with a prefix has changed after a revision */
	isUnchanged?(prefix: Uint8Array, revision: number): boolean;
	/**
	 * Reports each change of the keys with a prefix after a revision, in order.
	 * @returns false if the view does not remember all of those changes. Then it reports none
	 */
	replay(prefix: Uint8Array, revision: number, listener: Listener): boolean;
	/** @param id of a lease, as it is written in the name of one of the view's keys (core/client/keys.ts) */
	hasLease(id: number): boolean;
	/**
	 * Lets a view over the network read only its first few keys, until `covers` asks for more. Call it before `reach`.
	 * @param endOfGap returns, for a key that the caller does not need, the key at which the view goes on reading
	 */
	skim?(endOfGap: (key: Uint8Array) => Uint8Array | undefined): void;
	/** @returns true if the view has read its keys up to this one, or all of them for undefined. Otherwise it reads more */
	covers?(key: Uint8Array | undefined): boolean;
	/**
	 * A view over the network follows changes only while it listens, because members have few slots for watches.
	 * Otherwise only `reach` moves it on.
	 */
	listen?(isOn: boolean): void;
	close?(): void;
}

/** @returns an entry with copies of the key and the value, so that the buffer can be reused */
export function entryAt(bytes: Uint8Array, at: Located): Entry {
	return entryOf(copyOf(bytes, at.keyOffset, at.keyLength), copyOf(bytes, at.valueOffset, at.valueLength), at);
}

/** Makes an entry. It is separate from its caller, because the build cannot optimize a function with an object literal. */
function entryOf(
	key: Uint8Array,
	value: Uint8Array,
	{ createRevision, lease, modRevision, version }: Revisions,
): Entry {
	return { key, value, createRevision, modRevision, version, lease };
}
