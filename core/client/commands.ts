/**
 * The client's side of a state machine of one's own (core/state-machine.ts). `Client.get` asks its `query`: the key is
 * the question, and the value is the answer.
 *
 * A command travels in one of the client's lanes. A lane has one command at a time, and the members keep its last reply
 * (core/replica/calls/command-filter.ts). The leader answers a command's first attempt with an offer, which all further
 * attempts carry. A call keeps the bit of its lane in `limit`, and its offer in `atRevision`.
 */
import { BUSY, NOT_READY } from "../reasons.ts";
import {
	type ClientMessage,
	LANES,
	OPERATION_WRITE,
	RESPONSE_OFFER,
	RESPONSE_REASON,
	RESPONSE_SESSION,
	RESPONSE_TERM,
} from "../wire/client-messages.ts";
import type { Attempts } from "./attempts.ts";
import { ANSWERED, type Call, FREE, QUEUED, WAITING } from "./call.ts";
import type { Client } from "./client.ts";
import { SESSION_REST_MS } from "./timing.ts";

const LANE_RULES = Object.freeze({ fillLane, onLaneResponse });

/**
 * Sends a command to the leader, which proposes it. The answer carries the reply of the state machine.
 *
 * The client sends the command again until it has an answer, and the state machine gets it once. After OUTCOME_UNKNOWN,
 * it gets the command once or never. Commands that are under way together are applied in any order. Until the update
 * to 0.9.0 is complete, the state machine may get a command twice.
 */
export function propose(client: Client, call: number, bytes: Uint8Array, offset: number, length: number): number {
	const reason = client.ask(call, client.question(OPERATION_WRITE).withFirst(bytes, offset, length));
	client.attempts.lanes = LANE_RULES;
	fillLane(client.attempts);
	return reason;
}

/** Queues the commands without a lane, and sends the oldest of them if a lane is free. */
function fillLane(attempts: Attempts): void {
	let taken = 0;
	let oldest: Call | null = null;
	for (let at = 0; at < attempts.used; at++) {
		const call = attempts.calls[at];
		if (!call.isProposal || call.phase === FREE || call.phase === ANSWERED) continue;
		taken |= call.limit;
		if (call.limit !== 0) continue;
		call.phase = QUEUED;
		call.reason = BUSY;
		if (oldest === null || call.request < oldest.request) oldest = call;
	}
	// The lowest free lane, so that a client with one command at a time needs only one session.
	const lane = ~taken & (taken + 1);
	if (oldest === null || lane === 1 << LANES) return;
	oldest.limit = lane;
	attempts.begin(oldest, attempts.leader.first());
}

/**
 * Handles the responses that only a command of one's own gets.
 * @returns false for any other response
 */
function onLaneResponse(attempts: Attempts, call: Call, response: ClientMessage, memberIndex: number): boolean {
	const { fields } = response;
	const reason = fields[RESPONSE_REASON];
	if (call.atRevision > 0) {
		if (fields[RESPONSE_SESSION] === 0) return false;
		// The state machine has replied. Even BUSY is final, because each copy would get the same reply.
		call.keep(response);
		attempts.answer(call, reason);
		// A command needs two answers, so on a lossy link it cannot afford long waits.
		attempts.followRoundTrip(call);
	} else if (reason === NOT_READY && fields[RESPONSE_OFFER] > 0) {
		attempts.leader.seen(memberIndex, fields[RESPONSE_TERM]);
		call.atRevision = fields[RESPONSE_OFFER];
		// With a new request number, no answer to an attempt without the offer can reach the call.
		attempts.begin(call, memberIndex);
	} else if (reason === BUSY && call.phase === WAITING) {
		// With growing pauses, newer clients would always get the free session first.
		attempts.rest(call, memberIndex, SESSION_REST_MS);
	} else return false;
	return true;
}
