/**
 * Decides what a call does after an answer or a timeout: end, retry at once, or retry after a pause. Each attempt
 * carries the same request number, session, sequence number and
 * bytes, unless it is a fence (FENCED). So the store applies a write once, however many copies arrive (Raft thesis §6.3).
 */
import { CLOSE, isChangeable, REGISTER } from "../command.ts";
import {
	BAD_REQUEST,
	BUSY,
	CHANGE_UNDER_WAY,
	DONE,
	FLASH_WORN,
	FORBIDDEN,
	isRefusal,
	LEASE_NOT_FOUND,
	LEVEL_NOT_SPOKEN,
	LOG_FULL,
	NO_LEADER,
	NO_SPACE,
	NO_STATE,
	NOT_CAUGHT_UP,
	NOT_LEADER,
	NOT_READY,
	OUT_OF_ORDER,
	OUTCOME_UNKNOWN,
	QUORUM_AT_RISK,
	SEQUENCE_STALE,
	SESSION_EXPIRED,
	SESSION_LIMIT,
	TRANSFER_TIMEOUT,
	TRANSFERRING,
	UNFORMATTED,
} from "../reasons.ts";
import type { ClientMessage } from "../wire/client-messages.ts";
import {
	isNodeLocal,
	isPaged,
	OPERATION_CHANGE,
	OPERATION_DRAIN,
	OPERATION_GET,
	OPERATION_REGISTER,
	OPERATION_TRANSFER,
	OPERATION_WATCH,
	OPERATION_WRITE,
	REQUEST_NUMBER,
	RESPONSE_LEADER,
	RESPONSE_MORE,
	RESPONSE_OFFER,
	RESPONSE_REASON,
	RESPONSE_SESSION,
	RESPONSE_TERM,
	responseKind,
	STATUS_RESPONSE,
} from "../wire/client-messages.ts";
import { CLIENT_ID } from "../wire/frame.ts";
import type { Attempts } from "./attempts.ts";
import { BY_PERSON, type Call, DUE, FENCED, RESTING, WAITING } from "./call.ts";
import type { Datagrams } from "./datagrams.ts";
import { type Endpoints, NO_ENDPOINT } from "./endpoints.ts";
import { endReason } from "./paths.ts";
import {
	ELECTION_REST_MS,
	HOPS_MAX,
	NO_LEADER_REST_MS,
	RETRY_MS_MAX,
	RETRY_MS_MIN,
	SESSION_REST_MS,
	TRANSFERRING_REST_MS,
	WAIT_MS_MIN,
} from "./timing.ts";

/** In `expected` of a transfer: the asked member did not answer and may have handed over. */
const SILENT = 1;
/** A call that hurries asks another member after so many silences. */
const TRIES_IN_ROW = 3;

/** @returns true for a transfer without a target. Repeating it at the next leader would move leadership again */
function isTransferToAny(call: Call): boolean {
	return call.operation === OPERATION_TRANSFER && call.limit === 0;
}

/** @returns true if the reason ends the call; other reasons concern only the asked member */
function isFinal(reason: number, operation: number): boolean {
	// A watch chooses its next member itself (watch.ts).
	if (operation === OPERATION_WATCH) return true;
	if (reason < NOT_LEADER) return reason !== UNFORMATTED;
	if (reason >= TRANSFER_TIMEOUT && reason <= NO_STATE) return true;
	// The caller has to look at the members page anyway, which shows what to do about these reasons.
	if (reason === CHANGE_UNDER_WAY || reason === NOT_CAUGHT_UP || reason === LEVEL_NOT_SPOKEN) return true;
	if (reason === QUORUM_AT_RISK) return true;
	return reason === OUTCOME_UNKNOWN && (operation === OPERATION_TRANSFER || operation === OPERATION_CHANGE);
}

/** The parts of a client that handle a datagram. */
interface Receiver {
	readonly attempts: Attempts;
	readonly datagrams: Datagrams;
	readonly members: Endpoints;
}

/** Passes the response that `datagrams.read` has decoded to its call. */
export function onDatagram({ attempts, datagrams, members }: Receiver, kind: number, bytes: Uint8Array): void {
	const response = datagrams.response;
	const call = attempts.underWay(response.fields[REQUEST_NUMBER]);
	// A node that was never formatted has no id, so the answer counts as the asked member's.
	const { sender } = datagrams.frame;
	const memberIndex = sender === CLIENT_ID && call !== null ? call.target : members.placeOf(sender);
	if (memberIndex === NO_ENDPOINT || call === null || kind !== responseKind(call.operation)) {
		if (call !== null && kind === STATUS_RESPONSE && attempts.paths.echoed(call, memberIndex)) return;
		// Mark: a client gets an answer to a call that has ended
		attempts.lateAnswers++;
		return;
	}
	attempts.paths.heard(call, memberIndex);
	call.answer = bytes;
	call.member = members.ids[memberIndex];
	if (kind === STATUS_RESPONSE) onStatus(attempts, call, response);
	else onResponse(attempts, call, response, memberIndex);
}

/** Handles the response of the member at `memberIndex` to a call under way. */
function onResponse(attempts: Attempts, call: Call, response: ClientMessage, memberIndex: number): void {
	if (call.isProposal && attempts.lanes?.onLaneResponse(attempts, call, response, memberIndex)) return;
	const reason = response.fields[RESPONSE_REASON];
	if (isFinal(reason, call.operation)) {
		onFinal(attempts, call, response, memberIndex);
		return;
	}
	if (reason === OUTCOME_UNKNOWN) doubt(call, memberIndex);
	// A temporary refusal ends one attempt, not the call. If it comes from a member that is no longer asked,
	// or is a duplicate, it must not end the next attempt.
	if (call.phase !== WAITING || call.target !== memberIndex) {
		// Mark: a client gets a refusal that it no longer waits for
		attempts.lateAnswers++;
		return;
	}
	if (isNodeLocal(call.operation)) {
		call.reason = reason;
		backOff(attempts, call, memberIndex);
		return;
	}
	if (attempts.hold(call)) return;
	switch (reason) {
		case OUT_OF_ORDER:
			// All earlier writes have ended, so most likely the store accepts only one write at a time in this session.
			attempts.narrow();
			attempts.ask(call, memberIndex);
			return;
		case NOT_LEADER:
			onNotLeader(attempts, call, response, memberIndex);
			return;
		case NO_LEADER:
			call.reason = NO_LEADER;
			attempts.leader.lost(memberIndex);
			awaitElection(attempts, call, attempts.leader.another(memberIndex, spared(attempts, call)));
			return;
		case TRANSFERRING:
			call.reason = reason;
			attempts.rest(call, memberIndex, TRANSFERRING_REST_MS);
			return;
		case BUSY:
		case FLASH_WORN:
		case LOG_FULL:
		case NOT_READY:
			// Mark: a client gets the answer that the leader is busy or its log is full
			call.reason = reason;
			// Do not back off for a session slot: with growing pauses, newer clients would always get the free slot first.
			if (reason === BUSY && call.operation === OPERATION_REGISTER) attempts.rest(call, memberIndex, SESSION_REST_MS);
			else backOff(attempts, call, memberIndex);
			return;
		default:
			// RECOVERING, UNFORMATTED: this member cannot help now. OUTCOME_UNKNOWN: it lost leadership
			// with the write in its log; the next leader knows the outcome by session and sequence number.
			if (isRefusal(reason)) call.reason = reason;
			attempts.leader.lost(memberIndex);
			backOff(attempts, call, attempts.leader.another(memberIndex));
	}
}

function onNotLeader(attempts: Attempts, call: Call, response: ClientMessage, memberIndex: number): void {
	if (isTransferToAny(call) && call.expected === SILENT) {
		attempts.answer(call, OUTCOME_UNKNOWN);
		return;
	}
	call.reason = NO_LEADER;
	const term = response.fields[RESPONSE_TERM];
	// Timeouts from before an election say nothing about the new leader, so start again with the shortest one.
	if (term > attempts.leader.term) call.retryMs = RETRY_MS_MIN;
	const hinted = attempts.leader.follow(memberIndex, response.fields[RESPONSE_LEADER], term);
	if (hinted !== NO_ENDPOINT && (spared(attempts, call) & (1 << hinted)) !== 0) {
		// Mark: a client gets a hint to a member that has just been silent
		attempts.leader.lost(hinted);
		awaitElection(attempts, call, memberIndex);
	} else if (hinted !== NO_ENDPOINT && call.hops < HOPS_MAX) {
		call.hops++;
		attempts.ask(call, hinted);
	} else {
		// Mark: a client finds no leader, or follows hints in a circle
		backOff(attempts, call, attempts.leader.another(memberIndex));
	}
}

/**
 * Finds the members that the call must not ask yet. A silent member may be dead or just slow. So the call asks it again
 * only after an exponential backoff, and meanwhile asks the others whether there is a new leader.
 * @returns one bit for each member index
 */
function spared({ nowMs }: Attempts, call: Call): number {
	// The doubling pauses add up to `retryMs` minus the first pause. Jitter may have shortened that one by a quarter.
	return nowMs - call.sentMs < call.retryMs - RETRY_MS_MIN - RETRY_MS_MIN / 4 ? call.silent : 0;
}

/** Waits for a while, and then asks the member at `memberIndex` whether there is a leader. */
function awaitElection(attempts: Attempts, call: Call, memberIndex: number): void {
	const isSoon = call.silences > 0 && attempts.nowMs - call.sentMs < RETRY_MS_MAX;
	attempts.rest(call, memberIndex, isSoon ? ELECTION_REST_MS : NO_LEADER_REST_MS);
}

/**
 * Chooses how long an attempt waits for its answer. While an election may be under way, the wait is short, so that the
 * call does not spend its time on a dead member. An answer that comes later is still accepted.
 */
export function patienceMs({ nowMs }: Attempts, call: Call): number {
	return call.reason === NO_LEADER && nowMs - call.sentMs < RETRY_MS_MAX ? RETRY_MS_MIN : call.retryMs;
}

/**
 * Lets a read that has had an attempt in vain wait for at most `waitMs` from now, instead of backing off. Its request
 * number stays, so its answer still counts from the first sending. A call that waits for an election is not hurried.
 * @param number the caller's number of the call; 0 for all gets, if that call waits for one of their records
 */
export function hurry({ calls, nowMs, used }: Attempts, number: number, waitMs: number): void {
	for (let at = 0; at < used; at++) {
		const call = calls[at];
		if (!call.isUnderWay() || (number === 0 ? call.operation !== OPERATION_GET : call.call !== number)) continue;
		if (call.phase === RESTING ? call.reason === NO_LEADER : call.silences === 0) continue;
		// So short a silence is probably a lost datagram. The call asks the same member again, and does not ask for its status.
		if (call.phase === DUE && call.silent !== 0 && call.silences % TRIES_IN_ROW !== 0)
			call.target = 31 - Math.clz32(call.silent);
		call.silent = 0;
		call.timerMs = Math.min(call.timerMs, nowMs + waitMs);
	}
}

/** Waits, longer each time, and then asks the member at `memberIndex`. */
function backOff(attempts: Attempts, call: Call, memberIndex: number): void {
	attempts.rest(call, memberIndex, call.retryMs);
	call.retryMs = Math.min(2 * call.retryMs, RETRY_MS_MAX);
}

/** Notes that the member at `memberIndex` may have accepted an attempt. */
function doubt(call: Call, memberIndex: number): void {
	if (call.operation === OPERATION_WRITE || call.operation === OPERATION_CHANGE) call.flags |= 1 << memberIndex;
}

/** Handles an attempt that timed out: the asked member is down, cut off or slow. */
export function onSilence(attempts: Attempts, call: Call): void {
	doubt(call, call.target);
	if (attempts.hold(call)) return;
	call.retryMs = Math.min(2 * call.retryMs, attempts.patienceMsMax);
	attempts.paths.silent(call);
	// The watch has already waited its full time, so the retry asks for an immediate answer.
	if (call.operation === OPERATION_WATCH) call.notBefore = Math.min(call.notBefore, WAIT_MS_MIN);
	if (isNodeLocal(call.operation) || isTransferToAny(call)) {
		call.expected = SILENT;
		attempts.ask(call, call.target);
		return;
	}
	// Mark: a client gets no answer from the member that it asked
	attempts.leader.lost(call.target);
	call.hops = 0;
	attempts.ask(call, attempts.leader.another(call.target, spared(attempts, call)));
}

/**
 * Ends a call whose deadline has passed. If any datagram of a write was sent, the outcome is unknown, even if every
 * answer so far was a refusal: the network may still hold a copy that will be applied. Only the session's next write
 * rules that out (for a change of members, the next change). Reads, registrations and unsent writes had no effect.
 */
export function onDeadline(attempts: Attempts, call: Call): void {
	const { operation } = call;
	const isWrite = operation === OPERATION_WRITE || operation === OPERATION_CHANGE;
	const isOrder = operation === OPERATION_TRANSFER || operation === OPERATION_DRAIN;
	const mayHaveHappened = (isWrite || isOrder) && call.attempts > 0;
	call.lastRefusal = call.reason;
	if (mayHaveHappened && call.command === CLOSE) attempts.session.gone();
	attempts.answer(call, mayHaveHappened ? OUTCOME_UNKNOWN : endReason(call));
}

/** Ends a status call with the member's answer. */
function onStatus(attempts: Attempts, call: Call, response: ClientMessage): void {
	call.answerOffset = response.offset;
	call.answerLength = response.length;
	attempts.answer(call, DONE);
}

function onFinal(attempts: Attempts, call: Call, response: ClientMessage, memberIndex: number): void {
	const reason = response.fields[RESPONSE_REASON];
	if (reason === DONE && !isNodeLocal(call.operation))
		attempts.leader.seen(memberIndex, response.fields[RESPONSE_TERM]);
	// A leader that keeps room for jobs refuses before the log. Its answer has `more` without a session.
	const isScreened =
		reason === NO_SPACE && response.fields[RESPONSE_MORE] === 1 && response.fields[RESPONSE_SESSION] === 0;
	if (isScreened && call.operation === OPERATION_WRITE && call.command !== 0) {
		call.flags |= FENCED;
		attempts.ask(call, memberIndex);
		return;
	}
	const { session } = attempts;
	const isRegistered = call.operation === OPERATION_REGISTER && reason === DONE;
	if (isRegistered || (call.command !== 0 && session.offer !== 0)) {
		session.opened(response.fields[RESPONSE_SESSION], response.fields[RESPONSE_MORE] === 1);
		session.offer = isRegistered && !session.isOpen() ? response.fields[RESPONSE_OFFER] : 0;
		if (isRegistered && call.command !== REGISTER) {
			attempts.beginCommand(call, memberIndex);
			attempts.sendWrites();
			return;
		}
	}
	call.keep(response);
	if (isPaged(call.operation)) attempts.paths.pageCame(memberIndex);
	attempts.answer(call, outcome(attempts, call, reason, memberIndex));
}

/**
 * Ends the session if the answer says so.
 * @returns the reason that the caller gets
 */
function outcome(attempts: Attempts, call: Call, reason: number, memberIndex: number): number {
	if (call.operation === OPERATION_CHANGE && reason === FORBIDDEN && call.flags !== 0) return OUTCOME_UNKNOWN;
	if (call.operation !== OPERATION_WRITE) return reason;
	if ((call.flags & FENCED) !== 0) {
		if (reason === LEASE_NOT_FOUND) return NO_SPACE;
		// The fence and a late copy of the write have met. The store refuses the second, without saying which that was.
		if (reason === BAD_REQUEST) return OUTCOME_UNKNOWN;
	}
	if (isChangeable(reason)) {
		// A leader vouches only for the attempts that it got, because it may have been deposed. Earlier releases never do.
		if (call.more) call.flags &= ~(1 << memberIndex);
		call.more = false;
		return (call.flags & ~BY_PERSON) === 0 ? reason : OUTCOME_UNKNOWN;
	}
	// The store no longer has the reply to this write, because the session has lost its window of replies.
	if (reason === SEQUENCE_STALE) return OUTCOME_UNKNOWN;
	// Members of earlier releases refuse an opening like this, even if another copy of its write has been applied.
	if (reason === SESSION_LIMIT) return OUTCOME_UNKNOWN;
	if (reason === SESSION_EXPIRED || (call.command === CLOSE && reason === DONE)) attempts.session.gone();
	if (reason !== SESSION_EXPIRED) return reason;
	// The caller wanted the session to end, and an expired session has ended too.
	if (call.command === CLOSE) return DONE;
	// Mark: a client finds that its session has expired
	// The store forgot the session, and with it whether the write was applied: even a single datagram
	// may come twice, be applied, and be refused when it comes again.
	return OUTCOME_UNKNOWN;
}
