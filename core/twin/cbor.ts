/**
 * Deterministic CBOR (RFC 8949 §4.2.1), for the TypeScript twin in core/bytes.ts. Boards have `platform/native/cbor.h`
 * instead.
 */

/** Major types of CBOR (RFC 8949 §3.1), in the upper three bits of the first byte. */
export const UNSIGNED_INTEGER = 0x00;
export const BYTE_STRING = 0x40;
export const ARRAY = 0x80;

/** Returned by readers instead of an offset: the bytes are not deterministic CBOR of the expected shape. */
export const NOT_CANONICAL = -1;
/** Returned by readers: well-formed, but an integer is larger than its field. */
export const OUT_OF_RANGE = -2;
/** Returned by writers instead of an offset: the output does not fit. */
export const NO_ROOM = -1;

/**
 * Writes a head of type `major` with `value`.
 * @returns the offset after it, or NO_ROOM
 */
export function putHead(target: Uint8Array, offset: number, limit: number, major: number, value: number): number {
	const size = value < 24 ? 0 : value < 0x100 ? 1 : value < 0x10000 ? 2 : value < 0x100000000 ? 4 : 8;
	if (offset + 1 + size > limit) return NO_ROOM;
	if (size === 0) {
		target[offset] = major + value;
		return offset + 1;
	}
	target[offset] = major + (size === 1 ? 24 : size === 2 ? 25 : size === 4 ? 26 : 27);
	for (let k = 0; k < size; k++) target[offset + size - k] = (k < 4 ? value : value / 0x100000000) >>> (8 * (k & 3));
	return offset + 1 + size;
}

/** @returns bytes of the head at `offset` if its type is `major` and it ends before `limit`, else NOT_CANONICAL */
export function headBytes(source: Uint8Array, offset: number, limit: number, major: number): number {
	if (offset >= limit) return NOT_CANONICAL;
	const low = source[offset] - major;
	if (low < 0 || low > 27) return NOT_CANONICAL;
	const bytes = low < 24 ? 1 : 1 + (1 << (low - 24));
	return offset + bytes > limit ? NOT_CANONICAL : bytes;
}

function wordAt(source: Uint8Array, offset: number): number {
	return ((source[offset] << 24) | (source[offset + 1] << 16) | (source[offset + 2] << 8) | source[offset + 3]) >>> 0;
}

function atLeast(value: number, least: number): number {
	return value < least ? NOT_CANONICAL : value;
}

/** @returns the value of a head of `bytes` bytes, rounded above 2^53; NOT_CANONICAL if a shorter head would hold it */
export function headValue(source: Uint8Array, offset: number, bytes: number): number {
	if (bytes === 1) return source[offset] & 31;
	if (bytes === 2) return atLeast(source[offset + 1], 24);
	if (bytes === 3) return atLeast((source[offset + 1] << 8) | source[offset + 2], 0x100);
	const word = wordAt(source, offset + 1);
	return bytes === 5 ? atLeast(word, 0x10000) : atLeast(word * 0x100000000 + wordAt(source, offset + 5), 0x100000000);
}

/** @returns true if an unsigned `value` fits into `bits` bits, 1 to 48 */
function fits(value: number, bits: number): boolean {
	return bits <= 30 ? value < 1 << bits : value / 0x40000000 < 1 << (bits - 30);
}

/**
 * Reads an array of `count` integers and `strings` byte strings, as `readArray` of core/bytes.ts.
 * @param stringsIndex index in `values` of the strings' offsets and lengths
 */
export function getArray(
	source: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	to: number,
	stringsIndex: number,
	count: number,
	strings: number,
	widths: Uint8Array,
	first: number,
): number {
	if (offset >= limit || source[offset] !== ARRAY + count + strings) return NOT_CANONICAL;
	let at = offset + 1;
	let inRange = true;
	for (let k = 0; k < count; k++) {
		if (at >= limit) return NOT_CANONICAL;
		let value = source[at];
		// Most integers are below 24, and so take a single byte.
		if (value < 24) at++;
		else {
			const bytes = headBytes(source, at, limit, UNSIGNED_INTEGER);
			value = bytes < 0 ? NOT_CANONICAL : headValue(source, at, bytes);
			if (value < 0) return NOT_CANONICAL;
			at += bytes;
		}
		if (!fits(value, widths[first + k])) inRange = false;
		values.setFloat64((to + k) * 8, value, true);
	}
	for (let k = 0; k < strings; k++) {
		const bytes = headBytes(source, at, limit, BYTE_STRING);
		const length = bytes < 0 ? NOT_CANONICAL : headValue(source, at, bytes);
		if (length < 0 || length > limit - at - bytes) return NOT_CANONICAL;
		values.setFloat64((stringsIndex + 2 * k) * 8, at + bytes, true);
		values.setFloat64((stringsIndex + 2 * k + 1) * 8, length, true);
		at += bytes + length;
	}
	return inRange ? at : OUT_OF_RANGE;
}

/**
 * Skips an array of integers and byte strings.
 * @returns the offset after it; a negative number if it is not such an array, or has `value` at the index `column`
 */
export function passArray(source: Uint8Array, offset: number, limit: number, column: number, value: number): number {
	if (headBytes(source, offset, limit, ARRAY) !== 1) return NOT_CANONICAL;
	let at = offset + 1;
	for (let k = 0; k < source[offset] - ARRAY; k++) {
		const isString = at < limit && source[at] >= BYTE_STRING;
		const bytes = headBytes(source, at, limit, isString ? BYTE_STRING : UNSIGNED_INTEGER);
		const found = bytes < 0 ? NOT_CANONICAL : headValue(source, at, bytes);
		at += isString ? bytes + found : bytes;
		if (found < 0 || at > limit || (k === column && found === value && !isString)) return NOT_CANONICAL;
	}
	return at;
}
