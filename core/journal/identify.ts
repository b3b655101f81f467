/**
 * Reads which entries a record has. Header and trailer both say it, so the node knows it although one of them has
 * rotted.
 */
import { PROGRAM_UNIT, RECORD_HEADER_BYTES, TRAILER_BYTES } from "./medium/layout";
import type { Medium } from "./medium/medium";
import { isTrailer, placeSeed, type RecordHeader } from "./medium/record";

const U32 = 0x100000000;

/**
 * Fills `record` from the header at `offset` in a sector, or else from the trailer that belongs to it. Then
 * `record.hasHeader` is false: nothing can prove that the entries are whole.
 * @param sectorPlace where the sector begins in the flash, and `seed` that of its checksums
 * @param near a log index near those of the record: a trailer has only the low bits
 * @returns false if both have rotted, or if no whole record was programmed there
 */
export function identify(
	medium: Medium,
	record: RecordHeader,
	sectorPlace: number,
	seed: number,
	offset: number,
	near: number,
): boolean {
	medium.load(sectorPlace + offset, RECORD_HEADER_BYTES);
	const { scratch, scratchView } = medium;
	if (record.read(scratch, medium.scratchWords, placeSeed(seed, offset))) return true;
	// The trailer stands behind the entries, whose length nobody knows: only the right one names the distance.
	const end = Math.min(medium.sectorSize, offset + scratch.length) - TRAILER_BYTES;
	let units = 0;
	for (let at = offset + RECORD_HEADER_BYTES; at <= end; at += PROGRAM_UNIT) {
		medium.load(sectorPlace + at, TRAILER_BYTES);
		if (scratch[3] === units && isTrailer(scratch, scratchView, 0, placeSeed(seed, at))) {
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
