/** Reads the program of a transaction (core/program.ts), item by item. `long-command.ts` applies it. */
import { compare, readArray } from "../bytes.ts";
import type { Limits } from "../limits.ts";
import {
	COMPARISON_INTEGERS,
	EQUAL,
	GREATER,
	HEADER_INTEGERS,
	LESS,
	NOT_EQUAL,
	OPERATION_INTEGERS,
	PROGRAM_WIDTHS,
	TARGET_COUNT,
	TARGET_CREATE_REVISION,
	TARGET_LEASE,
	TARGET_MOD_REVISION,
	TARGET_VALUE,
	TARGET_VERSION,
	TRANSACTION_DELETE,
	TRANSACTION_PUT,
} from "../program.ts";
import { BAD_REQUEST, DONE, KEY_TOO_LARGE, TOO_MANY_OPERATIONS, VALUE_TOO_LARGE } from "../reasons.ts";
import { WORK_LOOK, type Work } from "../work.ts";
import { pairBytes } from "./capacity.ts";
import type { Found } from "./history.ts";
import { NO_LEASE } from "./leases.ts";
import type { Range } from "./range.ts";

/** Columns of a comparison: its integers, then offset and length of its key, end and value. */
const TARGET = 0;
const RELATION = 1;
const COMPARED = 2;
const COMPARED_KEY = 3;
const COMPARED_END = 5;
const COMPARED_VALUE = 7;
/** Columns of an operation: its integers, then offset and length of its key and its second string. */
export const KIND = 0;
export const LEASE_ID = 1;
export const KEY = 2;
export const SECOND = 4;
const COLUMNS = 9;

/** Collects the keys that a transaction may change (growth.ts). */
interface Changes {
	addKey(bytes: Uint8Array, key: number, keyLength: number, length: number): void;
	addRange(range: Range, lease: number): void;
}

export class Transaction {
	private readonly work: Work;
	private readonly limits: Limits;
	/** The comparison or operation that was read last, by column. */
	readonly fields = new Float64Array(COLUMNS);
	private readonly row = new DataView(this.fields.buffer);
	readonly widths = new Uint8Array(PROGRAM_WIDTHS);
	/** The buffer that holds the program. */
	private bytes: Uint8Array = new Uint8Array(0);
	/** Offset in `bytes` at which the program ends. */
	private end = 0;
	/** By item: its offset in `bytes`. */
	private readonly starts: Uint32Array;
	/** Number of comparisons. They are the first items of the program. */
	comparisons = 0;
	/** Number of operations that run if all comparisons hold. They follow the comparisons. */
	thens = 0;
	/** Number of operations that run otherwise. They are the last items. */
	elses = 0;
	/** False if each item is about a single key. */
	hasRanges = false;

	constructor(work: Work, limits: Limits) {
		this.work = work;
		this.limits = limits;
		this.starts = new Uint32Array(limits.operations);
	}

	/**
	 * Reads the program `bytes[offset, +length)`, which must stay as it is until the transaction was applied.
	 * @returns DONE, or the reason why the transaction is refused whatever the state of the store
	 */
	read(bytes: Uint8Array, offset: number, length: number): number {
		const { fields, starts } = this;
		this.bytes = bytes;
		this.end = offset + length;
		let at = readArray(bytes, offset, this.end, this.row, 0, HEADER_INTEGERS, 0, this.widths, 0);
		if (at < 0) return BAD_REQUEST;
		this.comparisons = fields[0];
		this.thens = fields[1];
		this.elses = fields[2];
		const { items } = this;
		if (items > starts.length) return TOO_MANY_OPERATIONS;
		this.hasRanges = false;
		this.work.left -= items * WORK_LOOK;
		for (let item = 0; item < items; item++) {
			starts[item] = at;
			at = this.load(item);
			if (at < 0) return BAD_REQUEST;
			const reason = item < this.comparisons ? this.checkComparison() : this.checkOperation();
			if (reason !== DONE) return reason;
		}
		return at === this.end ? DONE : BAD_REQUEST;
	}

	get items(): number {
		return this.comparisons + this.thens + this.elses;
	}

	/**
	 * Reads a comparison or an operation into `fields`.
	 * @returns the offset after it, or a negative number if it is malformed
	 */
	load(item: number): number {
		const { bytes, end, row, starts, widths } = this;
		if (item < this.comparisons) return readArray(bytes, starts[item], end, row, 0, COMPARISON_INTEGERS, 3, widths, 3);
		return readArray(bytes, starts[item], end, row, 0, OPERATION_INTEGERS, 2, widths, 6);
	}

	private checkComparison(): number {
		const { fields } = this;
		if (fields[COMPARED_END + 1] > 0) this.hasRanges = true;
		const isKnown =
			fields[TARGET] >= TARGET_VERSION &&
			fields[TARGET] <= TARGET_COUNT &&
			fields[RELATION] >= EQUAL &&
			fields[RELATION] <= GREATER;
		return isKnown ? this.checkKey(fields[COMPARED_KEY + 1]) : BAD_REQUEST;
	}

	private checkOperation(): number {
		const { fields, limits } = this;
		const kind = fields[KIND];
		if (kind < TRANSACTION_PUT || kind > TRANSACTION_DELETE) return BAD_REQUEST;
		if (kind === TRANSACTION_PUT && fields[SECOND + 1] > limits.valueBytes) return VALUE_TOO_LARGE;
		if (kind === TRANSACTION_DELETE && fields[SECOND + 1] > 0) this.hasRanges = true;
		const keyLength = fields[KEY + 1];
		return keyLength > 0 && keyLength <= limits.keyBytes ? DONE : this.checkKey(keyLength);
	}

	private checkKey(length: number): number {
		if (length === 0) return BAD_REQUEST;
		return length > this.limits.keyBytes ? KEY_TOO_LARGE : DONE;
	}

	/**
	 * Checks whether two operations of one list change the same key. Such a transaction is refused before it enters the
	 * log, because a revision can hold only one state of a key.
	 */
	isAmbiguous(): boolean {
		const elses = this.comparisons + this.thens;
		return this.hasOverlap(this.comparisons, elses) || this.hasOverlap(elses, elses + this.elses);
	}

	private hasOverlap(first: number, last: number): boolean {
		const { bytes, fields } = this;
		for (let item = first; item < last; item++) {
			this.load(item);
			const key = fields[KEY];
			const keyLength = fields[KEY + 1];
			const end = fields[SECOND];
			const endLength = this.endLength();
			for (let other = item + 1; other < last; other++) {
				this.load(other);
				this.work.left -= 2 * WORK_LOOK;
				// Two ranges have a key in common if the later of their first keys is in both.
				const isLater = compare(bytes, key, keyLength, bytes, fields[KEY], fields[KEY + 1]) > 0;
				const later = isLater ? key : fields[KEY];
				const length = isLater ? keyLength : fields[KEY + 1];
				if (!this.isWithin(later, length, key, keyLength, end, endLength)) continue;
				if (this.isWithin(later, length, fields[KEY], fields[KEY + 1], fields[SECOND], this.endLength())) return true;
			}
		}
		return false;
	}

	/** @returns the length of the current operation's range end; 0 for a put, whose second string is its value */
	private endLength(): number {
		return this.fields[KIND] === TRANSACTION_DELETE ? this.fields[SECOND + 1] : 0;
	}

	/** @returns true if a key lies in the range that begins at `from`; all of them are offsets in the program */
	private isWithin(
		key: number,
		keyLength: number,
		from: number,
		fromLength: number,
		end: number,
		endLength: number,
	): boolean {
		const { bytes } = this;
		const order = compare(bytes, key, keyLength, bytes, from, fromLength);
		if (endLength === 0 || order < 0) return order === 0;
		return (endLength === 1 && bytes[end] === 0) || compare(bytes, key, keyLength, bytes, end, endLength) < 0;
	}

	/**
	 * Adds to `growth` what the operations of both lists can add to the history.
	 * @param range a scratch range
	 */
	measure(growth: Changes, range: Range): void {
		const { bytes, fields } = this;
		for (let item = this.comparisons; item < this.items; item++) {
			this.locate(item, range);
			const keyLength = fields[KEY + 1];
			if (fields[KIND] === TRANSACTION_PUT)
				growth.addKey(bytes, fields[KEY], keyLength, pairBytes(keyLength, fields[SECOND + 1]));
			else growth.addRange(range, NO_LEASE);
		}
	}

	/** Number of operations in the longer of the two lists. */
	get operations(): number {
		return Math.max(this.thens, this.elses);
	}

	/**
	 * Reads an item into `fields`, and sets `range` to its keys.
	 * @returns false if the item is about a single key
	 */
	locate(item: number, range: Range): boolean {
		const { bytes, fields } = this;
		this.load(item);
		if (item >= this.comparisons) range.set(bytes, fields[KEY], fields[KEY + 1], fields[SECOND], this.endLength());
		else
			range.set(bytes, fields[COMPARED_KEY], fields[COMPARED_KEY + 1], fields[COMPARED_END], fields[COMPARED_END + 1]);
		return range.endLength > 0;
	}

	/**
	 * Evaluates the current comparison for one key.
	 * @param pairs holds the bytes of `found`
	 * @returns false if the comparison fails for that key
	 */
	holdsFor(found: Found, pairs: Uint8Array): boolean {
		return this.fields[TARGET] === TARGET_COUNT || this.satisfiesRelation(this.order(found, pairs));
	}

	/** @returns false if the current comparison fails because its range has `count` keys */
	holdsForCount(count: number): boolean {
		const { fields } = this;
		if (count > 0 && fields[TARGET] !== TARGET_COUNT) return true;
		// All numbers of a missing key count as 0, and any comparison of its value fails.
		return fields[TARGET] !== TARGET_VALUE && this.satisfiesRelation(count - fields[COMPARED]);
	}

	/**
	 * @returns below 0, 0 or above 0 if the compared field of the key is less than, equal to or greater than the operand
	 */
	private order(found: Found, pairs: Uint8Array): number {
		const { fields } = this;
		const target = fields[TARGET];
		const number = fields[COMPARED];
		if (target === TARGET_VERSION) return found.version - number;
		if (target === TARGET_CREATE_REVISION) return found.createRevision - number;
		if (target === TARGET_MOD_REVISION) return found.modRevision - number;
		if (target === TARGET_LEASE) return found.lease - number;
		const value = fields[COMPARED_VALUE];
		const length = fields[COMPARED_VALUE + 1];
		return compare(pairs, found.valueOffset, found.valueLength, this.bytes, value, length);
	}

	private satisfiesRelation(order: number): boolean {
		const relation = this.fields[RELATION];
		if (relation === EQUAL) return order === 0;
		if (relation === NOT_EQUAL) return order !== 0;
		return relation === LESS ? order < 0 : order > 0;
	}
}
