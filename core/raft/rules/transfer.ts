/**
 * Leadership transfer (thesis §3.10): the leader refuses proposals, brings the target up to date, and sends it a
 * TimeoutNow, which asks it to stand for election at once. The target's vote requests carry the sequence of that
 * TimeoutNow. With it, even nodes that still hear the leader grant their vote, but only while the TimeoutNow is in
 * force:
 *
 *   rounds of the leader   … 7 8 ┊ 9            TimeoutNow, sequence 9; no round is opened meanwhile
 *                                ┊   10 11 …    after an abort: a node that has answered 10 knows that 9 is void
 *
 * So a late TimeoutNow has no effect on a target or voter that has answered a later round of the leader
 * (pitfalls 39, 70). The leader's lease rests on later rounds alone.
 */
import { NOBODY } from "../../configuration.ts";
import { EVENT_TIMEOUT_NOW, EVENT_TRANSFER_BEGIN, EVENT_TRANSFER_END } from "../../events.ts";
import {
	BUSY,
	DONE,
	NO_TARGET,
	NOT_A_VOTER,
	NOT_LEADER,
	NOT_READY,
	OUTCOME_UNKNOWN,
	TRANSFER_LOST,
	TRANSFER_TIMEOUT,
} from "../../reasons.ts";
import { FAR_ROUNDS } from "../data/claims.ts";
import { NO_CALL } from "../data/proposals.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { wakeGroup } from "./quiescence.ts";
import { sendTimeoutNow } from "./send.ts";
import { chooseTarget, mayLead } from "./successors.ts";
import { watchQuorum } from "./timers.ts";

/**
 * Hands leadership over to another voter. Proposals are refused meanwhile. The call completes with DONE when the target
 * is heard as leader, or any other node if none is named. Else it completes with TRANSFER_TIMEOUT, TRANSFER_LOST or
 * OUTCOME_UNKNOWN.
 * @param target its slot, or NOBODY to let the leader choose (`chooseTarget`)
 * @param call NO_CALL if no call waits for the outcome
 * @returns DONE if the transfer was accepted; else the reason, and the call never completes
 */
export function transferLeadership(node: RaftState, target: number, call: number): number {
	const transfer = node.transfer;
	if (node.role !== LEADER) return NOT_LEADER;
	if (transfer.target !== NOBODY || (transfer.call !== NO_CALL && call !== NO_CALL)) return BUSY;
	if (target !== NOBODY && !mayLead(node, target)) return NOT_A_VOTER;
	if (target === node.self) {
		transfer.confirmedTerm = node.term;
		node.completions.add(call, DONE, 0);
		return DONE;
	}
	// A leader without its no-op first makes room for it (adoption.ts).
	if (node.log.lastTerm < node.term) return NOT_READY;
	// While the cluster is quiescent every peer seems to be silent, and none would be chosen.
	wakeGroup(node);
	const chosen = target === NOBODY ? chooseTarget(node, 0) : target;
	if (chosen === NOBODY) return NO_TARGET;
	// An abort must not cost more than an election, so the transfer gets no more than the longest election timeout.
	transfer.begin(chosen, node.nowMs + node.configuration.electionMsMax);
	if (call !== NO_CALL) transfer.expect(target, call);
	node.progress.awaited = chosen;
	node.proposals.close();
	node.trace.event(EVENT_TRANSFER_BEGIN, node.term, chosen, node.log.lastIndex);
	node.appendsDue = true;
	sendTimeoutNowWhenReady(node);
	return DONE;
}

/**
 * Sends the TimeoutNow once the target has the whole log, and again with each heartbeat, because it may be lost. The
 * leader's term is durable, so nothing waits for a write.
 */
export function sendTimeoutNowWhenReady(node: RaftState): void {
	const transfer = node.transfer;
	const target = transfer.target;
	if (node.progress.match[target] < node.log.lastIndex) return;
	if (transfer.sequence === 0) {
		transfer.sequence = node.round + 1;
		node.lease.order(target, transfer.sequence);
		node.trace.event(EVENT_TIMEOUT_NOW, node.term, target, transfer.sequence);
	}
	sendTimeoutNow(node, target, transfer.sequence);
}

/**
 * Called with each heartbeat during a transfer: sends the TimeoutNow again, or gives up when the time is over
 * (pitfall 69).
 */
export function watchTransfer(node: RaftState): void {
	const transfer = node.transfer;
	if (node.nowMs < transfer.deadlineMs) {
		sendTimeoutNowWhenReady(node);
		if (transfer.deadlineMs < node.heartbeatDeadlineMs) node.heartbeatDeadlineMs = transfer.deadlineMs;
		return;
	}
	giveUp(node);
}

/** Gives up the transfer: the leader accepts proposals again. */
export function giveUp(node: RaftState): void {
	const transfer = node.transfer;
	const wasOrdered = transfer.sequence > 0;
	const reason = wasOrdered ? OUTCOME_UNKNOWN : TRANSFER_TIMEOUT;
	transfer.lastFailedTarget = transfer.target;
	transfer.retryMs = node.nowMs + node.configuration.electionMsMax;
	// The TimeoutNow becomes void with the first round after it. Check-quorum had to wait, so a new period begins.
	if (wasOrdered) node.round = transfer.sequence + 1;
	endTransfer(node);
	watchQuorum(node);
	node.trace.event(EVENT_TRANSFER_END, node.term, reason, 0);
	// Until the TimeoutNow is void, the target may still obey it.
	answerTransfer(node, reason);
}

/** Ends a transfer, because the node stops leading or gives up: proposals are open again. */
export function endTransfer(node: RaftState): void {
	node.transfer.clear();
	node.progress.awaited = NOBODY;
	node.proposals.open();
}

/** Completes the call that waits for a transfer, if there is one. */
export function answerTransfer(node: RaftState, reason: number): void {
	const { transfer } = node;
	if (transfer.call === NO_CALL) return;
	node.completions.add(transfer.call, reason, 0);
	transfer.call = NO_CALL;
}

/**
 * Completes the call that waits for a transfer, once another node is heard as leader. TRANSFER_LOST means that the new
 * leader is not the node that the caller asked for.
 */
export function settleTransfer(node: RaftState, leader: number): void {
	const { asked } = node.transfer;
	answerTransfer(node, asked === NOBODY || asked === leader ? DONE : TRANSFER_LOST);
}

/**
 * True if a vote request comes from a TimeoutNow that is in force, sent by this node or by the leader that it hears.
 */
export function isTransferVote(node: RaftState, term: number, sequence: number): boolean {
	if (node.role === LEADER) return term === node.term + 1 && isAhead(sequence, node.round);
	if (node.nowMs < node.ignoreTimeoutNowUntilMs) return false;
	return term === node.answeredTerm + 1 && isAhead(sequence, node.answeredRound);
}

/**
 * True if a TimeoutNow with this sequence is still in force for a node that knows this round. Its sequence is the
 * leader's latest round plus one, so one that is far ahead is forged.
 */
export function isAhead(sequence: number, round: number): boolean {
	return sequence > round && sequence - round <= FAR_ROUNDS;
}
