/**
 * Linearizable reads at a follower (thesis §6.4): it asks the leader for a read index, and serves from its own state
 * once that index is applied. All calls that come while a request is in flight share the next request.
 *
 * Each request has a token that always stands for the same calls. So a response with that token, however late or
 * duplicated, was made after those calls arrived (pitfall 34). A restarted node starts from a different token.
 */
import { NOBODY } from "../../configuration.ts";
import { BUSY, DONE, LEADER_SILENT, NO_LEADER } from "../../reasons.ts";
import { INDEX_MAX } from "../data/messages.ts";
import type { RaftState } from "../state.ts";
import { requestReadIndex } from "./send.ts";

/** @returns DONE if the read was accepted, else the reason */
export function addFollowerRead(node: RaftState, call: number): number {
	const { followerReads } = node;
	if (node.leader === NOBODY) return NO_LEADER;
	if (!followerReads.add(call, node.nowMs)) return BUSY;
	if (followerReads.asked === 0) askIndex(node);
	return DONE;
}

/** Asks the leader for one index for all reads that wait. */
export function askIndex(node: RaftState): void {
	const { followerReads } = node;
	followerReads.asked = followerReads.unasked;
	followerReads.unasked = 0;
	followerReads.token = followerReads.token === INDEX_MAX ? 0 : followerReads.token + 1;
	sendQuestion(node);
}

function sendQuestion(node: RaftState): void {
	requestReadIndex(node, node.followerReads.token);
	node.followerReads.askedMs = node.nowMs;
}

/**
 * Asks the leader for a read index although no read waits. The request wakes a quiesced leader, which then sends
 * heartbeats to all.
 */
export function pingLeader(node: RaftState): void {
	if (node.leader !== NOBODY && node.followerReads.asked === 0) sendQuestion(node);
}

/**
 * Repeats an unanswered request, which may have been lost. Called when the leader has begun another round. A leader may
 * also keep sending heartbeats but never respond, or never send the entries. Once the oldest read has waited for
 * `electionMsMax`, the follower refuses all reads with LEADER_SILENT, because later reads could be served no sooner.
 */
export function remindLeader(node: RaftState): void {
	const { followerReads } = node;
	const waitedMs = node.nowMs - followerReads.acceptedMs[followerReads.head];
	if (waitedMs >= node.configuration.electionMsMax) {
		// Mark: a leader that is alive gives no read index for an election timeout
		abandonFollowerReads(node, LEADER_SILENT);
		return;
	}
	const isDue = node.nowMs - followerReads.askedMs >= node.configuration.heartbeatMs;
	if (followerReads.asked > 0 && isDue) sendQuestion(node);
}

/** Completes the reads whose index is known and applied. */
export function releaseFollowerReads(node: RaftState): void {
	const { followerReads } = node;
	while (followerReads.count > followerReads.asked + followerReads.unasked) {
		const index = followerReads.index[followerReads.head];
		if (index > node.appliedIndex) return;
		node.completions.add(followerReads.call[followerReads.head], DONE, index);
		followerReads.pop();
	}
}

/** Refuses all reads, because the leader is lost, has changed or is silent. Nothing was read (pitfalls 36, 37). */
export function abandonFollowerReads(node: RaftState, reason: number): void {
	const { followerReads } = node;
	followerReads.asked = 0;
	followerReads.unasked = 0;
	while (followerReads.count > 0) {
		node.completions.add(followerReads.call[followerReads.head], reason, 0);
		followerReads.pop();
	}
}
