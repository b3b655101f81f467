/**
 * The format of a record of the log: a header, entries of one term, and a trailer that is programmed after the rest.
 * Numbers are little-endian.
 *
 *   0       1      2       4             10       12     16         20         24         28
 *   | magic | type | count | first index | length | term | reserved | data CRC | previous | header CRC |
 *     u8      u8     u16     u48           u16      u32    0          u32        u32        u32
 *   | entries: `length` bytes, filled up to a program unit with 0xff |
 *   0       1      2       3       4                     8      12
 *   | magic | type | count | units | last index, low u32 | term | CRC |
 *     u8      u8     u8      u8      u32                   u32    u32
 *
 * The CRCs of header and trailer are seeded with the node's identity, the sector's sequence number and the offset in
 * the sector, so stale and misdirected bytes fail the check. Each covers the bytes before it in its header or trailer.
 *
 * Header and trailer both identify the record's entries by their indexes and their term. So if the header, the trailer
 * or the entries are corrupt, the node still knows which entries it has lost. `units` counts the program units of the
 * entries, so the trailer also shows where its record begins.
 *
 * The CRC of a record's trailer is called the record's name. It can be computed from the header too. `previous` is the
 * name of the record before, so the records form a chain that reveals a lost write. In the first record of a sector,
 * `previous` is the CRC of the sector's header.
 */
import { crc32c } from "../../bytes.ts";
import { aligned, PROGRAM_UNIT, RECORD_HEADER_BYTES, TRAILER_BYTES } from "./layout.ts";

/** Entries from `first index` on. They replace the log from there on. */
export const RECORD_ENTRIES = 1;
/** Drops the entries from `first index` on; `term` is that of the entry before. It has no entries. */
export const RECORD_TRUNCATION = 2;
/** Restarts the log after a snapshot at `first index` - 1, whose term is `term`. It has no entries. */
export const RECORD_RESTART = 3;
/**
 * As RECORD_ENTRIES, but with entries of several terms: `term` is that of the last entry. Only packing writes this type
 * (packing.ts), because a record for each term would take too much room. If it rots, the terms of its entries are lost.
 */
export const RECORD_PACKED = 4;
/** A copy of entries that have rotted. They keep their log indexes (faulty-entries.ts). */
export const RECORD_REPAIR = 5;

export const RECORD_MAGIC = 0xa7;
export const TRAILER_MAGIC = 0xc3;
/** An unknown term, such as that of the entry before the oldest sector after a truncation. */
export const NO_TERM = -1;

const U32 = 0x100000000;

/** @returns bytes of a record with `length` bytes of entries, header and trailer included */
export function recordBytes(length: number): number {
	return RECORD_HEADER_BYTES + aligned(length) + TRAILER_BYTES;
}

/** @returns the seed of a checksum at `offset` bytes in the sector that has the seed `sectorSeed` */
export function offsetSeed(sectorSeed: number, offset: number): number {
	return (sectorSeed ^ offset) >>> 0;
}

/** The header of a record, as read from flash. */
export class RecordHeader {
	/** False if the header is corrupt and the fields come from the trailer, which lacks `dataCrc` and `previous`. */
	hasHeader = true;
	type = 0;
	count = 0;
	firstIndex = 0;
	length = 0;
	term = 0;
	dataCrc = 0;
	previous = 0;
	crc = 0;

	/**
	 * Reads the header at the start of `bytes`.
	 * @param words the same memory as `bytes`; a boot reads every header, and a DataView would cost twice as much
	 * @param seed the `offsetSeed` for the header's offset
	 * @returns false if the checksum is wrong; the fields then do not change
	 */
	read(bytes: Uint8Array, words: Uint32Array, seed: number): boolean {
		if (bytes[0] !== RECORD_MAGIC) return false;
		const crc = words[7];
		if (crc !== crc32c(seed, bytes, 0, 28)) return false;
		this.hasHeader = true;
		this.type = bytes[1];
		this.count = bytes[2] + bytes[3] * 0x100;
		this.firstIndex = words[1] + (words[2] & 0xffff) * U32;
		this.length = words[2] >>> 16;
		this.term = words[3];
		this.dataCrc = words[5];
		this.previous = words[6];
		this.crc = crc;
		return true;
	}
}

/**
 * Computes the first four bytes of a record's trailer, as a little-endian word.
 * @param padded bytes of the record's entries, rounded up to whole program units
 */
export function trailerHead(type: number, count: number, padded: number): number {
	return TRAILER_MAGIC + type * 0x100 + count * 0x10000 + (padded / PROGRAM_UNIT) * 0x1000000;
}

/**
 * Writes the trailer of a record to `bytes[at, +TRAILER_BYTES)`.
 * @param words the same memory as `bytes`
 * @param lastIndex index of the record's last entry, or the index before `first index` if it has no entries
 * @param length bytes of the record's entries
 * @param seed the `offsetSeed` for the trailer's offset
 * @returns the trailer's CRC, which is the record's name
 */
export function writeTrailer(
	bytes: Uint8Array,
	words: Uint32Array,
	at: number,
	type: number,
	count: number,
	lastIndex: number,
	length: number,
	term: number,
	seed: number,
): number {
	const word = at >> 2;
	const padded = aligned(length);
	words[word] = trailerHead(type, count, padded);
	words[word + 1] = lastIndex % U32;
	words[word + 2] = term;
	const crc = crc32c(seed, bytes, at, TRAILER_BYTES - 4);
	words[word + 3] = crc;
	return crc;
}

/** @returns true if there is an intact trailer at the offset `at` */
export function isTrailer(bytes: Uint8Array, view: DataView, at: number, seed: number): boolean {
	return bytes[at] === TRAILER_MAGIC && view.getUint32(at + 12, true) === crc32c(seed, bytes, at, 12);
}
