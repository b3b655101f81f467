/*
 * The native twin of core/bytes.ts, which has the documentation. The build for boards replaces that module by this one:
 * esbuild by an alias, Moddable by the module's name in the manifest.
 */
export function copy(target, targetOffset, source, sourceOffset, length) @ "xs_bytes_copy";
export function exchange(target, kept, place, source, offset, length) @ "xs_bytes_exchange";
export function fill(target, offset, length, value) @ "xs_bytes_fill";
export function compare(a, aOffset, aLength, b, bOffset, bLength) @ "xs_bytes_compare";
export function asciiOf(bytes, offset, length) @ "xs_bytes_asciiOf";
export function textFrom(bytes, offset, length) @ "xs_bytes_textFrom";
export function utf8Of(text, allowsHalves) @ "xs_bytes_utf8Of";
export function search(order, count, starts, pairs, key, offset, length) @ "xs_bytes_search";
export function gather(bytes, starts, lengths) @ "xs_bytes_gather";
export function findEntries(bytes, offset, limit, term, longest, starts, to, most, shift) @ "xs_bytes_findEntries";
export function isFilled(bytes, offset, length, value) @ "xs_bytes_isFilled";
export function crc32c(seed, bytes, offset, length) @ "xs_bytes_crc32c";
export function appendCrc32c(seed, target, offset, length) @ "xs_bytes_appendCrc32c";
export function wrapFrame(seed, target, length, heads, offset, headBytes) @ "xs_bytes_wrapFrame";
export function isFrame(seed, bytes, length, heads, offset, headBytes) @ "xs_bytes_isFrame";
export function hash(seed, bytes, offset, length) @ "xs_bytes_hash";
export function probe(bytes, offset, bits, hashed, probes, sets) @ "xs_bytes_probe";
export function writeIntegers(target, offset, limit, values, from, count) @ "xs_bytes_writeIntegers";
export function readIntegers(source, offset, limit, values, to, count) @ "xs_bytes_readIntegers";
export function writeArray(target, offset, limit, values, from, count, strings, length) @ "xs_bytes_writeArray";
export function readArray(source, offset, limit, values, to, count, strings, widths, first) @ "xs_bytes_readArray";
export function findArray(source, offset, limit, column, value) @ "xs_bytes_findArray";
export function readRecord(source, offset, limit, values, places, shapes) @ "xs_bytes_readRecord";

export const CRC32C_RESIDUE = 0x48674bc7;
export const NOT_CANONICAL = -1;
export const OUT_OF_RANGE = -2;
export const UNKNOWN_KIND = -3;
export const NO_ROOM = -1;
export const SHAPE_BYTES = 16;
