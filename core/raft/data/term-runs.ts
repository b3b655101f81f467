/**
 * The term of each entry, without the entry's bytes. It is stored as runs of entries of one term, so log
 * matching checks need no flash for entries that have left RAM. Terms never fall along a log.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";

export class TermRuns {
	/** Run r covers the indices from `first[r]` to before `first[r + 1]`. The first run begins at the log's base. */
	private first: Float64Array;
	private term: Uint32Array;
	/** Runs in use. */
	count = 0;
	/** Where the last run begins. */
	lastStart = 0;
	/** No run is added while there are this many. Only `restore` goes beyond it. */
	readonly capacity: number;

	/**
	 * Allocates the table.
	 * @param capacity the most runs
	 */
	constructor(capacity: number) {
		const columns = new Columns(capacity, 12);
		this.first = columns.float64();
		this.term = columns.uint32();
		columns.end();
		this.capacity = capacity;
	}

	/** Starts again with the entry at `index`, which becomes the log's base. */
	reset(index: number, term: number): void {
		this.first[0] = index;
		this.term[0] = term;
		this.count = 1;
		this.lastStart = index;
	}

	/**
	 * Notes the term of the entry at `index`, which follows the last one.
	 * @returns false if the entry needs a new run and the table is full
	 */
	add(index: number, term: number): boolean {
		const last = this.term[this.count - 1];
		assert(term >= last, "terms fall along the log");
		if (term === last) return true;
		if (this.count >= this.capacity) return false;
		this.push(index, term);
		return true;
	}

	/**
	 * Adds a run to a full table, at a boot. A boot whose newest snapshot is corrupt starts from the older one, and finds
	 * the terms that the newest one had freed. The next snapshot frees them again.
	 */
	restore(index: number, term: number): void {
		const { count, first, term: terms } = this;
		if (count === first.length) {
			this.first = new Float64Array(count + this.capacity);
			this.term = new Uint32Array(count + this.capacity);
			this.first.set(first);
			this.term.set(terms);
		}
		this.push(index, term);
	}

	/** The index that a snapshot must once have covered, for the table to have taken all its runs; 0 if they fit anyway. */
	get freedIndex(): number {
		return this.count > this.capacity ? this.first[this.count - this.capacity] : 0;
	}

	private push(index: number, term: number): void {
		this.first[this.count] = index;
		this.term[this.count] = term;
		this.count++;
		this.lastStart = index;
	}

	/**
	 * Forgets the entries from `index` on.
	 * @param index above the base
	 */
	truncate(index: number): void {
		while (this.first[this.count - 1] >= index) this.count--;
		this.lastStart = this.first[this.count - 1];
	}

	/** Moves the base up to `index` and forgets the entries before it. */
	compact(index: number): void {
		const run = this.runOf(index);
		this.first.copyWithin(0, run, this.count);
		this.term.copyWithin(0, run, this.count);
		this.count -= run;
		this.first[0] = index;
		this.lastStart = this.first[this.count - 1];
	}

	lastTerm(): number {
		return this.term[this.count - 1];
	}

	/**
	 * Returns whether there is room for the run of a new term.
	 * @param snapshotIndex terms up to this index may be forgotten
	 */
	takesTerm(snapshotIndex: number): boolean {
		return this.count < this.capacity || this.first[this.count - this.capacity + 1] <= snapshotIndex;
	}

	/**
	 * Returns the term of an entry.
	 * @param index from the base to the log's end
	 */
	termAt(index: number): number {
		return this.term[this.runOf(index)];
	}

	/**
	 * Finds the last index at or before `index` whose term is at most `term`.
	 * @param index from the base to the log's end
	 * @returns the index, or the one before the base if there is none
	 */
	lastAtMost(index: number, term: number): number {
		let run = this.runOf(index);
		if (this.term[run] <= term) return index;
		while (run > 0) {
			if (this.term[run - 1] <= term) return this.first[run] - 1;
			run--;
		}
		return this.first[0] - 1;
	}

	/** @returns the lowest base that frees a run: where the second run begins. Infinity if there is only one run. */
	secondStart(): number {
		return this.count > 1 ? this.first[1] : Infinity;
	}

	private runOf(index: number): number {
		let run = this.count - 1;
		while (run > 0 && this.first[run] > index) run--;
		return run;
	}
}
