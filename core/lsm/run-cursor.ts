/** Reads the records of a run, with one block of it in RAM. */
import { assert } from "../assert";
import { compare, findArray } from "../bytes";
import { Cursor, commonBytes, LEASE, type Row } from "./cursor";
import type { Runs } from "./runs";
import { BLOCK_HEAD_BYTES, CRC_BYTES, DAMAGED, TABLE_DAMAGED, type Tables } from "./tables";

/** In `nextBlock`: the table has no more blocks. */
const NO_BLOCK = -1;
const FENCE_BYTES = 4;
/** In place of a hash: every table has it. */
export const ALL_TABLES = -1;

/** @returns four bytes of a key from `prefix` on as a number, with zeros after its end. It never falls as keys ascend */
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
	/** Offset of the next block in the table; and the offset in `bytes` after this block's records. */
	private nextBlock = NO_BLOCK;
	private limit = 0;
	/** The cursor passes over the tables whose filters lack this hash. */
	private wanted = ALL_TABLES;

	/** @param bytes has `blockBytesMax` for each cursor, by its age from 1 on */
	constructor(bytes: Uint8Array, row: Row, age: number, tables: Tables, runs: Runs) {
		super(bytes, row, age);
		this.tables = tables;
		this.runs = runs;
	}

	/** Goes to the first record of a block. */
	private enter(table: number, offset: number): void {
		this.read(this.load(table, offset));
	}

	/** Reads a block. If it has rotted, the node stops: its keys cannot be skipped. @returns offset of its first record */
	private load(table: number, offset: number): number {
		const { bytes, tables } = this;
		const sector = this.runs.sectorOf(this.run, table);
		const at = (this.age - 1) * tables.blockBytesMax;
		let length = tables.readBlock(sector, offset, bytes, at);
		// A read may fail once.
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

	/** Goes to the first wanted table from `first` on. @returns false if there is none */
	private enterWanted(first: number): boolean {
		const { run, runs, tables, wanted } = this;
		for (let table = first; table < runs.counts[run]; table++) {
			if (wanted !== ALL_TABLES && !tables.mayHave(runs.sectorOf(run, table), wanted)) continue;
			this.enter(table, 0);
			return true;
		}
		return false;
	}

	/** Goes to the record of a key. @returns false if the run has none */
	get(run: number, bytes: Uint8Array, key: number, keyLength: number, keyHash: number): boolean {
		this.run = run;
		// A key without the run's prefix is in no table, so it does not matter which one the fences name.
		const table = this.tableOf(bytes, key, keyLength);
		if (!this.tables.mayHave(this.runs.sectorOf(run, table), keyHash)) return false;
		return this.seekIn(table, bytes, key, keyLength) === 0;
	}

	/**
	 * Goes to the first record whose key is not below the given one.
	 * @param wanted a hash, or ALL_TABLES. After the key's own table, the cursor leaves out those whose filters lack it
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

	/** @returns 0 at the given key, above 0 at the next higher one, below 0 at the end of the run */
	private seekIn(table: number, bytes: Uint8Array, key: number, keyLength: number): number {
		this.enter(table, this.tables.blockOf(this.runs.sectorOf(this.run, table), bytes, key, keyLength));
		for (;;) {
			const order = compare(this.bytes, this.key, this.keyLength, bytes, key, keyLength);
			if (order >= 0 || !this.next()) return order;
		}
	}

	/**
	 * Finds the last table whose first key is not above a key, or else the first table. The fences in RAM decide. Only if a
	 * fence equals that of the key, the table's first key is read from flash.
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

	/** Notes the prefix of a run that is complete. @param lastKey its last key, from offset 0 */
	notePrefix(run: number, lastKey: Uint8Array, lastKeyLength: number): void {
		this.run = run;
		this.enter(0, 0);
		this.runs.prefixes[run] = commonBytes(this.bytes, this.key, this.keyLength, lastKey, 0, lastKeyLength);
	}

	/** Notes the fences of a run whose prefix is known. */
	readFences(run: number): void {
		const { runs } = this;
		this.run = run;
		for (let table = 1; table < runs.counts[run]; table++) {
			this.enter(table, 0);
			runs.fences[runs.sectorOf(run, table)] = fenceOf(this.bytes, this.key, this.keyLength, runs.prefixes[run]);
		}
	}
}
