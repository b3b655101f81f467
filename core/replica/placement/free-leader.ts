/**
 * Keeps the Raft leadership away from a board that holds a job. If a holder that follows dies, the job moves when its
 * lease ends. If a holder that leads dies, there is an election first, and the new leader starts the whole lease again.
 *
 * Each keep-alive of a member says whether it holds a job. So a leader that holds one makes a survey: it forgets the
 * holders, and waits until every lease has been renewed or has ended. Then it knows the free members. It also knows that
 * the lease of no dead board is running out, which the next leader would prolong.
 *
 * The leader stays in these cases:
 *
 * - No free voter has its priority and a good link.
 * - A voter of a higher priority is about to lead (core/raft/hand-over.ts).
 * - The others are no majority without it, so that nobody could take its job over anyway.
 * - `balsa transfer` has chosen it: it held the job already when a transfer made it leader, or it led already.
 */
import { NOBODY } from "../../configuration.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import { isQuorum } from "../../raft/data/quorum.ts";
import type { Raft } from "../../raft/raft.ts";
import { chooseTarget, preferred } from "../../raft/rules/successors.ts";
import { LeaseClock } from "../kv/lease-clock.ts";

/** The parts of a member that the rule looks at. */
export interface LeasedRaft {
	readonly raft: Raft;
	/** A LeaseClock, if the state machine is the store. */
	readonly leaseClock: unknown;
}

/**
 * The leader decides once in this many heartbeats, and its successor must have answered all of them in time. They last
 * longer than a board that has just booted ignores a transfer.
 */
const WINDOW = 10;
/** About an hour, with the default heartbeat. */
const PATIENCE_MAX = 2048 * WINDOW;
/** Used instead of a count while the leader keeps both its job and the leadership. */
const STAYING = -1;
const EVERYBODY = -1;

export class FreeLeader {
	/** For how many heartbeats this leader has held a job. */
	private heartbeats = 0;
	/**
	 * How many there must be before it hands over. Each attempt doubles that, so a job that the boards hold in turns soon
	 * stops moving the leadership.
	 */
	private patience = WINDOW;
	/** A bit by slot: the members that have answered each heartbeat of this window in time. */
	private prompt = EVERYBODY;
	/** The survey counts the renewals after this time. */
	private surveyMs = 0;

	beginTerm(isByTransfer: boolean): void {
		this.heartbeats = isByTransfer ? STAYING : 0;
	}

	/**
	 * Call it with each heartbeat of the leader.
	 * @param following a bit by slot: the members that have answered the last heartbeat in time
	 */
	heartbeat({ leaseClock, raft }: LeasedRaft, isHolder: boolean, following: number): void {
		if (!isHolder) this.heartbeats = 0;
		if (!isHolder || this.heartbeats === STAYING || raft.appliedIndex < raft.termStartIndex) return;
		if (this.heartbeats === 0) this.beginSurvey(raft);
		this.prompt = this.heartbeats % WINDOW === 0 ? following : this.prompt & following;
		if (++this.heartbeats % WINDOW !== 0) return;
		if (!(leaseClock instanceof LeaseClock && leaseClock.areRenewedSince(this.surveyMs))) return;
		const target = this.heartbeats < this.patience ? NOBODY : this.successor(raft, following);
		if (target === NOBODY) return this.beginSurvey(raft);
		this.heartbeats = 0;
		this.patience = Math.min(2 * this.patience, PATIENCE_MAX);
		raft.transferLeadership(target, NO_CALL);
	}

	private beginSurvey(raft: Raft): void {
		raft.noteHolders(EVERYBODY, false);
		// A new leader starts the time of all leases within a heartbeat, and that is no renewal.
		this.surveyMs = raft.nowMs + 2 * raft.configuration.heartbeatMs;
	}

	private successor(raft: Raft, following: number): number {
		const { change, configuration, self, transfer, voters } = raft;
		if (change.isUnderWay || transfer.confirmedTerm === raft.term) return NOBODY;
		if (preferred(raft) !== 0 || !isQuorum(following & ~(1 << self), voters)) return NOBODY;
		return chooseTarget(raft, configuration.priorities[self], this.prompt & ~transfer.holders & ~transfer.offline);
	}
}
