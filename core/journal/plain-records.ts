/**
 * Fast paths that process many plain records with one read of the flash. A record is plain if it is intact, has entries
 * of one term, and continues the previous record. Nearly all records are plain. A boot reads thousands of them, and the
 * general path costs an interpreter several times as much for each. Callers use the general path for all other records.
 */
import { CRC32C_RESIDUE, copy, crc32c } from "../bytes.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES } from "../entry.ts";
import type { Log } from "./log.ts";
import { PROGRAM_UNIT, RECORD_HEADER_BYTES, TRAILER_BYTES } from "./medium/layout.ts";
import type { Medium } from "./medium/medium.ts";
import { RECORD_ENTRIES, RECORD_MAGIC } from "./medium/record.ts";

/** The first two bytes of a plain record. */
const PLAIN = RECORD_MAGIC + RECORD_ENTRIES * 0x100;
const U32 = 0x100000000;

/**
 * Reads a sector into the scratch buffer from `offset` on, at most up to `end`.
 * @returns the bytes read
 */
function load(medium: Medium, sectorStart: number, offset: number, end: number): number {
	const bytes = Math.min(end - offset, medium.scratch.length);
	medium.load(sectorStart + offset, bytes);
	return bytes;
}

/**
 * Replays the next plain records of a sector, as long as they have the log's last term and hold no configuration.
 * @param link the name of the sector's last record
 * @returns how many entries were added to the log
 */
export function replayPlain(medium: Medium, log: Log, link: number): number {
	const { scratch, scratchWords: words } = medium;
	const { headOffset, lastTerm } = log;
	const loaded = load(medium, log.flashOffsetAt(0), headOffset, medium.sectorSize);
	const seed = log.seedAt(0);
	const first = log.lastIndex + 1;
	const low = first % U32;
	const high = (first - low) / U32;
	let { chain } = log;
	let entries = 0;
	let at = 0;
	while (chain !== link && at + RECORD_HEADER_BYTES <= loaded) {
		const word = at >> 2;
		const head = words[word];
		const sizes = words[word + 2];
		const length = sizes >>> 16;
		const count = head >>> 16;
		const body = at + RECORD_HEADER_BYTES;
		const trailer = body + ((length + PROGRAM_UNIT - 1) & -PROGRAM_UNIT);
		if ((head & 0xffff) !== PLAIN || count === 0 || trailer + TRAILER_BYTES > loaded) break;
		if (words[word + 1] !== low + entries || (sizes & 0xffff) !== high) break;
		if (words[word + 3] !== lastTerm || words[word + 6] !== chain) break;
		if (crc32c((seed ^ (headOffset + at)) >>> 0, scratch, at, RECORD_HEADER_BYTES) !== CRC32C_RESIDUE) break;
		if (crc32c((seed ^ (headOffset + trailer)) >>> 0, scratch, trailer, TRAILER_BYTES) !== CRC32C_RESIDUE) break;
		if (crc32c(0, scratch, body, length) !== words[word + 5]) break;
		if (count === 1 ? scratch[body] === ENTRY_CONFIGURATION : hasConfiguration(scratch, body, count)) break;
		chain = words[(trailer >> 2) + 3];
		entries += count;
		at = trailer + TRAILER_BYTES;
	}
	if (entries === 0) return 0;
	log.advance(RECORD_ENTRIES, entries, first, lastTerm);
	log.follow(headOffset + at, chain);
	return entries;
}

function hasConfiguration(bytes: Uint8Array, offset: number, count: number): boolean {
	let at = offset;
	for (let left = count; left > 0; left--) {
		if (bytes[at] === ENTRY_CONFIGURATION) return true;
		at += ENTRY_HEADER_BYTES + bytes[at + 2] + bytes[at + 3] * 0x100;
	}
	return false;
}

/**
 * Guesses where the record with the entry `index` is, without verifying any checksum.
 * @param offset the offset of a record in the sector, whose valid records end at `end`
 * @returns the offset of the first record from there on that is not plain or does not end before `index`
 */
export function skipPlain(medium: Medium, sectorStart: number, offset: number, end: number, index: number): number {
	const words = medium.scratchWords;
	const low = index % U32;
	let start = offset;
	while (start + RECORD_HEADER_BYTES <= end) {
		const loaded = load(medium, sectorStart, start, end);
		let at = 0;
		while (at + RECORD_HEADER_BYTES <= loaded) {
			const word = at >> 2;
			const head = words[word];
			if ((head & 0xffff) !== PLAIN || words[word + 1] + (head >>> 16) > low) return start + at;
			at += RECORD_HEADER_BYTES + (((words[word + 2] >>> 16) + PROGRAM_UNIT - 1) & -PROGRAM_UNIT) + TRAILER_BYTES;
		}
		start += at;
	}
	return offset;
}

/** The position of a reader of plain records. */
export interface PlainCursor {
	readonly sectorStart: number;
	readonly sectorSeed: number;
	/** The offset in the sector of the next record. */
	next: number;
	/** The log index of the next record's first entry. */
	end: number;
}

/**
 * Copies the entries of the next plain records, for as many complete records as fit `target[offset, limit)`.
 * @param cursor must be in a sector that is not mixed (see `Ring.isMixed`); it is advanced past the copied records
 * @param sectorEnd the offset at which the valid records of the sector end
 * @param indexEnd the first log index whose current entry is not in this sector
 * @returns the offset after the entries
 */
export function copyPlain(
	medium: Medium,
	cursor: PlainCursor,
	sectorEnd: number,
	indexEnd: number,
	target: Uint8Array,
	offset: number,
	limit: number,
): number {
	const { scratch, scratchWords: words } = medium;
	const { next, sectorSeed } = cursor;
	const loaded = load(medium, cursor.sectorStart, next, sectorEnd);
	let index = cursor.end;
	let to = offset;
	let at = 0;
	while (at + RECORD_HEADER_BYTES <= loaded) {
		const word = at >> 2;
		const head = words[word];
		const length = words[word + 2] >>> 16;
		const after = index + (head >>> 16);
		const body = at + RECORD_HEADER_BYTES;
		if ((head & 0xffff) !== PLAIN || after > indexEnd || to + length > limit || body + length > loaded) break;
		if (crc32c((sectorSeed ^ (next + at)) >>> 0, scratch, at, RECORD_HEADER_BYTES) !== CRC32C_RESIDUE) break;
		if (crc32c(0, scratch, body, length) !== words[word + 5]) break;
		copy(target, to, scratch, body, length);
		to += length;
		index = after;
		at = body + ((length + PROGRAM_UNIT - 1) & -PROGRAM_UNIT) + TRAILER_BYTES;
	}
	cursor.next = next + at;
	cursor.end = index;
	return to;
}
