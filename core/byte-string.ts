/** The header of a byte string in CBOR (RFC 8949 §3, major type 2). */
import { assert } from "./assert.ts";

/** @returns bytes of the shortest header for a byte string of `length` bytes, at most 65,535 */
export function stringHeaderBytes(length: number): number {
	return length < 24 ? 1 : length < 0x100 ? 2 : 3;
}

/**
 * Writes the shortest header (major type 2) for a byte string of at most 65,535 bytes.
 * @returns the offset after the header, where the string belongs, or -1 if header and string do not fit before `limit`
 */
export function writeStringHeader(target: Uint8Array, offset: number, limit: number, length: number): number {
	assert(length >= 0 && length < 0x10000, "a byte string is too long");
	const start = offset + stringHeaderBytes(length);
	if (start + length > limit) return -1;
	if (length < 24) target[offset] = 0x40 + length;
	else if (length < 0x100) {
		target[offset] = 0x58;
		target[offset + 1] = length;
	} else {
		target[offset] = 0x59;
		target[offset + 1] = Math.floor(length / 0x100);
		target[offset + 2] = length % 0x100;
	}
	return start;
}
