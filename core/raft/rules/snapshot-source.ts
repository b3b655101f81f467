/**
 * A follower takes a snapshot from any member that has the same one, so that the leader need not send all of it:
 *
 *   leader                      follower                        another member
 *     first chunk        ─────▶  stores it, and asks both
 *     second chunk       ─────▶                           ◀─────  second chunk
 *                                the helper has it: asks only there
 *                                                         ◀─────  third chunk, and so on
 *     heartbeat          ─────▶  says how far it is
 *
 * Index, term, size and hash name a snapshot, and members with the same name have the same bytes. A question or a chunk
 * between followers has round 0, which no leader has. It changes neither leader nor election timer.
 *
 * A node that hears no leader takes a snapshot too if it has lost entries that only a snapshot still covers
 * (core/replica/effects/repair.ts). It may have the longest log, and then no other node can lead before it is whole. A snapshot
 * holds only committed entries, so it is as good from any member.
 */
import { NOBODY } from "../../configuration";
import { type Message, SNAPSHOT_OFFSET, SNAPSHOT_RESPONSE_INDEX, SNAPSHOT_RESPONSE_OFFSET } from "../data/messages";
import { CHUNK_BYTES_MIN } from "../data/paths";
import { FULL_PEER } from "../data/peer-slots";
import { LEADER } from "../data/role";
import type { RaftState } from "../state";
import { chunkLength } from "./paths";
import { requestChunk, sendSnapshotChunk } from "./send";
import { isReceivingSnapshot } from "./snapshot";
import { hearsLeader } from "./timers";

/** In place of a leader's term: a member offered the incoming snapshot while the node heard no leader. */
const NO_LEADERS_TERM = 0;
/** A helper that sends nothing for so many heartbeats is given up. */
const SILENT_HEARTBEATS = 3;

/** Asks another member for the next chunk: the helper, or the next one that may become it. */
export function askHelper(node: RaftState): void {
	const { configuration, incoming, leader, self } = node;
	const { index, offset } = incoming;
	if (incoming.helper !== NOBODY) {
		requestChunk(node, incoming.helper, 0, index, offset);
		return;
	}
	// A helper may have sent rotten bytes. A witness gets only the head of a snapshot.
	if (incoming.hash === incoming.refusedHash || node.isWitness) return;
	while (++incoming.asked < configuration.count) {
		const slot = incoming.asked;
		if (slot === self || slot === leader || configuration.ids[slot] === 0 || configuration.isWitnessAt(slot)) continue;
		requestChunk(node, slot, 0, index, offset);
		return;
	}
}

/** @returns true while another member sends the snapshot in the leader's place */
export function hasHelper(node: RaftState): boolean {
	const { incoming } = node;
	if (incoming.helper === NOBODY) return false;
	const isSilent = node.nowMs - incoming.helpedMs > SILENT_HEARTBEATS * node.configuration.heartbeatMs;
	if (!isSilent && incoming.helper !== node.leader) return true;
	// Mark: a follower gives up the member that sent it a snapshot in the leader's place
	incoming.helper = NOBODY;
	return false;
}

/**
 * Takes a chunk of the incoming snapshot from a member that does not lead.
 * @returns true if it is the next one, so that the caller must store it
 */
export function hearHelper(node: RaftState, message: Message): boolean {
	const { incoming } = node;
	const { sender } = message;
	const isNew = incoming.helper === NOBODY && sender <= incoming.asked;
	if ((!isNew && sender !== incoming.helper) || incoming.chunkPending) return false;
	incoming.helper = sender;
	incoming.helpedMs = node.nowMs;
	if (message.fields[SNAPSHOT_OFFSET] === incoming.offset) return message.length > 0;
	// The leader was faster. A helper that is known already gets no second question, or late chunks would multiply.
	if (isNew) requestChunk(node, sender, 0, incoming.index, incoming.offset);
	return false;
}

/**
 * True if this node may send its snapshot to the member in `slot`. A witness has and gets a shorter one, which only a
 * leader sends.
 */
function mayHelp(node: RaftState, slot: number): boolean {
	return node.role !== LEADER && !node.isWitness && node.peerKind[slot] === FULL_PEER;
}

/**
 * Offers this node's snapshot to a member that hears no leader, because the snapshot covers an entry that the member has
 * lost.
 */
export function offerSnapshot(node: RaftState, slot: number, index: number): void {
	if (!mayHelp(node, slot) || index > node.snapshot.index) return;
	// Mark: a member offers its snapshot to one that has lost an entry
	node.progress.snapshotOffset[slot] = 0;
	sendSnapshotChunk(node, slot, chunkLengthTo(node, slot));
}

/** Takes a member's offer, or goes on with a snapshot whose sender has died. */
export function takeOffer({ incoming, nowMs }: RaftState, sender: number): void {
	incoming.sender = sender;
	incoming.leaderTerm = NO_LEADERS_TERM;
	incoming.round = 0;
	incoming.heardMs = nowMs;
	incoming.helper = NOBODY;
	incoming.asked = sender;
}

/** @returns true while this node takes a snapshot that a member offered, and hears no leader */
export function isOffered(node: RaftState): boolean {
	return node.incoming.sender !== NOBODY && node.incoming.leaderTerm === NO_LEADERS_TERM && !hearsLeader(node);
}

/** Asks once more for the next chunk of an offered snapshot. @returns false if none comes in */
export function askAgain(node: RaftState): boolean {
	if (!isOffered(node) || !isReceivingSnapshot(node)) return false;
	if (!node.incoming.chunkPending) askHelper(node);
	return true;
}

/** @returns bytes of the next chunk to a member. Nobody learns the path's size without a leader, so the chunk is short then */
function chunkLengthTo(node: RaftState, slot: number): number {
	const length = chunkLength(node, slot);
	return hearsLeader(node) ? length : Math.min(length, CHUNK_BYTES_MIN);
}

/** Sends a chunk of this node's snapshot to a member that receives the same one. */
export function help(node: RaftState, message: Message): void {
	const { fields, sender } = message;
	const { progress, snapshot } = node;
	const offset = fields[SNAPSHOT_RESPONSE_OFFSET];
	if (!mayHelp(node, sender) || fields[SNAPSHOT_RESPONSE_INDEX] !== snapshot.index || offset >= snapshot.size) return;
	// Mark: a follower sends a chunk of its snapshot to another one
	progress.snapshotOffset[sender] = offset;
	sendSnapshotChunk(node, sender, chunkLengthTo(node, sender));
}
