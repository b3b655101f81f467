/**
 * A program runs on one of two sides: beside a member's node (member/side.ts), or as a client that reaches the cluster
 * over the network (remote/side.ts). Jobs and recipes learn all that differs between the two through this interface.
 */
import type { Caller, Calls } from "./calls";
import type { Entry, View } from "./view";

/** A member's view of its whole store. */
export interface LocalView extends View {
	scan(prefix: Uint8Array): Iterable<Entry | undefined>;
	/** Serves `Cluster.get`. */
	value(key: Uint8Array, asBytes: boolean): string | Uint8Array | undefined;
}

export interface Side extends Caller {
	readonly isMember: boolean;
	/** True once a member has its copy of the store, or a client its id and the network. */
	readonly isReady: boolean;
	/** False on a client board, which keeps no local copy of keys for `get` and `list` to read. */
	readonly hasViews: boolean;
	/** The prefix of the keys that Balsa stores for this board's own bookkeeping. */
	readonly prefix: string;
	/** The default label of this board's jobs. */
	readonly label: string;
	/** A counter that rises with each change of the store's keys or leases. On a client it is always NO_STATE. */
	readonly changes: number;
	/** The revision that the node has applied, whether the program may see it or not; 0 on a client. */
	readonly applied: number;
	/** The revision of the log that this boot has found; 0 until the node has applied that log, and on a client. */
	readonly bootRevision: number;
	/** The node's Raft term; 0 on a client. */
	readonly term: number;

	/** Is called before the activities get their turns. */
	beginTurn(calls: Calls, nowMs: number): void;

	/** Opens a view of the keys with a prefix, or of those up to `to` exclusive. On a member it takes no memory. */
	view(from: Uint8Array, to?: Uint8Array): View;
	/**
	 * Lets the node finish a change that is half done, so that the copy can be read outside a turn of the runtime.
	 * @returns undefined on a client, and on a member that has no copy yet
	 */
	local(): LocalView | undefined;
	/** Serves `Cluster.list` from the copy. */
	pairs(prefix: Uint8Array, asBytes: boolean): Iterable<[string, string | Uint8Array]>;

	/** @returns true if this board is a member that has yet to apply a revision */
	isBehind(revision: number): boolean;
	/** @returns false if this board is a member whose copy has not reached a revision, or is missing for long */
	keepsUp(revision: number): boolean;
	/** @returns true if the copy shows that a lease has ended */
	hasEnded(lease: number): boolean;

	/** Remembers the ids of this board's leases, so that its next boot can revoke them. Only a member does that. */
	noteLeases(ids: readonly number[]): void;
	/** @returns the leases that an earlier boot has noted; undefined while the node does not run yet */
	notedLeases(): number[] | undefined;
	/** Notes an exception of the program for `balsa log`. The arguments are those of EVENT_EXCEPTION. */
	noteException(callback: number, error: number, count: number): void;
	/** Puts a client board into deep sleep. A member lacks this call. */
	sleep?(milliseconds: number): void;
}
