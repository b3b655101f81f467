/**
 * A set of keys in one buffer, each preceded by its length. In XS, an array of strings would take three times the
 * memory.
 */
import { compare, copy } from "../../core/bytes.ts";

export class KeySet {
	private bytes = new Uint8Array(0);

	/** @returns the offset of the key's length byte in `bytes`, or -1 if the set does not have the key */
	private find(key: Uint8Array): number {
		const { bytes } = this;
		const last = key[key.length - 1];
		for (let at = 0, end = bytes.length; at < end; at += 1 + bytes[at])
			if (bytes[at + bytes[at]] === last && compare(bytes, at + 1, bytes[at], key, 0, key.length) === 0) return at;
		return -1;
	}

	has(key: Uint8Array): boolean {
		return this.find(key) >= 0;
	}

	add(key: Uint8Array): void {
		if (this.find(key) < 0) this.append(key, this.bytes.length, 0);
	}

	/**
	 * Adds a key, which must not be in the set yet.
	 * @param end the offset after the last key
	 * @param spare extra bytes to allocate if the buffer must grow, so that a series of appends does not copy the buffer
	 * each time. `reallocate` frees them
	 * @returns the offset after the added key
	 */
	append(key: Uint8Array, end: number, spare: number): number {
		const next = end + 1 + key.length;
		if (next > this.bytes.length) this.reallocate(next + spare);
		this.bytes[end] = key.length;
		copy(this.bytes, end + 1, key, 0, key.length);
		return next;
	}

	reallocate(length: number): void {
		const { bytes } = this;
		this.bytes = new Uint8Array(length);
		copy(this.bytes, 0, bytes, 0, Math.min(bytes.length, length));
	}

	/** @returns false if the set did not have the key */
	delete(key: Uint8Array): boolean {
		const { bytes } = this;
		const at = this.find(key);
		if (at < 0) return false;
		const length = bytes.length - 1 - key.length;
		copy(bytes, at, bytes, at + 1 + key.length, length - at);
		this.reallocate(length);
		return true;
	}

	/** Calls `visit` for each key that the set has now. `visit` may delete the key that it is given. */
	forEach(visit: (key: Uint8Array) => void): void {
		const bytes = this.bytes.slice();
		for (let at = 0; at < bytes.length; at += 1 + bytes[at]) visit(bytes.subarray(at + 1, at + 1 + bytes[at]));
	}
}
