/**
 * Reads and writes the live keys of a store as records of an LSM tree on flash. `Keys.bytes` begins with three buffers,
 * each for one pair (a key with its value):
 *
 *   bytes   | of `fetch` | of `next` | of a tombstone | pairs of the history (history.ts) |
 */
import { compare, copy, readIntegers } from "../../bytes.ts";
import type { Limits } from "../../limits.ts";
import { type Cursor, keyHeadBytes, LEASE, RECORD_INTEGERS } from "../../lsm/cursor.ts";
import { TOMBSTONES_AT_ONCE } from "../../lsm/merge.ts";
import { PRESENT } from "../../lsm/runs.ts";
import type { Tree } from "../../lsm/tree.ts";
import { isUserKey } from "../../user-keys.ts";
import { WORK_RECORD, WORK_TREE_PUT } from "../../work.ts";
import { pairBytes } from "../capacity.ts";
import { type Keys, NO_VALUE } from "../keys.ts";
import { NO_LEASE } from "../leases.ts";
import type { Bookmark, Range } from "../range.ts";
import { Gap } from "./gap.ts";
import { Totals } from "./totals.ts";

/** A search must skip at least this many tombstones before their range replaces the known gap (gap.ts). */
const GAP_TOMBSTONES_MIN = 32;
/** In `leadingTombstones`: the search does not count, because it has found a live key or reads the keys of a lease. */
const NOT_COUNTING = -1;

export class Records {
	readonly tree: Tree;
	readonly totals: Totals;
	private readonly keys: Keys;
	private readonly bytes: Uint8Array;
	/** The integers of the record that `fetch` or `next` has found. */
	readonly numbers = new Float64Array(RECORD_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);
	/** Offset in `bytes` of that record's pair. */
	pair = 0;
	pairLength = 0;
	keyLength = 0;
	private recordBytes = 0;
	private readonly pairBytesMax: number;
	/** The range that `next` reads. */
	private range!: Range;
	/** Id of the lease whose keys `next` reads; 0 to read all keys. */
	private leaseId = 0;
	/** An upper bound for the number of keys that `next` can still find. */
	private left = 0;
	/** True from `begin` until `next` has looked at the first record. */
	private isAtStart = false;
	/** `Tree.flushes` at the last seek. A flush invalidates the tree's cursors, so `next` must then seek again. */
	private flushes = 0;
	/** True if `next` may pause when the turn's work budget runs out. */
	private mayPause = false;
	/** True once `next` has paused. The search must then resume at the key that was found last (see `mark`). */
	isPaused = false;
	readonly gap: Gap;
	/** Roughly how many tombstones the search has skipped before its first live key, or NOT_COUNTING. */
	private leadingTombstones = NOT_COUNTING;
	/** True if the search has skipped the gap and started at the gap's end. */
	private startedAfterGap = false;

	constructor(limits: Limits, tree: Tree, keys: Keys) {
		this.tree = tree;
		this.keys = keys;
		this.bytes = keys.bytes;
		this.gap = new Gap(limits.keyBytes);
		this.totals = new Totals(limits);
		this.pairBytesMax = pairBytes(limits.keyBytes, limits.valueBytes);
	}

	clear(): void {
		this.tree.clear();
		this.totals.clear();
		this.gap.endLength = 0;
	}

	/**
	 * Looks up a key and loads its record.
	 * @returns false if the key is not live
	 */
	fetch(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const cursor = this.tree.get(bytes, key, keyLength);
		if (cursor !== null) this.take(cursor, 0);
		return cursor !== null;
	}

	private take(cursor: Cursor, pair: number): void {
		const { bytes, end, start } = cursor;
		const from = readIntegers(bytes, start + 1, end, this.row, 0, RECORD_INTEGERS);
		this.pair = pair;
		this.pairLength = end - from;
		this.keyLength = cursor.keyLength;
		this.recordBytes = end - start;
		copy(this.bytes, pair, bytes, from, end - from);
		this.tree.work.left -= WORK_RECORD;
	}

	/**
	 * Starts to read the live keys of a range. Call `next` for each key.
	 * @param lease the slot of a lease to read only its keys, or NO_LEASE for all keys
	 */
	begin(range: Range, lease: number, mayPause: boolean): void {
		const { totals, tree } = this;
		this.range = range;
		this.leaseId = this.keys.leaseIds[lease];
		this.left = lease === NO_LEASE ? totals.count : totals.keysOf(lease);
		this.flushes = tree.flushes;
		this.isAtStart = true;
		this.mayPause = mayPause;
		this.isPaused = false;
		// A single key is looked up without a cursor in each run, because the Bloom filters save most of those reads.
		if (range.endLength === 0 || this.left === 0) return;
		if (!this.seekFirst(range, lease)) this.left = 0;
	}

	/**
	 * Seeks the first record of a range that may be a live key of the lease.
	 * @returns false if there is none
	 */
	private seekFirst({ bytes, length, offset }: Range, lease: number): boolean {
		const { gap, totals } = this;
		this.leadingTombstones = lease === NO_LEASE ? 0 : NOT_COUNTING;
		this.startedAfterGap = lease === NO_LEASE && gap.has(bytes, offset, length);
		if (this.startedAfterGap) return this.seekTree(gap.bytes, gap.end, gap.endLength);
		if (lease === NO_LEASE) return this.seekTree(bytes, offset, length);
		const hint = totals.hintOf(lease);
		const hintLength = totals.leases[hint - 1];
		const isLater = compare(totals.leases, hint, hintLength, bytes, offset, length) > 0;
		return isLater ? this.seekTree(totals.leases, hint, hintLength) : this.seekTree(bytes, offset, length);
	}

	/**
	 * Records the keys from the start of the range up to the cursor as the gap, if the search has found only tombstones.
	 * @param least the fewest tombstones for which a new gap replaces the known one
	 */
	private noteGap({ bytes, key, keyLength }: Cursor, least: number): void {
		const { gap, leadingTombstones, range } = this;
		this.leadingTombstones = NOT_COUNTING;
		if (leadingTombstones === NOT_COUNTING) return;
		if (this.startedAfterGap || (leadingTombstones >= least && gap.beginAt(range.bytes, range.offset, range.length)))
			gap.endAt(bytes, key, keyLength);
	}

	private seekTree(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const { leaseId, tree } = this;
		return leaseId === 0 ? tree.seek(PRESENT, bytes, key, keyLength) : tree.seekLease(leaseId, bytes, key, keyLength);
	}

	/**
	 * Finds the next live key. The caller may have deleted the previous key.
	 * @returns false after the last key, or if the search has paused (see `isPaused`)
	 */
	next(): boolean {
		const { range, tree } = this;
		if (this.left === 0) return false;
		if (range.endLength === 0) {
			this.left = 0;
			if (range.hidesUsers && isUserKey(range.bytes, range.offset, range.length)) return false;
			return this.fetch(range.bytes, range.offset, range.length);
		}
		const { merge, work } = tree;
		const hasFlushed = this.flushes !== tree.flushes;
		// The first call after `begin` passes at least one record before it pauses, so every turn makes progress.
		let mayPause = this.mayPause && !this.isAtStart;
		if (hasFlushed && mayPause && work.left <= 0) return this.pause();
		let isMore = this.isAtStart || (hasFlushed ? this.seekAgain() : merge.next());
		this.isAtStart = false;
		for (; isMore; isMore = merge.top.isTombstone ? merge.passTombstones() : merge.next()) {
			const { top } = merge;
			if (!range.reaches(top.bytes, top.key, top.keyLength)) break;
			if (work.left <= 0 && mayPause) {
				this.noteGap(top, 1);
				this.take(top, this.pairBytesMax);
				return this.pause();
			}
			mayPause = this.mayPause;
			if (top.isTombstone) {
				if (this.leadingTombstones !== NOT_COUNTING) this.leadingTombstones += TOMBSTONES_AT_ONCE;
				continue;
			}
			if (this.leadingTombstones !== NOT_COUNTING) this.noteGap(top, GAP_TOMBSTONES_MIN);
			if (range.hidesUsers && isUserKey(top.bytes, top.key, top.keyLength)) continue;
			if (this.leaseId !== 0 && (top.lease !== this.leaseId || tree.isHidden(top))) continue;
			this.take(top, this.pairBytesMax);
			this.left--;
			return true;
		}
		this.noteGap(merge.top, GAP_TOMBSTONES_MIN);
		this.left = 0;
		return false;
	}

	private pause(): boolean {
		this.isPaused = true;
		this.left = 0;
		return false;
	}

	/** If `next` has paused, sets the bookmark to the key at which the search must resume. */
	mark(bookmark: Bookmark | null): void {
		const { keyLength } = this;
		if (this.isPaused) bookmark?.set(this.bytes, this.pair + keyHeadBytes(keyLength), keyLength);
	}

	/** Restores the cursors after a flush. It seeks the key that was found last, whose deletion caused the flush. */
	private seekAgain(): boolean {
		const { keyLength, tree } = this;
		this.flushes = tree.flushes;
		return this.seekTree(this.bytes, this.pair + keyHeadBytes(keyLength), keyLength);
	}

	/**
	 * Copies the key of a pair into the tombstone buffer, and gives it an empty value.
	 * @returns the offset of the new pair in `Keys.bytes`
	 */
	withoutValue(bytes: Uint8Array, pair: number, keyLength: number): number {
		const at = 2 * this.pairBytesMax;
		const length = keyHeadBytes(keyLength) + keyLength;
		copy(this.bytes, at, bytes, pair, length);
		this.bytes[at + length] = NO_VALUE;
		return at;
	}

	/** Subtracts the record that was found last from the totals. The caller then writes the record that supersedes it. */
	drop(): void {
		this.tally(-1, this.bytes, this.pair, this.keyLength, this.pairLength, this.recordBytes);
	}

	/**
	 * Writes a live record with the integers in `numbers`.
	 * @param pair offset in `bytes` of the key and value
	 */
	write(bytes: Uint8Array, pair: number, keyLength: number, length: number): void {
		const key = pair + keyHeadBytes(keyLength);
		if (this.gap.has(bytes, key, keyLength)) this.gap.endAt(bytes, key, keyLength);
		this.tree.work.left -= WORK_TREE_PUT;
		this.tally(1, bytes, pair, keyLength, length, this.tree.put(this.row, bytes, pair, keyLength, length));
	}

	/** Writes a tombstone for the key that was found last. */
	writeTombstone(): void {
		const { bytes, keyLength } = this;
		const pair = this.withoutValue(bytes, this.pair, keyLength);
		this.tree.work.left -= WORK_TREE_PUT;
		this.numbers.fill(0);
		this.tree.put(this.row, bytes, pair, keyLength, keyHeadBytes(keyLength) + keyLength + 1);
	}

	private tally(
		sign: number,
		bytes: Uint8Array,
		pair: number,
		keyLength: number,
		length: number,
		record: number,
	): void {
		const { numbers } = this;
		const lease = numbers[LEASE] === 0 ? NO_LEASE : this.keys.leaseIds.indexOf(numbers[LEASE]);
		this.totals.add(sign, numbers, lease, bytes, pair, keyLength, length, record);
		this.takeTotals();
	}

	/** Copies the totals to the fields that the store and the tree read. */
	takeTotals(): void {
		const { totals } = this;
		this.keys.count = totals.count;
		this.keys.used = totals.used;
		this.tree.liveBytes = totals.recordBytes;
	}
}
