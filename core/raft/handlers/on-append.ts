/**
 * AppendEntries at the follower: the log matching property is kept here and nowhere else.
 * Raft §5.3, figure 2 "Receiver implementation" 2 to 5.
 */
import { assert } from "../../assert.ts";
import { ENTRY_HEADER_BYTES } from "../../entry.ts";
import { EVENT_LOG_FULL, EVENT_TRUNCATED } from "../../events.ts";
import { followAdoption } from "../adoption.ts";
import { FAR_INDEXES } from "../data/claims.ts";
import { COUNTER_CONFLICTS, COUNTER_FULL } from "../data/counters.ts";
import { MALFORMED } from "../data/log.ts";
import {
	ADOPTION_ROUND,
	APPEND_COMMIT_INDEX,
	APPEND_CONFLICT,
	APPEND_FULL,
	APPEND_PREVIOUS_INDEX,
	APPEND_PREVIOUS_TERM,
	APPEND_ROUND,
	type Message,
} from "../data/messages.ts";
import { RECORD_BYTES } from "../data/proposals.ts";
import { hearLeader } from "../roles.ts";
import { COMMITTED_ENTRY, contradict, doubt, ignore, isCredible } from "../rules/credibility.ts";
import { cutConfiguration, takeConfigurations } from "../rules/membership.ts";
import { defersEntries } from "../rules/pace.ts";
import { leaveQuiescence } from "../rules/quiescence.ts";
import { acknowledgeAppend, refuseAppend, requestChunk } from "../rules/send.ts";
import type { RaftState } from "../state.ts";

/**
 * Takes the entries after the previous index if the logs agree there, and answers the leader.
 * @param message of the node's own term
 */
export function onAppendRequest(node: RaftState, message: Message): void {
	const fields = message.fields;
	const log = node.log;
	const sender = message.sender;
	const previousIndex = fields[APPEND_PREVIOUS_INDEX];
	const previousTerm = fields[APPEND_PREVIOUS_TERM];
	const round = fields[APPEND_ROUND];
	const agrees = log.agreesAt(previousIndex, previousTerm);
	if (!agrees && !isCredible(node, message)) return;
	if (!hearLeader(node, sender, round)) return;
	let commitIndex = fields[APPEND_COMMIT_INDEX];
	node.leaderCommitIndex = commitIndex;
	if (node.isBlank) {
		// A blank node has no log that entries could follow. It asks for any snapshot, from the first byte on.
		requestChunk(node, sender, round, 0, 0);
		return;
	}

	if (!agrees) {
		refuseConflict(node, sender, round, previousIndex, previousTerm);
		return;
	}

	// Skip entries that are here already, and cut the log only where a term really differs. A delayed, shorter append
	// agrees with a part of our log, and the rest may be committed (pitfall 15):
	//
	//   mine      1 1 2 2 2
	//   message   1 1 2            → nothing to do
	let matchIndex = previousIndex;
	if (message.length > 0 && previousIndex < log.lastIndex) {
		// Mark: an append brings entries that the follower may have already
		matchIndex = skipKnownAndTruncate(node, message);
		if (matchIndex === MALFORMED) {
			ignore(node, message);
			return;
		}
	}

	if (message.length > 0) {
		// The leader has new entries, in the same round in which it asked all to quiesce.
		if (node.isQuiesced) leaveQuiescence(node);
		const { appliedIndex } = node;
		if (appliedIndex < node.commitIndex && defersEntries(node, message.length)) {
			refuseAppend(node, sender, round, APPEND_FULL, 0, 0);
			return;
		}
		const evictable = node.persistence.durableIndex;
		// All entries after one of this term have this term too.
		const stored = previousTerm === node.term ? message.length : storedBytes(message, previousTerm);
		let taken = 0;
		if (stored <= node.storageBytes)
			taken = log.append(message, node.term, evictable, node.snapshot.index, appliedIndex);
		if (taken === MALFORMED) {
			ignore(node, message);
			return;
		}
		matchIndex += taken;
		if (taken > 0) {
			node.storageBytes -= stored;
			if (log.firstConfiguration !== 0 && !takeConfigurations(node, matchIndex - taken + 1)) {
				ignore(node, message);
				return;
			}
		} else if (matchIndex === previousIndex) {
			// Mark: there is no room for any entry of an append
			// The refusal shows the leader only that this node is alive. Writes under way to flash will make room.
			node.counters[COUNTER_FULL]++;
			node.trace.event(EVENT_LOG_FULL, log.lastIndex, previousIndex, sender);
			refuseAppend(node, sender, round, APPEND_FULL, 0, 0);
			return;
		}
	} else if (round === ADOPTION_ROUND && previousTerm < node.term) followAdoption(node, previousIndex);

	// Commit up to what the leader sent, not up to our own end: our tail beyond it is unproven (pitfall 17).
	if (commitIndex > matchIndex) {
		// Mark: the leader has committed more entries than it has sent
		if (commitIndex - matchIndex > FAR_INDEXES) {
			doubt(node, message);
			return;
		}
		commitIndex = matchIndex;
	}
	if (commitIndex > node.commitIndex) node.commitIndex = commitIndex;
	if (message.isCut) {
		// The shortened append is one that the leader could have sent, so only the response differs. After an
		// acknowledgement, the leader would not resend the rest before its next heartbeat. So refuse now: `resumeAppends`
		// later acknowledges what was taken.
		node.hasDeferred = true;
		refuseAppend(node, sender, round, APPEND_FULL, 0, 0);
	} else acknowledgeAppend(node, sender, round, matchIndex);
}

/** @returns bytes that the entries of a message need in the journal, where each further term begins another record */
function storedBytes(message: Message, previousTerm: number): number {
	const { length, offset, view } = message;
	const end = offset + length;
	let bytes = length;
	let last = previousTerm;
	for (let at = offset; at + ENTRY_HEADER_BYTES <= end; at += ENTRY_HEADER_BYTES + view.getUint16(at + 2, true)) {
		const term = view.getUint32(at + 4, true);
		if (term !== last) bytes += RECORD_BYTES;
		last = term;
	}
	return bytes;
}

/**
 * Drops the entries from the message that the log already has, and cuts the log where an entry contradicts it.
 * @returns the last index that was dropped, or MALFORMED
 */
function skipKnownAndTruncate(node: RaftState, message: Message): number {
	const log = node.log;
	const view = message.view;
	const end = message.offset + message.length;
	let offset = message.offset;
	let index = message.fields[APPEND_PREVIOUS_INDEX];
	while (offset < end && index < log.lastIndex) {
		if (offset + ENTRY_HEADER_BYTES > end) return MALFORMED;
		const next = offset + ENTRY_HEADER_BYTES + view.getUint16(offset + 2, true);
		const term = view.getUint32(offset + 4, true);
		if (next > end || term > node.term) return MALFORMED;
		if (!log.agreesAt(index + 1, term)) {
			if (index < node.commitIndex) {
				contradict(node, COMMITTED_ENTRY, message.sender, index + 1);
				return MALFORMED;
			}
			// Check all new entries before cutting ours.
			if (!areWellFormed(node, message, offset, index)) return MALFORMED;
			truncateFrom(node, index + 1, message.sender);
			break;
		}
		index++;
		offset = next;
	}
	message.offset = offset;
	message.length = end - offset;
	return index;
}

/**
 * @returns true if the entries from `at` to the end of a message could follow the one at `index` in a log of this term
 */
function areWellFormed(node: RaftState, message: Message, at: number, index: number): boolean {
	const { log } = node;
	const { view } = message;
	const end = message.offset + message.length;
	let before = index < log.baseIndex ? 0 : log.termAt(index);
	let offset = at;
	while (offset + ENTRY_HEADER_BYTES <= end) {
		const length = view.getUint16(offset + 2, true);
		const term = view.getUint32(offset + 4, true);
		if (length > log.payloadBytesMax || term < before || term > node.term) return false;
		before = term;
		offset += ENTRY_HEADER_BYTES + length;
	}
	return offset === end;
}

/** The leader has another entry at `index`, so ours and all after it were never committed. */
function truncateFrom(node: RaftState, index: number, leader: number): void {
	assert(index > node.commitIndex, "a committed entry contradicts the leader");
	// Mark: a follower truncates entries that contradict the leader
	node.trace.event(EVENT_TRUNCATED, index, node.log.lastIndex, leader);
	node.log.truncate(index);
	node.persistence.truncated(index);
	// The corrupt entry was truncated. The caller clears `faultyIndex` when it has checked the log (`noteFaulty`).
	if (node.faultyIndex !== Infinity && node.faultyIndex > index) node.faultyIndex = index;
	cutConfiguration(node, index);
}

/** Refuses an append, with a hint where the logs may agree: see `Log.conflictHint`. */
function refuseConflict(
	node: RaftState,
	leader: number,
	round: number,
	previousIndex: number,
	previousTerm: number,
): void {
	const { log } = node;
	const hint = log.conflictHint(previousIndex, previousTerm);
	// Mark: the logs differ before the entries of an append
	node.counters[COUNTER_CONFLICTS]++;
	refuseAppend(node, leader, round, APPEND_CONFLICT, Math.max(hint, 0), hint < log.baseIndex ? 0 : log.termAt(hint));
}
