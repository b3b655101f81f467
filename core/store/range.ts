/**
 * The keys that a read, deletion or comparison is about. As in etcd, an empty end means the one key, and a single zero
 * byte means all keys from that one on. Any other end is the key before which the range ends.
 */
import { compare, copy } from "../bytes";
import { isUserKey, mayReachUsers } from "../user-keys";
import { type Keys, NONE } from "./keys";

/** In `endLength`: the range ends after the last key. */
const OPEN = -1;

export class Range {
	/** The first key is `bytes[offset, +length)`; the end is `endBytes[endOffset, +endLength)`. */
	bytes: Uint8Array;
	offset = 0;
	length = 0;
	endBytes: Uint8Array;
	endOffset = 0;
	endLength = 0;
	/** True if the records of users are not in the range. */
	hidesUsers = false;

	/** @param bytes any bytes: until `set`, the range begins before all keys */
	constructor(bytes: Uint8Array) {
		this.bytes = bytes;
		this.endBytes = bytes;
	}

	/** Sets key and end, which are in the same bytes. */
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

	/** @returns true if the key of a slot is left out */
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

	/** @returns the place of the first key in `Keys.sorted`, which also has deleted keys */
	start(keys: Keys): number {
		return keys.seek(this.bytes, this.offset, this.length);
	}

	/** @returns the place after the last key. @param start what `start` returned */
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

	/** @returns true if a key that is not below the first one is in the range */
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

/** @returns a range of all keys. @param bytes any bytes */
export function everyKey(bytes: Uint8Array): Range {
	const range = new Range(bytes);
	range.setOpen();
	return range;
}

/** The key with which a pass over a range goes on in a later turn. The keys before it must not change meanwhile. */
export class Bookmark {
	/** True from the pause of a pass until it goes on. */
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

	/** Lets a range begin with the key, if one is set. */
	resume(range: Range): void {
		if (!this.isSet) return;
		// Mark: a pass over a range goes on in a later turn
		this.isSet = false;
		range.bytes = this.key;
		range.offset = 0;
		range.length = this.length;
	}
}
