/**
 * Makes a Raft leader with a bad link hand leadership over. Such a leader slows the calls of all boards for as long as
 * it leads, whereas a dead leader costs only one election.
 *
 * A heartbeat is late if a majority has not answered it by the time of the next heartbeat. The leader hands over if
 * more than a fifth of its heartbeats are late. If its link is too bad even for the transfer, it steps down.
 *
 * A leader cannot distinguish its own bad link from a network that is bad everywhere. So a node that has already handed
 * over once waits longer the next time, until it has seen a long run of prompt heartbeats.
 */
import { NOBODY } from "../../configuration.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import { isQuorum } from "../../raft/data/quorum.ts";
import type { Raft } from "../../raft/raft.ts";
import { mayLead } from "../../raft/rules/successors.ts";

/** A late heartbeat adds this to the score, and a prompt heartbeat subtracts 1. */
const LATE = 4;
/** This many prompt heartbeats in a row take the score back to its start. This many late ones take the score from 0 to its limit. */
const STRETCH = 16;
const SCORE_MAX = LATE * STRETCH;
/** This many prompt heartbeats in a row end the credit. A lossy network often has a shorter stretch by chance. */
const LONG_STRETCH = 4 * STRETCH;
/**
 * After a handover, the score of the next term begins below 0 by a credit that grows fourfold each time. With the default
 * heartbeat, the smallest credit lasts a minute and the largest an hour.
 */
const CREDIT_MIN = 1600;
const CREDIT_MAX = 60 * CREDIT_MIN;
/** Used instead of a score once the node has begun to hand over. */
const LEAVING = Infinity;
/**
 * Used instead of a count if the node became leader by a transfer and has not had a prompt heartbeat yet. It was chosen
 * as the quickest voter, so all links must be slow, and another handover would not help.
 */
const NEVER = -1;

export class BadLink {
	private score = 0;
	private promptInRow = 0;
	private credit = 0;

	get isBad(): boolean {
		return this.score >= SCORE_MAX;
	}

	beginTerm(isByTransfer: boolean): void {
		this.score = -this.credit;
		this.promptInRow = isByTransfer ? NEVER : 0;
	}

	/** Call it with each heartbeat of the leader. @param isPrompt true if a majority has answered the last one */
	count(isPrompt: boolean): void {
		if (this.score === LEAVING || (!isPrompt && this.promptInRow === NEVER)) return;
		this.promptInRow = isPrompt ? Math.min(this.promptInRow + 1, LONG_STRETCH) : 0;
		if (!isPrompt) this.score = Math.min(this.score + LATE, SCORE_MAX);
		else if (this.promptInRow === LONG_STRETCH) this.score = this.credit = 0;
		else if (this.promptInRow === STRETCH) this.score = -this.credit;
		else if (this.score > -this.credit) this.score--;
	}

	/** Begins a transfer, or steps down if that has failed. */
	leave(raft: Raft): void {
		if (this.score === LEAVING) return this.follow(raft);
		const target = successorOf(raft);
		if (target === NOBODY) return;
		this.score = LEAVING;
		this.credit = Math.min(Math.max(4 * this.credit, CREDIT_MIN), CREDIT_MAX);
		raft.transferLeadership(target, NO_CALL);
	}

	/** Call it while the node does not lead. If it was leaving, it lets the others stand first in the next election. */
	follow(raft: Raft): void {
		if (this.score !== LEAVING) return;
		this.score = 0;
		raft.stepAside();
	}
}

/** @returns the voter that has answered the latest round; NOBODY if the others would be no majority without this node */
function successorOf(raft: Raft): number {
	const { configuration, nowMs, progress, self } = raft;
	let heard = 0;
	let best = NOBODY;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (slot === self || nowMs - progress.contactMs[slot] >= configuration.electionMsMin) continue;
		heard |= 1 << slot;
		if (mayLead(raft, slot) && (best === NOBODY || progress.round[slot] > progress.round[best])) best = slot;
	}
	return isQuorum(heard, raft.voters) ? best : NOBODY;
}
