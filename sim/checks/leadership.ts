/**
 * Checks on every leader: the votes that elected it, what it believes about its peers' logs, and how it commits.
 * Raft's properties depend on these. A mistake shows here long before it costs an entry, which takes several
 * more accidents in the right order.
 */
import { NOBODY } from "../../core/configuration.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { SNAPSHOT } from "../../core/raft/data/progress.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { isMajority } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/** The last observation of a leader. */
class Led {
	term = 0;
	commitIndex = 0;
	/** The leader's check-quorum window: its begin and its end, by the leader's own clock. */
	windowMs = 0;
	deadlineMs = 0;
	/** The leader is handing over leadership: meanwhile it does not check its quorum. */
	isHandingOver = false;
	/** The match index of each peer, by the peer's identity. */
	readonly match = new Map<number, number>();
}

/** @returns one number for a node's id and incarnation */
function identity(id: number, incarnation: number): number {
	return id * 0x10000 + incarnation;
}

export class Leadership {
	private readonly world: World;
	private readonly led: Led[] = [];
	/** By term: the durable vote of each incarnation. */
	private readonly votes = new Map<number, Map<number, number>>();
	/** Each term that an incarnation has adopted durably. */
	private readonly adoptions = new Set<string>();

	constructor(world: World) {
		this.world = world;
		for (const _ of world.nodes) this.led.push(new Led());
	}

	/** Records the hard state on a node's flash. */
	voted(journal: Journal): void {
		const { adoptedTerm } = journal.hardState;
		if (adoptedTerm > 0) this.adoptions.add(`${adoptedTerm}/${identity(journal.id, journal.incarnation)}`);
		if (journal.votedFor === 0) return;
		let votes = this.votes.get(journal.term);
		if (votes === undefined) {
			votes = new Map();
			this.votes.set(journal.term, votes);
		}
		votes.set(identity(journal.id, journal.incarnation), journal.votedFor);
	}

	/** A leader has a majority of durable votes of its own term (pitfalls 1, 5, 23). */
	elected(node: SimulatedNode, term: number): void {
		const raft = node.replica?.member?.raft;
		if (raft === undefined) return;
		const votes = this.votes.get(term);
		const granted = (id: number, incarnation: number) => votes?.get(identity(id, incarnation)) === node.id;
		if (isMajority(raft.configuration, granted)) return;
		const count = [...(votes?.values() ?? [])].filter((candidate) => candidate === node.id).length;
		throw new Error(`election: node ${node.id} leads term ${term} by ${count} votes`);
	}

	turned(node: SimulatedNode, raft: Raft, journal: Journal): void {
		// The node must know its promise: a vote that only the flash remembers may be given twice (pitfalls 2, 3).
		if (raft.term === journal.term && journal.votedFor !== 0 && raft.votedFor === NOBODY)
			throw new Error(`node ${node.id} has voted in term ${raft.term} and does not know it`);
		const led = this.led[node.id - 1];
		if (raft.role !== LEADER) {
			led.term = 0;
			return;
		}
		const isNew = led.term !== raft.term;
		if (isNew) led.match.clear();
		this.checkPeers(node, led, raft);
		if (!isNew && raft.commitIndex > led.commitIndex && raft.log.termAt(raft.commitIndex) !== raft.term)
			this.checkAdopted(node, raft);
		if (led.deadlineMs !== raft.quorumDeadlineMs) {
			// A quiescent leader does not check its quorum (core/raft/rules/quiescence.ts), nor one that hands over.
			const isWatched = led.deadlineMs < Infinity && raft.quorumDeadlineMs < Infinity && !led.isHandingOver;
			if (!isNew && isWatched) this.checkWatch(node, led, raft);
			led.windowMs = raft.nowMs;
			led.deadlineMs = raft.quorumDeadlineMs;
		}
		led.isHandingOver = raft.transfer.target !== NOBODY;
		led.term = raft.term;
		led.commitIndex = raft.commitIndex;
	}

	/** A leader commits an entry of an earlier term only as the end of a log that a majority has adopted (pitfall 19). */
	private checkAdopted(node: SimulatedNode, { commitIndex, configuration, term, termStartIndex }: Raft): void {
		const hasAdopted = (id: number, incarnation: number) => this.adoptions.has(`${term}/${identity(id, incarnation)}`);
		if (commitIndex !== termStartIndex - 1 || !isMajority(configuration, hasAdopted))
			throw new Error(`node ${node.id} commits ${commitIndex} of an earlier term by counting`);
	}

	/** A leader that begins another window has heard from a majority in the last one (pitfall 14). */
	private checkWatch(node: SimulatedNode, led: Led, raft: Raft): void {
		const heard = (_id: number, _incarnation: number, slot: number) =>
			slot === raft.self || raft.progress.contactMs[slot] >= led.windowMs;
		if (!isMajority(raft.configuration, heard)) throw new Error(`node ${node.id} leads on and has heard no majority`);
	}

	/** The leader's match index for a peer never falls (pitfall 21); those entries are not sent again (pitfall 20). */
	private checkPeers(node: SimulatedNode, led: Led, raft: Raft): void {
		const { match, next, state } = raft.progress;
		const { ids, incarnations } = raft.slots;
		// Only for present peers: a leader forgets a peer's match index when it leaves, and starts again at its return.
		const before = new Map(led.match);
		led.match.clear();
		for (let slot = 0; slot < raft.slots.count; slot++) {
			if (slot === raft.self || ids[slot] === 0) continue;
			const peer = identity(ids[slot], incarnations[slot]);
			if (raft.peerKind[slot] === 0) continue;
			if (match[slot] < (before.get(peer) ?? 0)) throw new Error(`match of ${ids[slot]} fell at leader ${node.id}`);
			if (state[slot] !== SNAPSHOT && next[slot] <= match[slot])
				throw new Error(`next of ${ids[slot]} is not above its match at leader ${node.id}`);
			led.match.set(peer, match[slot]);
			const board = this.world.nodes[ids[slot] - 1];
			if (board?.incarnation === incarnations[slot]) this.checkHeld(node, raft, board, match[slot]);
		}
	}

	/** The peer really holds these entries, durably and of the same term (pitfalls 17, 23, 24, 26). */
	private checkHeld(node: SimulatedNode, raft: Raft, peer: SimulatedNode, index: number): void {
		const member = peer.replica?.member;
		if (member === null || member === undefined || index === 0) return;
		// An old image lacks what the peer has acknowledged since. The peer never votes from it.
		if (peer.isOldImage) return;
		// The peer follows a later leader and may have cut its log for it.
		if (member.raft.term > raft.term) return;
		const { log, persistence } = member.raft;
		if (persistence.durableIndex < index)
			throw new Error(`leader ${node.id} takes ${index} to be durable at ${peer.id}`);
		if (index < log.baseIndex || index < raft.log.baseIndex) return;
		if (log.termAt(index) !== raft.log.termAt(index))
			throw new Error(`leader ${node.id} takes ${index} to be equal at ${peer.id}`);
	}
}
