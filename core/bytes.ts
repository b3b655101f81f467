/**
 * Bulk operations on byte arrays. They exist twice, as "twins" that behave the same. This file is the TypeScript twin.
 * A board's build replaces it with the C twin, `platform/native/bytes`, because an interpreter needs some 500
 * instructions for every byte that it touches. The same tests run on both twins, on V8 and on XS.
 *
 * Offsets and lengths are in bytes and must lie inside the arrays. A violation is the caller's mistake and throws
 * RangeError in both twins. The C twin allocates nothing but a string or buffer that it returns.
 */

import {
	ARRAY,
	BYTE_STRING,
	getArray,
	headBytes,
	headValue,
	NO_ROOM,
	NOT_CANONICAL,
	passArray,
	putHead,
	UNSIGNED_INTEGER,
} from "./twin/cbor.ts";

export { NO_ROOM, NOT_CANONICAL, OUT_OF_RANGE } from "./twin/cbor.ts";

import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, entryLength, entryTerm } from "./entry.ts";
import { crcUpdate } from "./twin/crc32c.ts";
import { check, compare, copy } from "./twin/ranges.ts";

export { compare, copy, exchange, fill, isFilled } from "./twin/ranges.ts";
export { textFrom, utf8Of } from "./twin/utf8.ts";

/** @returns the bytes as a string if all are from 1 to 127, which every engine stores as they are; else undefined */
export function asciiOf(bytes: Uint8Array, offset: number, length: number): string | undefined {
	check(bytes, offset, length);
	let text = "";
	for (let at = offset; at < offset + length; at++) {
		if (bytes[at] === 0 || bytes[at] > 0x7f) return undefined;
		text += String.fromCharCode(bytes[at]);
	}
	return text;
}

/**
 * Finds a key by binary search among numbered key-value pairs. Each pair begins with its key, as a CBOR byte string of
 * at most 255 bytes.
 * @param order the numbers of the pairs, sorted by key: little-endian integers of 16 bits
 * @param count how many elements of `order` are in use
 * @param starts the offset of each pair in `pairs`, by the pair's number: as many integers as `order` has, of 16 or of
 * 32 bits
 * @returns the key's index in `order`; if the key is missing, -1 minus the index at which it would be inserted
 */
export function search(
	order: DataView,
	count: number,
	starts: DataView,
	pairs: Uint8Array,
	key: Uint8Array,
	offset: number,
	length: number,
): number {
	check(key, offset, length);
	const isWide = starts.byteLength > order.byteLength;
	let low = 0;
	let high = count;
	while (low < high) {
		const middle = (low + high) >>> 1;
		const number = order.getUint16(2 * middle, true);
		const start = isWide ? starts.getUint32(4 * number, true) : starts.getUint16(2 * number, true);
		const isShort = pairs[start] < BYTE_STRING + 24;
		const at = start + (isShort ? 1 : 2);
		const found = compare(pairs, at, isShort ? pairs[start] - BYTE_STRING : pairs[at - 1], key, offset, length);
		if (found === 0) return middle;
		if (found < 0) low = middle + 1;
		else high = middle;
	}
	return -1 - low;
}

/**
 * Compacts `bytes`: moves the pieces that are in use to the start of the array, without gaps and in the order of their
 * offsets.
 * @param starts the offset of each piece, which this function updates: little-endian integers of 16 bits, or of 32 bits
 * if the view is twice as long as `lengths`
 * @param lengths the length of each piece, in 16 bits; a piece of length 0 is unused, and its start does not change
 * @returns the offset after the last piece
 */
export function gather(bytes: Uint8Array, starts: DataView, lengths: DataView): number {
	const isWide = starts.byteLength > lengths.byteLength;
	const pieces: { piece: number; start: number; length: number }[] = [];
	for (let piece = 0; piece < lengths.byteLength >> 1; piece++) {
		const start = isWide ? starts.getUint32(4 * piece, true) : starts.getUint16(2 * piece, true);
		const length = lengths.getUint16(2 * piece, true);
		if (length > 0) pieces.push({ piece, start, length });
	}
	pieces.sort((one, other) => one.start - other.start);
	let end = 0;
	for (const { length, piece, start } of pieces) {
		copy(bytes, end, bytes, start, length);
		if (isWide) starts.setUint32(4 * piece, end, true);
		else starts.setUint16(2 * piece, end, true);
		end += length;
	}
	return end;
}

/**
 * Finds the offsets of consecutive log entries (core/entry.ts) that are no-ops or commands of one term. It stops at any
 * other entry, at an entry whose payload is longer than `longest`, and at an entry that reaches beyond `limit`.
 * @param limit the offset in `bytes` that must not be passed, below 65,536
 * @param starts receives the offset of each entry plus `shift`: little-endian integers of 16 bits, from index `to` on
 * @param most the maximum number of entries to find
 * @returns 65,536 times the number of entries, plus the offset after the last entry; 0 if there is none
 */
export function findEntries(
	bytes: Uint8Array,
	offset: number,
	limit: number,
	term: number,
	longest: number,
	starts: DataView,
	to: number,
	most: number,
	shift: number,
): number {
	check(bytes, offset, limit - offset);
	if (!(limit < 0x10000 && to >= 0 && most >= 0 && to + most <= starts.byteLength >> 1))
		throw new RangeError("outside the starts");
	let at = offset;
	let count = 0;
	while (count < most && at + ENTRY_HEADER_BYTES <= limit) {
		const length = entryLength(bytes, at);
		const end = at + ENTRY_HEADER_BYTES + length;
		if (bytes[at] > ENTRY_COMMAND || entryTerm(bytes, at) !== term || length > longest || end > limit) break;
		starts.setUint16(2 * (to + count), at + shift, true);
		count++;
		at = end;
	}
	return count === 0 ? 0 : count * 0x10000 + at;
}

/**
 * Computes the CRC-32C (Castagnoli, reflected polynomial 0x82f63b78; RFC 3720 appendix B.4), in pieces if needed:
 * `crc32c(crc32c(0, a), b)` is the CRC of `a` followed by `b`.
 * @param seed the CRC of the bytes before, 0 at the start
 * @returns an unsigned 32-bit number
 */
export function crc32c(seed: number, bytes: Uint8Array, offset: number, length: number): number {
	check(bytes, offset, length);
	return ~crcUpdate(~seed, bytes, offset | 0, length | 0) >>> 0;
}

/**
 * Writes the CRC-32C of `target[offset, +length)` after it, in 4 bytes, least significant
 * first as RFC 3720 sends it. The CRC over both together, with the same seed, is CRC32C_RESIDUE.
 */
export function appendCrc32c(seed: number, target: Uint8Array, offset: number, length: number): void {
	check(target, offset, length + 4);
	const crc = crc32c(seed, target, offset, length);
	for (let k = 0; k < 4; k++) target[offset + length + k] = crc >>> (8 * k);
}

/** The result of `crc32c` for any bytes followed by their CRC. Damage that the CRC detects gives another result. */
export const CRC32C_RESIDUE = 0x48674bc7;

/**
 * Turns `target[0, length)` into a frame: copies the header from `heads[offset, +headBytes)` to its start, and appends
 * the CRC.
 */
export function wrapFrame(
	seed: number,
	target: Uint8Array,
	length: number,
	heads: Uint8Array,
	offset: number,
	headBytes: number,
): void {
	copy(target, 0, heads, offset, headBytes);
	appendCrc32c(seed, target, 0, length);
}

/** @returns true if `bytes[0, length)`, CRC included, is a frame that `wrapFrame` has made with this seed and header */
export function isFrame(
	seed: number,
	bytes: Uint8Array,
	length: number,
	heads: Uint8Array,
	offset: number,
	headBytes: number,
): boolean {
	check(bytes, 0, length);
	return (
		compare(bytes, 0, headBytes, heads, offset, headBytes) === 0 && crc32c(seed, bytes, 0, length) === CRC32C_RESIDUE
	);
}

/** Returned by `readRecord`: the table of shapes has no row for the record's kind. */
export const UNKNOWN_KIND = -3;
function checkValues(values: DataView, from: number, count: number): void {
	if (!(from >= 0 && count >= 0)) throw new RangeError("outside the values");
	// Reading the last byte throws RangeError if it lies beyond the view. On V8 that is cheaper than `byteLength`.
	if (from + count > 0) values.getUint8(8 * (from + count) - 1);
}

/**
 * Writes `count` unsigned integers one after the other in deterministic CBOR (RFC 8949 §4.2.1: shortest form).
 * They come from `values`, a little-endian row of 64-bit floats.
 * @param values each an integer from 0 to 2^53-1; anything else throws RangeError
 * @param from index of the first value (not a byte offset)
 * @param limit the offset in `target` that must not be passed
 * @returns the offset after the last byte, or NO_ROOM if they do not fit before `limit`
 */
export function writeIntegers(
	target: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	from: number,
	count: number,
): number {
	check(target, offset, limit - offset);
	checkValues(values, from, count);
	let at = offset;
	for (let i = from; i < from + count; i++) {
		const value = values.getFloat64(i * 8, true);
		if (!Number.isSafeInteger(value) || value < 0) throw new RangeError("not an unsigned integer");
		if (at !== NO_ROOM) at = putHead(target, at, limit, UNSIGNED_INTEGER, value);
	}
	return at;
}

/**
 * Reads `count` unsigned CBOR integers in their shortest form into `values` from index `to`.
 * @param limit the offset in `source` that must not be passed
 * @returns the offset after the last integer, or NOT_CANONICAL if one is missing, is not an unsigned integer,
 * is not in its shortest form or is above 2^53-1; `values` may then be partly written
 */
export function readIntegers(
	source: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	to: number,
	count: number,
): number {
	check(source, offset, limit - offset);
	checkValues(values, to, count);
	let at = offset;
	for (let i = to; i < to + count; i++) {
		const bytes = headBytes(source, at, limit, UNSIGNED_INTEGER);
		if (bytes < 0) return NOT_CANONICAL;
		const value = headValue(source, at, bytes);
		if (value < 0 || value > Number.MAX_SAFE_INTEGER) return NOT_CANONICAL;
		values.setFloat64(i * 8, value, true);
		at += bytes;
	}
	return at;
}

/**
 * Writes the start of one array of `count` unsigned integers, as `writeIntegers` does, and `strings` byte strings. It
 * stops after the head of the first string, whose `length` bytes the caller writes at the returned offset. All heads
 * are definite and in their shortest form.
 * @param count `count + strings` must be less than 24
 * @param length of the first string; ignored if there is none
 * @returns the offset after the written bytes, or NO_ROOM if they and the string do not fit
 */
export function writeArray(
	target: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	from: number,
	count: number,
	strings: number,
	length: number,
): number {
	check(target, offset, limit - offset);
	checkValues(values, from, count);
	if (!(strings >= 0 && count + strings < 24 && length >= 0 && length < 0x100000000))
		throw new RangeError("no array of this shape");
	const head = putHead(target, offset, limit, ARRAY, count + strings);
	const integers = writeIntegers(target, head === NO_ROOM ? limit : head, limit, values, from, count);
	if (head === NO_ROOM || integers === NO_ROOM) return NO_ROOM;
	if (strings === 0) return integers;
	const at = putHead(target, integers, limit, BYTE_STRING, length);
	return at === NO_ROOM || at + length > limit ? NO_ROOM : at;
}

/** Throws unless `widths[first, +count)` are valid widths, and a head of one byte can count the array's elements. */
function checkShape(widths: Uint8Array, first: number, count: number, strings: number): void {
	check(widths, first, count);
	if (!(strings >= 0 && count + strings < 24)) throw new RangeError("no array of this shape");
	for (let k = 0; k < count; k++)
		if (widths[first + k] < 1 || widths[first + k] > 48) throw new RangeError("no width of an integer");
}

/**
 * Reads one array of exactly `count` unsigned integers and `strings` byte strings, in deterministic
 * CBOR. The integers go to `values` from index `to`. After them come, for each string, the offset of
 * its first byte in `source` and its length.
 * @param widths bits of each integer's field, 1 to 48, from index `first`: 16 admits 0 to 65535
 * @returns the offset after the array, or NOT_CANONICAL or OUT_OF_RANGE; with these two, `values`
 * may be partly written
 */
export function readArray(
	source: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	to: number,
	count: number,
	strings: number,
	widths: Uint8Array,
	first: number,
): number {
	check(source, offset, limit - offset);
	checkShape(widths, first, count, strings);
	checkValues(values, to, count + 2 * strings);
	return getArray(source, offset, limit, values, to, to + count, count, strings, widths, first);
}

/**
 * Searches consecutive arrays of unsigned integers and byte strings, in deterministic CBOR, for the integer `value` at
 * the index `column`.
 * @returns the offset of the first array that matches, or of the first item that is not such an array; else `limit`
 */
export function findArray(source: Uint8Array, offset: number, limit: number, column: number, value: number): number {
	check(source, offset, limit - offset);
	if (!Number.isSafeInteger(value) || value < 0) throw new RangeError("not an unsigned integer");
	let at = offset;
	for (let end = at; end >= 0; end = passArray(source, at, limit, column, value)) at = end;
	return at;
}

/** Bytes of a row of `readRecord`'s table. */
export const SHAPE_BYTES = 16;

/**
 * Reads the one array that fills `source[offset, limit)`, in deterministic CBOR. Its first integer is its kind, below
 * 24, and decides its shape. One call does all the work of a decoder, because on an interpreter every table lookup
 * costs as much as reading some twenty integers here.
 * @param values receives the integers from index 0, and from index `stringsIndex` the offset and length of each string
 * @param shapes SHAPE_BYTES for each kind: the number of integers including the kind, the number of byte strings, then
 * the bits of each integer's field as `readArray` takes them; 0 integers: the kind does not exist
 * @returns the kind, or NOT_CANONICAL, OUT_OF_RANGE or UNKNOWN_KIND; then `values` may be partly written
 */
export function readRecord(
	source: Uint8Array,
	offset: number,
	limit: number,
	values: DataView,
	stringsIndex: number,
	shapes: Uint8Array,
): number {
	check(source, offset, limit - offset);
	checkValues(values, stringsIndex, 0);
	if (limit - offset < 2 || source[offset] >>> 5 !== ARRAY >>> 5) return NOT_CANONICAL;
	const kind = source[offset + 1];
	const shape = kind * SHAPE_BYTES;
	if (kind >= 24 || shape + SHAPE_BYTES > shapes.length || shapes[shape] === 0) return UNKNOWN_KIND;
	const count = shapes[shape];
	const strings = shapes[shape + 1];
	if (count > SHAPE_BYTES - 2 || count > stringsIndex) throw new RangeError("no array of this shape");
	checkShape(shapes, shape + 2, count, strings);
	checkValues(values, stringsIndex, 2 * strings);
	const end = getArray(source, offset | 0, limit | 0, values, 0, stringsIndex, count, strings, shapes, shape + 2);
	return end < 0 ? end : end === limit ? kind : NOT_CANONICAL;
}

/**
 * Computes a hash of 32 bits for tables and for the store's state hash. It does not protect against forgery.
 * It is FNV-1a over the seed's two halves and the bytes, then the last mix of MurmurHash3 (fmix32), so
 * that every bit of the seed and of the bytes affects every bit of the hash. All products are
 * modulo 2^32. The native twin computes the same:
 *
 *   h = 0x811c9dc5; h = (h ^ seedLow) * 0x01000193; h = (h ^ seedHigh) * 0x01000193
 *   each byte:  h = (h ^ byte) * 0x01000193
 *   h ^= h >> 16; h *= 0x85ebca6b; h ^= h >> 13; h *= 0xc2b2ae35; h ^= h >> 16
 *
 * @param seed an integer from 0 to 2^53-1: its low 32 bits are mixed in first, then the rest
 * @returns an unsigned 32-bit number; for example 0x18b6b1bd for seed 0 and no bytes, 0x51e78b59 for seed 2^32+1
 * and "abc"
 */
export function hash(seed: number, bytes: Uint8Array, offset: number, length: number): number {
	check(bytes, offset, length);
	if (!Number.isSafeInteger(seed) || seed < 0) throw new RangeError("not an unsigned integer");
	let h = Math.imul(0x811c9dc5 ^ (seed % 0x100000000), 0x01000193);
	h = Math.imul(h ^ Math.floor(seed / 0x100000000), 0x01000193);
	const end = offset + length;
	for (let i = offset; i < end; i++) h = Math.imul(h ^ bytes[i], 0x01000193);
	h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
	h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
	return (h ^ (h >>> 16)) >>> 0;
}

/**
 * Tests or sets the bits of a key in a Bloom filter. The bit numbers are derived from the key's hash by Marsaglia's
 * xorshift.
 * @param bits size of the filter that begins at `bytes[offset]`, from 1 to 32,768
 * @param hashed the key's hash, from 0 to 2^31-1
 * @param probes how many bits a key has
 * @param sets true to set the bits, false to test them
 * @returns true if all of the key's bits are set
 */
export function probe(
	bytes: Uint8Array,
	offset: number,
	bits: number,
	hashed: number,
	probes: number,
	sets: boolean,
): boolean {
	if (!(bits >= 1 && bits <= 0x8000 && hashed >= 0 && hashed <= 0x7fffffff)) throw new RangeError("no such filter");
	check(bytes, offset, (bits + 7) >> 3);
	let mixed = hashed;
	for (let left = probes; left > 0; left--) {
		mixed ^= mixed << 13;
		mixed ^= mixed >>> 17;
		mixed ^= mixed << 5;
		const bit = ((mixed & 0xffff) * bits) >> 16;
		const at = offset + (bit >> 3);
		if (sets) bytes[at] |= 1 << (bit & 7);
		else if ((bytes[at] & (1 << (bit & 7))) === 0) return false;
	}
	return true;
}
