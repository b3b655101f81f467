/**
 * What a node does when a timer expires. The leader's heartbeat is its main loop: all its periodic duties start there.
 * Followers and candidates have the election timeout, and followers probe a silent leader before it ends.
 */
import { NOBODY } from "../configuration.ts";
import { EVENT_LOG_FULL, EVENT_QUORUM_LOST, EVENT_USED_UP } from "../events.ts";
import { NOT_LEADER, OUTCOME_UNKNOWN } from "../reasons.ts";
import { checkAdoptionRefused, hasRoomForTerm, lacksNoOp, makeRoomForTerm } from "./adoption.ts";
import { COUNTER_RESENDS } from "./data/counters.ts";
import { ASKS_HEARTBEAT, INDEX_MAX, TERM_MAX } from "./data/messages.ts";
import { NO_PEER } from "./data/peer-slots.ts";
import { PROBE, REPLICATE, SNAPSHOT } from "./data/progress.ts";
import { NO_CALL } from "./data/proposals.ts";
import { quorumValue } from "./data/quorum.ts";
import { LEADER, STEP_DOWN_QUORUM } from "./data/role.ts";
import { judgeFaultyLeader } from "./faulty.ts";
import { considerHandOver, mayStand, resign } from "./hand-over.ts";
import { becomeFollower, startPreVote, stepDown } from "./roles.ts";
import { observeRounds } from "./rules/catch-up.ts";
import { advanceChange, advanceDraft, dropRemovedPeers } from "./rules/change.ts";
import { abandonFollowerReads, pingLeader } from "./rules/follower-reads.ts";
import { askLevels } from "./rules/levels.ts";
import { forgetListeners } from "./rules/listeners.ts";
import { paceWriters } from "./rules/pace.ts";
import { endPathRound, judgePath } from "./rules/paths.ts";
import { considerQuiescence } from "./rules/quiescence.ts";
import { openReadRound, watchReads } from "./rules/read-index.ts";
import { lastToSend, sendEmptyAppend, sendEntries } from "./rules/replicate.ts";
import { askLeader, sendAppend } from "./rules/send.ts";
import { askForOffset, awaitsHash, sendChunk } from "./rules/snapshot.ts";
import { mayCampaign } from "./rules/successors.ts";
import { extendsTimeout, PROBE_MS, restartElectionTimer, watchQuorum } from "./rules/timers.ts";
import { answerTransfer, transferLeadership, watchTransfer } from "./rules/transfer.ts";
import type { RaftState } from "./state.ts";

/**
 * The leader's main loop, due at least four times within the shortest election timeout. It sends a heartbeat to each
 * peer, and then does the leader's periodic duties.
 */
export function heartbeat(node: RaftState): void {
	observeRounds(node);
	paceWriters(node);
	if (node.change.isUnderWay) advanceChange(node);
	const { heartbeatMs, stallMs } = node.configuration;
	// This heartbeat is later than a flash stall explains. The process may have been suspended and the clock with it,
	// so no earlier round can back a lease.
	if (node.nowMs > node.heartbeatDeadlineMs + stallMs) node.lease.forget();
	node.heartbeatDeadlineMs = node.nowMs + heartbeatMs;
	// No round is opened while a TimeoutNow is in force (rules/transfer.ts).
	const isRound = node.transfer.sequence === 0;
	if (isRound) {
		node.round++;
		node.lease.opened(node.round, node.nowMs);
		openReadRound(node);
	}
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] !== NO_PEER) sendHeartbeat(node, slot, isRound);
	}
	if (isRound) endPathRound(node);
	if (node.faultyIndex !== Infinity) {
		judgeFaultyLeader(node);
		if (node.role !== LEADER) return;
	}
	lookAfterMembers(node);
	if (node.change.isResigning) resign(node);
	else if (lacksNoOp(node)) makeRoomForTerm(node);
	else lookAfterLeadership(node);
}

/**
 * Sends a heartbeat to a peer, and notices lost datagrams. An empty append follows the last one sent, so the peer
 * refuses it at once if there is a gap before it. If the peer has acknowledged none of the appends in flight since the
 * last heartbeat, the leader resends from the peer's match index (pitfalls 28, 30, 31).
 */
function sendHeartbeat(node: RaftState, slot: number, isRound: boolean): void {
	const { progress } = node;
	const moved = progress.moved[slot] === 1;
	progress.moved[slot] = 0;
	const wasLate = progress.hasPaths && progress.paths.isLate(slot);
	if (isRound && (!moved || progress.hasPaths)) judgePath(node, slot, moved);
	if (progress.state[slot] === SNAPSHOT) {
		if (moved) return;
		// Mark: a leader sends a chunk of a snapshot again
		sendChunk(node, slot);
		const { baseIndex } = node.log;
		// No chunk can be sent until the snapshot's hash is computed. Send an empty append instead: its response shows that
		// the peer is alive (rules/pace.ts).
		if (awaitsHash(node, slot) && progress.match[slot] < baseIndex) sendAppend(node, slot, baseIndex + 1, baseIndex);
		// The path may be losing every chunk. An empty chunk gets through, so the peer keeps hearing its leader and
		// responds.
		else if (wasLate) askForOffset(node, slot);
		return;
	}
	if (progress.state[slot] === REPLICATE && progress.inFlight(slot) > 0 && !moved) {
		// Mark: a leader gets no response to a whole window of appends
		progress.enterProbe(slot, progress.match[slot] + 1);
		node.counters[COUNTER_RESENDS]++;
	}
	if (progress.state[slot] === REPLICATE && sendEntries(node, slot, lastToSend(node, slot))) return;
	sendEmptyAppend(node, slot);
	if (progress.state[slot] === PROBE) progress.paused[slot] = 1;
}

/** Continues what depends on other members: a change of the configuration, removed peers, and a transfer. */
function lookAfterMembers(node: RaftState): void {
	const { change, transfer } = node;
	if (node.levels.isAsking) askLevels(node);
	if (change.isWaiting) advanceDraft(node);
	dropRemovedPeers(node);
	if (transfer.target !== NOBODY) watchTransfer(node);
}

/**
 * Lets the cluster quiesce if it has nothing to do. Hands over if this node drains or another is preferred as leader.
 */
function lookAfterLeadership(node: RaftState): void {
	const { transfer } = node;
	if (node.configuration.quietAfterMs > 0) considerQuiescence(node);
	if (transfer.target !== NOBODY) return;
	if (node.isDraining) {
		if (node.nowMs >= transfer.retryMs) transferLeadership(node, NOBODY, NO_CALL);
	} else if (node.priorityDelayMs > 0) considerHandOver(node);
}

/** A leader that reaches this round steps down at the next check, long before rounds overflow. */
const ROUND_LAST = 0x80000000;

/**
 * A leader that a quorum no longer answers steps down, so that its clients look elsewhere (thesis §6.2). Learners do
 * not count, and neither do responses to rounds of an earlier check-quorum period (pitfall 14).
 */
export function checkQuorum(node: RaftState): void {
	const rounds = node.progress.round;
	rounds[node.self] = node.round;
	const above = node.quorumRound - 1;
	const answered = quorumValue(rounds, node.voters, above) > above;
	// Rounds are u32, and busy readers open thousands of them a second. The next term starts from 1 again.
	if (answered && node.round < ROUND_LAST && !checkAdoptionRefused(node)) {
		// No round is opened while a TimeoutNow is in force (rules/transfer.ts).
		if (node.transfer.sequence === 0) node.round++;
		watchQuorum(node);
		watchReads(node);
		forgetListeners(node);
		return;
	}
	// Mark: a leader without answers from a majority steps down
	node.trace.event(EVENT_QUORUM_LOST, node.term, node.quorumRound, 0);
	stepDown(node, STEP_DOWN_QUORUM);
	becomeFollower(node, NOBODY);
}

/** Asks a silent leader for a heartbeat, so that lost datagrams do not look like its death (rules/timers.ts). */
export function probeLeader(node: RaftState): void {
	node.probeDeadlineMs = node.nowMs + PROBE_MS;
	if (node.leader !== NOBODY && node.persistence.afterTerm() === 0) askLeader(node, ASKS_HEARTBEAT);
}

/**
 * True if the no-op of a new term would not fit, but a snapshot of the committed entries is about to free room. The node
 * waits for that, because it is cheaper than an adoption.
 */
function awaitsRoom(node: RaftState): boolean {
	if (hasRoomForTerm(node) || node.commitIndex === node.snapshot.index) return false;
	node.trace.event(EVENT_LOG_FULL, node.log.lastIndex, 1, node.self);
	return true;
}

/**
 * Starts a pre-vote if the node may campaign, because it has heard no leader for too long. If the node had begun a
 * transfer, the outcome of that transfer is unknown.
 */
export function onElectionTimeout(node: RaftState): void {
	if (extendsTimeout(node)) return;
	answerTransfer(node, OUTCOME_UNKNOWN);
	const isUsedUp = node.term >= TERM_MAX || node.log.lastIndex >= INDEX_MAX;
	if (isUsedUp) node.trace.event(EVENT_USED_UP, node.term, node.log.lastIndex, 0);
	if (isUsedUp || !mayCampaign(node) || awaitsRoom(node) || !mayStand(node)) {
		// A node that may not campaign asks the leader again: the leader is dead, or it quiesced and missed our wake-up.
		abandonFollowerReads(node, NOT_LEADER);
		// Nobody answers a node that is no longer a member.
		if (node.configuration.ids[node.self] !== 0) pingLeader(node);
		restartElectionTimer(node);
	} else startPreVote(node);
}
