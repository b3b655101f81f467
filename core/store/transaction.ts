/** Applies transactions (core/program.ts): each as a whole or not at all, and in one revision. */
import { stringHeaderBytes } from "../byte-string";
import { compare, readArray } from "../bytes";
import type { Limits } from "../limits";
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
} from "../program";
import {
	BAD_REQUEST,
	DONE,
	KEY_TOO_LARGE,
	LEASE_NOT_FOUND,
	NO_SPACE,
	TOO_MANY_OPERATIONS,
	VALUE_TOO_LARGE,
} from "../reasons";
import { Reply } from "../reply";
import { pairBytes } from "./capacity";
import type { History } from "./history";
import type { Keys } from "./keys";
import { type Leases, NO_LEASE } from "./leases";
import { Range } from "./range";
import type { View } from "./view";

/** Columns of a comparison: its integers, then offset and length of its key, end and value. */
const TARGET = 0;
const RELATION = 1;
const COMPARED = 2;
const COMPARED_KEY = 3;
const COMPARED_END = 5;
const COMPARED_VALUE = 7;
/** Columns of an operation: its integers, then offset and length of its key and its second string. */
const KIND = 0;
const NUMBER = 1;
const KEY = 2;
const SECOND = 4;
const COLUMNS = 9;

/** Is told which keys a transaction may change (growth.ts). */
interface Changes {
	addKey(bytes: Uint8Array, key: number, keyLength: number, length: number): void;
	addRange(range: Range, lease: number): void;
}

export class Transaction {
	private readonly keys: Keys;
	private readonly history: History;
	private readonly leases: Leases;
	private readonly view: View;
	private readonly limits: Limits;
	/** The comparison or operation that was read last, by column. */
	private readonly fields = new Float64Array(COLUMNS);
	private readonly row = new DataView(this.fields.buffer);
	readonly widths = new Uint8Array(PROGRAM_WIDTHS);
	private readonly range: Range;
	/** Takes the replies to the puts. Nobody reads them. */
	private readonly reply = new Reply();
	/** The program, where it ends, and where each of its items begins. */
	private bytes: Uint8Array = new Uint8Array(0);
	private end = 0;
	private readonly starts: Uint32Array;
	private comparisons = 0;
	private thens = 0;
	private elses = 0;

	constructor(keys: Keys, history: History, leases: Leases, view: View, limits: Limits) {
		this.keys = keys;
		this.range = new Range(keys.bytes);
		this.history = history;
		this.leases = leases;
		this.view = view;
		this.limits = limits;
		this.starts = new Uint32Array(limits.operations);
	}

	/**
	 * Reads the program `bytes[offset, +length)`, which must stay as it is until the transaction was applied.
	 * @returns DONE, or the reason why every state would refuse it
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
		const items = this.comparisons + this.thens + this.elses;
		if (items > starts.length) return TOO_MANY_OPERATIONS;
		for (let item = 0; item < items; item++) {
			starts[item] = at;
			at = this.load(item);
			if (at < 0) return BAD_REQUEST;
			const reason = item < this.comparisons ? this.checkComparison() : this.checkOperation();
			if (reason !== DONE) return reason;
		}
		return at === this.end ? DONE : BAD_REQUEST;
	}

	/** Reads a comparison or an operation into `fields`. @returns the offset after it, or a negative number */
	private load(item: number): number {
		const { bytes, end, row, starts, widths } = this;
		if (item < this.comparisons) return readArray(bytes, starts[item], end, row, 0, COMPARISON_INTEGERS, 3, widths, 3);
		return readArray(bytes, starts[item], end, row, 0, OPERATION_INTEGERS, 2, widths, 6);
	}

	private checkComparison(): number {
		const { fields } = this;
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
		return this.checkKey(fields[KEY + 1]);
	}

	private checkKey(length: number): number {
		if (length === 0) return BAD_REQUEST;
		return length > this.limits.keyBytes ? KEY_TOO_LARGE : DONE;
	}

	/**
	 * @returns true if two operations of one list change the same key. Such a transaction is refused before it becomes an
	 * entry: one revision holds one state of a key.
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

	/** @returns the length of the end of the operation that was read: the second string of a PUT is its value */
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
	 * Applies the transaction that was read.
	 * @param revision that of its changes
	 * @returns true if it changed a key; `reply.count` is 1 if the comparisons held
	 */
	apply(reply: Reply, revision: number): boolean {
		const holds = this.holds();
		const first = this.comparisons + (holds ? 0 : this.thens);
		const last = first + (holds ? this.thens : this.elses);
		const reason = this.admits(first, last);
		reply.set(reason, revision - 1);
		if (reason !== DONE) return false;
		reply.count = holds ? 1 : 0;
		let hasChanged = false;
		for (let item = first; item < last; item++) if (this.change(item, revision)) hasChanged = true;
		if (hasChanged) {
			reply.revision = revision;
			reply.modRevision = revision;
		}
		return hasChanged;
	}

	/** Adds to `growth` what both lists of the transaction that was read can add to the history. */
	measure(growth: Changes): void {
		const { bytes, fields } = this;
		const last = this.comparisons + this.thens + this.elses;
		for (let item = this.comparisons; item < last; item++) {
			this.load(item);
			const keyLength = fields[KEY + 1];
			if (fields[KIND] === TRANSACTION_PUT)
				growth.addKey(bytes, fields[KEY], keyLength, pairBytes(keyLength, fields[SECOND + 1]));
			else {
				this.locate(KEY, SECOND);
				growth.addRange(this.range, NO_LEASE);
			}
		}
	}

	/**
	 * Counts the keys in the ranges of the transaction that was read: those of its comparisons and of both lists. A single key
	 * is no range. It stops counting above `most`.
	 */
	countKeys(most: number): number {
		const { fields } = this;
		let count = 0;
		for (let item = 0; item < this.comparisons + this.thens + this.elses && count <= most; item++) {
			this.load(item);
			const isCompared = item < this.comparisons;
			if ((isCompared ? fields[COMPARED_END + 1] : this.endLength()) === 0) continue;
			this.locate(isCompared ? COMPARED_KEY : KEY, isCompared ? COMPARED_END : SECOND);
			count += this.view.countKeys(this.range, most - count);
		}
		return count;
	}

	/** Operations of the longer list of the transaction that was read. */
	get operations(): number {
		return Math.max(this.thens, this.elses);
	}

	private holds(): boolean {
		const { fields, view } = this;
		for (let item = 0; item < this.comparisons; item++) {
			this.load(item);
			this.locate(COMPARED_KEY, COMPARED_END);
			view.seek(this.range, 0, NO_LEASE);
			const isCounted = fields[TARGET] === TARGET_COUNT;
			let count = 0;
			while (view.next()) {
				count++;
				if (!isCounted && !this.isSo(this.order())) return false;
			}
			// A missing key has only zeros, and no value that could be compared.
			if (count > 0 && !isCounted) continue;
			if (fields[TARGET] === TARGET_VALUE || !this.isSo(count - fields[COMPARED])) return false;
		}
		return true;
	}

	/** Sets `range` to the keys that two columns mean. */
	private locate(key: number, end: number): void {
		const { fields } = this;
		this.range.set(this.bytes, fields[key], fields[key + 1], fields[end], fields[end + 1]);
	}

	/** @returns below 0, 0 or above 0 if the key that the view has found is less, equal or greater */
	private order(): number {
		const { fields } = this;
		const { found } = this.view;
		const target = fields[TARGET];
		const number = fields[COMPARED];
		if (target === TARGET_VERSION) return found.version - number;
		if (target === TARGET_CREATE_REVISION) return found.createRevision - number;
		if (target === TARGET_MOD_REVISION) return found.modRevision - number;
		if (target === TARGET_LEASE) return found.lease - number;
		const value = fields[COMPARED_VALUE];
		const length = fields[COMPARED_VALUE + 1];
		return compare(this.keys.bytes, found.valueOffset, found.valueLength, this.bytes, value, length);
	}

	private isSo(order: number): boolean {
		const relation = this.fields[RELATION];
		if (relation === EQUAL) return order === 0;
		if (relation === NOT_EQUAL) return order !== 0;
		return relation === LESS ? order < 0 : order > 0;
	}

	/** @returns DONE if each operation finds room after those before it, and each lease exists */
	private admits(first: number, last: number): number {
		const { fields, keys, view } = this;
		const { commandKeys } = this.limits;
		let { count, used } = keys;
		for (let item = first; item < last; item++) {
			this.load(item);
			const kind = fields[KIND];
			if (kind === TRANSACTION_DELETE) {
				this.locate(KEY, SECOND);
				for (view.seek(this.range, 0, NO_LEASE); view.next(); ) {
					count--;
					used -= view.found.pairLength;
				}
			} else {
				const lease = fields[NUMBER] === 0 ? NO_LEASE : this.leases.find(fields[NUMBER]);
				if (fields[NUMBER] !== 0 && lease === NO_LEASE) return LEASE_NOT_FOUND;
				if (commandKeys !== undefined && lease !== NO_LEASE && view.keysOfLease(lease) >= commandKeys) return NO_SPACE;
				const before = view.pairLengthOf(this.bytes, fields[KEY], fields[KEY + 1]);
				used += pairBytes(fields[KEY + 1], fields[SECOND + 1]) - before;
				if (before === 0) count++;
				if (used > keys.capacity || count > this.limits.keys) return NO_SPACE;
			}
		}
		return DONE;
	}

	/** Applies one operation. @returns true if it changed a key */
	private change(item: number, revision: number): boolean {
		const { bytes, fields, history } = this;
		this.load(item);
		const keyLength = fields[KEY + 1];
		if (fields[KIND] === TRANSACTION_DELETE) {
			this.locate(KEY, SECOND);
			return history.removeRange(this.range, NO_LEASE, revision) > 0;
		}
		const lease = fields[NUMBER] === 0 ? NO_LEASE : this.leases.find(fields[NUMBER]);
		const pair = fields[KEY] - stringHeaderBytes(keyLength);
		const length = fields[SECOND] + fields[SECOND + 1] - pair;
		history.put(revision, lease, bytes, pair, length, this.reply);
		return true;
	}
}
