/**
 * One range in which a search has found only tombstones. A queue that is emptied from its front leaves thousands of them
 * until the last level is merged, and each search would pass them all again. It is no part of the state.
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
}
