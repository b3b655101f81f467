/**
 * A follower can fetch a snapshot from a "helper", another member that has the same snapshot, so that the leader need
 * not send all of it:
 *
 *   leader                      follower                        another member
 *     first chunk        ─────▶  stores it, and asks both
 *     second chunk       ─────▶                           ◀─────  second chunk
 *                                the helper has it: asks only there
 *                                                         ◀─────  third chunk, and so on
 *     heartbeat          ─────▶  says how far it is
 *
 * Index, term, size and hash identify a snapshot, so snapshots that agree in them have the same bytes. A request or a
 * chunk between followers has round 0, which no leader has. It changes neither leader nor election timer.
 *
 * A member may also "offer" its snapshot, by sending the first chunk, to a node that hears no leader and has lost
 * entries that only a snapshot still covers (core/replica/effects/repair.ts). That node may have the longest log, and
 * then no other node can lead until it is repaired. A snapshot holds only committed entries, so it is safe to accept
 * from any member.
 */
import { NOBODY } from "../../configuration.ts";
import { type Message, SNAPSHOT_OFFSET, SNAPSHOT_RESPONSE_INDEX, SNAPSHOT_RESPONSE_OFFSET } from "../data/messages.ts";
import { CHUNK_BYTES_MIN } from "../data/paths.ts";
import { FULL_PEER } from "../data/peer-slots.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { chunkLength } from "./paths.ts";
import { requestChunk, sendSnapshotChunk } from "./send.ts";
import { isReceivingSnapshot } from "./snapshot.ts";
import { hearsLeader } from "./timers.ts";

/** The value of `incoming.leaderTerm` for a snapshot that a member offered while the node heard no leader. */
const NO_LEADERS_TERM = 0;
/** The follower gives up on a helper that sends nothing for this many heartbeats. */
const SILENT_HEARTBEATS = 3;

/** Asks another member for the next chunk: the helper, or the next one that may become it. */
export function askHelper(node: RaftState): void {
	const { configuration, incoming, leader, self } = node;
	const { index, offset } = incoming;
	if (incoming.helper !== NOBODY) {
		requestChunk(node, incoming.helper, 0, index, offset);
		return;
	}
	// Use no helper if one may have sent corrupt bytes before, or if this node is a witness, which gets only the header.
	if (incoming.hash === incoming.refusedHash || node.isWitness) return;
	while (++incoming.asked < configuration.count) {
		const slot = incoming.asked;
		if (slot === self || slot === leader || configuration.ids[slot] === 0 || configuration.isWitnessAt(slot)) continue;
		requestChunk(node, slot, 0, index, offset);
		return;
	}
}

/** @returns true while another member sends the snapshot instead of the leader */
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
	// The leader's chunk arrived first. Only a new helper is asked again, because otherwise late chunks would multiply.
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
 * Offers this node's snapshot to a member that hears no leader, because the snapshot covers an entry that the member
 * has lost.
 */
export function offerSnapshot(node: RaftState, slot: number, index: number): void {
	if (!mayHelp(node, slot) || index > node.snapshot.index) return;
	// Mark: a member offers its snapshot to one that has lost an entry
	node.progress.snapshotOffset[slot] = 0;
	sendSnapshotChunk(node, slot, chunkLengthTo(node, slot));
}

/** Accepts a member's offer, or continues with that member a snapshot whose sender has died. */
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

/**
 * Asks once more for the next chunk of an offered snapshot.
 * @returns false if no offered snapshot is being received
 */
export function askAgain(node: RaftState): boolean {
	if (!isOffered(node) || !isReceivingSnapshot(node)) return false;
	if (!node.incoming.chunkPending) askHelper(node);
	return true;
}

/**
 * @returns the length of the next chunk to a member. Without a leader, no node measures the path's MTU, so the chunk is
 * short
 */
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
