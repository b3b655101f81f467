/**
 * The format of the store in a snapshot. The store has some integers in the snapshot's head
 * (core/replica/snapshot/head.ts). Its items follow, each as an array in deterministic CBOR:
 *
 *   [… revision, compacted, sessions, leases, events, keys, …]
 *   sessions times, in ascending order of id. From cluster level 3 on, the first row may stand for all ended sessions:
 *   [0, 0, 0, 0, 0, their highest lastIndex, 0, 0, 0, 0, 0]
 *   [id, nonceHigh, nonceLow, sequence, request, lastIndex,
 *       reason, revision, createRevision, modRevision, version]      (the last reply)
 *     or, after its session and with the sequence number one lower each time, a reply that a window keeps:
 *   [id, 0, 0, sequence, request, 0, reason, revision, createRevision, modRevision, version]
 *   leases times, in ascending order of id:
 *   [id, seconds, remaining]
 *   events times, the oldest first, what a key was before it:
 *   [revision, createRevision, modRevision, version, lease, key bstr, value bstr]
 *   keys times, in the order of their bytes:
 *   [createRevision, modRevision, version, lease, key bstr, value bstr]
 *
 * All replicas write the same items, however they reached the state and whichever engine stores it.
 */
import type { Limits } from "../limits.ts";
import { itemBytesMax } from "./capacity.ts";
import { ROW_INTEGERS } from "./session.ts";

/** The store's integers in the head. The last four count the items of each kind, in their order. */
export const REVISION = 0;
export const COMPACTED = 1;
export const SESSIONS = 2;
export const LEASES = 3;
export const EVENTS = 4;
export const KEYS = 5;

export const LEASE_INTEGERS = 3;
/** The most bytes of a CBOR integer. */
const INTEGER_BYTES = 9;

/** @returns bytes of the largest item */
export function storeItemBytes(limits: Limits): number {
	return Math.max(1 + ROW_INTEGERS * INTEGER_BYTES, 1 + INTEGER_BYTES + itemBytesMax(limits));
}
