/**
 * A cursor over records in the order of their keys. A record is one array in deterministic CBOR:
 *
 *   [createRevision, modRevision, version, lease, key bstr, value bstr]
 *
 * A key has the same encoding in a snapshot (core/store/snapshot.ts), so merges and snapshot transfers only copy bytes.
 * A record with version 0 is a tombstone: it hides the key's records in older runs.
 */
import { assert } from "../assert.ts";
import { readArray } from "../bytes.ts";
import { WORK_RECORD, Work } from "../work.ts";

export const RECORD_ARRAY = 0x86;
export const RECORD_INTEGERS = 4;
/** The most bytes of a record before its key: the array header, three integers of 48 bits and one of 32 bits. */
export const RECORD_HEAD_BYTES_MAX = 1 + 9 + 9 + 5 + 9;

/** Columns of `Row.numbers`. */
export const CREATE_REVISION = 0;
export const MOD_REVISION = 1;
export const VERSION = 2;
export const LEASE = 3;
const KEY = 4;
const KEY_LENGTH = 5;
const COLUMNS = 8;

/** The numbers of the record that was read last. All cursors of a tree share one row. */
export class Row {
	readonly numbers = new Float64Array(COLUMNS);
	readonly view = new DataView(this.numbers.buffer);
	readonly widths = new Uint8Array([48, 48, 32, 48]);
	/** The tree's work budget. Each record that is read is charged to it. */
	readonly work = new Work();
}

export abstract class Cursor {
	/** The buffer that holds the current record at `[start, end)`, and the record's key at `[key, +keyLength)`. */
	readonly bytes: Uint8Array;
	start = 0;
	end = 0;
	key = 0;
	keyLength = 0;
	isTombstone = false;
	/** Id of the record's lease, 0 for none. */
	lease = 0;
	/** Of two cursors at one key, the one with the lower age has the newer record. */
	readonly age: number;
	private readonly row: Row;

	constructor(bytes: Uint8Array, row: Row, age: number) {
		this.bytes = bytes;
		this.row = row;
		this.age = age;
	}

	/**
	 * Moves to the next record.
	 * @returns false after the last record
	 */
	abstract next(): boolean;

	/**
	 * As `next`, but it may skip records that are not attached to a given lease.
	 * @param _lease the id of that lease
	 */
	nextOf(_lease: number): boolean {
		return this.next();
	}

	/** Decodes the record at `start`. Its bytes must have passed a checksum or come from this node's memory. */
	protected read(start: number): void {
		const { bytes, row } = this;
		const { numbers } = row;
		row.work.left -= WORK_RECORD;
		this.start = start;
		const end = readArray(bytes, start, bytes.length, row.view, 0, RECORD_INTEGERS, 2, row.widths, 0);
		if (end < 0) assert(false, "a record of the LSM tree is not understood");
		this.end = end;
		this.key = numbers[KEY];
		this.keyLength = numbers[KEY_LENGTH];
		this.isTombstone = numbers[VERSION] === 0;
		this.lease = numbers[LEASE];
	}
}

/** @returns bytes of the CBOR header of a key; a key has at most 255 bytes */
export function keyHeadBytes(keyLength: number): number {
	return keyLength < 24 ? 1 : 2;
}

/** @returns the length of the common prefix of two keys */
export function commonBytes(
	one: Uint8Array,
	at: number,
	length: number,
	other: Uint8Array,
	otherAt: number,
	otherLength: number,
): number {
	const most = Math.min(length, otherLength);
	let common = 0;
	while (common < most && one[at + common] === other[otherAt + common]) common++;
	return common;
}
