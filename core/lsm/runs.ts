/**
 * Which sector belongs to which run. A run is a series of tables whose keys ascend. It never changes once a snapshot
 * or a merge has it. A stack is a state: its runs, the newest first. The present state has one, and so has each snapshot slot.
 *
 *   sectors   | run 3 | run 0       | run 7 | erased | free, the longest free first | worn out |
 *
 * A run's sectors become free when no stack holds it any more. So nothing that a snapshot names is ever erased, and a
 * snapshot needs no copy of the keys. Free sectors are used in turn, which spreads the wear.
 */
import { assert } from "../assert";
import { FLASH_WORN_TEXT } from "../ports";

/** The most runs of a stack. A read needs a block of RAM for each. */
export const RUNS_MAX = 9;
/** The stacks: that of the present state, and that of snapshot slot 0; slot 1 follows. */
export const PRESENT = 0;
export const SNAPSHOTS = 1;
const STACKS = 3;
/** Level 0 has the flushed memtables. Each level but the last has its own merge into the next. */
export const LAST_LEVEL = 3;
export const NO_RUN = -1;
/** With more sectors that do not keep what is written, the node stops. */
export const WORN_SECTORS_MAX = 4;

/** The runs of all stacks, and those that are being written: by each merge, and by a flush or an incoming snapshot. */
const RUN_NUMBERS = STACKS * RUNS_MAX + LAST_LEVEL + 1;

export class Runs {
	readonly sectors: Uint16Array;
	/** Places in `sectors`: after the last run, and after the last sector that is not worn out. */
	used = 0;
	end: number;
	/** Free sectors that this boot has erased. Only these may be programmed (core/ports.ts). */
	erased = 0;
	/** Erases since the format, without those that a power cut has made the node forget. */
	erases = 0;
	/** Counts the changes of stacks and of their runs. */
	changes = 0;
	/** By run: its first place in `sectors`, and its tables. */
	readonly starts = new Uint16Array(RUN_NUMBERS);
	readonly counts = new Uint16Array(RUN_NUMBERS);
	readonly levels = new Uint8Array(RUN_NUMBERS);
	/** By run: how many first bytes all its keys have in common. */
	readonly prefixes = new Uint8Array(RUN_NUMBERS);
	/** By run: the sum of the checksums of its tables. */
	readonly checksums = new Uint32Array(RUN_NUMBERS);
	/** By sector: the four bytes of its first key that follow the run's prefix, as a number. */
	readonly fences: Uint32Array;
	/** By stack: its runs, from RUNS_MAX times its number on; and how many. */
	readonly stacks = new Uint8Array(STACKS * RUNS_MAX);
	readonly heights = new Uint8Array(STACKS);
	/** By run: the stacks that hold it, and its writer; 0 for a free number. */
	private readonly holders = new Uint8Array(RUN_NUMBERS);

	/** @param first the sector that is used first: another one at each boot */
	constructor(sectors: number, first: number) {
		this.sectors = new Uint16Array(sectors);
		this.fences = new Uint32Array(sectors);
		this.end = sectors;
		for (let place = 0; place < sectors; place++) this.sectors[place] = (first + place) % sectors;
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
		const place = starts[run] + counts[run];
		const sector = sectors[used];
		sectors.copyWithin(place + 1, place, used);
		sectors[place] = sector;
		if (place < used)
			for (let other = 0; other < RUN_NUMBERS; other++) if (other !== run && starts[other] >= place) starts[other]++;
		counts[run]++;
		this.checksums[run] += checksum;
		this.used = used + 1;
		if (this.erased > 0) this.erased--;
	}

	/** Adds a certain sector to a run, as a manifest says. @returns false if it is not free */
	claim(run: number, sector: number): boolean {
		const { sectors, used } = this;
		const place = this.freePlaceOf(sector);
		if (place < 0 || this.erased > 0) return false;
		sectors.copyWithin(used + 1, used, place);
		sectors[used] = sector;
		this.append(run, 0);
		return true;
	}

	/** @returns the place of a free sector, or -1 */
	private freePlaceOf(sector: number): number {
		const { sectors, used } = this;
		const { length } = sectors;
		// At a boot they still ascend from the first one on, around the end. On XS `indexOf` is slow.
		const wanted = (sector - sectors[used] + length) % length;
		let low = used;
		for (let high = length - 1; low < high; ) {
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

	/** Lets go of a run. After its last holder, its sectors are free. */
	release(run: number): void {
		if (--this.holders[run] > 0) return;
		const { starts } = this;
		const start = starts[run];
		const count = this.counts[run];
		for (let left = count; left > 0; left--) this.moveToEnd(start);
		for (let other = 0; other < RUN_NUMBERS; other++) if (starts[other] > start) starts[other] -= count;
		this.used -= count;
	}

	/** Gives up the first free sector, which was programmed in vain. It is used again after the others. */
	skip(): void {
		this.moveToEnd(this.used);
		this.erased--;
	}

	/** Leaves out a free sector until the next boot. @param place counted from the first free sector */
	retire(place: number): void {
		this.moveToEnd(this.used + place);
		this.end--;
		if (place < this.erased) this.erased--;
		assert(this.sectors.length - this.end <= WORN_SECTORS_MAX, FLASH_WORN_TEXT);
	}

	private moveToEnd(place: number): void {
		const { end, sectors } = this;
		const sector = sectors[place];
		sectors.copyWithin(place, place + 1, end);
		sectors[end - 1] = sector;
	}

	/**
	 * Replaces runs of a stack by one, which the caller hands over.
	 * @param run NO_RUN to only remove them
	 */
	splice(stack: number, first: number, count: number, run: number): void {
		const { heights, stacks } = this;
		const at = stack * RUNS_MAX + first;
		const added = run === NO_RUN ? 0 : 1;
		assert(heights[stack] - count + added <= RUNS_MAX, "a stack has too many runs");
		for (let place = at; place < at + count; place++) this.release(stacks[place]);
		stacks.copyWithin(at + added, at + count, stack * RUNS_MAX + heights[stack]);
		if (run !== NO_RUN) stacks[at] = run;
		heights[stack] += added - count;
		this.changes++;
	}

	clear(stack: number): void {
		this.splice(stack, 0, this.heights[stack], NO_RUN);
	}

	/** Lets a stack hold the runs of another one in place of its own. */
	copy(from: number, to: number): void {
		this.clear(to);
		for (let place = 0; place < this.heights[from]; place++) {
			const run = this.stacks[from * RUNS_MAX + place];
			this.hold(run);
			this.splice(to, place, 0, run);
		}
	}

	/** @returns the sector of a table of the present state, counted through all its runs; -1 after the last one */
	sectorAt(table: number): number {
		let left = table;
		for (let place = 0; place < this.heights[PRESENT]; place++) {
			const run = this.stacks[place];
			if (left < this.counts[run]) return this.sectorOf(run, left);
			left -= this.counts[run];
		}
		return -1;
	}

	/** @returns tables of a stack */
	tablesOf(stack: number): number {
		let tables = 0;
		for (let place = 0; place < this.heights[stack]; place++)
			tables += this.counts[this.stacks[stack * RUNS_MAX + place]];
		return tables;
	}
}
