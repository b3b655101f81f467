/**
 * Which call waits for which entry. Only a leader has such calls, and only for entries of its own
 * term, so the index alone identifies an entry. When the leader steps down, all calls complete at once.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";
import { OUTCOME_UNKNOWN } from "../../reasons.ts";
import { INDEX_LAST } from "./claims.ts";
import type { Completions } from "./completions.ts";

/** Returned by `take` for an entry that no call of this node waits for. */
export const NO_CALL = 0;

/**
 * Bytes of the journal that proposals leave free. They are for the no-op of the next leader, and for entries
 * that a follower must store before they can be committed, applied and freed.
 */
export const STORAGE_RESERVE_BYTES = 4096;

/** Most bytes that a record of the journal takes besides its entries, which are of one term. */
export const RECORD_BYTES = 64;

export class Proposals {
	count = 0;
	/**
	 * The maximum number of waiting calls; 0 while the leader hands over leadership, or lacks the no-op of its term. No call
	 * is accepted while `count >= limit`.
	 */
	limit: number;
	/** No call is accepted once the log has reached this index. It is low while a member catches up (rules/pace.ts). */
	lastAdmitted = INDEX_LAST;
	/** A ring in order of index. */
	private readonly call: Uint32Array;
	private readonly index: Float64Array;
	private readonly capacity: number;
	private head = 0;

	constructor(capacity: number) {
		this.limit = capacity;
		this.capacity = capacity;
		const columns = new Columns(capacity, 12);
		this.index = columns.float64();
		this.call = columns.uint32();
		columns.end();
	}

	/** The leader accepts no proposals for now. */
	close(): void {
		this.limit = 0;
	}

	open(): void {
		this.limit = this.capacity;
	}

	isOpen(): boolean {
		return this.limit > 0;
	}

	add(call: number, index: number): void {
		assert(call > NO_CALL, "a call has a positive number");
		let slot = this.head + this.count;
		if (slot >= this.capacity) slot -= this.capacity;
		this.call[slot] = call;
		this.index[slot] = index;
		this.count++;
	}

	/**
	 * Takes the call that waits for the entry at `index`, which is being applied.
	 * @returns the call, or NO_CALL
	 */
	take(index: number): number {
		if (this.count === 0) return NO_CALL;
		const waiting = this.index[this.head];
		assert(waiting >= index, "an entry was applied without asking for its call");
		if (waiting > index) return NO_CALL;
		const call = this.call[this.head];
		this.count--;
		if (++this.head === this.capacity) this.head = 0;
		return call;
	}

	/**
	 * Completes all calls with OUTCOME_UNKNOWN, because the node no longer leads. The next leader may commit their
	 * entries or discard them.
	 */
	abandon(answers: Completions): void {
		this.lastAdmitted = INDEX_LAST;
		while (this.count > 0) {
			// Mark: the outcome of a proposal is unknown because the node lost leadership
			answers.add(this.take(this.index[this.head]), OUTCOME_UNKNOWN, 0);
		}
	}
}
