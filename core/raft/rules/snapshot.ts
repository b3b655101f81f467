/**
 * How the leader sends a snapshot to a peer that is behind its log, a chunk at a time (Raft §7). The peer says which
 * byte it wants next. So a lost, duplicated or late chunk costs one chunk, and snapshots never mix (pitfall 63).
 */
import { assert } from "../../assert.ts";
import { NOBODY } from "../../configuration.ts";
import { EVENT_SNAPSHOT_SEND } from "../../events.ts";
import { CHUNK_BYTES_MIN } from "../data/paths.ts";
import { FULL_PEER } from "../data/peer-slots.ts";
import { SNAPSHOT } from "../data/progress.ts";
import type { RaftState } from "../state.ts";
import { chunkLength } from "./paths.ts";
import { requestChunk, sendSnapshotChunk } from "./send.ts";

/**
 * Starts a snapshot, because the log no longer has the entry that the peer needs next (pitfall 60).
 * @returns true
 */
export function startSnapshot(node: RaftState, slot: number): boolean {
	const snapshot = node.snapshot;
	assert(snapshot.index >= node.log.baseIndex && snapshot.size > 0, "the log was compacted without a snapshot");
	node.progress.enterSnapshot(slot, snapshot.index);
	node.trace.event(EVENT_SNAPSHOT_SEND, slot, snapshot.index, snapshot.size);
	sendChunk(node, slot);
	return true;
}

/** Sends the chunk that the peer wants next, of the latest snapshot. */
export function sendChunk(node: RaftState, slot: number): void {
	const { progress, snapshot } = node;
	if (progress.snapshotIndex[slot] !== snapshot.index) {
		// Mark: a newer snapshot replaces the one that a leader is sending
		progress.enterSnapshot(slot, snapshot.index);
	}
	sendSnapshotChunk(node, slot, chunkLength(node, slot));
}

/**
 * Sends a chunk of this node's state to a peer that follows the log but has another state (`askForState`).
 * @param index of the peer's own snapshot; the one that is sent must not be older
 * @param offset of the byte that the peer wants
 */
export function sendState(node: RaftState, slot: number, index: number, offset: number): void {
	const { progress, snapshot } = node;
	if (index > snapshot.index) snapshot.wantedIndex = index;
	if (index > snapshot.index || progress.match[slot] < snapshot.index) return;
	progress.snapshotOffset[slot] = index === snapshot.index ? offset : 0;
	if (progress.snapshotOffset[slot] > 0) snapshot.fetchedMs = node.nowMs;
	// Short chunks get through on any path. Entries go on meanwhile, so the path's size is not learned from chunks here.
	const length = Math.min(chunkLength(node, slot), CHUNK_BYTES_MIN);
	if (length > 0) sendSnapshotChunk(node, slot, length);
}

/**
 * Asks the leader for its state, chunk by chunk, because this node's state differs from that of most members. The log
 * stays, because the node has acknowledged it. The log may begin after this node's own snapshot, so the leader's must
 * not be older.
 * @param index the snapshot must cover this entry too
 */
export function askForState(node: RaftState, index = 0): void {
	if (node.leader === NOBODY || isReceivingSnapshot(node)) return;
	requestChunk(node, node.leader, node.answeredRound, Math.max(index, node.snapshot.index), 0);
}

/**
 * Sends a chunk without bytes, the heartbeat of a peer that receives a snapshot. The response says which byte it wants.
 */
export function askForOffset(node: RaftState, slot: number): void {
	// Mark: a leader asks a peer that accepts no chunk which byte it needs
	sendSnapshotChunk(node, slot, 0);
}

/** @returns true if no chunk can leave for a peer, because the caller has not computed the snapshot's hash yet */
export function awaitsHash({ peerKind, progress, snapshot }: RaftState, slot: number): boolean {
	return snapshot.hash === 0 && progress.state[slot] === SNAPSHOT && peerKind[slot] === FULL_PEER;
}

/**
 * @returns true while a snapshot is arriving and its sender is not silent. Taking an own snapshot would restart the
 * transfer
 */
export function isReceivingSnapshot(node: RaftState): boolean {
	const { heardMs, sender } = node.incoming;
	return sender !== NOBODY && node.nowMs - heardMs < node.configuration.electionMsMin;
}
