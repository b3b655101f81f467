/**
 * Stores the two byte strings (key and range end) of each waiting read and watch in one shared buffer. Most keys are
 * short, so this takes a fraction of the memory that fixed slots for the longest keys would.
 *
 *   bytes   | key end | key │ ended │ key end |          free          |
 *           0                                 end
 *
 * A call that ends leaves a gap. The buffer is compacted only when a new call finds no room at the end. Watches wait
 * for a long time, so they get at most half of the buffer, and reads always have the other half.
 */

import { assert } from "../../assert.ts";
import { copy } from "../../bytes.ts";
import { Columns } from "../../columns.ts";

/** Bytes for each call. Two keys of usual length take a third of it. */
const BYTES_EACH = 96;

export class CallStrings {
	readonly bytes: Uint8Array;
	/** By call: the offset of its first string, which the second string follows. */
	readonly offsets: Uint16Array;
	readonly firstLengths: Uint16Array;
	readonly secondLengths: Uint16Array;
	private readonly reads: number;
	private end = 0;
	/** Bytes in use by all calls. */
	private used = 0;
	private usedByWatches = 0;

	/**
	 * @param reads calls from 1 to this number are reads; the `watches` calls after them are watches
	 * @param stringBytes most bytes of one string
	 */
	constructor(reads: number, watches: number, stringBytes: number) {
		const calls = reads + watches;
		// Half of the room must hold the longest strings of a watch, and the other half those of a read.
		this.bytes = new Uint8Array(Math.max(calls * BYTES_EACH, 4 * stringBytes));
		assert(this.bytes.length <= 0xffff, "an offset of a call's strings does not fit 16 bits");
		const columns = new Columns(calls + 1, 6);
		this.offsets = columns.uint16();
		this.firstLengths = columns.uint16();
		this.secondLengths = columns.uint16();
		columns.end();
		this.reads = reads;
	}

	/**
	 * Copies the strings of a call from `source`.
	 * @returns false if there is no room for them
	 */
	keep(
		call: number,
		source: Uint8Array,
		firstOffset: number,
		firstLength: number,
		secondOffset: number,
		secondLength: number,
	): boolean {
		const { bytes } = this;
		const length = firstLength + secondLength;
		if (this.used + length > bytes.length) return false;
		if (call > this.reads) {
			if (this.usedByWatches + length > bytes.length >> 1) return false;
			this.usedByWatches += length;
		}
		if (this.end + length > bytes.length) this.compact();
		const at = this.end;
		copy(bytes, at, source, firstOffset, firstLength);
		if (secondLength > 0) copy(bytes, at + firstLength, source, secondOffset, secondLength);
		this.offsets[call] = at;
		this.firstLengths[call] = firstLength;
		this.secondLengths[call] = secondLength;
		this.used += length;
		this.end = at + length;
		return true;
	}

	/** Forgets the strings of a call that has ended. It may have none. */
	forget(call: number): void {
		const length = this.firstLengths[call] + this.secondLengths[call];
		this.used -= length;
		if (call > this.reads) this.usedByWatches -= length;
		if (this.used === 0) this.end = 0;
		else if (this.offsets[call] + length === this.end) this.end -= length;
		this.firstLengths[call] = 0;
		this.secondLengths[call] = 0;
	}

	/** Closes the gaps by moving the strings down, in the order of their offsets. */
	private compact(): void {
		const { bytes, firstLengths, offsets, secondLengths } = this;
		let end = 0;
		let from = 0;
		for (;;) {
			let next = 0;
			for (let call = 1; call < offsets.length; call++) {
				if (firstLengths[call] + secondLengths[call] === 0 || offsets[call] < from) continue;
				if (next === 0 || offsets[call] < offsets[next]) next = call;
			}
			if (next === 0) break;
			const length = firstLengths[next] + secondLengths[next];
			from = offsets[next] + length;
			copy(bytes, end, bytes, offsets[next], length);
			offsets[next] = end;
			end += length;
		}
		this.end = end;
	}
}
