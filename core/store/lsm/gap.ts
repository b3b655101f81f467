/**
 * Remembers one range of keys, the gap, in which a search has found only tombstones, so that later searches can skip
 * it. For example, a queue that is emptied from its front leaves thousands of tombstones until the last LSM level is
 * merged, and each search would read them all again.
 *
 * The gap is not part of the replicated state. The node still saves it in its own snapshot, so that a boot can skip the
 * tombstones too.
 */
import { compare, copy } from "../../bytes.ts";

export class Gap {
	/** Holds the gap's first key at offset 0 and its end key at offset `end`. The end key is not part of the gap. */
	readonly bytes: Uint8Array;
	readonly end: number;
	/** Length of the end key; 0 while no gap is known. */
	endLength = 0;
	private firstLength = 0;

	constructor(keyBytes: number) {
		this.end = keyBytes;
		this.bytes = new Uint8Array(2 * keyBytes);
	}

	/** @returns true if a search that starts at this key may start at the gap's end key instead */
	has(bytes: Uint8Array, key: number, length: number): boolean {
		if (this.endLength === 0 || compare(bytes, key, length, this.bytes, 0, this.firstLength) < 0) return false;
		return compare(bytes, key, length, this.bytes, this.end, this.endLength) <= 0;
	}

	/**
	 * Sets the first key of a new gap. Call `endAt` next.
	 * @returns false if the key is too long to be stored
	 */
	beginAt(bytes: Uint8Array, key: number, length: number): boolean {
		if (length > this.end) return false;
		copy(this.bytes, 0, bytes, key, length);
		this.firstLength = length;
		return true;
	}

	endAt(bytes: Uint8Array, key: number, length: number): void {
		copy(this.bytes, this.end, bytes, key, length);
		this.endLength = length;
	}

	/** Bytes that `write` needs; 0 while no gap is known. */
	get storedBytes(): number {
		return this.endLength === 0 ? 0 : 2 + this.firstLength + this.endLength;
	}

	/** Writes the lengths of both keys, and then the keys. */
	write(target: Uint8Array, offset: number): void {
		const { bytes, end, endLength, firstLength } = this;
		target[offset] = firstLength;
		target[offset + 1] = endLength;
		copy(target, offset + 2, bytes, 0, firstLength);
		copy(target, offset + 2 + firstLength, bytes, end, endLength);
	}

	/**
	 * Reads what `write` has stored in `source[offset, limit)`. If the bytes are anything else, no gap is known
	 * afterwards.
	 */
	read(source: Uint8Array, offset: number, limit: number): void {
		const end = offset + 2 + source[offset];
		const endLength = source[offset + 1];
		this.endLength = 0;
		if (end + endLength > limit || endLength > this.end) return;
		if (this.beginAt(source, offset + 2, source[offset])) this.endAt(source, end, endLength);
	}
}
