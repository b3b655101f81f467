/**
 * Plausibility checks on incoming messages. Any datagram may be forged, damaged or very late. So a node does not
 * believe a term or an index that is very far ahead of its own on the evidence of one message:
 *
 *   our term, or the log's    ──┬── believed ──┬── too far: dropped, and the sender is asked
 *                               0         FAR_TERMS
 *
 * The replica asks with a HELLO that carries a random number (core/replica/peers/hello.ts). Only a response with that
 * number confirms the sender's term and last index, and moves the bound for that sender. So a node that was away for
 * very long rejoins after one HELLO, and no single datagram can exhaust a cluster's terms or indices.
 */
import { NOBODY } from "../../configuration.ts";
import { EVENT_CONTRADICTION, EVENT_FAR, EVENT_NONSENSE } from "../../events.ts";
import { COUNTER_FAR, COUNTER_NONSENSE } from "../data/counters.ts";
import {
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	type Message,
	PRE_VOTE_LAST_INDEX,
	PRE_VOTE_LAST_TERM,
	PRE_VOTE_REQUEST,
	SNAPSHOT_ENTRY_TERM,
	SNAPSHOT_INDEX,
	SNAPSHOT_OFFSET,
	SNAPSHOT_REQUEST,
	SNAPSHOT_SIZE,
	TERM,
	TRANSFER_VOTE_REQUEST,
	VOTE_LAST_INDEX,
	VOTE_LAST_TERM,
	VOTE_REQUEST,
} from "../data/messages.ts";
import type { RaftState } from "../state.ts";

/** In EVENT_CONTRADICTION: a second node claims to lead a term. */
export const SECOND_LEADER = 1;
/** In EVENT_CONTRADICTION: a leader sends another entry at the index of a committed entry. */
export const COMMITTED_ENTRY = 2;

/**
 * Checks a message before the node believes anything in it: its numbers fit together, and are not too far from what the
 * node knows.
 */
export function isCredible(node: RaftState, message: Message): boolean {
	if (isPossible(message)) return isNear(node, message);
	ignore(node, message);
	return false;
}

/**
 * True if an honest member can have sent these numbers together. A candidate has no entry of a later term than the one
 * that it enters. No other sender has an entry of a later term than its own.
 */
function isPossible(message: Message): boolean {
	const { fields } = message;
	const term = fields[TERM];
	switch (message.kind) {
		case PRE_VOTE_REQUEST:
			return fields[PRE_VOTE_LAST_TERM] <= term;
		case VOTE_REQUEST:
		case TRANSFER_VOTE_REQUEST:
			return fields[VOTE_LAST_TERM] <= term;
		case SNAPSHOT_REQUEST: {
			const end = fields[SNAPSHOT_OFFSET] + message.length;
			return fields[SNAPSHOT_ENTRY_TERM] <= term && fields[SNAPSHOT_SIZE] > 0 && end <= fields[SNAPSHOT_SIZE];
		}
		default:
			return true;
	}
}

/** True if neither the term nor the index of a message is too far. Otherwise the replica asks the sender. */
function isNear(node: RaftState, message: Message): boolean {
	const { claims, log } = node;
	const { sender } = message;
	const isTermNear = claims.isTermNear(sender, message.fields[TERM], log.lastTerm);
	if (isTermNear && claims.isIndexNear(sender, claimedIndex(message), log.lastIndex)) return true;
	return doubt(node, message);
}

/** @returns the last index that a message claims for its sender's log or snapshot; 0 where it claims none */
function claimedIndex(message: Message): number {
	const { fields } = message;
	switch (message.kind) {
		case PRE_VOTE_REQUEST:
			return fields[PRE_VOTE_LAST_INDEX];
		case VOTE_REQUEST:
		case TRANSFER_VOTE_REQUEST:
			return fields[VOTE_LAST_INDEX];
		case APPEND_REQUEST:
			return fields[APPEND_PREVIOUS_INDEX];
		case SNAPSHOT_REQUEST:
			return fields[SNAPSHOT_INDEX];
		default:
			return 0;
	}
}

/**
 * Drops and counts a message with a number that is too far ahead, and asks its sender to confirm it.
 * @returns false
 */
export function doubt(node: RaftState, message: Message): boolean {
	node.counters[COUNTER_FAR]++;
	requestHello(node, message.sender);
	node.trace.event(EVENT_FAR, message.kind, message.sender, message.fields[TERM]);
	return false;
}

/** Makes the replica send a HELLO to the member in `slot`, at most once in each election timeout. */
export function requestHello(node: RaftState, slot: number): void {
	const { claims } = node;
	const bit = 1 << slot;
	if ((claims.asks & bit) !== 0) return;
	claims.asks |= bit;
	// This makes the replica ask.
	node.slots.changed = true;
}

/**
 * True if this node may vote for the member, or count its vote. The member must have answered a HELLO since this node
 * booted, because the member may remember a later boot of this node. That would mean that this node's flash was
 * restored from an old image, and lacks votes and entries.
 */
export function mayVoteWith(node: RaftState, slot: number): boolean {
	if (node.claims.hasAnswered(slot)) return true;
	// Mark: a node asks a candidate or voter before it counts a vote
	requestHello(node, slot);
	return false;
}

/**
 * Decides whether to believe a round that is far ahead of the last one answered. If the node believed a forged round,
 * it would ignore the leader's true rounds until the next term.
 */
export function isFarRoundCredible(node: RaftState, leader: number, round: number): boolean {
	if (node.claims.isRoundNear(node.term, round)) return true;
	// A node that has started or was cut off expects to be behind. The leader's next datagram settles it.
	if (node.leader === NOBODY) return false;
	node.counters[COUNTER_FAR]++;
	node.trace.event(EVENT_FAR, APPEND_REQUEST, leader, node.term);
	return false;
}

/**
 * Counts a message that contradicts what is certain here, or what another node said first. The message changes nothing.
 */
export function contradict(node: RaftState, contradiction: number, sender: number, number: number): void {
	node.counters[COUNTER_NONSENSE]++;
	node.trace.event(EVENT_CONTRADICTION, contradiction, sender, number);
}

/** Counts an invalid message. The caller then drops it. */
export function ignore(node: RaftState, message: Message): void {
	node.counters[COUNTER_NONSENSE]++;
	node.trace.event(EVENT_NONSENSE, message.kind, message.sender, message.fields[TERM]);
}
