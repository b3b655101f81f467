/**
 * The keys that a read, deletion or comparison applies to, given as a first key and an end. As in etcd, an empty end
 * means only the first key, and an end of one zero byte means all keys from the first key on. Any other end is an
 * exclusive upper bound.
 */
import { compare, copy } from "../bytes.ts";
import { isUserKey, mayReachUsers } from "../user-keys.ts";
import { type Keys, NONE } from "./keys.ts";

/** In `endLength`: the range ends after the last key. */
const OPEN = -1;

export class Range {
	/** Holds the first key at `[offset, +length)`. */
	bytes: Uint8Array;
	offset = 0;
	length = 0;
	/** Holds the end at `[endOffset, +endLength)`. */
	endBytes: Uint8Array;
	endOffset = 0;
	endLength = 0;
	/** True if the records of users are not in the range. */
	hidesUsers = false;

	/** @param bytes any array; until `set` is called, the range begins before all keys */
	constructor(bytes: Uint8Array) {
		this.bytes = bytes;
		this.endBytes = bytes;
	}

	/** Sets the first key and the end, which are both in `bytes`. */
	set(bytes: Uint8Array, offset: number, length: number, endOffset: number, endLength: number): void {
		this.bytes = bytes;
		this.offset = offset;
		this.length = length;
		this.endBytes = bytes;
		this.endOffset = endOffset;
		this.endLength = endLength;
		this.hidesUsers = false;
	}

	/** Takes the records of users out of the range, until the next `set`. */
	hideUsers(): void {
		this.hidesUsers = mayReachUsers(this.bytes, this.offset, this.length);
	}

	/** @returns true if the key in a slot is a user's record that this range hides */
	hides(keys: Keys, slot: number): boolean {
		return this.hidesUsers && isUserKey(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
	}

	/** Makes the range end after the last key. */
	setOpen(): void {
		this.endLength = OPEN;
	}

	private get isOpen(): boolean {
		return this.endLength === OPEN || (this.endLength === 1 && this.endBytes[this.endOffset] === 0);
	}

	/** @returns the index of the range's first key in `Keys.sorted`, which also lists deleted keys */
	start(keys: Keys): number {
		return keys.seek(this.bytes, this.offset, this.length);
	}

	/**
	 * Finds the index in `Keys.sorted` after the range's last key.
	 * @param start the result of `start`
	 */
	end(keys: Keys, start: number): number {
		const { endBytes, endLength, endOffset } = this;
		if (endLength === 0) return keys.find(this.bytes, this.offset, this.length) === NONE ? start : start + 1;
		if (this.isOpen) return keys.size;
		return Math.max(start, keys.seek(endBytes, endOffset, endLength));
	}

	/** @returns true if the key of a slot, live or deleted, is in the range */
	has(keys: Keys, slot: number): boolean {
		const { endBytes, endLength, endOffset } = this;
		if (this.hidesUsers && this.hides(keys, slot)) return false;
		const key = keys.keyOffset(slot);
		const length = keys.keyLength(slot);
		const order = compare(keys.bytes, key, length, this.bytes, this.offset, this.length);
		if (order <= 0 || endLength === 0) return order === 0;
		if (this.isOpen) return true;
		return compare(keys.bytes, key, length, endBytes, endOffset, endLength) < 0;
	}

	/** @returns true if a key is in the range, given that it is not below the range's first key */
	reaches(bytes: Uint8Array, key: number, length: number): boolean {
		if (this.endLength === 0) return compare(bytes, key, length, this.bytes, this.offset, this.length) === 0;
		return this.isOpen || compare(bytes, key, length, this.endBytes, this.endOffset, this.endLength) < 0;
	}

	/** @returns true if no key can be in the range, because its end is not after its first key */
	get isEmpty(): boolean {
		const { endBytes, endLength, endOffset } = this;
		if (endLength === 0) return this.length === 0;
		if (this.isOpen) return false;
		return compare(endBytes, endOffset, endLength, this.bytes, this.offset, this.length) <= 0;
	}
}

/**
 * Creates a range of all keys.
 * @param bytes any array
 */
export function everyKey(bytes: Uint8Array): Range {
	const range = new Range(bytes);
	range.setOpen();
	return range;
}

/** The key at which a paused scan of a range resumes in a later turn. The keys before it must not change meanwhile. */
export class Bookmark {
	/** True while a scan is paused. */
	isSet = false;
	private readonly key: Uint8Array;
	private length = 0;

	constructor(keyBytes: number) {
		this.key = new Uint8Array(keyBytes);
	}

	set(bytes: Uint8Array, offset: number, length: number): void {
		copy(this.key, 0, bytes, offset, length);
		this.length = length;
		this.isSet = true;
	}

	/** Sets the bookmark to the lowest key above a key, which is one byte longer. */
	setAfter(bytes: Uint8Array, offset: number, length: number): void {
		this.set(bytes, offset, length);
		this.key[this.length++] = 0;
	}

	/** If the bookmark is set, moves the start of the range to its key and clears the bookmark. */
	resume(range: Range): void {
		if (!this.isSet) return;
		// Mark: a pass over a range goes on in a later turn
		this.isSet = false;
		range.bytes = this.key;
		range.offset = 0;
		range.length = this.length;
	}
}
