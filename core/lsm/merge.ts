/**
 * Reads several runs as one sorted sequence, which has the newest record of each key. A tree has only one set of
 * cursors, so it needs only one block of RAM for each run. Reads, compactions and snapshot transfers share these
 * cursors. Each of them remembers only a key between its steps, and then seeks that key again, or the lowest key above
 * it. This seek goes on where the cursors are if the tree was used only for puts in between.
 */
import { compare } from "../bytes.ts";
import { WORK_RECORD, type Work } from "../work.ts";
import type { Cursor, Row } from "./cursor.ts";
import { leaseHash } from "./filter.ts";
import type { Memtable } from "./memtable.ts";
import { ALL_TABLES, RunCursor } from "./run-cursor.ts";
import { RUNS_MAX, type Runs } from "./runs.ts";
import type { Tables } from "./tables.ts";

/**
 * The most tombstones that `passTombstones` skips in one call. This saves a check for the end of the range after each.
 */
export const TOMBSTONES_AT_ONCE = 8;

export class Merge {
	/** The cursor at the record that `seek` or `next` has found. */
	top: Cursor;
	/** A separate cursor for lookups of a single key, so that lookups do not move the other cursors. */
	readonly lookup: RunCursor;
	private readonly runs: Runs;
	private readonly memtable: Memtable;
	private readonly cursors: RunCursor[] = [];
	/** The cursors that have records left, each at a different key, sorted so that the lowest key comes last. */
	private readonly queue: Cursor[];
	private count = 0;
	/** Id of the lease whose records are wanted; 0 for all records. */
	private lease = 0;
	/** Identifies the runs that the last seek has read. */
	private sources = -1;
	/** `Runs.changes` plus `Memtable.moves` at the last seek. If the sum has changed, the cursors cannot be reused. */
	private changes = 0;
	/** `Memtable.used` when the memtable was last sought. Each put raises it. */
	private used = 0;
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
	 * Moves to the first key that is not below the given key. The given key must not lie in the buffer of a cursor.
	 * @param first index in `Runs.stacks` of the newest run; `count` runs are read from there on
	 * @param lease the id of a lease, to skip most records in the runs that are not attached to it; 0 to read all records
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
		if (sources === this.sources && changes === this.changes && lease === this.lease && this.count > 0) {
			const isAfter = keyLength === top.keyLength + 1 && bytes[key + keyLength - 1] === 0;
			const length = isAfter ? keyLength - 1 : keyLength;
			if (compare(top.bytes, top.key, top.keyLength, bytes, key, length) === 0) {
				// Mark: a search in the LSM tree goes on where it has paused
				if (hasMemtable && memtable.used !== this.used) this.seekMemtable(bytes, key, length);
				return !isAfter || this.next();
			}
		}
		this.sources = sources;
		this.changes = changes;
		this.used = memtable.used;
		const wanted = lease === 0 ? ALL_TABLES : leaseHash(lease, bytes);
		this.lease = lease;
		this.count = 0;
		if (hasMemtable && memtable.seek(bytes, key, keyLength)) this.insert(memtable);
		for (let index = 0; index < count; index++)
			if (cursors[index].seek(this.runs.stacks[first + index], bytes, key, keyLength, wanted))
				this.insert(cursors[index]);
		if (this.count > 0) this.top = this.queue[this.count - 1];
		return this.count > 0;
	}

	/** Seeks only the memtable again, to include the records that were put since the last seek. */
	private seekMemtable(bytes: Uint8Array, key: number, keyLength: number): void {
		const { count, memtable, queue } = this;
		this.used = memtable.used;
		this.count = 0;
		for (let index = 0; index < count; index++) if (queue[index] !== memtable) queue[this.count++] = queue[index];
		if (memtable.seek(bytes, key, keyLength)) this.insert(memtable);
		this.top = queue[this.count - 1];
	}

	/**
	 * Moves to the next key.
	 * @returns false after the last key
	 */
	next(): boolean {
		const { lease, top } = this;
		this.work.left -= WORK_RECORD;
		this.count--;
		let isMore = top.next();
		// Skipping the records without the lease here is much cheaper than passing each of them through the queue.
		if (lease !== 0 && top !== this.memtable)
			while (isMore && top.lease !== lease && this.work.left > 0) isMore = top.nextOf(lease);
		if (isMore) this.insert(top);
		const { count } = this;
		if (count > 0) this.top = this.queue[count - 1];
		return count > 0;
	}

	/** As `next`, but also skips the tombstones that follow: up to TOMBSTONES_AT_ONCE, including the current one. */
	passTombstones(): boolean {
		for (let passed = 1; this.next(); passed++) if (passed === TOMBSTONES_AT_ONCE || !this.top.isTombstone) return true;
		return false;
	}

	/**
	 * Inserts a cursor into the queue. If two cursors are at the same key, the older one advances past its hidden record.
	 */
	private insert(cursor: Cursor): void {
		const { count, queue } = this;
		let moving = cursor;
		let index = count;
		for (; index > 0; index--) {
			const other = queue[index - 1];
			const order = compare(moving.bytes, moving.key, moving.keyLength, other.bytes, other.key, other.keyLength);
			if (order < 0) break;
			if (order === 0 && moving.age < other.age) {
				queue[index] = moving;
				moving = other;
			} else queue[index] = other;
			if (order === 0 && !moving.next()) {
				for (let at = index; at <= count; at++) queue[at - 1] = queue[at];
				return;
			}
		}
		queue[index] = moving;
		this.count = count + 1;
	}
}
