/**
 * The newest records, in RAM: an arena that only grows, and a sorted index. It needs no log of its own, because after a
 * restart the node applies the Raft log again from its snapshot. It is also the cursor over its records.
 */
import { copy, search, writeIntegers } from "../bytes";
import { Cursor, keyHeadBytes, RECORD_ARRAY, RECORD_INTEGERS, type Row } from "./cursor";

/** Bytes of the arena for each place in the index. */
const BYTES_PER_RECORD = 36;

export class Memtable extends Cursor {
	/** Records, their limit, and the bytes of the arena that are used. */
	count = 0;
	readonly countMax: number;
	used = 0;
	/** Counts what moves the cursor, besides a merge. */
	moves = 0;
	/** The numbers of the records in the order of their keys, and the same memory for `search` of core/bytes. */
	private readonly sorted: Uint16Array;
	private readonly order: DataView;
	/** By number: where the record's key begins with its CBOR head, and how many bytes of the record come before. */
	private readonly pairs: DataView;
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

	/** @returns true if so many records fit, with so many bytes in all */
	hasRoom(records: number, bytes: number): boolean {
		return this.count + records <= this.countMax && this.used + bytes <= this.bytes.length;
	}

	/**
	 * Adds a record in place of any other of its key. The cursor keeps its key. The caller has checked `hasRoom`.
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

	/** Goes to the record of a key. @returns false if there is none */
	get(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const found = this.find(bytes, key, keyLength);
		if (found < 0) return false;
		this.moves++;
		return this.goTo(found);
	}

	/** Goes to the first record whose key is not below the given one. @returns false if there is none */
	seek(bytes: Uint8Array, key: number, keyLength: number): boolean {
		const found = this.find(bytes, key, keyLength);
		return this.goTo(found < 0 ? -1 - found : found);
	}

	/** It looks for its own key again, because records may have come since. */
	next(): boolean {
		return this.goTo(this.find(this.bytes, this.key, this.keyLength) + 1);
	}

	/** Goes to a record by its place in the order of keys. @returns false if there are fewer */
	goTo(place: number): boolean {
		if (place >= this.count) return false;
		const number = this.sorted[place];
		this.read(this.pairs.getUint16(2 * number, true) - this.heads[number]);
		return true;
	}
}
