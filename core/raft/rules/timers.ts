/** The timers of elections and of check-quorum, and the time in which a node grants no vote. */
import { NOBODY, ROLE_VOTER } from "../../configuration";
import { LEADER } from "../data/role";
import type { RaftState } from "../state";

/** The range of election timeouts is divided into at least this many windows. */
const WINDOWS = 6;

/**
 * Picks a random election timeout and starts the timer. If two nodes pick the same timeout, they pick again for the
 * next election (Raft §5.2).
 *
 * To avoid split votes, the followers of a leader divide the range of timeouts into windows, one for each follower. So
 * the first follower stands soon after the leader dies, and well before the next one. Each follower picks from the
 * second half of its window, because the others may have heard the leader a little later and would still refuse their
 * vote. No timeout is shorter than `electionMsMin`, because lease reads depend on that.
 */
export function restartElectionTimer(node: RaftState): void {
	const configuration = node.configuration;
	const range = configuration.electionMsMax - configuration.electionMsMin;
	let drawnMs = node.random.below(range);
	if (node.leader !== NOBODY) {
		const ahead = votersAhead(node);
		drawnMs = Math.floor(((2 * ahead + 1) * range + drawnMs) / (2 * Math.max(WINDOWS, ahead + 1)));
	}
	node.electionTimeoutMs = configuration.electionMsMin + drawnMs + node.priorityDelayMs;
	node.electionDeadlineMs = node.nowMs + node.electionTimeoutMs;
}

/**
 * @returns how many voters stand for election before this node when its leader dies: those of a higher priority, and
 * those of the same priority whose ids come sooner after the leader's id, wrapping around
 */
function votersAhead({ configuration, leader, self, slots }: RaftState): number {
	const { ids, priorities, roles } = configuration;
	const first = slots.ids[leader];
	const own = (slots.ids[self] - first) & 0xff;
	let ahead = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (roles[slot] !== ROLE_VOTER || slot === leader) continue;
		const lead = priorities[slot] - priorities[self];
		if (lead > 0 || (lead === 0 && ((ids[slot] - first) & 0xff) < own)) ahead++;
	}
	return ahead;
}

/**
 * True for a leader, and for a node that heard one within the shortest election timeout (Raft §6, end). The node may
 * have entered a later term since: that leader may still hold a lease (rules/lease.ts). Also true just after a start or
 * after quiescence, because the node may have missed a leader.
 */
export function hearsLeader(node: RaftState): boolean {
	if (node.role === LEADER || node.nowMs < node.noVoteUntilMs) return true;
	return node.nowMs - node.leaderHeardMs < node.configuration.electionMsMin;
}

/** Begins a check-quorum period, in which a quorum must answer the current round or a later one. */
export function watchQuorum(node: RaftState): void {
	node.quorumRound = node.round;
	node.quorumDeadlineMs = node.nowMs + node.configuration.electionMsMin;
}

/**
 * Handles time that has passed without the clock counting it. Whatever the node has heard may be older than it seems.
 * So the read lease ends, and the node forgets when it last heard its leader. It still keeps its promise not to vote,
 * by its own clock, which only makes the promise last longer.
 */
export function paused(node: RaftState): void {
	node.lease.forget();
	node.noVoteUntilMs = Math.max(node.noVoteUntilMs, node.leaderHeardMs + node.configuration.electionMsMin);
	node.leaderHeardMs = -Infinity;
}
