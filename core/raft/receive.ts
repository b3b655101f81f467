/**
 * Every message passes through here, the one place that compares terms (Raft figure 2, "Rules for Servers"). Handlers
 * see only messages of the node's own term. The exceptions are the two pre-vote messages: a request names a term that
 * no node has entered yet, and a response may come from an older term.
 */
import { COUNTER_STALE, COUNTER_STICKY } from "./data/counters.ts";
import {
	APPEND_REQUEST,
	APPEND_RESPONSE,
	APPEND_STALE,
	LEVELS,
	type Message,
	PRE_VOTE_REQUEST,
	PRE_VOTE_RESPONSE,
	QUIET_REQUEST,
	QUIET_RESPONSE,
	READ_INDEX_REQUEST,
	READ_INDEX_RESPONSE,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
	TERM,
	TIMEOUT_NOW,
	TRANSFER_VOTE_REQUEST,
	TRANSFER_VOTE_SEQUENCE,
	VOTE_REQUEST,
	VOTE_RESPONSE,
} from "./data/messages.ts";
import { onAppendRequest } from "./handlers/on-append.ts";
import { onAppendResponse } from "./handlers/on-append-response.ts";
import { onLevels } from "./handlers/on-levels.ts";
import { onQuietRequest, onQuietResponse } from "./handlers/on-quiescence.ts";
import { onReadIndexRequest, onReadIndexResponse } from "./handlers/on-read-index.ts";
import { onSnapshotRequest } from "./handlers/on-snapshot.ts";
import { onSnapshotResponse } from "./handlers/on-snapshot-response.ts";
import { onTimeoutNow } from "./handlers/on-timeout-now.ts";
import { onPreVoteRequest, onPreVoteResponse, onVoteRequest, onVoteResponse } from "./handlers/on-vote.ts";
import { enterTerm } from "./roles.ts";
import { ignore, isCredible } from "./rules/credibility.ts";
import { refuseAppend, respondToVote } from "./rules/send.ts";
import { hearsLeader } from "./rules/timers.ts";
import { isTransferVote } from "./rules/transfer.ts";
import type { RaftState } from "./state.ts";

export function receive(node: RaftState, message: Message): void {
	const { kind, sender } = message;
	const term = message.fields[TERM];
	if (sender === node.self || sender >= node.slots.count) {
		ignore(node, message);
		return;
	}
	if (kind === PRE_VOTE_REQUEST) {
		if (isCredible(node, message)) onPreVoteRequest(node, message);
		return;
	}
	if (term > node.term) {
		if (!isCredible(node, message)) return;
		// A candidate that timed out too early must not depose a leader that this node hears (pitfall 10).
		if (kind === VOTE_REQUEST && hearsLeader(node)) {
			// Mark: a node ignores a vote request of a higher term because it hears a leader
			node.counters[COUNTER_STICKY]++;
			return;
		}
		if (kind === TRANSFER_VOTE_REQUEST) {
			onTransferVoteRequest(node, message);
			return;
		}
		enterTerm(node, term);
	} else if (term < node.term && kind !== PRE_VOTE_RESPONSE) {
		answerStale(node, message);
		return;
	}
	switch (kind) {
		case APPEND_REQUEST:
			onAppendRequest(node, message);
			return;
		case APPEND_RESPONSE:
			onAppendResponse(node, message);
			return;
		case PRE_VOTE_RESPONSE:
			onPreVoteResponse(node, message);
			return;
		case VOTE_REQUEST:
			if (isCredible(node, message)) onVoteRequest(node, message, false);
			return;
		case VOTE_RESPONSE:
			onVoteResponse(node, message);
			return;
		case SNAPSHOT_REQUEST:
			if (isCredible(node, message)) onSnapshotRequest(node, message);
			return;
		case SNAPSHOT_RESPONSE:
			onSnapshotResponse(node, message);
			return;
		case TIMEOUT_NOW:
			onTimeoutNow(node, message);
			return;
		case TRANSFER_VOTE_REQUEST:
			if (isCredible(node, message))
				onVoteRequest(node, message, isTransferVote(node, term, message.fields[TRANSFER_VOTE_SEQUENCE]));
			return;
		case QUIET_REQUEST:
			onQuietRequest(node, message);
			return;
		case QUIET_RESPONSE:
			onQuietResponse(node, message);
			return;
		case LEVELS:
			onLevels(node, message);
			return;
		case READ_INDEX_REQUEST:
			onReadIndexRequest(node, message);
			return;
		case READ_INDEX_RESPONSE:
			onReadIndexResponse(node, message);
			return;
		default:
			ignore(node, message);
	}
}

/**
 * Handles the vote request of a transfer's target, from a higher term. The node checks whether the leader's TimeoutNow
 * is still valid before it enters that term, because the check needs the rounds of the old term.
 */
function onTransferVoteRequest(node: RaftState, message: Message): void {
	const term = message.fields[TERM];
	const ordered = isTransferVote(node, term, message.fields[TRANSFER_VOTE_SEQUENCE]);
	if (!ordered && hearsLeader(node)) {
		node.counters[COUNTER_STICKY]++;
		return;
	}
	enterTerm(node, term);
	onVoteRequest(node, message, ordered);
}

/**
 * Sends the current term to a leader or candidate of an older term, so that it steps down. Without this, a node that
 * comes back with a higher term would be stuck: it refuses the appends of the old leader, and cannot win the votes of
 * nodes that hear that leader (pitfall 9).
 */
function answerStale(node: RaftState, message: Message): void {
	node.counters[COUNTER_STALE]++;
	const kind = message.kind;
	if (kind === VOTE_REQUEST || kind === TRANSFER_VOTE_REQUEST) {
		// Mark: a candidate of an older term learns the present one
		respondToVote(node, message.sender, 0);
		return;
	}
	if (kind !== APPEND_REQUEST && kind !== SNAPSHOT_REQUEST) {
		// Mark: a response of an older term is dropped
		return;
	}
	// Mark: a leader of an older term learns the present one
	refuseAppend(node, message.sender, 0, APPEND_STALE, 0, 0);
}
