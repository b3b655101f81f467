/**
 * Linearizable reads without a log entry (thesis §6.4). The leader notes the commit index, has a quorum confirm that it
 * still leads, and waits until that index is applied. The confirmation is the echo of a round that the leader opened
 * after the read came, never a token of the client. Late and duplicated responses to earlier rounds prove nothing
 * (pitfall 34).
 */
import { NOBODY } from "../../configuration.ts";
import { DONE, NOT_READY } from "../../reasons.ts";
import { quorumValue } from "../data/quorum.ts";
import type { RaftState } from "../state.ts";
import { respondToReadIndex } from "./send.ts";

/**
 * True if the next appends can confirm reads that wait. All reads that come while a round is under way share the next
 * one.
 */
export function wantsReadRound(node: RaftState): boolean {
	const { reads } = node;
	if (reads.unopened === 0 || reads.opened !== reads.confirmed || node.commitIndex < node.termStartIndex) return false;
	return node.transfer.sequence === 0;
}

/**
 * Assigns the waiting reads to `node.round`, whose appends are about to leave. The responses will confirm the reads. A
 * leader that has committed nothing in its term does not know the commit index yet, so its reads go on waiting (pitfall
 * 33).
 */
export function openReadRound(node: RaftState): void {
	const { reads } = node;
	if (reads.unopened === 0 || node.commitIndex < node.termStartIndex) return;
	const capacity = reads.call.length;
	while (reads.unopened > 0) {
		const slot = (reads.head + reads.count - reads.unopened) % capacity;
		reads.index[slot] = node.commitIndex;
		reads.round[slot] = node.round;
		reads.unopened--;
	}
	reads.opened = node.round;
	confirmReads(node);
}

/** Confirms the reads whose round a quorum has answered. Learners and unknown peers do not count (pitfall 42). */
export function confirmReads(node: RaftState): void {
	const { reads } = node;
	if (reads.opened === reads.confirmed) return;
	const rounds = node.progress.round;
	rounds[node.self] = node.round;
	const reached = quorumValue(rounds, node.voters, reads.confirmed);
	reads.confirmed = Math.min(reached, reads.opened);
	releaseReads(node);
	if (wantsReadRound(node)) node.appendsDue = true;
}

/** Completes the reads that are confirmed and whose index is applied. */
export function releaseReads(node: RaftState): void {
	const { reads } = node;
	while (reads.count > reads.unopened) {
		const slot = reads.head;
		const call = reads.call[slot];
		if (reads.round[slot] > reads.confirmed || (call > 0 && reads.index[slot] > node.appliedIndex)) return;
		reads.pop();
		if (call > 0) node.completions.add(call, DONE, reads.index[slot]);
		else respondToReadIndex(node, -call - 1, reads.token[slot], reads.index[slot]);
	}
}

/**
 * Refuses all reads with NOT_READY if none has completed for a whole check-quorum period. The leader then cannot commit
 * or apply, and it is unknown for how long. Called after each period in which a quorum has answered.
 */
export function watchReads(node: RaftState): void {
	const { reads } = node;
	// Reads wait during a transfer, which ends by itself.
	const isBusy = reads.count > 0 && node.transfer.target === NOBODY;
	const isStuck = isBusy && reads.wasBusy && !reads.hasMoved;
	reads.wasBusy = isBusy;
	reads.hasMoved = false;
	if (!isStuck) return;
	// Mark: a leader with a quorum completes no read for a whole window
	abandonReads(node, NOT_READY);
}

/** Refuses all reads, because the node no longer leads or cannot serve. Nothing was read (pitfalls 36, 37). */
export function abandonReads(node: RaftState, reason: number): void {
	const { reads } = node;
	while (reads.count > 0) {
		const call = reads.call[reads.head];
		if (call > 0) node.completions.add(call, reason, 0);
		reads.pop();
	}
	reads.unopened = 0;
}
