/**
 * To store an entry costs a follower less than to apply it. So busy writers could leave it with a whole log to apply, and
 * it would serve nobody for a long time after a boot or an election. Instead it lets no more entries wait than a leader
 * does. It refuses further ones as if its log were full, and the leader then slows its writers (pace.ts).
 */
import { NOBODY } from "../../configuration";
import { FOLLOWER } from "../data/role";
import type { RaftState } from "../state";
import { acknowledgeAppend } from "./send";

/**
 * Says whether a follower that has committed entries to apply must do that first. Those that a boot has found do not
 * count, so a new leader can commit meanwhile.
 * @param bytes of the entries that have come
 */
export function defersEntries(node: RaftState, bytes: number): boolean {
	const { limits, log } = node;
	const first = Math.max(node.appliedIndex + 1, log.firstCached);
	const waiting = first > log.lastIndex ? 0 : log.rangeBytes(first, log.lastIndex);
	if (waiting + bytes <= limits.logBytes - limits.logReserveBytes) return false;
	// Mark: a follower refuses entries until it has applied its own
	node.hasDeferred = true;
	return true;
}

/**
 * Acknowledges the log again when all is applied. So the leader goes on before its next heartbeat.
 * @returns true if the response is in the outbox
 */
export function resumeAppends(node: RaftState): boolean {
	const { commitIndex, leader, log } = node;
	if (node.appliedIndex < commitIndex) return false;
	node.hasDeferred = false;
	if (node.role !== FOLLOWER || leader === NOBODY) return false;
	// Entries of an earlier term may differ from the leader's, unless they are committed.
	acknowledgeAppend(node, leader, node.answeredRound, log.lastTerm === node.term ? log.lastIndex : commitIndex);
	return true;
}
