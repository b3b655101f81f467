/**
 * One range in which a search has found only tombstones. A queue that is emptied from its front leaves thousands of them
 * until the last level is merged, and each search would pass them all again. It is no part of the state, but the
 * node's own snapshot keeps it, so that a boot does not pass them either.
 */
import { compare, copy } from "../../bytes";

export class Gap {
	/** No key from the first one to before the end is live. Both stand in `bytes`; the end at `end`. */
	readonly bytes: Uint8Array;
	readonly end: number;
	/** 0 while no such range is known. */
	endLength = 0;
	private firstLength = 0;

	constructor(keyBytes: number) {
		this.end = keyBytes;
		this.bytes = new Uint8Array(2 * keyBytes);
	}

	/** @returns true if a search from this key on may begin at the end */
	has(bytes: Uint8Array, key: number, length: number): boolean {
		if (this.endLength === 0 || compare(bytes, key, length, this.bytes, 0, this.firstLength) < 0) return false;
		return compare(bytes, key, length, this.bytes, this.end, this.endLength) <= 0;
	}

	/** Begins another range. Call `endAt` next. @returns false if the key is too long for that */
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

	/** Bytes that `write` needs; 0 while no range is known. */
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

	/** Reads what `write` has left in `source[offset, limit)`. Anything else leaves no range known. */
	read(source: Uint8Array, offset: number, limit: number): void {
		const end = offset + 2 + source[offset];
		const endLength = source[offset + 1];
		this.endLength = 0;
		if (end + endLength > limit || endLength > this.end) return;
		if (this.beginAt(source, offset + 2, source[offset])) this.endAt(source, end, endLength);
	}
}
