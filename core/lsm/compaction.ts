/**
 * Leveled compaction (O'Neil et al., "The Log-Structured Merge-Tree", 1996), with one run on each level below level 0:
 *
 *   level 0   ▪ ▪ ▪ ▪                  four flushed memtables are merged with level 1
 *   level 1   ▪▪▪▪▪▪                   a full level is merged with the next one
 *   level 2   ▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪
 *   level 3   ▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪
 *
 * A step writes one table, or as much of a table as the turn's work budget allows. The new run replaces its inputs only
 * when it is complete, so a merge that is abandoned or loses power leaves nothing to repair. Each level has its own
 * merge, and the one nearest to level 0 goes first, so flushes need not wait for a long merge of deeper levels.
 */
import { copy } from "../bytes.ts";
import { WORK_BLOCK, WORK_RECORD } from "../work.ts";
import type { Merge } from "./merge.ts";
import type { RunWriter } from "./run-writer.ts";
import { LAST_LEVEL, NO_RUN, PRESENT, type Runs } from "./runs.ts";

/** Runs of level 0 that are merged at once. */
export const FLUSHES_PER_MERGE = 4;

/** The fewest records that a step processes before it pauses, because each step first pays for a seek. */
const RECORDS_MIN = 4;
/** The work to read the fence of one table (see `Runs.fences`) when a run is complete. */
const WORK_FENCE = WORK_BLOCK + WORK_RECORD;

/** @returns the number of tables at which level 1 or 2 is full, in a tree with `sectors` sectors */
function levelTables(level: number, sectors: number): number {
	return Math.max(2 * level, Math.round(sectors / (level === 1 ? 36 : 8)));
}

/** A merge of runs that lie next to each other in the present stack. */
class Job {
	/** The run that is being written; NO_RUN while there is no merge. */
	output = NO_RUN;
	/** The newest input run. */
	input = NO_RUN;
	/** Number of input runs. */
	inputs = 0;
	/** The key with which the next table begins. */
	readonly key: Uint8Array;
	keyLength = 0;
	/** True once the last table is written. */
	isWritten = false;

	constructor(keyBytes: number) {
		this.key = new Uint8Array(keyBytes);
	}
}

export class Compaction {
	/** Merges that were completed since boot. */
	merges = 0;
	/** True while all runs are being merged into one. No other merge runs then. */
	isFull = false;
	/**
	 * True while a boot applies its log. Runs of level 0 are then merged only with each other where possible, which takes
	 * far less time than a merge into level 1.
	 */
	isInHurry = false;
	private readonly runs: Runs;
	private readonly merge: Merge;
	private readonly writer: RunWriter;
	/** One merge for each level but the last, indexed by the level that the merge empties. */
	private readonly jobs: Job[] = [];
	/** The merge whose table is half written, or null. */
	private writing: Job | null = null;
	/** The key with which that half-written table continues. */
	private readonly key: Uint8Array;
	private keyLength = 0;

	constructor(runs: Runs, merge: Merge, writer: RunWriter, keyBytes: number) {
		this.runs = runs;
		this.merge = merge;
		this.writer = writer;
		this.key = new Uint8Array(keyBytes);
		for (let level = 0; level < LAST_LEVEL; level++) this.jobs.push(new Job(keyBytes));
	}

	/** @returns the first level, from 0 on, that is being merged into the next; LAST_LEVEL if there is no merge */
	private get level(): number {
		let level = 0;
		while (level < LAST_LEVEL && this.jobs[level].output === NO_RUN) level++;
		return level;
	}

	get isBusy(): boolean {
		return this.level < LAST_LEVEL;
	}

	/** True while a table is half written. No other table can be written meanwhile. */
	get isWriting(): boolean {
		return this.writing !== null;
	}

	/** True while level 1 or 2 is being merged into the next level. Such merges take long. */
	get isDeep(): boolean {
		return this.jobs[1].output !== NO_RUN || this.jobs[2].output !== NO_RUN;
	}

	/** @returns tables that the merges under way have written */
	get tables(): number {
		let tables = 0;
		for (let level = 0; level < LAST_LEVEL; level++) {
			const { output } = this.jobs[level];
			if (output !== NO_RUN) tables += this.runs.counts[output];
		}
		return tables;
	}

	/**
	 * Starts the merges that are due.
	 * @param flushes level 0 is merged once it has this many runs
	 */
	plan(flushes: number): void {
		if (this.isFull) return;
		for (let level = LAST_LEVEL - 1; level >= 0; level--)
			if (this.jobs[level].output === NO_RUN) this.planLevel(level, flushes);
	}

	private planLevel(level: number, flushes: number): void {
		const { heights, levels, stacks } = this.runs;
		const height = heights[PRESENT];
		let first = 0;
		while (first < height && (levels[stacks[first]] < level || this.isInput(first))) first++;
		let end = first;
		while (end < height && levels[stacks[end]] === level) end++;
		const count = end - first;
		// A level other than 0 can have two runs, if the merge of the older run was abandoned.
		if (level === 0 ? count < flushes : count === 0 || (count === 1 && !this.isOver(stacks[first]))) return;
		const small = level === 0 && this.isInHurry ? this.smallRuns(first, end) : 0;
		if (small > 1) {
			// Mark: a boot merges only runs of level 0
			return this.begin(0, first, small, 0);
		}
		const hasTarget = end < height && levels[stacks[end]] === level + 1 && !this.isInput(end);
		// A full level accepts no more data until its own merge has started, so flushes cannot outrun the deeper merges.
		if (hasTarget && level + 1 < LAST_LEVEL && this.isOver(stacks[end])) return;
		if (hasTarget || count > 1) this.begin(level, first, hasTarget ? count + 1 : count);
		else levels[stacks[first]] = level + 1;
	}

	/**
	 * Chooses runs to merge from the indexes `[first, end)` of the present stack: the first two runs, and each further
	 * run that is no larger than all runs before it together.
	 * @returns how many runs to merge; 0 if together they are as large as a full level 1
	 */
	private smallRuns(first: number, end: number): number {
		const { counts, sectors, stacks } = this.runs;
		let tables = 0;
		let index = first;
		while (index < end && (index < first + 2 || counts[stacks[index]] <= tables)) tables += counts[stacks[index++]];
		return tables < levelTables(1, sectors.length) ? index - first : 0;
	}

	private isOver(run: number): boolean {
		const { counts, levels, sectors } = this.runs;
		return counts[run] >= levelTables(levels[run], sectors.length);
	}

	/** @returns true if a merge reads the run at this index of the present stack */
	isInput(index: number): boolean {
		for (let level = 0; level < LAST_LEVEL; level++) {
			const job = this.jobs[level];
			if (job.output === NO_RUN) continue;
			const first = this.runs.stacks.indexOf(job.input);
			if (index >= first && index < first + job.inputs) return true;
		}
		return false;
	}

	private begin(level: number, first: number, inputs: number, target = level + 1): void {
		const job = this.jobs[level];
		job.output = this.runs.open(target);
		job.input = this.runs.stacks[first];
		job.inputs = inputs;
		job.keyLength = 0;
		job.isWritten = false;
	}

	/** Starts a full merge, which merges all runs into one and leaves only live records. It abandons the other merges. */
	beginFull(): void {
		this.abandon();
		this.begin(LAST_LEVEL - 1, 0, this.runs.heights[PRESENT]);
		this.isFull = true;
	}

	/** Abandons all merges, and frees the tables that they have written. */
	abandon(): void {
		this.isFull = false;
		if (this.writing !== null) this.writer.abandon();
		this.writing = null;
		for (let level = 0; level < LAST_LEVEL; level++) {
			const job = this.jobs[level];
			if (job.output !== NO_RUN) this.runs.release(job.output);
			job.output = NO_RUN;
		}
	}

	/** Continues the half-written table, or else the merge nearest to level 0. Call it only if `isBusy`. */
	step(): void {
		const { merge, runs, writer } = this;
		const job = this.writing ?? this.jobs[this.level];
		const first = runs.stacks.indexOf(job.input);
		if (job.isWritten) return this.finish(job, first);
		// A tombstone must stay as long as an older run may have its key.
		const dropsTombstones = first + job.inputs === runs.heights[PRESENT];
		let isMore =
			this.writing === null
				? merge.seek(first, job.inputs, false, job.key, 0, job.keyLength)
				: merge.seek(first, job.inputs, false, this.key, 0, this.keyLength);
		this.writing = null;
		for (let passed = 0; isMore; isMore = merge.next()) {
			const { top } = merge;
			if (merge.work.left <= 0 && passed >= RECORDS_MIN) return this.pause(job);
			passed++;
			if (top.isTombstone && dropsTombstones) continue;
			if (!writer.write(top.bytes, top.start, top.end, top.key, top.keyLength, top.lease)) break;
		}
		if (!writer.close(job.output)) return;
		if (isMore) job.keyLength = this.copyKey(job.key);
		job.isWritten = !isMore;
		if (isMore) return;
		if (runs.counts[job.output] > 0) writer.notePrefix(job.output);
		if (merge.work.left > runs.counts[job.output] * WORK_FENCE) this.finish(job, first);
	}

	/**
	 * Saves the key at which the next turn continues. While a table is half written, the job keeps the table's first key,
	 * because a table that fails its read-back must be written again from the start.
	 */
	private pause(job: Job): void {
		if (this.writer.isOpen) {
			// Mark: a merge leaves a table half written until a later turn
			this.writing = job;
			this.keyLength = this.copyKey(this.key);
		} else job.keyLength = this.copyKey(job.key);
	}

	/**
	 * Copies the merge's current key to `target`.
	 * @returns the key's length
	 */
	private copyKey(target: Uint8Array): number {
		const { bytes, key, keyLength } = this.merge.top;
		copy(target, 0, bytes, key, keyLength);
		return keyLength;
	}

	private finish(job: Job, first: number): void {
		const { runs } = this;
		const isEmpty = runs.counts[job.output] === 0;
		if (isEmpty) runs.release(job.output);
		else this.merge.lookup.readFences(job.output);
		runs.splice(PRESENT, first, job.inputs, isEmpty ? NO_RUN : job.output);
		job.output = NO_RUN;
		this.isFull = false;
		this.merges++;
	}
}
