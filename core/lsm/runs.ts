/**
 * Keeps track of which sector belongs to which run. A run is a series of tables whose keys ascend. It never changes
 * once a snapshot or a merge uses it. A stack is the list of runs that make up one state, the newest first. There is
 * one stack for the present state and one for each snapshot slot.
 *
 *   sectors   | run 3 | run 0       | run 7 | erased | free, the longest free first | worn out |
 *
 * A run's sectors become free when no stack holds the run. So a table that a snapshot refers to is never erased, and a
 * snapshot needs no copy of the keys. Free sectors are used round-robin, which spreads the wear.
 */
import { assert } from "../assert.ts";
import { FLASH_WORN_TEXT } from "../ports.ts";

/** The most runs of a stack. A read needs a block of RAM for each. */
export const RUNS_MAX = 9;
/** The number of the stack that holds the present state. */
export const PRESENT = 0;
/** The number of the stack of snapshot slot 0. The stack of slot 1 has the next number. */
export const SNAPSHOTS = 1;
const STACKS = 3;
/** Level 0 has the flushed memtables. Each level but the last has its own merge into the next. */
export const LAST_LEVEL = 3;
export const NO_RUN = -1;
/** The node stops if more sectors than this fail to keep what is written to them. */
export const WORN_SECTORS_MAX = 4;

/** The most runs at once: those of all stacks, one for each merge, and one for a flush or an incoming snapshot. */
const RUN_NUMBERS = STACKS * RUNS_MAX + LAST_LEVEL + 1;

export class Runs {
	readonly sectors: Uint16Array;
	/** The index in `sectors` after the last run. */
	used = 0;
	/** The index in `sectors` after the last sector that is not worn out. */
	end: number;
	/** Free sectors that this boot has erased. Only these may be programmed (core/ports.ts). */
	erased = 0;
	/** Erases since the format. Erases that were not yet saved in a manifest at a power cut are missing. */
	erases = 0;
	/** Counts the changes of stacks and of their runs. */
	changes = 0;
	/** By run: the index in `sectors` of its first table. */
	readonly starts = new Uint16Array(RUN_NUMBERS);
	/** By run: the number of its tables. */
	readonly counts = new Uint16Array(RUN_NUMBERS);
	readonly levels = new Uint8Array(RUN_NUMBERS);
	/** By run: the length of the common prefix of all its keys. */
	readonly prefixes = new Uint8Array(RUN_NUMBERS);
	/** By run: the sum of the checksums of its tables. */
	readonly checksums = new Uint32Array(RUN_NUMBERS);
	/** By sector: its fence, which is the four bytes of its first key after the run's prefix, as a number. */
	readonly fences: Uint32Array;
	/** The runs of each stack, from index `stack * RUNS_MAX` on. */
	readonly stacks = new Uint8Array(STACKS * RUNS_MAX);
	/** By stack: the number of its runs. */
	readonly heights = new Uint8Array(STACKS);
	/** By run: a reference count of the stacks and the writer that hold it; 0 if the run number is free. */
	private readonly holders = new Uint8Array(RUN_NUMBERS);

	/** @param first the sector that is used first; it differs between boots to spread wear */
	constructor(sectors: number, first: number) {
		this.sectors = new Uint16Array(sectors);
		this.fences = new Uint32Array(sectors);
		this.end = sectors;
		for (let index = 0; index < sectors; index++) this.sectors[index] = (first + index) % sectors;
	}

	get free(): number {
		return this.end - this.used;
	}

	sectorOf(run: number, table: number): number {
		return this.sectors[this.starts[run] + table];
	}

	/** @returns a new run without tables, which the caller holds */
	open(level: number): number {
		const run = this.holders.indexOf(0);
		assert(run >= 0, "more runs than all stacks and merges hold");
		this.holders[run] = 1;
		this.counts[run] = 0;
		this.checksums[run] = 0;
		this.levels[run] = level;
		return run;
	}

	/** Adds the first free sector to a run. */
	append(run: number, checksum: number): void {
		const { counts, sectors, starts, used } = this;
		if (counts[run] === 0) starts[run] = used;
		const index = starts[run] + counts[run];
		const sector = sectors[used];
		sectors.copyWithin(index + 1, index, used);
		sectors[index] = sector;
		if (index < used)
			for (let other = 0; other < RUN_NUMBERS; other++) if (other !== run && starts[other] >= index) starts[other]++;
		counts[run]++;
		this.checksums[run] += checksum;
		this.used = used + 1;
		if (this.erased > 0) this.erased--;
	}

	/**
	 * Adds the sector that a manifest names to a run.
	 * @returns false if the sector is not free
	 */
	claim(run: number, sector: number): boolean {
		const { sectors, used } = this;
		const index = this.freeIndexOf(sector);
		if (index < 0 || this.erased > 0) return false;
		sectors.copyWithin(used + 1, used, index);
		sectors[used] = sector;
		this.append(run, 0);
		return true;
	}

	/** @returns the index in `sectors` of a free sector, or -1 */
	private freeIndexOf(sector: number): number {
		const { sectors, used } = this;
		const { length } = sectors;
		// `indexOf` is slow on XS, so try a binary search first. It works during a boot, when the free sectors are still in
		// ascending order, with one wrap-around.
		const wanted = (sector - sectors[used] + length) % length;
		let low = used;
		for (let high = length - 1; low < high;) {
			const middle = (low + high) >> 1;
			if ((sectors[middle] - sectors[used] + length) % length < wanted) low = middle + 1;
			else high = middle;
		}
		return sectors[low] === sector ? low : sectors.indexOf(sector, used);
	}

	/** @returns the run that begins with a sector, or NO_RUN */
	find(sector: number): number {
		for (let run = 0; run < RUN_NUMBERS; run++)
			if (this.holders[run] > 0 && this.counts[run] > 0 && this.sectorOf(run, 0) === sector) return run;
		return NO_RUN;
	}

	/** @returns true if more than one stack holds a run */
	isShared(run: number): boolean {
		return this.holders[run] > 1;
	}

	hold(run: number): void {
		this.holders[run]++;
	}

	/** Drops one reference to a run. When the last reference is gone, the run's sectors become free. */
	release(run: number): void {
		if (--this.holders[run] > 0) return;
		const { starts } = this;
		const start = starts[run];
		const count = this.counts[run];
		for (let left = count; left > 0; left--) this.moveToEnd(start);
		for (let other = 0; other < RUN_NUMBERS; other++) if (starts[other] > start) starts[other] -= count;
		this.used -= count;
	}

	/** Moves the first free sector, which holds an abandoned table, to the end of the free sectors. */
	skip(): void {
		this.moveToEnd(this.used);
		this.erased--;
	}

	/**
	 * Takes a worn free sector out of use until the next boot.
	 * @param index counted from the first free sector
	 */
	retire(index: number): void {
		this.moveToEnd(this.used + index);
		this.end--;
		if (index < this.erased) this.erased--;
		assert(this.sectors.length - this.end <= WORN_SECTORS_MAX, FLASH_WORN_TEXT);
	}

	private moveToEnd(index: number): void {
		const { end, sectors } = this;
		const sector = sectors[index];
		sectors.copyWithin(index, index + 1, end);
		sectors[end - 1] = sector;
	}

	/**
	 * Replaces `count` runs of a stack by one run. The stack takes over the caller's reference to that run.
	 * @param run NO_RUN to only remove them
	 */
	splice(stack: number, first: number, count: number, run: number): void {
		const { heights, stacks } = this;
		const at = stack * RUNS_MAX + first;
		const added = run === NO_RUN ? 0 : 1;
		assert(heights[stack] - count + added <= RUNS_MAX, "a stack has too many runs");
		for (let index = at; index < at + count; index++) this.release(stacks[index]);
		stacks.copyWithin(at + added, at + count, stack * RUNS_MAX + heights[stack]);
		if (run !== NO_RUN) stacks[at] = run;
		heights[stack] += added - count;
		this.changes++;
	}

	clear(stack: number): void {
		this.splice(stack, 0, this.heights[stack], NO_RUN);
	}

	/** Replaces the runs of stack `to` by those of stack `from`. The two stacks then share the runs. */
	copy(from: number, to: number): void {
		this.clear(to);
		for (let index = 0; index < this.heights[from]; index++) {
			const run = this.stacks[from * RUNS_MAX + index];
			this.hold(run);
			this.splice(to, index, 0, run);
		}
	}

	/** @returns the sector of a table of the present state, counted through all its runs; -1 after the last one */
	sectorAt(table: number): number {
		let left = table;
		for (let index = 0; index < this.heights[PRESENT]; index++) {
			const run = this.stacks[index];
			if (left < this.counts[run]) return this.sectorOf(run, left);
			left -= this.counts[run];
		}
		return -1;
	}

	/** @returns the number of tables in a stack */
	tablesOf(stack: number): number {
		let tables = 0;
		for (let index = 0; index < this.heights[stack]; index++)
			tables += this.counts[this.stacks[stack * RUNS_MAX + index]];
		return tables;
	}
}
