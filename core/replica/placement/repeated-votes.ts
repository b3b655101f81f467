/** Keeps elections short on a lossy network. A job at a follower outlasts one election, but not always a second one. */
import { CANDIDATE } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";

/**
 * Asks again for the votes or pre-votes that the node lacks, because a lost datagram would otherwise cost a whole election
 * timeout. To a voter this is a duplicate, which the network may make too. A node that has long been without a leader
 * does not repeat, because it is probably cut off.
 * @param raft a candidate or a pre-candidate
 * @returns when to call it again, or Infinity
 */
export function repeatVoteRequests(raft: Raft, last: { votesRepeatedMs: number }): number {
	const { configuration, nowMs } = raft;
	if (nowMs - raft.leaderHeardMs > 2 * configuration.electionMsMax) return Infinity;
	// Sooner than the next follower stands (core/raft/rules/timers.ts), so that the two do not split the vote.
	const pauseMs = configuration.heartbeatMs >> 1;
	const dueMs = Math.max(raft.electionDeadlineMs - raft.electionTimeoutMs, last.votesRepeatedMs) + pauseMs;
	if (nowMs < dueMs) return dueMs;
	last.votesRepeatedMs = nowMs;
	for (let slot = 0; slot < raft.voters.count; slot++) {
		if (raft.role === CANDIDATE) raft.askForVote(slot);
		else if (raft.voter[slot] === 1 && (raft.votes & (1 << slot)) === 0) raft.askForPreVote(slot);
	}
	return nowMs + pauseMs;
}
