/**
 * The reasons with which a call can end. A number never changes its meaning, on the wire or in code. Its range gives
 * the class:
 *
 * - 0: done.
 * - 1xx: refused, and repeating the call does not help until something changes. Nothing was applied.
 * - 2xx: refused for now. Nothing was applied, and it is safe to try again.
 * - 3xx: unknown outcome. The call may have been applied, or may still be.
 *
 * The docstrings below are also the "What happened" column of docs/reference/errors.md.
 */

/** The call has succeeded. */
export const DONE = 0;

/** The request is malformed, has an invalid argument, or is unknown to the member. */
export const BAD_REQUEST = 100;
/** The key is longer than the cluster's profile allows. */
export const KEY_TOO_LARGE = 101;
/** The value is longer than the cluster's profile allows. */
export const VALUE_TOO_LARGE = 102;
/** The store has no room for another key, or for a longer value. */
export const NO_SPACE = 103;
/** The key of a compare-and-put is at another revision. The response carries that revision. */
export const CONFLICT = 104;
/** The key does not exist. */
export const KEY_NOT_FOUND = 105;
/** The store does not have the client's session, usually because it was evicted to make room for another. */
export const SESSION_EXPIRED = 106;
/** The session has already used a higher sequence number. */
export const SEQUENCE_STALE = 107;
/** Every session is in use and protected. Close one, or wait until others have been idle. */
export const SESSION_LIMIT = 108;
/** The request as a whole is longer than the cluster's profile allows. */
export const REQUEST_TOO_LARGE = 110;
/** The revision is older than the store's history. The response carries the oldest revision that can still be read. */
export const COMPACTED = 114;
/** The store has not reached the revision yet. */
export const FUTURE_REVISION = 115;
/** The lease has ended, or there never was one with this id. */
export const LEASE_NOT_FOUND = 116;
/** All leases are in use. Revoke one, or wait until one ends. */
export const LEASE_LIMIT = 119;
/** A transaction has more comparisons and operations than the cluster's limits allow. */
export const TOO_MANY_OPERATIONS = 121;
/** The rights of the client key do not allow this request. */
export const FORBIDDEN = 122;
/** The range has the key of a program that holds a job, a lock or an election, or waits for it. Nothing was deleted. */
export const KEY_HELD = 123;
/** The node has no identity: it was never formatted. */
export const UNFORMATTED = 111;
/** The configuration is invalid, or this cluster may not change to it. */
export const BAD_CONFIGURATION = 112;
/** The members before and after the change, counted together, exceed the limit. */
export const MEMBER_LIMIT = 113;
/** The configuration has a lower level than the cluster. The level never falls. */
export const LEVEL_LOWERED = 117;
/** Another member already has this address and port. */
export const ADDRESS_TAKEN = 118;
/** The member cannot lead: it is not a voter, or it keeps no state. */
export const NOT_A_VOTER = 120;

/** The log has reached its last index and accepts no more proposals. The cluster must be formatted. */
export const INDEX_LIMIT = 130;

/** The member that got the request is not the leader. */
export const NOT_LEADER = 200;
/** The member knows no leader, because an election is under way or it cannot reach a majority. */
export const NO_LEADER = 201;
/** The node is overloaded: it has as many proposals, reads or bytes under way as it can hold. */
export const BUSY = 202;
/** The log is full until a snapshot frees some room. */
export const LOG_FULL = 203;
/** The node is starting, or is receiving a snapshot. */
export const RECOVERING = 204;
/** The client found no node that answers. */
export const UNREACHABLE = 205;
/** Another change of the configuration is still under way. */
export const CHANGE_UNDER_WAY = 210;
/** The new voter has not caught up yet, or is not a learner yet. */
export const NOT_CAUGHT_UP = 211;
/** The leader has not committed anything in its term yet, or its own flash lags behind what others have committed. */
export const NOT_READY = 212;
/** A member's build does not support the cluster level, or the member has not yet reported which levels it supports. */
export const LEVEL_NOT_SPOKEN = 213;
/** After the change, a majority of the voters would not answer, and the cluster would stop serving. */
export const QUORUM_AT_RISK = 214;
/** The leader is handing over leadership. The next leader will serve, or this one again. */
export const TRANSFERRING = 220;
/** The target of a leadership transfer did not catch up in time, so the leader did not ask it to start an election. */
export const TRANSFER_TIMEOUT = 221;
/** During a leadership transfer, a member other than the target became leader. */
export const TRANSFER_LOST = 222;
/** No voter is up to date enough to lead. */
export const NO_TARGET = 223;
/** The store did not reach the requested revision in time. */
export const REVISION_NOT_REACHED = 224;
/** The node is a witness and keeps no state. Any other node may serve. */
export const NO_STATE = 225;
/** The node hears a leader, but for an election timeout that leader did not answer it or bring it up to date. */
export const LEADER_SILENT = 226;
/** A member answers short datagrams but not this request: the path to it or back loses longer datagrams. */
export const TOO_LONG_FOR_PATH = 227;
/** The node has as many watches as it can hold. Another node may have room. */
export const WATCH_LIMIT = 228;
/** The flash of the leader is worn out, so it takes no command that adds data. It hands over as soon as it can. */
export const FLASH_WORN = 229;
/**
 * A write arrived before an earlier write of the same session, or the leader had no free window to keep such writes in
 * order. The client sends it again.
 */
export const OUT_OF_ORDER = 230;

/** The node refuses to serve, because its build has other limits than the other members. Any other node may serve. */
export const OTHER_LIMITS = 240;
/** The node refuses to serve, because it was formatted with another first configuration than the other members. */
export const OTHER_MEMBERS = 241;
/** The node refuses to serve: the same entries gave it another state than most members. Any other node may serve. */
export const STATE_DIFFERS = 242;
/**
 * A member has a cluster key that the others do not use, so they drop its datagrams. Only `balsa status` reports this
 * reason.
 */
export const OTHER_KEY = 243;

/** No answer came in time. The request may have been applied, or may still be applied later. */
export const OUTCOME_UNKNOWN = 300;

const NAMES: { readonly [reason: number]: string } = Object.freeze({
	[DONE]: "DONE",
	[BAD_REQUEST]: "BAD_REQUEST",
	[KEY_TOO_LARGE]: "KEY_TOO_LARGE",
	[VALUE_TOO_LARGE]: "VALUE_TOO_LARGE",
	[NO_SPACE]: "NO_SPACE",
	[CONFLICT]: "CONFLICT",
	[KEY_NOT_FOUND]: "KEY_NOT_FOUND",
	[SESSION_EXPIRED]: "SESSION_EXPIRED",
	[SEQUENCE_STALE]: "SEQUENCE_STALE",
	[SESSION_LIMIT]: "SESSION_LIMIT",
	[REQUEST_TOO_LARGE]: "REQUEST_TOO_LARGE",
	[COMPACTED]: "COMPACTED",
	[FUTURE_REVISION]: "FUTURE_REVISION",
	[LEASE_NOT_FOUND]: "LEASE_NOT_FOUND",
	[LEASE_LIMIT]: "LEASE_LIMIT",
	[TOO_MANY_OPERATIONS]: "TOO_MANY_OPERATIONS",
	[FORBIDDEN]: "FORBIDDEN",
	[KEY_HELD]: "KEY_HELD",
	[UNFORMATTED]: "UNFORMATTED",
	[BAD_CONFIGURATION]: "BAD_CONFIGURATION",
	[MEMBER_LIMIT]: "MEMBER_LIMIT",
	[LEVEL_LOWERED]: "LEVEL_LOWERED",
	[ADDRESS_TAKEN]: "ADDRESS_TAKEN",
	[NOT_A_VOTER]: "NOT_A_VOTER",
	[INDEX_LIMIT]: "INDEX_LIMIT",
	[NOT_LEADER]: "NOT_LEADER",
	[NO_LEADER]: "NO_LEADER",
	[BUSY]: "BUSY",
	[LOG_FULL]: "LOG_FULL",
	[RECOVERING]: "RECOVERING",
	[UNREACHABLE]: "UNREACHABLE",
	[CHANGE_UNDER_WAY]: "CHANGE_UNDER_WAY",
	[NOT_CAUGHT_UP]: "NOT_CAUGHT_UP",
	[NOT_READY]: "NOT_READY",
	[LEVEL_NOT_SPOKEN]: "LEVEL_NOT_SPOKEN",
	[QUORUM_AT_RISK]: "QUORUM_AT_RISK",
	[TRANSFERRING]: "TRANSFERRING",
	[TRANSFER_TIMEOUT]: "TRANSFER_TIMEOUT",
	[TRANSFER_LOST]: "TRANSFER_LOST",
	[NO_TARGET]: "NO_TARGET",
	[REVISION_NOT_REACHED]: "REVISION_NOT_REACHED",
	[NO_STATE]: "NO_STATE",
	[LEADER_SILENT]: "LEADER_SILENT",
	[TOO_LONG_FOR_PATH]: "TOO_LONG_FOR_PATH",
	[WATCH_LIMIT]: "WATCH_LIMIT",
	[FLASH_WORN]: "FLASH_WORN",
	[OUT_OF_ORDER]: "OUT_OF_ORDER",
	[OTHER_LIMITS]: "OTHER_LIMITS",
	[OTHER_MEMBERS]: "OTHER_MEMBERS",
	[STATE_DIFFERS]: "STATE_DIFFERS",
	[OTHER_KEY]: "OTHER_KEY",
	[OUTCOME_UNKNOWN]: "OUTCOME_UNKNOWN",
});

/** @returns the name of a reason that people see, for example `CONFLICT` */
export function reasonName(reason: number): string {
	return NAMES[reason] ?? "UNKNOWN_REASON";
}

/** @returns true if the reason says that the call was not applied and never will be */
export function isRefusal(reason: number): boolean {
	return reason >= 100 && reason < 300;
}
