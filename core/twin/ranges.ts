/**
 * Ranges of bytes, for the TypeScript twin in core/bytes.ts. Offsets often come from a Float64Array: after their check,
 * `| 0` lets V8 count in integers.
 */

import { copyShort, SHORT_BYTES_MAX } from "./short-copy.ts";

const LOOP_BYTES_MAX = 64;

export function check(bytes: Uint8Array, offset: number, length: number): void {
	if (!(offset >= 0 && length >= 0 && offset + length <= bytes.length)) throw new RangeError("outside the bytes");
}

function checkByte(value: number): void {
	if (!(value >= 0 && value <= 255)) throw new RangeError("not a byte");
}

/** Copies `source[sourceOffset, +length)` to `target[targetOffset, +length)`. The ranges may overlap. */
export function copy(
	target: Uint8Array,
	targetOffset: number,
	source: Uint8Array,
	sourceOffset: number,
	length: number,
): void {
	check(target, targetOffset, length);
	check(source, sourceOffset, length);
	const to = targetOffset | 0;
	const from = sourceOffset | 0;
	const count = length | 0;
	if (count > SHORT_BYTES_MAX) target.set(source.subarray(from, from + count), to);
	else if (count > 0) copyShort(target, to, source, from, count);
}

/**
 * Saves the old bytes of `target[targetOffset, +length)` at `target[kept, +length)`, and then overwrites them with
 * `source[offset, +length)`.
 */
export function exchange(
	target: Uint8Array,
	kept: number,
	targetOffset: number,
	source: Uint8Array,
	offset: number,
	length: number,
): void {
	check(source, offset, length);
	check(target, targetOffset, length);
	copy(target, kept, target, targetOffset, length);
	copy(target, targetOffset, source, offset, length);
}

/** Sets `target[offset, +length)` to `value` (0 to 255). */
export function fill(target: Uint8Array, offset: number, length: number, value: number): void {
	check(target, offset, length);
	checkByte(value);
	if (length > LOOP_BYTES_MAX) target.fill(value, offset, offset + length);
	else for (let i = 0; i < length; i++) target[offset + i] = value;
}

/** @returns -1, 0 or 1: the order of two byte strings, byte by byte; a prefix comes before the longer string */
export function compare(
	a: Uint8Array,
	aOffset: number,
	aLength: number,
	b: Uint8Array,
	bOffset: number,
	bLength: number,
): number {
	check(a, aOffset, aLength);
	check(b, bOffset, bLength);
	const end = (aOffset + Math.min(aLength | 0, bLength | 0)) | 0;
	let i = aOffset | 0;
	let k = bOffset | 0;
	// Most long ranges are equal, and V8 checks both arrays again in each pass of a loop.
	for (; i + 4 <= end; i += 4, k += 4)
		if (((a[i] ^ b[k]) | (a[i + 1] ^ b[k + 1]) | (a[i + 2] ^ b[k + 2]) | (a[i + 3] ^ b[k + 3])) !== 0) break;
	for (; i < end; i++, k++) {
		const difference = a[i] - b[k];
		if (difference !== 0) return difference < 0 ? -1 : 1;
	}
	return aLength === bLength ? 0 : aLength < bLength ? -1 : 1;
}

/** @returns true if each byte of `bytes[offset, +length)` is `value`: the blank check of a flash sector */
export function isFilled(bytes: Uint8Array, offset: number, length: number, value: number): boolean {
	check(bytes, offset, length);
	checkByte(value);
	let i = 0;
	// A view pays for itself on long ranges.
	if (length >= 256 && bytes[offset] === value) {
		const view = new DataView(bytes.buffer, bytes.byteOffset + offset, length);
		const word = Math.imul(value, 0x01010101);
		while (i + 8 <= length && view.getInt32(i, true) === word && view.getInt32(i + 4, true) === word) i += 8;
	}
	for (; i < length; i++) if (bytes[offset + i] !== value) return false;
	return true;
}
