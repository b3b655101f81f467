/**
 * InstallSnapshot at the follower (Raft §7). A snapshot is identified by index, term, size and hash, so chunks of two
 * snapshots never mix (pitfall 63). The caller stores each chunk, and then calls `Raft.snapshotStored`.
 */
import { assert } from "../../assert.ts";
import type { Configuration } from "../../configuration.ts";
import { NOBODY } from "../../configuration.ts";
import { EVENT_SNAPSHOT_BEGIN, EVENT_SNAPSHOT_INSTALLED } from "../../events.ts";
import { COUNTER_SNAPSHOTS_INSTALLED } from "../data/counters.ts";
import {
	type Message,
	SNAPSHOT_ENTRY_TERM,
	SNAPSHOT_HASH,
	SNAPSHOT_INDEX,
	SNAPSHOT_OFFSET,
	SNAPSHOT_ROUND,
	SNAPSHOT_SIZE,
} from "../data/messages.ts";
import { FOLLOWER } from "../data/role.ts";
import type { IncomingSnapshot } from "../data/snapshots.ts";
import { hearLeader } from "../roles.ts";
import { releaseFollowerReads } from "../rules/follower-reads.ts";
import { replaceConfiguration } from "../rules/membership.ts";
import { acknowledgeAppend, requestChunk } from "../rules/send.ts";
import { isReceivingSnapshot } from "../rules/snapshot.ts";
import { askHelper, hasHelper, hearHelper, isOffered, takeOffer } from "../rules/snapshot-source.ts";
import { hearsLeader } from "../rules/timers.ts";
import type { RaftState } from "../state.ts";

/**
 * Handles one chunk of a snapshot, from the leader or from a helper (rules/snapshot-source.ts).
 * @param message of the node's own term
 */
export function onSnapshotRequest(node: RaftState, message: Message): void {
	const fields = message.fields;
	const incoming = node.incoming;
	const sender = message.sender;
	const index = fields[SNAPSHOT_INDEX];
	const round = fields[SNAPSHOT_ROUND];
	if (round === 0) {
		onHelpersChunk(node, message);
		return;
	}
	if (!hearLeader(node, sender, round)) return;
	node.leaderCommitIndex = Infinity;

	// This node already has what the snapshot covers. The message is late, or our response was lost: respond again. Cut
	// nothing, because the entries after it may be committed (pitfall 58).
	if (!isNeeded(node, fields)) {
		// Mark: a follower has everything that an offered snapshot covers
		if (index > node.commitIndex) node.commitIndex = index;
		incoming.sender = NOBODY;
		incoming.chunkPending = false;
		acknowledgeAppend(node, sender, round, node.commitIndex);
		return;
	}

	if (!isIncoming(incoming, fields)) {
		// Of two snapshots of one leader, the older one is late: ignore it while the newer one still comes in. If that one
		// has stopped, take the older one. Otherwise a forged message with a later index would keep the true snapshot out.
		const isComing = incoming.leaderTerm === node.term && isReceivingSnapshot(node);
		if ((isComing && index < incoming.index) || incoming.chunkPending) {
			// Mark: a late chunk of an older snapshot arrives from the same leader
			return;
		}
		begin(node, fields);
	}
	const isSameRound = round === incoming.round;
	incoming.sender = sender;
	incoming.leaderTerm = node.term;
	incoming.round = round;
	incoming.heardMs = node.nowMs;

	const offset = fields[SNAPSHOT_OFFSET];
	if (incoming.chunkPending || offset !== incoming.offset) {
		// Mark: a chunk arrives that is not the next one
		// The leader sends a chunk for each response. With a helper, one response to a heartbeat is enough.
		if (!(isSameRound && hasHelper(node))) requestNextChunk(node);
		return;
	}
	if (message.length === 0) {
		// Mark: a leader asks a follower which byte it needs next
		requestNextChunk(node);
		return;
	}
	takeChunk(node, message);
}

/**
 * Handles a chunk from a member that does not lead. The node accepts it while the leader sends the same snapshot, or if
 * the node hears no leader and the snapshot covers entries that it has lost.
 */
function onHelpersChunk(node: RaftState, message: Message): void {
	const isSame = isIncoming(node.incoming, message.fields);
	// The entries may have come in another way since the snapshot began.
	if (!isNeeded(node, message.fields)) return;
	// Check for an offer first: a node with a corrupt entry never stands for election, so it never forgets a dead leader.
	const isWanted = considerOffer(node, message, isSame) || (isSame && isFromLeader(node));
	if (isWanted && hearHelper(node, message)) takeChunk(node, message);
}

/** @returns true if the chunk belongs to a snapshot that a member offers and that this node accepts without a leader */
function considerOffer(node: RaftState, { fields, sender }: Message, isSame: boolean): boolean {
	if (hearsLeader(node) || !repairsLog(node, fields[SNAPSHOT_INDEX]) || node.incoming.chunkPending) return false;
	if (isReceivingSnapshot(node)) return isSame;
	if (!isSame) begin(node, fields);
	takeOffer(node, sender);
	return true;
}

/** Makes the caller store the chunk. `isCredible` has checked that the chunk ends within the snapshot. */
function takeChunk({ incoming, nowMs }: RaftState, message: Message): void {
	incoming.heardMs = nowMs;
	incoming.chunkPending = true;
	incoming.chunkOffset = message.offset;
	incoming.chunkLength = message.length;
}

/** True if an incoming snapshot covers something that this node lacks. */
function isNeeded(node: RaftState, fields: Float64Array): boolean {
	const { commitIndex, log } = node;
	const index = fields[SNAPSHOT_INDEX];
	const isKnown = index <= log.lastIndex && log.agreesAt(index, fields[SNAPSHOT_ENTRY_TERM]);
	if (index > commitIndex && !isKnown) return true;
	return node.isBlank || (isKnown && (repairsLog(node, index) || replacesOwn(node, index, fields[SNAPSHOT_HASH])));
}

/** True if a snapshot up to `index` covers entries that are corrupt here and that this node has not applied. */
function repairsLog(node: RaftState, index: number): boolean {
	return index >= node.faultyIndex && index > node.appliedIndex;
}

/**
 * True if a snapshot must replace this node's own because their states differ. An older one must not, because this
 * node's log may begin after it. The same one would change nothing.
 */
function replacesOwn({ incoming, snapshot }: RaftState, index: number, hash: number): boolean {
	return incoming.replacesState && index >= snapshot.index && hash !== snapshot.hash;
}

function isIncoming(incoming: IncomingSnapshot, fields: Float64Array): boolean {
	return (
		incoming.sender !== NOBODY &&
		incoming.index === fields[SNAPSHOT_INDEX] &&
		incoming.term === fields[SNAPSHOT_ENTRY_TERM] &&
		incoming.size === fields[SNAPSHOT_SIZE] &&
		incoming.hash === fields[SNAPSHOT_HASH]
	);
}

function begin(node: RaftState, fields: Float64Array): void {
	const incoming = node.incoming;
	incoming.set(fields[SNAPSHOT_INDEX], fields[SNAPSHOT_ENTRY_TERM], fields[SNAPSHOT_SIZE], fields[SNAPSHOT_HASH]);
	incoming.offset = 0;
	incoming.helper = NOBODY;
	incoming.asked = NOBODY;
	node.trace.event(EVENT_SNAPSHOT_BEGIN, incoming.index, incoming.term, incoming.size);
}

/** Asks the leader for the next chunk. */
function requestNextChunk(node: RaftState): void {
	const { index, offset, round, sender } = node.incoming;
	if (isFromLeader(node)) requestChunk(node, sender, round, index, offset);
}

/** True if the node still follows the leader that sends the snapshot. */
function isFromLeader({ incoming, leader, role, term }: RaftState): boolean {
	return role === FOLLOWER && incoming.sender === leader && incoming.leaderTerm === term;
}

/** See `Raft.snapshotStored`. */
export function onChunkStored(node: RaftState, offset: number): void {
	const incoming = node.incoming;
	assert(incoming.chunkPending, "a chunk was stored that this node did not ask for");
	assert(offset >= 0 && offset < incoming.size, "the last chunk is followed by the installation");
	incoming.chunkPending = false;
	incoming.offset = offset;
	if (!isFromLeader(node) && !isOffered(node)) return;
	if (!hasHelper(node)) requestNextChunk(node);
	askHelper(node);
}

/** See `Raft.snapshotRefused`. */
export function onSnapshotRejected(node: RaftState): void {
	const incoming = node.incoming;
	// Mark: a follower abandons an incoming snapshot
	if (incoming.helper !== NOBODY) incoming.refusedHash = incoming.hash;
	incoming.chunkPending = false;
	incoming.offset = 0;
	requestNextChunk(node);
	incoming.sender = NOBODY;
}

/** See `Raft.snapshotInstalled`. The term and the vote stay as they are (pitfall 62). */
export function onSnapshotInstalled(node: RaftState, configuration: Configuration): void {
	const incoming = node.incoming;
	const log = node.log;
	const index = incoming.index;
	const isForward = (index > node.commitIndex && index > node.appliedIndex) || repairsLog(node, index);
	assert(isForward || node.isBlank || incoming.replacesState, "a snapshot took the state back");
	assert(incoming.sender !== NOBODY && incoming.chunkPending, "an incomplete snapshot was installed");
	// If our entry at that index has another term, it is not the committed one: no entry after it can be kept
	// (pitfall 59).
	const keepsLog = log.continuesAfter(index, incoming.term);
	if (!keepsLog) {
		log.reset(index, incoming.term);
		node.persistence.replaced(index);
	}
	replaceConfiguration(node, configuration, index, keepsLog);
	node.snapshot.set(index, incoming.term, incoming.size, incoming.hash);
	if (index > node.commitIndex) node.commitIndex = index;
	node.appliedIndex = index;
	// The caller looks for corrupt entries after the snapshot next.
	if (node.faultyIndex <= index) node.faultyIndex = index + 1;
	releaseFollowerReads(node);
	node.counters[COUNTER_SNAPSHOTS_INSTALLED]++;
	node.trace.event(EVENT_SNAPSHOT_INSTALLED, index, incoming.term, incoming.size);
	const answer = incoming.sender === node.leader && incoming.leaderTerm === node.term;
	if (answer) acknowledgeAppend(node, incoming.sender, incoming.round, index);
	incoming.sender = NOBODY;
	incoming.chunkPending = false;
	incoming.replacesState = false;
}
