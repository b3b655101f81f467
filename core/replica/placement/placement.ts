/**
 * Decides who leads, beyond what Raft decides. The program and the radio give only hints, through the node's ports:
 *
 *   hint              rule
 *   `jobs`            a candidate repeats its requests for votes    repeated-votes.ts
 *                     a leader with a bad link leaves               bad-link.ts
 *                     a leader that holds a job leaves              free-leader.ts
 *   `spare.hasRouter` a leader without the router leaves            lost-router.ts
 *
 * A node without hints has none of these rules. A server under load has late heartbeats too, and its operator may not
 * want the leader to move. The rules use only what an operator or the network may do as well: a transfer, a step down,
 * or a duplicate. So no guarantee depends on them, or on a hint being true.
 */
import { NOBODY } from "../../configuration.ts";
import { REPLICATE } from "../../raft/data/progress.ts";
import { isQuorum } from "../../raft/data/quorum.ts";
import { FOLLOWER, LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import type { NodePorts } from "../node-ports.ts";
import { BadLink } from "./bad-link.ts";
import { FreeLeader, type LeasedRaft } from "./free-leader.ts";
import { LostRouter } from "./lost-router.ts";
import { repeatVoteRequests } from "./repeated-votes.ts";

export class Placement {
	/** When the leader's next heartbeat is due. */
	private heartbeatMs = 0;
	/** The term and the round of the last heartbeat. */
	private term = 0;
	private round = 0;
	private readonly badLink = new BadLink();
	private readonly freeLeader = new FreeLeader();
	/** When a candidate last asked again for the votes that it lacks. */
	votesRepeatedMs = 0;
	/** Only a board with the spare path pays for the field. */
	declare private lostRouter?: LostRouter;

	/** @returns null if the ports give no hints */
	static of({ jobs, spare }: NodePorts, nowMs: number): Placement | null {
		if (!jobs && !spare?.hasRouter) return null;
		const placement = new Placement();
		if (spare?.hasRouter) placement.lostRouter = new LostRouter(spare as Required<typeof spare>, nowMs);
		return placement;
	}

	/**
	 * Applies the rules. Call it after the Raft core's timers, and before its effects are carried out.
	 * @returns when it must be called again even if nothing else is due, or Infinity
	 */
	turn(member: LeasedRaft, { jobs }: NodePorts): number {
		const { raft } = member;
		this.lostRouter?.turn(raft);
		if (!jobs) return Infinity;
		if (raft.role !== LEADER) {
			this.badLink.follow(raft);
			return raft.role === FOLLOWER ? Infinity : repeatVoteRequests(raft, this);
		}
		if (raft.heartbeatDeadlineMs !== this.heartbeatMs) this.heartbeat(member, jobs.holdsJob);
		return Infinity;
	}

	private heartbeat(member: LeasedRaft, holdsJob: boolean): void {
		const { badLink, freeLeader } = this;
		const { raft } = member;
		const following = followersOf(raft, this.round);
		if (raft.term === this.term) badLink.count(isQuorum(following, raft.voters));
		else {
			const isByTransfer = raft.transfer.obeyed !== 0;
			badLink.beginTerm(isByTransfer);
			freeLeader.beginTerm(isByTransfer);
		}
		this.term = raft.term;
		this.round = raft.round;
		this.heartbeatMs = raft.heartbeatDeadlineMs;
		if (raft.transfer.target !== NOBODY) return;
		if (badLink.isBad) badLink.leave(raft);
		else freeLeader.heartbeat(member, holdsJob, following);
	}
}

/** @returns a bit by slot: the members that have answered that round, and have lost no entries */
function followersOf({ configuration, progress, self }: Raft, round: number): number {
	let following = 1 << self;
	for (let slot = 0; slot < configuration.count; slot++)
		if (progress.round[slot] >= round && progress.state[slot] === REPLICATE) following |= 1 << slot;
	return following;
}
