/**
 * Reads several runs as one: each key once, in ascending order, with its newest record. A tree has one set of cursors, and
 * so one block of RAM for each run. Reads, merges and transfers share them. Each of these keeps only a key between two of
 * its steps, and seeks again. That reads no flash if nothing but puts has used the tree in between.
 */
import { compare } from "../bytes";
import { WORK_RECORD, type Work } from "../work";
import type { Cursor, Row } from "./cursor";
import { leaseHash } from "./filter";
import type { Memtable } from "./memtable";
import { ALL_TABLES, RunCursor } from "./run-cursor";
import { RUNS_MAX, type Runs } from "./runs";
import type { Tables } from "./tables";

/** A search need not look for the end of its range after each one. */
export const TOMBSTONES_AT_ONCE = 8;

export class Merge {
	/** The cursor at the record that `seek` or `next` has found. */
	top: Cursor;
	/** A cursor for lookups of one key, which leave the others where they are. */
	readonly lookup: RunCursor;
	private readonly runs: Runs;
	private readonly memtable: Memtable;
	private readonly cursors: RunCursor[] = [];
	/** The cursors that are not at their end, at different keys: the one with the lowest key is the last. */
	private readonly queue: Cursor[];
	private count = 0;
	/** Id of the lease whose records are wanted; 0 for all records. */
	private lease = 0;
	/** Which runs the last seek has read, and the changes of stacks and the moves of the memtable until then. */
	private sources = -1;
	private changes = 0;
	readonly work: Work;

	constructor(tables: Tables, runs: Runs, memtable: Memtable, row: Row) {
		this.runs = runs;
		this.work = row.work;
		this.memtable = memtable;
		const blocks = new Uint8Array((RUNS_MAX + 1) * tables.blockBytesMax);
		for (let age = 1; age <= RUNS_MAX; age++) this.cursors.push(new RunCursor(blocks, row, age, tables, runs));
		this.queue = [memtable, ...this.cursors];
		this.lookup = new RunCursor(blocks, row, RUNS_MAX + 1, tables, runs);
		this.top = memtable;
	}

	/**
	 * Goes to the first key that is not below the given one, which must not lie in the bytes of a cursor.
	 * @param first place in `Runs.stacks` of the newest run; `count` runs are read from there on
	 * @param lease an id, to leave out most records of the runs that lack this lease; 0 for none
	 * @returns false if there is no such key
	 */
	seek(
		first: number,
		count: number,
		hasMemtable: boolean,
		bytes: Uint8Array,
		key: number,
		keyLength: number,
		lease = 0,
	): boolean {
		const { cursors, memtable, top } = this;
		const sources = 2 * (first * (RUNS_MAX + 1) + count) + (hasMemtable ? 1 : 0);
		const changes = this.runs.changes + (hasMemtable ? memtable.moves : 0);
		if (sources === this.sources && changes === this.changes && lease === this.lease && this.count > 0)
			if (compare(top.bytes, top.key, top.keyLength, bytes, key, keyLength) === 0) {
				// Mark: a search in the LSM tree goes on where it has paused
				if (hasMemtable) this.seekMemtable(bytes, key, keyLength);
				return true;
			}
		this.sources = sources;
		this.changes = changes;
		const wanted = lease === 0 ? ALL_TABLES : leaseHash(lease, bytes);
		this.lease = lease;
		this.count = 0;
		if (hasMemtable && memtable.seek(bytes, key, keyLength)) this.insert(memtable);
		for (let place = 0; place < count; place++)
			if (cursors[place].seek(this.runs.stacks[first + place], bytes, key, keyLength, wanted))
				this.insert(cursors[place]);
		if (this.count > 0) this.top = this.queue[this.count - 1];
		return this.count > 0;
	}

	/** Finds the records that were put since the last seek. The cursors of the runs stay. */
	private seekMemtable(bytes: Uint8Array, key: number, keyLength: number): void {
		const { count, memtable, queue } = this;
		this.count = 0;
		for (let place = 0; place < count; place++) if (queue[place] !== memtable) queue[this.count++] = queue[place];
		if (memtable.seek(bytes, key, keyLength)) this.insert(memtable);
		this.top = queue[this.count - 1];
	}

	/** Goes to the next key. @returns false after the last one */
	next(): boolean {
		const { lease, top } = this;
		this.work.left -= WORK_RECORD;
		this.count--;
		let isMore = top.next();
		// To pass them here costs a fraction of what the queue would.
		if (lease !== 0 && top !== this.memtable)
			while (isMore && top.lease !== lease && this.work.left > 0) isMore = top.nextOf(lease);
		if (isMore) this.insert(top);
		const { count } = this;
		if (count > 0) this.top = this.queue[count - 1];
		return count > 0;
	}

	/** As `next`, and it passes the tombstones that follow, up to TOMBSTONES_AT_ONCE with the present one. */
	passTombstones(): boolean {
		for (let passed = 1; this.next(); passed++) if (passed === TOMBSTONES_AT_ONCE || !this.top.isTombstone) return true;
		return false;
	}

	/** Puts a cursor into the queue. Of two at one key the older one moves on: its record is hidden. */
	private insert(cursor: Cursor): void {
		const { count, queue } = this;
		let moving = cursor;
		let place = count;
		for (; place > 0; place--) {
			const other = queue[place - 1];
			const order = compare(moving.bytes, moving.key, moving.keyLength, other.bytes, other.key, other.keyLength);
			if (order < 0) break;
			if (order === 0 && moving.age < other.age) {
				queue[place] = moving;
				moving = other;
			} else queue[place] = other;
			if (order === 0 && !moving.next()) {
				for (let at = place; at <= count; at++) queue[at - 1] = queue[at];
				return;
			}
		}
		queue[place] = moving;
		this.count = count + 1;
	}
}
