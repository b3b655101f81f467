/**
 * The newest records of the tree, in RAM: an append-only buffer with a sorted index. The memtable needs no write-ahead
 * log of its own, because after a restart the node applies the Raft log again from its snapshot. The memtable also
 * serves as the cursor over its own records.
 */
import { copy, search, writeIntegers } from "../bytes.ts";
import { Cursor, keyHeadBytes, RECORD_ARRAY, RECORD_INTEGERS, type Row } from "./cursor.ts";

/** The index has one entry for this many bytes of the buffer. */
const BYTES_PER_RECORD = 36;

export class Memtable extends Cursor {
	/** Number of records. */
	count = 0;
	readonly countMax: number;
	/** Bytes of the buffer that are in use. */
	used = 0;
	/** Counts the calls other than those of `Merge` that move the cursor, so that `Merge` knows when to seek again. */
	moves = 0;
	/** The numbers of the records, in the order of their keys. */
	private readonly sorted: Uint16Array;
	/** The same memory as `sorted`, for `search` of core/bytes. */
	private readonly order: DataView;
	/** By record number: the offset of the key's CBOR header (u16). */
	private readonly pairs: DataView;
	/** By record number: how many bytes of the record come before the key's CBOR header. */
	private readonly heads: Uint8Array;

	constructor(bytes: number, row: Row) {
		super(new Uint8Array(bytes), row, 0);
		this.countMax = Math.ceil(bytes / BYTES_PER_RECORD);
		this.sorted = new Uint16Array(this.countMax);
		this.order = new DataView(this.sorted.buffer);
		this.pairs = new DataView(new ArrayBuffer(2 * this.countMax));
		this.heads = new Uint8Array(this.countMax);
	}

	clear(): void {
		this.moves++;
		this.count = 0;
		this.used = 0;
	}

	/** @returns true if there is room for `records` more records with a total of `bytes` bytes */
	hasRoom(records: number, bytes: number): boolean {
		return this.count + records <= this.countMax && this.used + bytes <= this.bytes.length;
	}

	/**
	 * Adds a record, which replaces any record with the same key. The cursor stays at its key. Check `hasRoom` first.
	 * @param numbers the record's integers
	 * @param pair offset in `source` of key and value as CBOR byte strings, which are `length` bytes long
	 * @returns bytes of the record
	 */
	put(numbers: DataView, source: Uint8Array, pair: number, keyLength: number, length: number): number {
		const { bytes, count, sorted, used } = this;
		bytes[used] = RECORD_ARRAY;
		const at = writeIntegers(bytes, used + 1, bytes.length, numbers, 0, RECORD_INTEGERS);
		copy(bytes, at, source, pair, length);
		const found = this.find(source, pair + keyHeadBytes(keyLength), keyLength);
		let number = count;
		if (found >= 0) number = sorted[found];
		else {
			if (-found <= count) sorted.copyWithin(-found, -1 - found, count);
			sorted[-1 - found] = number;
			this.count = count + 1;
		}
		this.pairs.setUint16(2 * number, at, true);
		this.heads[number] = at - used;
		this.used = at + length;
		return this.used - used;
	}

	private find(bytes: Uint8Array, key: number, keyLength: number): number {
		return search(this.order, this.count, this.pairs, this.bytes, bytes, key, keyLength);
	}

	/**
	 * Moves to the record of a key.
	 * @returns false if there is none
	 */
	get(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const found = this.find(bytes, key, keyLength);
		if (found < 0) return false;
		this.moves++;
		return this.goTo(found);
	}

	/**
	 * Moves to the first record whose key is not below the given key.
	 * @returns false if there is none
	 */
	seek(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const found = this.find(bytes, key, keyLength);
		return this.goTo(found < 0 ? -1 - found : found);
	}

	/** Moves to the next record. It searches for the current key again, because records may have been added since. */
	next(): boolean {
		return this.goTo(this.find(this.bytes, this.key, this.keyLength) + 1);
	}

	/**
	 * Moves to the record at an index in the order of keys.
	 * @returns false if the index is past the last record
	 */
	goTo(index: number): boolean {
		if (index >= this.count) return false;
		const number = this.sorted[index];
		this.read(this.pairs.getUint16(2 * number, true) - this.heads[number]);
		return true;
	}
}
