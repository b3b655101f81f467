/**
 * Completions that the caller has not taken yet: calls that were refused or have no known outcome, and granted reads.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";

export class Completions {
	/** The call of the completion that was taken last. */
	call = 0;
	/** Its outcome: DONE, or the reason of the failure (core/reasons.ts). */
	reason = 0;
	/** For a read that may be served: the index that the state has reached. */
	index = 0;
	private readonly calls: Uint32Array;
	private readonly reasons: Uint16Array;
	private readonly indices: Float64Array;
	/** Completions that wait. */
	count = 0;
	private head = 0;

	/**
	 * Allocates the queue.
	 * @param capacity the maximum number of calls under way
	 */
	constructor(capacity: number) {
		const columns = new Columns(capacity, 14);
		this.indices = columns.float64();
		this.calls = columns.uint32();
		this.reasons = columns.uint16();
		columns.end();
	}

	add(call: number, reason: number, index: number): void {
		assert(this.count < this.calls.length, "the answers were not taken");
		let slot = this.head + this.count;
		if (slot >= this.calls.length) slot -= this.calls.length;
		this.calls[slot] = call;
		this.reasons[slot] = reason;
		this.indices[slot] = index;
		this.count++;
	}

	/**
	 * Takes the oldest completion into the fields.
	 * @returns false if none waits
	 */
	take(): boolean {
		if (this.count === 0) return false;
		this.call = this.calls[this.head];
		this.reason = this.reasons[this.head];
		this.index = this.indices[this.head];
		this.count--;
		if (++this.head === this.calls.length) this.head = 0;
		return true;
	}
}
