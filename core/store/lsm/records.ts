/**
 * The live keys of a store, as records of an LSM tree on flash. `Keys.bytes` begins with room for three of their pairs:
 *
 *   bytes   | of `fetch` | of `next` | of a tombstone | pairs of the history (history.ts) |
 */
import { compare, copy, readIntegers } from "../../bytes";
import type { Limits } from "../../limits";
import { type Cursor, keyHeadBytes, LEASE, RECORD_INTEGERS } from "../../lsm/cursor";
import { TOMBSTONES_AT_ONCE } from "../../lsm/merge";
import { PRESENT } from "../../lsm/runs";
import type { Tree } from "../../lsm/tree";
import { isUserKey } from "../../user-keys";
import { WORK_RECORD, WORK_TREE_PUT } from "../../work";
import { pairBytes } from "../capacity";
import { type Keys, NO_VALUE } from "../keys";
import { NO_LEASE } from "../leases";
import type { Bookmark, Range } from "../range";
import { Gap } from "./gap";
import { Totals } from "./totals";

/** Fewer tombstones are not worth forgetting the gap that is known. */
const GAP_TOMBSTONES_MIN = 32;
/** In place of their number: the search has found a key, or looks only for those of a lease. */
const NOT_LEADING = -1;

export class Records {
	readonly tree: Tree;
	readonly totals: Totals;
	private readonly keys: Keys;
	private readonly bytes: Uint8Array;
	/** The record that `fetch` or `next` has found: its integers, and its pair in `bytes`. */
	readonly numbers = new Float64Array(RECORD_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);
	pair = 0;
	pairLength = 0;
	keyLength = 0;
	private recordBytes = 0;
	private readonly pairBytesMax: number;
	/** What `next` reads: the range, the id of the lease or 0, and how many keys may be left. */
	private range!: Range;
	private leaseId = 0;
	private left = 0;
	/** True if the tree's cursor is at a record that `next` has not looked at; the tree's flushes when it was set. */
	private isFresh = false;
	private flushes = 0;
	/** True if `next` stops when the turn's work is spent; and true once it has. The key that it found last comes next then. */
	private mayPause = false;
	isPaused = false;
	readonly gap: Gap;
	/** About how many tombstones the search has passed before its first key; and true if it has begun at the end of the gap. */
	private leading = NOT_LEADING;
	private isBehindGap = false;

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

	/** Finds a key. @returns false if it is not live */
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

	/** Begins to read the live keys of a range with `next`. @param lease the place of a lease, or NO_LEASE for all keys */
	begin(range: Range, lease: number, mayPause: boolean): void {
		const { totals, tree } = this;
		this.range = range;
		this.leaseId = this.keys.leaseIds[lease];
		this.left = lease === NO_LEASE ? totals.count : totals.keysOf(lease);
		this.flushes = tree.flushes;
		this.isFresh = true;
		this.mayPause = mayPause;
		this.isPaused = false;
		// A single key needs no cursor in each run: the filters save most reads.
		if (range.endLength === 0 || this.left === 0) return;
		if (!this.seekFirst(range, lease)) this.left = 0;
	}

	/** Goes to the first record of a range that may be a live key of the lease. @returns false if there is none */
	private seekFirst({ bytes, length, offset }: Range, lease: number): boolean {
		const { gap, totals } = this;
		this.leading = lease === NO_LEASE ? 0 : NOT_LEADING;
		this.isBehindGap = lease === NO_LEASE && gap.has(bytes, offset, length);
		if (this.isBehindGap) return this.seekTree(gap.bytes, gap.end, gap.endLength);
		const hint = totals.hintOf(lease);
		const hintLength = totals.leases[hint - 1];
		const isLater = compare(totals.leases, hint, hintLength, bytes, offset, length) > 0;
		return isLater ? this.seekTree(totals.leases, hint, hintLength) : this.seekTree(bytes, offset, length);
	}

	/** Notes the tombstones from the first key of the range up to a record, if no live key was among them. */
	private noteGap({ bytes, key, keyLength }: Cursor, least: number): void {
		const { gap, leading, range } = this;
		this.leading = NOT_LEADING;
		if (leading === NOT_LEADING) return;
		if (this.isBehindGap || (leading >= least && gap.beginAt(range.bytes, range.offset, range.length)))
			gap.endAt(bytes, key, keyLength);
	}

	private seekTree(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const { leaseId, tree } = this;
		return leaseId === 0 ? tree.seek(PRESENT, bytes, key, keyLength) : tree.seekLease(leaseId, bytes, key, keyLength);
	}

	/** Finds the next key. The caller may have deleted the one before. @returns false after the last one */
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
		// Each call that begins passes at least one record.
		let mayPause = this.mayPause && !this.isFresh;
		if (hasFlushed && mayPause && work.left <= 0) return this.pause();
		let isMore = this.isFresh || (hasFlushed ? this.seekAgain() : merge.next());
		this.isFresh = false;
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
				if (this.leading !== NOT_LEADING) this.leading += TOMBSTONES_AT_ONCE;
				continue;
			}
			if (this.leading !== NOT_LEADING) this.noteGap(top, GAP_TOMBSTONES_MIN);
			if (range.hidesUsers && isUserKey(top.bytes, top.key, top.keyLength)) continue;
			if (this.leaseId !== 0 && (top.lease !== this.leaseId || tree.isHidden(top))) continue;
			this.take(top, this.pairBytesMax);
			this.left--;
			return true;
		}
		this.left = 0;
		return false;
	}

	private pause(): boolean {
		this.isPaused = true;
		this.left = 0;
		return false;
	}

	/** Sets the bookmark if `next` has stopped before the end. */
	mark(bookmark: Bookmark | null): void {
		const { keyLength } = this;
		if (this.isPaused) bookmark?.set(this.bytes, this.pair + keyHeadBytes(keyLength), keyLength);
	}

	/** Goes to the tombstone of the key that was found last, for which the tree has flushed. */
	private seekAgain(): boolean {
		const { keyLength, tree } = this;
		this.flushes = tree.flushes;
		return this.seekTree(this.bytes, this.pair + keyHeadBytes(keyLength), keyLength);
	}

	/** @returns offset in `bytes` of a pair with the key of another one and an empty value */
	withoutValue(bytes: Uint8Array, pair: number, keyLength: number): number {
		const at = 2 * this.pairBytesMax;
		const length = keyHeadBytes(keyLength) + keyLength;
		copy(this.bytes, at, bytes, pair, length);
		this.bytes[at + length] = NO_VALUE;
		return at;
	}

	/** Takes the record that was found last out of the totals. The caller writes the one that hides it. */
	drop(): void {
		this.tally(-1, this.bytes, this.pair, this.keyLength, this.pairLength, this.recordBytes);
	}

	/** Writes a live record with the integers in `numbers`. @param pair offset in `bytes` of key and value */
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

	/** Passes the totals on to the fields that the store and the tree read. */
	takeTotals(): void {
		const { totals } = this;
		this.keys.count = totals.count;
		this.keys.used = totals.used;
		this.tree.liveBytes = totals.recordBytes;
	}
}
