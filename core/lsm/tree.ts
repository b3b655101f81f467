/**
 * A log-structured merge (LSM) tree on NOR flash, in fixed memory: a memtable and a stack of sorted runs (runs.ts). The
 * tree knows nothing of commands or the Raft log. It becomes durable only through manifests (manifest.ts), which the
 * caller stores in its snapshots. docs/internals/design.md#keys-on-flash gives the reasons for this design. In this
 * folder, "level" always means an LSM level.
 *
 * To keep each call short, the caller asks `admits` before each command and calls `step` in its turns. Then no call
 * erases more than one sector or writes more than a few. A caller that does neither gets the same results, because
 * `put` then runs the steps that it needs.
 */
import { assert } from "../assert.ts";
import type { Limits } from "../limits.ts";
import type { Flash } from "../ports.ts";
import type { Work } from "../work.ts";
import { Compaction, FLUSHES_PER_MERGE } from "./compaction.ts";
import { type Cursor, RECORD_HEAD_BYTES_MAX, Row } from "./cursor.ts";
import { keyHash } from "./filter.ts";
import { Memtable } from "./memtable.ts";
import { Merge } from "./merge.ts";
import { ALL_TABLES } from "./run-cursor.ts";
import { RunWriter } from "./run-writer.ts";
import { LAST_LEVEL, PRESENT, RUNS_MAX, Runs, WORN_SECTORS_MAX } from "./runs.ts";
import { Tables, tableRoomBytes } from "./tables.ts";

/** Free sectors that are reserved for flushes. Only a full merge may use them. */
const FLUSH_SECTORS = RUNS_MAX;
/** The most flushes that a command waits to have room for. Merges may leave one run on each level below level 0. */
const COMMAND_FLUSHES_MAX = RUNS_MAX - LAST_LEVEL;
/**
 * Sectors needed besides two complete states: for flushes before and during a full merge, and to replace worn sectors.
 */
const SPARE_SECTORS = 2 * FLUSH_SECTORS + WORN_SECTORS_MAX;

/** @returns bytes of the longest record, in which the key has a CBOR header of two bytes and the value one of three */
function recordBytesMax(limits: Limits): number {
	return RECORD_HEAD_BYTES_MAX + 2 + limits.keyBytes + 3 + limits.valueBytes;
}

/**
 * Computes the most tables that a run with `bytes` bytes of records needs. A table may be partly empty, because it ends
 * when the next record does not fit.
 */
function tablesFor(bytes: number, limits: Limits, sectorSize: number): number {
	return Math.ceil(
		bytes / Math.max(tableRoomBytes(sectorSize) - recordBytesMax(limits), tableRoomBytes(sectorSize) / 2),
	);
}

/**
 * Computes the fewest sectors that a tree needs. It must hold two states, because a full merge and an incoming snapshot
 * each write a new state while the old one still exists.
 * @param pairBytes the most bytes of all keys and values
 */
export function treeSectorsMin(limits: Limits, pairBytes: number, sectorSize: number): number {
	return 2 * tablesFor(pairBytes + limits.keys * RECORD_HEAD_BYTES_MAX, limits, sectorSize) + SPARE_SECTORS;
}

export class Tree {
	readonly work: Work;
	readonly tables: Tables;
	readonly runs: Runs;
	readonly memtable: Memtable;
	readonly merge: Merge;
	readonly writer: RunWriter;
	readonly compaction: Compaction;
	/** Bytes of the live records, without superseded records and tombstones. The caller keeps this field up to date. */
	liveBytes = 0;
	/** Flushes since boot. A flush invalidates the cursors, so a reader must seek again when this number changes. */
	flushes = 0;
	/** Bytes of the records that were put since boot. */
	putBytes = 0;
	/**
	 * True while the caller uses `writer` for a run of its own (an incoming snapshot). The tree writes nothing meanwhile.
	 */
	isLent = false;
	/** How many flushes the command that `admits` has refused needs room for; 0 if no command waits. */
	wantedFlushes = 0;
	/** How many runs those flushes add to the stack. */
	private wantedRuns = 0;
	/** How many free sectors the last call of `makeRoom` needed, if it failed; else 0. */
	private wantedSectors = 0;
	private readonly limits: Limits;

	/**
	 * @param start offset in the flash of the tree's first sector
	 * @param seed the seed of the checksums
	 * @param first any number; it chooses the sector that is used first, and should differ between boots to spread wear
	 */
	constructor(flash: Flash, start: number, limits: Limits, seed: number, first: number) {
		const { keyBytes, memtableBytes = 0, treeSectors = 0 } = limits;
		assert(memtableBytes >= recordBytesMax(limits), "the memtable does not hold the largest record");
		assert(memtableBytes <= tableRoomBytes(flash.sectorSize), "the memtable does not fit a sector");
		const row = new Row();
		this.limits = limits;
		this.tables = new Tables(flash, start, seed, recordBytesMax(limits), row.work);
		this.work = row.work;
		this.runs = new Runs(treeSectors, first % treeSectors);
		this.memtable = new Memtable(memtableBytes, row);
		this.merge = new Merge(this.tables, this.runs, this.memtable, row);
		this.writer = new RunWriter(this.tables, this.runs, this.merge.lookup, keyBytes);
		this.compaction = new Compaction(this.runs, this.merge, this.writer, keyBytes);
	}

	/** Empties the present state. The snapshots keep their runs. */
	clear(): void {
		this.compaction.abandon();
		this.memtable.clear();
		this.runs.clear(PRESENT);
		this.liveBytes = 0;
		this.want(0, 0);
		this.wantedSectors = 0;
	}

	private want(flushes: number, runs: number): void {
		this.wantedFlushes = flushes;
		this.wantedRuns = runs;
	}

	/**
	 * Looks up a key in the present state.
	 * @returns a cursor at the key's record, valid until the next call of the tree; null if the key is not live
	 */
	get(bytes: Uint8Array, key: number, keyLength: number): Cursor | null {
		const { memtable, runs } = this;
		if (memtable.get(bytes, key, keyLength)) return memtable.isTombstone ? null : memtable;
		const { lookup } = this.merge;
		return this.find(runs.heights[PRESENT], bytes, key, keyLength) && !lookup.isTombstone ? lookup : null;
	}

	/**
	 * Moves `Merge.lookup` to a key's newest record in the first `count` runs.
	 * @returns false if those runs have no record of the key
	 */
	private find(count: number, bytes: Uint8Array, key: number, keyLength: number): boolean {
		const { merge, runs } = this;
		const hashed = keyHash(bytes, key, keyLength);
		for (let index = 0; index < count; index++)
			if (merge.lookup.get(runs.stacks[index], bytes, key, keyLength, hashed)) return true;
		return false;
	}

	/** As `Merge.seek`, in the present state or in that of a snapshot. It finds tombstones too. */
	seek(stack: number, bytes: Uint8Array, key: number, keyLength: number): boolean {
		return this.merge.seek(stack * RUNS_MAX, this.runs.heights[stack], stack === PRESENT, bytes, key, keyLength);
	}

	/**
	 * As `seek` in the present state, but looks for the records of one lease. It skips the tables whose filters lack the
	 * lease, and other records without the lease. A skipped record may supersede a record that the merge finds, so check
	 * each result with `isHidden`.
	 */
	seekLease(lease: number, bytes: Uint8Array, key: number, keyLength: number): boolean {
		return this.merge.seek(0, this.runs.heights[PRESENT], true, bytes, key, keyLength, lease);
	}

	/** @returns true if a newer run of the present state has a record with the same key as this cursor of the merge */
	isHidden({ age, bytes, key, keyLength }: Cursor): boolean {
		return this.find(age - 1, bytes, key, keyLength);
	}

	/** As `Memtable.put`, but makes room first if necessary. The pair must not lie in the buffer of a cursor. */
	put(numbers: DataView, source: Uint8Array, pair: number, keyLength: number, length: number): number {
		const { memtable, runs } = this;
		if (!memtable.hasRoom(1, RECORD_HEAD_BYTES_MAX + length)) this.write(this.continuesNewest());
		// Fill an empty memtable only if it could be flushed at once. Otherwise a snapshot could wait for a merge, while
		// the merge waits for the sectors that the snapshot would free.
		while (memtable.count === 0 && (runs.heights[PRESENT] === RUNS_MAX || this.needsFullMerge)) {
			this.want(1, 1);
			this.flushes++;
			assert(this.step(true), "the LSM tree has no room for a command");
			this.want(0, 0);
		}
		const bytes = memtable.put(numbers, source, pair, keyLength, length);
		this.putBytes += bytes;
		return bytes;
	}

	/** Writes the memtable as a run of level 0, if it has a record. */
	flush(): void {
		if (this.memtable.count === 0) return;
		this.write(false);
		this.compaction.plan(FLUSHES_PER_MERGE);
	}

	/**
	 * Checks whether the memtable can be appended to the newest run as its next table. All its keys must be higher than
	 * those of the run, and no snapshot or merge may use the run.
	 */
	private continuesNewest(): boolean {
		const { compaction, memtable, merge, runs } = this;
		const run = runs.stacks[0];
		if (runs.heights[PRESENT] === 0 || runs.levels[run] > 0 || runs.counts[run] >= COMMAND_FLUSHES_MAX) return false;
		if (runs.isShared(run) || compaction.isInput(0) || compaction.isWriting) return false;
		memtable.goTo(0);
		return !merge.lookup.seek(run, memtable.bytes, memtable.key, memtable.keyLength, ALL_TABLES);
	}

	/**
	 * Writes the memtable to a table and empties it.
	 * @param continues true to append the table to the newest run, false to start a new run
	 */
	private write(continues: boolean): void {
		const { memtable, runs, writer } = this;
		assert(!this.isLent, "a flush while a snapshot comes in");
		while (this.compaction.isWriting) this.compaction.step();
		const run = continues ? runs.stacks[0] : runs.open(0);
		do {
			for (let index = 0; memtable.goTo(index); index++)
				if (
					!writer.write(memtable.bytes, memtable.start, memtable.end, memtable.key, memtable.keyLength, memtable.lease)
				)
					assert(false, "the memtable does not fit a table");
		} while (!writer.close(run));
		writer.complete(run);
		if (continues) {
			// Mark: a flush continues the newest run
			runs.changes++;
		} else runs.splice(PRESENT, 0, 0, run);
		memtable.clear();
		this.flushes++;
	}

	/**
	 * Checks whether a command can put its records now, without an erase or a merge. If not, the next steps make room.
	 * @param bytes an upper bound for the total size of the records
	 * @param isSorted true if their keys ascend. All flushes but the last then form one run, so fewer merges must come
	 * first
	 */
	admits(records: number, bytes: number, isSorted = false): boolean {
		const { memtable, runs } = this;
		// `put` checks for room with the longest possible record head, so allow for that here.
		const fits = memtable.hasRoom(records, bytes + RECORD_HEAD_BYTES_MAX);
		this.want(0, 0);
		if (records === 0 || (fits && memtable.count > 0)) return true;
		const room = memtable.bytes.length - RECORD_HEAD_BYTES_MAX - this.limits.keyBytes;
		const needed = Math.max(Math.ceil(records / memtable.countMax), Math.ceil(bytes / room));
		const flushes = Math.min(needed, COMMAND_FLUSHES_MAX);
		const added = isSorted ? Math.min(flushes, 2) : flushes;
		const hasRoom = runs.heights[PRESENT] + added <= RUNS_MAX && runs.free > flushes && !this.needsFullMerge;
		const mayFlush = runs.erased >= flushes && !this.isLent && !this.compaction.isWriting;
		if (memtable.count === 0 && hasRoom && (fits || mayFlush)) return true;
		this.want(flushes, added);
		return false;
	}

	/** True if superseded records and tombstones take so much room that a full merge must run before more are written. */
	private get needsFullMerge(): boolean {
		const { runs } = this;
		const room = runs.sectors.length - runs.tablesOf(PRESENT);
		return room < this.tablesFor(this.liveBytes) + SPARE_SECTORS && runs.heights[PRESENT] > 0;
	}

	/** The most tables that a state within the limits needs when it is stored as one run. */
	get stateTablesMax(): number {
		return (this.runs.sectors.length - SPARE_SECTORS) >> 1;
	}

	/** @returns the most tables that a run with `bytes` bytes of records needs */
	tablesFor(bytes: number): number {
		return tablesFor(bytes, this.limits, this.tables.flash.sectorSize);
	}

	/**
	 * Makes room for a run that the caller wants to write, by abandoning all merges. If that would not be enough, the
	 * merges continue, and the next steps and snapshots free more sectors.
	 * @returns true if there is room for `tables` tables
	 */
	makeRoom(tables: number): boolean {
		const hasRoom = this.runs.free + this.compaction.tables > tables;
		this.wantedSectors = hasRoom ? 0 : tables + 1;
		if (hasRoom) this.compaction.abandon();
		return hasRoom;
	}

	/** Number of sectors that only snapshots still use. The next two snapshots free them. */
	get pinned(): number {
		return this.runs.used - this.runs.tablesOf(PRESENT) - this.compaction.tables;
	}

	/** True if free sectors run short while snapshots hold runs that the present state no longer has. */
	get wantsSnapshot(): boolean {
		const { free, sectors } = this.runs;
		const isShort = free <= FLUSH_SECTORS + (sectors.length >> 4) || free + this.compaction.tables < this.wantedSectors;
		return isShort && this.pinned > 0;
	}

	/** True if a command waits for room, but too few sectors are free for the merges that would make it. */
	get isExhausted(): boolean {
		return this.wantedFlushes > 0 && this.runs.free <= FLUSH_SECTORS;
	}

	/** True while a command or an incoming snapshot waits for steps. */
	get isUrgent(): boolean {
		return this.wantedFlushes > 0 || this.wantedSectors > 0;
	}

	/**
	 * Does one piece of work: it erases a sector, or writes a table or a part of one.
	 * @param mayErase false if the caller has already erased a sector in this turn
	 * @returns false if there is nothing to do, or nothing until snapshots have freed sectors
	 */
	step(mayErase: boolean): boolean {
		const { compaction, memtable, runs } = this;
		if (this.isLent) {
			// The caller writes its current table to the first free sector, and will need the second free sector next.
			if (runs.erased >= Math.min(2, runs.free)) return false;
			if (mayErase) this.writer.erase();
			return true;
		}
		if (compaction.isWriting) {
			compaction.step();
			return true;
		}
		this.plan();
		const isFlushDue = this.wantedFlushes > 0 && memtable.count > 0;
		const mayMerge = compaction.isBusy && runs.free > (compaction.isFull ? 1 : FLUSH_SECTORS);
		// Keep one sector erased for the memtable, because a snapshot may flush it at any time.
		const wanted = Math.max(this.wantedFlushes, (memtable.count > 0 ? 1 : 0) + (mayMerge ? 1 : 0));
		if (isFlushDue && runs.erased > 0) this.flush();
		else if (runs.erased < wanted && runs.erased < runs.free) {
			if (mayErase) this.writer.erase();
		} else if (mayMerge) compaction.step();
		else return false;
		return true;
	}

	private plan(): void {
		const { compaction, runs } = this;
		const height = runs.heights[PRESENT];
		if (compaction.isFull) return;
		const room = runs.end - runs.tablesOf(PRESENT);
		if (runs.free + compaction.tables >= this.wantedSectors) this.wantedSectors = 0;
		const isStuck = runs.free <= FLUSH_SECTORS && compaction.isBusy && this.pinned === 0;
		if (height > 0 && (isStuck || room < this.wantedSectors || this.needsFullMerge)) {
			// Mark: all runs of the LSM tree are merged, because room is short
			compaction.beginFull();
		} else compaction.plan(height + this.wantedRuns > RUNS_MAX ? 1 : FLUSHES_PER_MERGE);
	}
}
