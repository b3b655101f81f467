/** Reads the records of a run, with one block of it in RAM. */
import { assert } from "../assert.ts";
import { compare, findArray } from "../bytes.ts";
import { Cursor, commonBytes, LEASE, type Row } from "./cursor.ts";
import type { Runs } from "./runs.ts";
import { BLOCK_HEAD_BYTES, CRC_BYTES, DAMAGED, TABLE_DAMAGED, type Tables } from "./tables.ts";

/** In `nextBlock`: the table has no more blocks. */
const NO_BLOCK = -1;
const FENCE_BYTES = 4;
/** Used instead of a hash to read every table, whatever its filter says. */
export const ALL_TABLES = -1;

/**
 * Computes the fence of a key: the four bytes after the run's common prefix as a number, padded with zeros. A higher
 * key never has a lower fence, so fences in RAM can guide the search for a table.
 */
function fenceOf(bytes: Uint8Array, key: number, keyLength: number, prefix: number): number {
	const first = key + prefix;
	if (prefix + FENCE_BYTES <= keyLength)
		return ((bytes[first] << 24) | (bytes[first + 1] << 16) | (bytes[first + 2] << 8) | bytes[first + 3]) >>> 0;
	let fence = 0;
	for (let at = prefix; at < prefix + FENCE_BYTES; at++) fence = fence * 0x100 + (at < keyLength ? bytes[key + at] : 0);
	return fence;
}

export class RunCursor extends Cursor {
	private readonly tables: Tables;
	private readonly runs: Runs;
	private run = 0;
	private table = 0;
	/** Offset of the next block in the table, or NO_BLOCK. */
	private nextBlock = NO_BLOCK;
	/** Offset in `bytes` at which the records of the current block end. */
	private limit = 0;
	/** The cursor skips the tables whose filters lack this hash. */
	private wanted = ALL_TABLES;

	/** @param bytes the buffer that all cursors share: `blockBytesMax` bytes for each, in the order of `age` from 1 on */
	constructor(bytes: Uint8Array, row: Row, age: number, tables: Tables, runs: Runs) {
		super(bytes, row, age);
		this.tables = tables;
		this.runs = runs;
	}

	/** Moves to the first record of a block. */
	private enter(table: number, offset: number): void {
		this.read(this.load(table, offset));
	}

	/**
	 * Reads a block into RAM. If the block is corrupt, the node stops, because skipping its keys would give wrong
	 * results.
	 * @returns the offset in `bytes` of the block's first record
	 */
	private load(table: number, offset: number): number {
		const { bytes, tables } = this;
		const sector = this.runs.sectorOf(this.run, table);
		const at = (this.age - 1) * tables.blockBytesMax;
		let length = tables.readBlock(sector, offset, bytes, at);
		// A read error may be transient, so try once more.
		if (length === DAMAGED) length = tables.readBlock(sector, offset, bytes, at);
		if (length === DAMAGED) assert(false, TABLE_DAMAGED);
		this.table = table;
		this.nextBlock = tables.isLast ? NO_BLOCK : offset + length;
		this.limit = at + length - CRC_BYTES;
		return at + BLOCK_HEAD_BYTES;
	}

	next(): boolean {
		const { end } = this;
		if (end < this.limit) this.read(end);
		else if (this.nextBlock !== NO_BLOCK) this.enter(this.table, this.nextBlock);
		else return this.enterWanted(this.table + 1);
		return true;
	}

	override nextOf(lease: number): boolean {
		const { bytes, table } = this;
		const { work } = this.tables;
		let at = this.end;
		for (;;) {
			at = findArray(bytes, at, this.limit, LEASE, lease);
			if (at < this.limit || this.nextBlock === NO_BLOCK || work.left <= 0) break;
			at = this.load(table, this.nextBlock);
		}
		this.end = at;
		return this.next();
	}

	/**
	 * Moves to the first table from `first` on whose filter may contain `wanted`.
	 * @returns false if there is none
	 */
	private enterWanted(first: number): boolean {
		const { run, runs, tables, wanted } = this;
		for (let table = first; table < runs.counts[run]; table++) {
			if (wanted !== ALL_TABLES && !tables.mayHave(runs.sectorOf(run, table), wanted)) continue;
			this.enter(table, 0);
			return true;
		}
		return false;
	}

	/**
	 * Moves to the record of a key.
	 * @returns false if the run has none
	 */
	get(run: number, bytes: Uint8Array, key: number, keyLength: number, keyHash: number): boolean {
		this.run = run;
		// A key without the run's prefix is in none of its tables, so it does not matter which table the fences select.
		const table = this.tableOf(bytes, key, keyLength);
		if (!this.tables.mayHave(this.runs.sectorOf(run, table), keyHash)) return false;
		return this.seekIn(table, bytes, key, keyLength) === 0;
	}

	/**
	 * Moves to the first record whose key is not below the given key.
	 * @param wanted a hash, or ALL_TABLES. After the key's own table, the cursor skips tables whose filters lack the hash
	 * @returns false if the run has none
	 */
	seek(run: number, bytes: Uint8Array, key: number, keyLength: number, wanted: number): boolean {
		this.run = run;
		this.wanted = wanted;
		this.enter(0, 0);
		if (compare(this.bytes, this.key, this.keyLength, bytes, key, keyLength) >= 0) return true;
		const prefix = this.runs.prefixes[run];
		if (keyLength < prefix || compare(this.bytes, this.key, prefix, bytes, key, prefix) !== 0) return false;
		return this.seekIn(this.tableOf(bytes, key, keyLength), bytes, key, keyLength) >= 0;
	}

	/**
	 * Seeks a key, starting in the given table.
	 * @returns 0 if the cursor is at the key, above 0 if it is at the next higher key, below 0 at the end of the run
	 */
	private seekIn(table: number, bytes: Uint8Array, key: number, keyLength: number): number {
		this.enter(table, this.tables.blockOf(this.runs.sectorOf(this.run, table), bytes, key, keyLength));
		for (;;) {
			const order = compare(this.bytes, this.key, this.keyLength, bytes, key, keyLength);
			// A lookup of a key without the run's prefix may begin in any table, and must not walk through all later ones.
			if (order >= 0 || this.table > table || !this.next()) return order;
		}
	}

	/**
	 * Finds the last table whose first key is not above a key, or else the first table. The search uses the fences in
	 * RAM, and reads a table's first key from flash only if the table's fence equals that of the key.
	 */
	private tableOf(bytes: Uint8Array, key: number, keyLength: number): number {
		const { run, runs } = this;
		let high = runs.counts[run] - 1;
		if (high === 0) return 0;
		const { fences, sectors } = runs;
		const start = runs.starts[run];
		let low = 0;
		const wanted = fenceOf(bytes, key, keyLength, runs.prefixes[run]);
		while (low < high) {
			const middle = (low + high + 1) >> 1;
			let order = fences[sectors[start + middle]] - wanted;
			if (order === 0) {
				this.enter(middle, 0);
				order = compare(this.bytes, this.key, this.keyLength, bytes, key, keyLength);
			}
			if (order > 0) high = middle - 1;
			else low = middle;
		}
		return low;
	}

	/**
	 * Computes the common prefix of all keys of a complete run.
	 * @param lastKey holds the run's last key, from offset 0
	 */
	notePrefix(run: number, lastKey: Uint8Array, lastKeyLength: number): void {
		this.run = run;
		this.enter(0, 0);
		this.runs.prefixes[run] = commonBytes(this.bytes, this.key, this.keyLength, lastKey, 0, lastKeyLength);
	}

	/** Reads the first key of each table to compute the fences of a run. The run's prefix must be known. */
	readFences(run: number): void {
		const { runs } = this;
		this.run = run;
		for (let table = 1; table < runs.counts[run]; table++) {
			this.enter(table, 0);
			runs.fences[runs.sectorOf(run, table)] = fenceOf(this.bytes, this.key, this.keyLength, runs.prefixes[run]);
		}
	}
}
