/**
 * Writes the program of a transaction (core/program.ts) into a buffer that is created once.
 *
 *   builder.begin();
 *   builder.compare(TARGET_VERSION, EQUAL, 0, key, 0, key.length);
 *   builder.put(0, key, 0, key.length, value, 0, value.length);
 *   transact(client, call, builder);
 *
 * Comparisons and operations may be added in any order. If a method returns anything but DONE, the program is
 * unchanged.
 */
import { writeStringHeader } from "../byte-string.ts";
import { compare, copy, readArray, writeArray } from "../bytes.ts";
import { U48_MAX } from "../command.ts";
import {
	COMPARISON_INTEGERS,
	HEADER_INTEGERS,
	OPERATION_INTEGERS,
	PROGRAM_WIDTHS,
	TRANSACTION_DELETE,
	TRANSACTION_PUT,
} from "../program.ts";
import { BAD_REQUEST, DONE, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS } from "../reasons.ts";
import { isSlice, isWhole } from "./limits.ts";

/** Bytes of the longest header: the head of an array, and three numbers of up to 255. */
const HEADER_BYTES_MAX = 7;
const COUNT_MAX = 255;
const COMPARISON_STRINGS = 3;
const OPERATION_STRINGS = 2;
/** Columns of a comparison as `readArray` gives it: its integers, then offset and length of each string. */
const COLUMNS = COMPARISON_INTEGERS + 2 * COMPARISON_STRINGS;

/** The lists of a program, in their order. */
const COMPARISONS = 0;
const THENS = 1;
const ELSES = 2;

export class TransactionBuilder {
	/** After `finish`, the program is `bytes[offset, +length)`. */
	readonly bytes: Uint8Array;
	offset = 0;
	length = 0;
	/** By list: how many items it has. */
	protected readonly counts = new Float64Array(HEADER_INTEGERS);
	/** By list: the offset after its last item. */
	protected readonly ends = new Uint16Array(HEADER_INTEGERS);
	private readonly header = new DataView(this.counts.buffer);
	/** The list that `put` and `delete` add to. */
	private list = THENS;
	/** The item that is being added: its integers and strings. */
	private readonly fields = new Float64Array(COMPARISON_INTEGERS);
	private readonly row = new DataView(this.fields.buffer);
	/** The columns of a comparison that is already in the program, while `hasComparison` reads it. */
	private readonly known = new DataView(new ArrayBuffer(COLUMNS * 8));
	private readonly widths = new Uint8Array(PROGRAM_WIDTHS);
	private readonly strings: Uint8Array[] = [];
	private readonly offsets = new Float64Array(COMPARISON_STRINGS);
	private readonly lengths = new Float64Array(COMPARISON_STRINGS);

	/** @param programBytes the longest program, at most 65,528; a client takes up to its `requestBytes` */
	constructor(programBytes: number) {
		this.bytes = new Uint8Array(programBytes);
		for (let index = 0; index < COMPARISON_STRINGS; index++) this.strings.push(this.bytes);
		this.begin();
	}

	/** Begins an empty program. */
	begin(): void {
		this.counts.fill(0);
		this.ends.fill(HEADER_BYTES_MAX);
		this.list = THENS;
	}

	/** Switches to the else branch: operations added from now on run only if a comparison fails. */
	otherwise(): void {
		this.list = ELSES;
	}

	/**
	 * Adds a comparison. It takes no room if the program already has the same one.
	 * @param target what to compare, a TARGET_ constant of core/program.ts
	 * @param relation how to compare, such as EQUAL or LESS of core/program.ts
	 * @param number what the target is compared with; 0 for TARGET_VALUE
	 * @param end the end of a range of keys (core/program.ts); leave it out to compare a single key
	 * @param value what TARGET_VALUE is compared with
	 * @returns DONE; REQUEST_TOO_LARGE if the buffer is full, TOO_MANY_OPERATIONS or BAD_REQUEST
	 */
	compare(
		target: number,
		relation: number,
		number: number,
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		end: Uint8Array = key,
		endOffset = 0,
		endLength = 0,
		value: Uint8Array = key,
		valueOffset = 0,
		valueLength = 0,
	): number {
		if (!isWhole(target, COUNT_MAX) || !isWhole(relation, COUNT_MAX) || !isWhole(number, U48_MAX)) return BAD_REQUEST;
		if (!isSlice(key, keyOffset, keyLength) || !isSlice(end, endOffset, endLength)) return BAD_REQUEST;
		if (!isSlice(value, valueOffset, valueLength)) return BAD_REQUEST;
		this.fields[0] = target;
		this.fields[1] = relation;
		this.fields[2] = number;
		this.setString(0, key, keyOffset, keyLength);
		this.setString(1, end, endOffset, endLength);
		this.setString(2, value, valueOffset, valueLength);
		return this.add(COMPARISONS, COMPARISON_INTEGERS, COMPARISON_STRINGS);
	}

	/**
	 * Adds a put.
	 * @param lease id of a lease to attach the key to, 0 for none
	 * @returns as for `compare`
	 */
	put(
		lease: number,
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		value: Uint8Array,
		valueOffset: number,
		valueLength: number,
	): number {
		if (!isWhole(lease, U48_MAX)) return BAD_REQUEST;
		if (!isSlice(key, keyOffset, keyLength) || !isSlice(value, valueOffset, valueLength)) return BAD_REQUEST;
		this.fields[0] = TRANSACTION_PUT;
		this.fields[1] = lease;
		this.setString(0, key, keyOffset, keyLength);
		this.setString(1, value, valueOffset, valueLength);
		return this.add(this.list, OPERATION_INTEGERS, OPERATION_STRINGS);
	}

	/**
	 * Adds the deletion of a key, or of a range if it has an `end` (core/program.ts).
	 * @returns as for `compare`
	 */
	delete(
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		end: Uint8Array = key,
		endOffset = 0,
		endLength = 0,
	): number {
		if (!isSlice(key, keyOffset, keyLength) || !isSlice(end, endOffset, endLength)) return BAD_REQUEST;
		this.fields[0] = TRANSACTION_DELETE;
		this.fields[1] = 0;
		this.setString(0, key, keyOffset, keyLength);
		this.setString(1, end, endOffset, endLength);
		return this.add(this.list, OPERATION_INTEGERS, OPERATION_STRINGS);
	}

	/** Writes the head of the program, whose length depends on the numbers in it. */
	finish(): void {
		const { bytes, counts } = this;
		let length = 1;
		for (let list = COMPARISONS; list <= ELSES; list++) length += counts[list] < 24 ? 1 : 2;
		this.offset = HEADER_BYTES_MAX - length;
		this.length = this.ends[ELSES] - this.offset;
		writeArray(bytes, this.offset, HEADER_BYTES_MAX, this.header, 0, HEADER_INTEGERS, 0, 0);
	}

	private setString(index: number, bytes: Uint8Array, offset: number, length: number): void {
		this.strings[index] = bytes;
		this.offsets[index] = offset;
		this.lengths[index] = length;
	}

	/** Adds the item in `fields` and the strings at the end of a list. */
	private add(list: number, integers: number, strings: number): number {
		const { bytes, counts, ends } = this;
		if (this.lengths[0] === 0) return BAD_REQUEST;
		// Write the item after the end of the program first, where it can be measured and compared without harm.
		const last = ends[ELSES];
		const length = this.write(last, integers, strings) - last;
		if (length < 0) return REQUEST_TOO_LARGE;
		if (list === COMPARISONS && this.hasComparison(last, length)) return DONE;
		if (counts[list] === COUNT_MAX) return TOO_MANY_OPERATIONS;
		const offset = ends[list];
		if (offset < last) {
			copy(bytes, offset + length, bytes, offset, last - offset);
			this.write(offset, integers, strings);
		}
		counts[list]++;
		for (let later = list; later <= ELSES; later++) ends[later] += length;
		return DONE;
	}

	/**
	 * Writes the item at an offset.
	 * @returns the offset after it, or -1 if the buffer is full
	 */
	private write(offset: number, integers: number, strings: number): number {
		const { bytes, lengths, offsets } = this;
		const limit = bytes.length;
		let at = writeArray(bytes, offset, limit, this.row, 0, integers, strings, lengths[0]);
		if (at < 0) return -1;
		for (let index = 0; index < strings; index++) {
			const length = lengths[index];
			if (index > 0) at = length > limit ? -1 : writeStringHeader(bytes, at, limit, length);
			if (at < 0) return -1;
			copy(bytes, at, this.strings[index], offsets[index], length);
			at += length;
		}
		return at;
	}

	/** @returns true if one of the comparisons is `bytes[offset, +length)` */
	private hasComparison(offset: number, length: number): boolean {
		const { bytes, ends, known, widths } = this;
		const strings = COMPARISON_STRINGS;
		let at = HEADER_BYTES_MAX;
		while (at < ends[COMPARISONS]) {
			const next = readArray(bytes, at, offset, known, 0, COMPARISON_INTEGERS, strings, widths, HEADER_INTEGERS);
			if (compare(bytes, at, next - at, bytes, offset, length) === 0) return true;
			at = next;
		}
		return false;
	}
}
