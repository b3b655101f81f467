/**
 * A view is a read-only copy of some of the store's keys at one revision, with their changes. It is all that watches,
 * jobs and recipes know of the store. A member serves a view from its own store (member/copy.ts). A client process
 * fetches it over the network (platform/node/client/remote-view.ts). A view may be behind, but it never goes back.
 */
import type { Pair } from "../../core/client/keys.ts";
import { copyOf } from "../../core/client/recipes/names.ts";

/** Stands for the revision while a local copy of the store cannot be read, for example before it has caught up. */
export const NO_STATE = -1;

/** Stands for the time of a lease that has ended, or whose time is unknown. Such a lease is the first to lapse. */
export const SHORTEST_LEASE_SECONDS = 1;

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
	/** This copy of the store has all changes up to this revision. On a client, some keys may already be newer. */
	readonly revision: number;
	/** A counter that changes whenever a key or a lease may have changed. */
	readonly changes: number;
	/** An upper bound on the ids of all leases to which the view's keys are attached, or ever were. */
	readonly leaseIdMax: number;
	/** Has the id of each lease to which a key of this view is attached. It may also have other ids, and 0. */
	readonly leaseIds: ArrayLike<number>;
	/**
	 * Leases of up to this many seconds have lapsed: no leader has vouched for this view for that long, so they may have
	 * ended. It is 0 while a leader vouches. The program must not see the keys of a lapsed lease. But the view still has
	 * them, because a job that overlooked an earlier waiter would get two holders.
	 */
	readonly lapsedSeconds: number;
	/** The reason code, if the cluster refuses to let this client read the view's keys. */
	readonly refusal?: number;
	/** @returns true if this copy of the store is at `revision` or later. Otherwise it starts to catch up */
	reach(revision: number): boolean;
	/**
	 * Looks up a key's revisions without allocating. The next use of any `View` may overwrite the result.
	 * @param length of the key, if it does not fill its array
	 */
	find(key: Uint8Array, length?: number): Revisions | undefined;
	get(key: Uint8Array): Entry | undefined;
	/** @returns the keys of a range, in the order of their bytes. Without `to`, those that begin with `from` */
	entries(from: Uint8Array, to?: Uint8Array): Iterable<Entry>;
	/**
	 * Like `entries`, for a store that may have to skip thousands of deleted keys on flash. It yields undefined when the
	 * skipping has used up the work budget of one turn. The caller then resumes the same iterator in a later
	 * pass, but only while the store can be read (`revision` is not NO_STATE).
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
	 * @param id a lease id that is part of the name of a key in this view, such as a board's key in a job's queue
	 * (core/client/keys.ts)
	 * @returns true if the lease exists
	 */
	hasLease(id: number): boolean;
	/** @returns the full time of a lease to which a key of this view is attached, or SHORTEST_LEASE_SECONDS */
	leaseSeconds(id: number): number;
	/**
	 * Makes a client download this range of keys lazily: a few at first, and more when `covers` asks for them. Call it
	 * before `reach` starts the download.
	 * @param endOfGap returns, for a key that the caller does not need, the later key to skip ahead to
	 */
	skim?(endOfGap: (key: Uint8Array) => Uint8Array | undefined): void;
	/** Lets a client skip the keys below a name that are not those of etcd's clients. Call it before `reach`. */
	keepEtcdKeys?(name: Uint8Array): void;
	/**
	 * @returns true if a client has downloaded this range of keys up to `key`, or all of it if `key` is undefined.
	 * Otherwise it starts to download more keys
	 */
	covers?(key: Uint8Array | undefined): boolean;
	/**
	 * Starts or stops the watch that keeps a client's cache of these keys up to date. Stopping frees one of the serving
	 * member's few watch slots. The cache is then updated only by calls of `reach`.
	 */
	listen?(isOn: boolean): void;
	close?(): void;
}

/** @returns true for a key whose lease has lapsed (`View.lapsedSeconds`) */
export function hasLapsed(view: View, { lease }: Revisions): boolean {
	return lease !== 0 && view.lapsedSeconds > 0 && view.leaseSeconds(lease) <= view.lapsedSeconds;
}

/** @returns an entry with copies of the key and the value, so that the buffer can be reused */
export function entryAt(bytes: Uint8Array, at: Located): Entry {
	return entryOf(copyOf(bytes, at.keyOffset, at.keyLength), copyOf(bytes, at.valueOffset, at.valueLength), at);
}

/**
 * Makes a key-value entry. It is separate from `entryAt`, because an object literal would keep `entryAt` from being
 * translated to compact code, which is faster than bytecode.
 */
function entryOf(
	key: Uint8Array,
	value: Uint8Array,
	{ createRevision, lease, modRevision, version }: Revisions,
): Entry {
	return { key, value, createRevision, modRevision, version, lease };
}
