/**
 * A program runs on one of two sides: beside a member's node (member/side.ts), or as a client that reaches the cluster
 * over the network (remote/side.ts). Jobs and recipes learn all that differs between the two through this interface.
 */
import type { Caller, Calls } from "./call-queue.ts";
import type { Entry, View } from "./view.ts";

/** Read access to all keys in a cluster member's local copy of the store. */
export interface LocalView extends View {
	scan(prefix: Uint8Array): Iterable<Entry | undefined>;
	/** @returns the key's value for `Cluster.get`, or undefined if the key does not exist */
	value(key: Uint8Array, asBytes: boolean): string | Uint8Array | undefined;
}

export interface Side extends Caller {
	readonly isMember: boolean;
	/** True while the node leads Raft. A client lacks it. */
	readonly isLeader?: boolean;
	/** True once a member has its copy of the store, or once a client has its id and a network connection. */
	readonly isReady: boolean;
	/** False on a client board, which keeps no local copy of keys for `get` and `list` to read. */
	readonly hasViews: boolean;
	/** The prefix of the keys that Balsa stores for this board's own bookkeeping. */
	readonly prefix: string;
	/** The name under which this board appears as a job's holder, unless the job has the option `label`. */
	readonly label: string;
	/** A counter that rises with each change of the store's keys or leases. On a client it is always NO_STATE. */
	readonly changes: number;
	/** The store's revision that the node has applied, even if the program may not see it yet; 0 on a client. */
	readonly applied: number;
	/**
	 * The store's revision at the end of the log that the node found on flash at boot; 0 until the node has applied that
	 * log, and on a client.
	 */
	readonly bootRevision: number;
	/** The node's Raft term; 0 on a client. */
	readonly term: number;

	/** Does the member's or client's own work at the start of each turn, before watches and jobs run. */
	beginTurn(calls: Calls, nowMs: number): void;

	/**
	 * Opens read access to this board's copy of the keys that begin with `from`, or of the range from `from` up to but
	 * excluding `to`. On a member, which holds the whole store anyway, that takes no memory.
	 */
	view(from: Uint8Array, to?: Uint8Array): View;
	/**
	 * Returns this board's copy of the store. The Raft node first finishes any half-applied change, so that the copy can
	 * also be read outside `Runtime.turn`.
	 * @returns undefined on a client, and on a member that has no copy yet
	 */
	local(): LocalView | undefined;
	/** Serves `Cluster.list` from this board's copy of the store. */
	pairs(prefix: Uint8Array, asBytes: boolean): Iterable<[string, string | Uint8Array]>;

	/** @returns true if this board is a member that has not yet applied `revision` */
	isBehind(revision: number): boolean;
	/**
	 * Tells whether this board's copy of the store is current enough for the board to renew a lease.
	 * @returns false on a member that has not yet applied `revision`, or whose copy of the store is unavailable. A copy
	 * that is only in the middle of applying a change counts as available. The copy of a removed member never keeps up, so
	 * its leases expire, and it leaves all queues
	 */
	keepsUp(revision: number): boolean;
	/** @returns true if this board's copy of the store shows that the lease with this id has ended */
	hasEnded(lease: number): boolean;

	/** Remembers the ids of this board's leases, so that its next boot can revoke them. Only a member does that. */
	noteLeases(ids: readonly number[]): void;
	/**
	 * @returns the lease ids that an earlier boot has saved with `noteLeases`; undefined while the node does not run yet
	 */
	notedLeases(): number[] | undefined;
	/** Logs an exception of the program as an event for `balsa log`. EVENT_EXCEPTION explains the arguments. */
	noteException(callback: number, error: number, count: number): void;
	/** Puts a client board into deep sleep. A member lacks this call. */
	sleep?(milliseconds: number): void;
}
