/**
 * Finds out which entries a record holds. Header and trailer both say so, so the node knows this even if one of the two
 * has rotted.
 */
import { PROGRAM_UNIT, RECORD_HEADER_BYTES, TRAILER_BYTES } from "./medium/layout.ts";
import type { Medium } from "./medium/medium.ts";
import { isTrailer, offsetSeed, type RecordHeader } from "./medium/record.ts";

const U32 = 0x100000000;

/**
 * Fills `record` from the header at `offset` in a sector, or else from the matching trailer. In the second case
 * `record.hasHeader` is false, and the entries cannot be verified.
 * @param sectorStart flash offset of the sector
 * @param seed the seed of the sector's checksums
 * @param near a log index near those of the record, needed because a trailer has only the low 32 bits
 * @returns false if both have rotted, or if no complete record was programmed there
 */
export function identify(
	medium: Medium,
	record: RecordHeader,
	sectorStart: number,
	seed: number,
	offset: number,
	near: number,
): boolean {
	medium.load(sectorStart + offset, RECORD_HEADER_BYTES);
	const { scratch, scratchView } = medium;
	if (record.read(scratch, medium.scratchWords, offsetSeed(seed, offset))) return true;
	// Without the header the length of the entries is unknown, so search for a trailer whose `units` match its distance.
	const end = Math.min(medium.sectorSize, offset + scratch.length) - TRAILER_BYTES;
	let units = 0;
	for (let at = offset + RECORD_HEADER_BYTES; at <= end; at += PROGRAM_UNIT) {
		medium.load(sectorStart + at, TRAILER_BYTES);
		if (scratch[3] === units && isTrailer(scratch, scratchView, 0, offsetSeed(seed, at))) {
			takeTrailer(record, scratch, scratchView, near);
			return true;
		}
		units++;
	}
	return false;
}

function takeTrailer(record: RecordHeader, bytes: Uint8Array, view: DataView, near: number): void {
	const low = view.getUint32(4, true);
	let last = near - (near % U32) + low;
	if (last > near + U32 / 2) last -= U32;
	else if (last < near - U32 / 2) last += U32;
	record.hasHeader = false;
	record.type = bytes[1];
	record.count = bytes[2];
	record.firstIndex = last - record.count + 1;
	record.length = bytes[3] * PROGRAM_UNIT;
	record.term = view.getUint32(8, true);
}
