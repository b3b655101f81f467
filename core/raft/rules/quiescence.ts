/**
 * Quiescence: a cluster that has nothing to do stops its heartbeats, to save radio and battery. Off unless the
 * configuration sets `quietAfterMs`. It changes when messages are sent, never what they may say.
 *
 *   leader     every peer has the whole log, all is committed and applied, nothing waits → QUIET_REQUEST
 *   follower   has applied the same log, and nothing waits → quiesces: no election timer → QUIET_RESPONSE
 *   leader     all have responded, nothing happened meanwhile → quiesces: no heartbeats, no check-quorum, no lease
 *
 * The leader stays awake while a client's lease is alive: a holder that died sends nothing, and the lease must still
 * end.
 *
 * A node wakes when anything comes: a client's request for more than the status (core/replica/member.ts), a message of
 * the leader, a request for votes. A follower that wakes asks the leader for a read index, which wakes all. If it hears
 * nothing for an election timeout, it stands for election. So if a leader dies while all are quiesced, no node notices
 * until there is something to do.
 */
import { NOBODY } from "../../configuration.ts";
import { EVENT_QUIET } from "../../events.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import { REPLICATE } from "../data/progress.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { pingLeader } from "./follower-reads.ts";
import { requestQuiescence } from "./send.ts";
import { owesHandOver } from "./successors.ts";
import { restartElectionTimer, watchQuorum } from "./timers.ts";

/** Called with each heartbeat of a leader: asks all peers to quiesce if nothing has happened for `quietAfterMs`. */
export function considerQuiescence(node: RaftState): void {
	const { quiescence, log, reads } = node;
	quiescence.askedRound = 0;
	if (log.lastIndex !== quiescence.lastIndex || reads.opened !== quiescence.readRound || !isIdle(node)) {
		quiescence.lastIndex = log.lastIndex;
		quiescence.readRound = reads.opened;
		quiescence.idleSinceMs = node.nowMs;
		return;
	}
	if (node.nowMs - quiescence.idleSinceMs < node.configuration.quietAfterMs) return;
	quiescence.askedRound = node.round;
	quiescence.resting = 0;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] === NO_PEER) continue;
		requestQuiescence(node, slot);
	}
	quiesce(node);
}

/**
 * @returns true if every peer has the whole log and answers, and nothing waits at the leader. A removed member counts
 * as a peer until it knows of its removal
 */
function isIdle(node: RaftState): boolean {
	const { configuration, log, progress } = node;
	if (node.quiescence.leases.count > 0) return false;
	if (node.change.isUnderWay || node.change.isWaiting || node.levels.isAsking) return false;
	// A quiesced leader would put off its raise of the level.
	if (configuration.level < (node.build.base ?? 0)) return false;
	if (node.commitIndex !== log.lastIndex || node.proposals.count > 0 || node.reads.count > 0) return false;
	// A quiesced leader does not know whether it still leads, and a watch must not wait at a deposed leader.
	if (node.quiescence.watches > 0) return false;
	if (node.quiescence.hasSuccessor) return false;
	if (!hasAppliedAll(node) || node.transfer.target !== NOBODY || node.isDraining) return false;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] === NO_PEER) continue;
		if (progress.state[slot] !== REPLICATE || progress.match[slot] !== log.lastIndex) return false;
		if (node.nowMs - progress.contactMs[slot] > 2 * configuration.heartbeatMs) return false;
	}
	return !owesHandOver(node);
}

export function hasAppliedAll(node: RaftState): boolean {
	return node.appliedIndex === node.log.lastIndex && node.persistence.durableIndex === node.log.lastIndex;
}

/** The leader quiesces once all peers have, if nothing has happened since it asked them. */
export function quiesce(node: RaftState): void {
	const { quiescence } = node;
	if (quiescence.askedRound !== node.round || quiescence.lastIndex !== node.log.lastIndex || !isIdle(node)) return;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] !== NO_PEER && (quiescence.resting & (1 << slot)) === 0) return;
	}
	node.isQuiesced = true;
	node.heartbeatDeadlineMs = Infinity;
	node.quorumDeadlineMs = Infinity;
	node.lease.forget();
	node.trace.event(EVENT_QUIET, node.term, 1, node.self);
}

/** Ends the node's quiescence: its election timer runs again, unless it leads. */
export function leaveQuiescence(node: RaftState): void {
	node.isQuiesced = false;
	node.trace.event(EVENT_QUIET, node.term, 0, node.leader);
	if (node.role !== LEADER) restartElectionTimer(node);
}

/**
 * Called when there is something to do. A quiesced leader sends heartbeats at once; a follower asks whether its leader
 * is there.
 */
export function wakeGroup(node: RaftState): void {
	if (!node.isQuiesced) return;
	leaveQuiescence(node);
	if (node.role === LEADER) {
		node.round++;
		watchQuorum(node);
		node.quiescence.idleSinceMs = node.nowMs;
		node.progress.wake(node.nowMs);
		node.heartbeatDeadlineMs = node.nowMs;
		return;
	}
	// The leader was silent because all had quiesced. Refuse votes against it until it could have answered.
	node.noVoteUntilMs = node.nowMs + node.configuration.electionMsMin;
	pingLeader(node);
}
