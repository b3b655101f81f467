/** What the boards have written as their readings, and when they have seen it. Each value is the time of its `put`. */
import assert from "node:assert/strict";

export class Readings {
	writes = 0;
	knownAges = 0;
	/** The writes that have finished, in that order. */
	finished: { readonly key: string; readonly value: number; readonly atMs: number }[] = [];
	/** By value: when the first board saw it, which was after its write. */
	readonly #seenMs = new Map<string, number>();
	#lastValue = "";

	/** After a hang, overdue timers write one time several times. A value then does not tell which write it is from. */
	begin(value: string): void {
		if (value === this.#lastValue) this.#seenMs.set(value, Infinity);
		this.#lastValue = value;
	}

	finish(key: string, value: number, atMs: number): void {
		this.writes++;
		this.finished.push({ key, value, atMs });
	}

	/** @returns by key, the latest value whose write had finished before that time */
	finishedBefore(timeMs: number): Map<string, number> {
		return new Map(this.finished.filter(({ atMs }) => atMs < timeMs).map(({ key, value }) => [key, value]));
	}

	checkAge(value: string | undefined, ageMs: number, nowMs: number): void {
		if (value === undefined) return assert.equal(ageMs, Infinity);
		const seenMs = this.#seenMs.get(value) ?? nowMs;
		this.#seenMs.set(value, seenMs);
		if (ageMs < Infinity) this.knownAges++;
		// The world's time is up to 100 ms old.
		if (ageMs < nowMs - seenMs - 100) assert.fail(`an age of ${ageMs} ms is too low`);
	}
}
