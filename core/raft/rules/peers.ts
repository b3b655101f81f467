/**
 * Which node has which peer slot, and which nodes a leader sends its log to. A slot is freed before another node gets
 * it, and nothing of the former node may count for the next one.
 */
import { assert } from "../../assert.ts";
import type { Configuration } from "../../configuration.ts";
import { NOBODY } from "../../configuration.ts";
import { NOT_LEADER } from "../../reasons.ts";
import { FIRST_LEVEL } from "../data/levels.ts";
import {
	APPEND_REQUEST,
	PRE_VOTE_REQUEST,
	SNAPSHOT_REQUEST,
	TRANSFER_VOTE_REQUEST,
	VOTE_REQUEST,
} from "../data/messages.ts";
import { FULL_PEER, NO_PEER, WITNESS_PEER } from "../data/peer-slots.ts";
import { FOLLOWER, LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { abandonFollowerReads } from "./follower-reads.ts";

/**
 * Sets the nodes that a leader sends its log to: the members, and those that only the previous configuration has, so
 * that they learn of their removal (pitfall 55). If a peer is new, or is now of the other kind, the leader asks it
 * where its log ends.
 */
export function setPeers(node: RaftState): void {
	const { configuration, peerKind, slots, previous } = node;
	node.hasWitnesses = false;
	for (let slot = 0; slot < peerKind.length; slot++) {
		const before = peerKind[slot];
		peerKind[slot] = NO_PEER;
		if (slot === node.self) continue;
		const isKnown = isMemberAt(configuration, slot) || isMemberAt(previous, slot);
		if (isKnown) peerKind[slot] = isWitnessPeer(configuration, previous, slot) ? WITNESS_PEER : FULL_PEER;
		if (peerKind[slot] === WITNESS_PEER) node.hasWitnesses = true;
		if (peerKind[slot] === before || peerKind[slot] === NO_PEER || node.role !== LEADER) continue;
		// Messages that wait in the outbox may have been made for a peer of the other kind.
		node.outbox.dropTo(slot);
		node.progress.reset(slot, node.log.lastIndex, node.nowMs);
		node.appendsDue = true;
		// A new member accepts nothing before it has received a HELLO. This makes the replica send one.
		node.claims.asks |= 1 << slot;
		if (configuration.level > FIRST_LEVEL) node.levels.ask(node.nowMs);
	}
	assert(slots.count <= peerKind.length, "more slots than there is room for");
}

/** Whether a peer is a witness. Either configuration can decide it, because it never changes within an incarnation. */
function isWitnessPeer(configuration: Configuration, previous: Configuration, slot: number): boolean {
	return isMemberAt(configuration, slot) ? configuration.isWitnessAt(slot) : previous.isWitnessAt(slot);
}

export function isMemberAt(configuration: Configuration, slot: number): boolean {
	return slot < configuration.count && configuration.ids[slot] !== 0;
}

/** Frees the slots of nodes that are in none of the current, previous and next configurations. */
export function freeUnusedSlots(node: RaftState, next: Configuration): void {
	const { configuration, slots, previous, self } = node;
	for (let slot = 0; slot < slots.count; slot++) {
		if (slot === self || slot === slots.unknownPeer || slots.ids[slot] === 0) continue;
		if (isMemberAt(configuration, slot) || isMemberAt(previous, slot)) continue;
		if (next.slotOfIncarnation(slots.ids[slot], slots.incarnations[slot]) !== NOBODY) continue;
		if (slot !== node.leader) freeSlot(node, slot);
		else {
			// Our leader may have been added after the snapshot that it sent. Keep its slot, as the unknown peer.
			if (slots.unknownPeer !== NOBODY) freeSlot(node, slots.unknownPeer);
			slots.unknownPeer = slot;
		}
	}
}

/**
 * Frees a slot: nothing of the node that had it may count for the next one. Responses that wait in the outbox must not
 * reach another node, and this node's vote for the former one stays spent (pitfall 3).
 */
function freeSlot(node: RaftState, slot: number): void {
	node.votes &= ~(1 << slot);
	if (node.votedFor === slot) node.votedFor = node.self;
	if (node.leader === slot) {
		node.leader = NOBODY;
		node.leaderHeardMs = -Infinity;
		abandonFollowerReads(node, NOT_LEADER);
	}
	assert(node.transfer.target !== slot, "the target of a transfer has left");
	node.lease.vacated(slot);
	node.reads.vacated(slot);
	node.levels.vacated(slot);
	node.quiescence.resting &= ~(1 << slot);
	if (node.incoming.helper === slot) node.incoming.helper = NOBODY;
	if (node.incoming.sender === slot) {
		node.incoming.sender = NOBODY;
		node.incoming.chunkPending = false;
	}
	node.outbox.dropTo(slot);
	node.peerKind[slot] = NO_PEER;
	node.progress.reset(slot, node.log.lastIndex, node.nowMs);
	node.claims.vacated(slot);
	node.refusal.otherStates &= ~(1 << slot);
	node.slots.free(slot);
}

/**
 * Gives a slot to a node that is in no configuration known here. This node may be far behind, and the other one may be
 * the leader or a candidate of a configuration that this node has yet to receive (thesis §4.2.2, "servers process
 * incoming RPC requests without consulting their current configurations"). There is one slot for an unknown peer.
 * @returns its slot; or NOBODY if the message is not a request of a leader or candidate, if the node is a replaced
 * incarnation of a member, or if our leader has the slot
 */
export function admitUnknownPeer(node: RaftState, kind: number, id: number, incarnation: number): number {
	const { configuration, slots } = node;
	const known = slots.find(id, incarnation);
	if (known !== NOBODY) return known;
	if (!mayComeFromUnknownPeer(kind)) return NOBODY;
	// A blank node knows no incarnation but its own. Only its leader can say whether that one was added.
	const member = node.isBlank ? NOBODY : configuration.slotOf(id);
	if (member !== NOBODY && configuration.incarnations[member] > incarnation) return NOBODY;
	const { unknownPeer } = slots;
	if (unknownPeer !== NOBODY) {
		const isHeard = node.nowMs - node.leaderHeardMs < configuration.electionMsMin;
		if (unknownPeer === node.leader && node.role === FOLLOWER && isHeard) return NOBODY;
		freeSlot(node, unknownPeer);
	}
	slots.unknownPeer = slots.assign(id, incarnation);
	return slots.unknownPeer;
}

/** True for requests of a leader or a candidate. */
function mayComeFromUnknownPeer(kind: number): boolean {
	if (kind === APPEND_REQUEST || kind === SNAPSHOT_REQUEST) return true;
	return kind === VOTE_REQUEST || kind === PRE_VOTE_REQUEST || kind === TRANSFER_VOTE_REQUEST;
}
