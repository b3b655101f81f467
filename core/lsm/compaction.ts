/**
 * Leveled compaction (O'Neil et al., "The Log-Structured Merge-Tree", 1996), with one run on each level below level 0:
 *
 *   level 0   ▪ ▪ ▪ ▪                  four flushed memtables are merged with level 1
 *   level 1   ▪▪▪▪▪▪                   a full level is merged with the next one
 *   level 2   ▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪
 *   level 3   ▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪▪
 *
 * A step writes one table, or as much of one as the turn allows. The new run takes the place of its inputs when it is complete, so a merge that is given up or
 * loses power leaves nothing to repair. Each level has its own merge, and the highest goes first: flushes need not wait
 * for a long merge below them.
 */
import { copy } from "../bytes";
import { WORK_BLOCK, WORK_RECORD } from "../work";
import type { Merge } from "./merge";
import type { RunWriter } from "./run-writer";
import { LAST_LEVEL, NO_RUN, PRESENT, type Runs } from "./runs";

/** Runs of level 0 that are merged at once. */
export const FLUSHES_PER_MERGE = 4;

/** Records that a step passes at least, because it must first find its place. */
const RECORDS_MIN = 4;
/** The work for each table of a run that is complete. */
const WORK_FENCE = WORK_BLOCK + WORK_RECORD;

/** @returns tables from which on a level between the first and the last is full, in a tree of so many sectors */
export function levelTables(level: number, sectors: number): number {
	return Math.max(2 * level, Math.round(sectors / (level === 1 ? 36 : 8)));
}

/** A merge of runs that lie next to each other in the present stack. */
class Job {
	/** The run that is being written; NO_RUN while there is no merge. */
	output = NO_RUN;
	/** The newest input, and the number of inputs. */
	input = NO_RUN;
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
	/** True while a boot applies its log. Then a few flushes make room by a merge with each other, which is far shorter. */
	isInHurry = false;
	private readonly runs: Runs;
	private readonly merge: Merge;
	private readonly writer: RunWriter;
	/** By the level that they empty. */
	private readonly jobs: Job[] = [];
	/** The merge whose table is half written, or null; and the key with which that table goes on. */
	private writing: Job | null = null;
	private readonly key: Uint8Array;
	private keyLength = 0;

	constructor(runs: Runs, merge: Merge, writer: RunWriter, keyBytes: number) {
		this.runs = runs;
		this.merge = merge;
		this.writer = writer;
		this.key = new Uint8Array(keyBytes);
		for (let level = 0; level < LAST_LEVEL; level++) this.jobs.push(new Job(keyBytes));
	}

	/** @returns the highest level that is being merged into the next, or LAST_LEVEL if none is */
	private get level(): number {
		let level = 0;
		while (level < LAST_LEVEL && this.jobs[level].output === NO_RUN) level++;
		return level;
	}

	get isBusy(): boolean {
		return this.level < LAST_LEVEL;
	}

	/** True while a table is half written. No other can be written then. */
	get isWriting(): boolean {
		return this.writing !== null;
	}

	/** True while a merge below level 1 is under way. Those take long. */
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

	/** Begins the merges that are due. @param flushes runs of level 0 from which on they are merged */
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
		// A level below the first has two runs if the merge of the older one was given up.
		if (level === 0 ? count < flushes : count === 0 || (count === 1 && !this.isOver(stacks[first]))) return;
		const small = level === 0 && this.isInHurry ? this.smallRuns(first, end) : 0;
		if (small > 1) {
			// Mark: a boot merges only runs of level 0
			return this.begin(0, first, small, 0);
		}
		const hasTarget = end < height && levels[stacks[end]] === level + 1 && !this.isInput(end);
		// A full level takes nothing until its own merge has begun. So flushes cannot outrun the merges below them.
		if (hasTarget && level + 1 < LAST_LEVEL && this.isOver(stacks[end])) return;
		if (hasTarget || count > 1) this.begin(level, first, hasTarget ? count + 1 : count);
		else levels[stacks[first]] = level + 1;
	}

	/**
	 * Chooses among the runs at these places of the present stack: the first two, and each further one that is no larger
	 * than those before it together.
	 * @returns how many; 0 if they are as large as a full level 1
	 */
	private smallRuns(first: number, end: number): number {
		const { counts, sectors, stacks } = this.runs;
		let tables = 0;
		let place = first;
		while (place < end && (place < first + 2 || counts[stacks[place]] <= tables)) tables += counts[stacks[place++]];
		return tables < levelTables(1, sectors.length) ? place - first : 0;
	}

	private isOver(run: number): boolean {
		const { counts, levels, sectors } = this.runs;
		return counts[run] >= levelTables(levels[run], sectors.length);
	}

	/** @returns true if a merge reads the run at a place of the present stack */
	isInput(place: number): boolean {
		for (let level = 0; level < LAST_LEVEL; level++) {
			const job = this.jobs[level];
			if (job.output === NO_RUN) continue;
			const first = this.runs.stacks.indexOf(job.input);
			if (place >= first && place < first + job.inputs) return true;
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

	/** Begins to merge all runs into one, which leaves only live records. It gives up the other merges. */
	beginFull(): void {
		this.abandon();
		this.begin(LAST_LEVEL - 1, 0, this.runs.heights[PRESENT]);
		this.isFull = true;
	}

	/** Gives up all merges, and frees what they have written. */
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

	/** Goes on with the table that is half written, or else with the highest merge. Call it only if there is one. */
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

	/** Notes the key with which the next turn goes on. A table that does not read back begins again with the job's key. */
	private pause(job: Job): void {
		if (this.writer.isOpen) {
			// Mark: a merge leaves a table half written until a later turn
			this.writing = job;
			this.keyLength = this.copyKey(this.key);
		} else job.keyLength = this.copyKey(job.key);
	}

	/** Copies the key at which the merge is. @returns its length */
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
