/**
 * Reads that this node serves from its own state, whether it leads or not (READ_REQUEST). For a linearizable read, it
 * asks the leader up to which index it must have applied. A local read may be of any age, and the response says how old
 * it is.
 *
 * Both may name a revision that the state must have reached. Such a read waits for it at most the longest election
 * timeout, and then ends as REVISION_NOT_REACHED.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { DONE, NO_STATE, REVISION_NOT_REACHED } from "../../reasons.ts";
import type { StateMachine } from "../../state-machine.ts";
import { AGE_UNKNOWN, OPERATION_FOLLOWER_GET, OPERATION_FOLLOWER_RANGE } from "../../wire/client-messages.ts";

/**
 * Computes how stale this node's state may be. At a follower that is the time since it last heard the leader. At the
 * leader it is the time since it began the latest round of heartbeats that a quorum has answered.
 * @returns milliseconds, or AGE_UNKNOWN if there is no such time. Also AGE_UNKNOWN at a leader whose state may lack
 * committed entries, because it has not yet committed an entry of its term or not yet applied all committed entries
 */
export function leaderAgeMs(raft: Raft): number {
	const isBehind = raft.commitIndex < raft.termStartIndex || raft.appliedIndex < raft.commitIndex;
	if (raft.role === LEADER && isBehind) return AGE_UNKNOWN;
	const heardMs = raft.role === LEADER ? raft.heldSinceMs() : raft.leaderHeardMs;
	if (heardMs === -Infinity || (raft.role !== LEADER && raft.answeredTerm === 0)) return AGE_UNKNOWN;
	return Math.floor(raft.nowMs - heardMs);
}

/** Ends calls: with a result, or with the reason why there is none. */
export interface Server {
	serve(call: number): void;
	answer(call: number, reason: number): void;
}

export class NodeReads {
	/** Calls that wait for a revision: `waiting[0, count)`, in any order. */
	count = 0;
	private readonly waiting: Uint16Array;
	/** By call: the revision that the state must reach. */
	private readonly revisions: Float64Array;
	/** By call: when it stops waiting for that revision. */
	private readonly deadlinesMs: Float64Array;
	private readonly raft: Raft;
	private readonly machine: StateMachine;
	private readonly server: Server;

	/** @param capacity the highest number of a call */
	constructor(raft: Raft, machine: StateMachine, server: Server, capacity: number) {
		this.raft = raft;
		this.machine = machine;
		this.server = server;
		this.waiting = new Uint16Array(capacity);
		const columns = new Columns(capacity + 1, 16);
		this.revisions = columns.float64();
		this.deadlinesMs = columns.float64();
		columns.end();
	}

	/**
	 * Begins a read. Its keys are in `Calls.strings`.
	 * @returns DONE, or the reason why it is refused
	 */
	begin(call: number, operation: number, revision: number): number {
		if (this.raft.isWitness) return NO_STATE;
		const { reason } = this.raft.refusal;
		if (reason !== 0) return reason;
		this.revisions[call] = revision;
		this.deadlinesMs[call] = this.raft.nowMs + this.raft.configuration.electionMsMax;
		if (operation === OPERATION_FOLLOWER_GET || operation === OPERATION_FOLLOWER_RANGE) return this.raft.readHere(call);
		this.serve(call);
		return DONE;
	}

	/** Serves a read whose state is new enough, or lets it wait for its revision. */
	serve(call: number): void {
		if (this.machine.revision >= this.revisions[call]) {
			this.server.serve(call);
			return;
		}
		assert(this.count < this.waiting.length, "more calls wait than there are");
		this.waiting[this.count++] = call;
	}

	/** Serves or refuses waiting reads, after entries were applied or time has passed. */
	check(): void {
		const { reason } = this.raft.refusal;
		for (let i = this.count - 1; i >= 0; i--) {
			const call = this.waiting[i];
			const isReached = reason === 0 && this.machine.revision >= this.revisions[call];
			if (!isReached && reason === 0 && this.raft.nowMs < this.deadlinesMs[call]) continue;
			this.waiting[i] = this.waiting[--this.count];
			if (isReached) this.server.serve(call);
			else this.server.answer(call, reason || REVISION_NOT_REACHED);
		}
	}

	/** @returns the time at which `check` must be called at the latest; Infinity when no read waits */
	nextDeadlineMs(): number {
		let next = Infinity;
		for (let i = 0; i < this.count; i++) next = Math.min(next, this.deadlinesMs[this.waiting[i]]);
		return next;
	}
}
