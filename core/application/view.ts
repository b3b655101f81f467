/**
 * All that watches, jobs and recipes know of the store: some of its keys at one revision, and their changes. A member
 * serves a view from its own store (member/copy.ts). A process that is a client serves it over the network
 * (platform/node/client/remote-view.ts). A view may be behind, but it never goes back.
 */
import type { Pair } from "../client/keys";
import { copyOf } from "../client/recipes/names";

/** Used instead of a revision while a view cannot be read, for example before it has caught up. */
export const NO_STATE = -1;

export interface Revisions {
	readonly createRevision: number;
	readonly modRevision: number;
	/** How often the key was put since it was created. */
	readonly version: number;
	readonly lease: number;
}

export interface Entry extends Pair, Revisions {}

/** The offsets and lengths of a key and its value in a buffer. */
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
	/** A counter that changes whenever a key or a lease may have changed. */
	readonly changes: number;
	/** An upper bound on the ids of all leases to which the view's keys are attached, or ever were. */
	readonly leaseIdMax: number;
	/** The reason code, if the cluster refuses to let this client read the view's keys. */
	readonly refusal?: number;
	/** @returns true if the view has this revision or a later one. Otherwise the view starts to catch up */
	reach(revision: number): boolean;
	/** Finds a key without allocating. The result is valid until the next use of any view. */
	find(key: Uint8Array): Revisions | undefined;
	get(key: Uint8Array): Entry | undefined;
	/** @returns the keys of a range, in the order of their bytes. Without `to`, those that begin with `from` */
	entries(from: Uint8Array, to?: Uint8Array): Iterable<Entry>;
	/**
	 * Like `entries`, for a view that may have to skip thousands of deleted keys on flash. It yields undefined when the
	 * skipping has used up the work budget of a turn. The caller then continues in a later turn, once the view's
	 * `revision` is not NO_STATE.
	 */
	scan?(prefix: Uint8Array): Iterable<Entry | undefined>;
	/** @returns true if the view knows that no key that begins with `prefix` has changed after `revision` */
	isUnchanged?(prefix: Uint8Array, revision: number): boolean;
	/**
	 * Reports to `listener`, in order, each change after `revision` of the keys that begin with `prefix`.
	 * @returns false if the view does not remember all of those changes. Then it reports none
	 */
	replay(prefix: Uint8Array, revision: number, listener: Listener): boolean;
	/**
	 * @param id a lease id that is spelled in the name of a key of this view, as in a waiter's key (core/client/keys.ts)
	 * @returns true if the lease exists
	 */
	hasLease(id: number): boolean;
	/**
	 * Makes a client's view load its keys lazily: a few at first, and more when `covers` asks. Call it before `reach`.
	 * @param endOfGap returns, for a key that the caller does not need, the later key to skip ahead to
	 */
	skim?(endOfGap: (key: Uint8Array) => Uint8Array | undefined): void;
	/**
	 * @returns true if the view has read its keys up to `key`, or all its keys if `key` is undefined. Otherwise the view
	 * starts to read more keys
	 */
	covers?(key: Uint8Array | undefined): boolean;
	/**
	 * Starts or stops the watch that keeps a client's view up to date. Stopping frees one of the member's few watch
	 * slots, and then only `reach` updates the view.
	 */
	listen?(isOn: boolean): void;
	close?(): void;
}

/** @returns an entry with copies of the key and the value, so that the buffer can be reused */
export function entryAt(bytes: Uint8Array, at: Located): Entry {
	return entryOf(copyOf(bytes, at.keyOffset, at.keyLength), copyOf(bytes, at.valueOffset, at.valueLength), at);
}

/** Makes an entry. It is separate from `entryAt`, because an object literal would force `entryAt` to be interpreted. */
function entryOf(
	key: Uint8Array,
	value: Uint8Array,
	{ createRevision, lease, modRevision, version }: Revisions,
): Entry {
	return { key, value, createRevision, modRevision, version, lease };
}
