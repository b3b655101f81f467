/**
 * Finds the header of a sector of the log again if it has rotted. It can be computed from the sector before. The first
 * record in the sector has the header's checksum as `previous`, which proves the result:
 *
 *   | 7: … last record | 8: ✗ | first record |
 *                 └─ link ─┘ ↖ previous ┘
 */

import type { Log } from "../log";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES } from "../medium/layout";
import type { Medium } from "../medium/medium";
import { NO_TERM, placeSeed, RECORD_REPAIR, RecordHeader } from "../medium/record";
import { type SectorHeader, writeSectorHeader } from "../medium/sector";

/** Reads the first record of a sector to `record`. @returns false if it is not whole, or of another round of the ring */
function readFirst(medium: Medium, log: Log, sequence: number, record: RecordHeader): boolean {
	medium.load(log.ring.placeOf(sequence) + SECTOR_HEADER_BYTES, RECORD_HEADER_BYTES);
	return record.read(medium.scratch, medium.scratchWords, placeSeed(log.seedOf(sequence), SECTOR_HEADER_BYTES));
}

/** @returns true if the sector with this number is there, whatever its header says */
export function hasFirstRecord(medium: Medium, log: Log, sequence: number): boolean {
	return sequence > 0 && readFirst(medium, log, sequence, new RecordHeader());
}

/**
 * Fills `sector` with the lost header of the sector that follows the last entry of `log`.
 * @param isFirst true if the log begins with that sector: then only its first record says where
 * @returns false if nothing proves what the header was
 */
export function restoreHeader(
	medium: Medium,
	log: Log,
	sequence: number,
	isFirst: boolean,
	sector: SectorHeader,
): boolean {
	const record = new RecordHeader();
	if (!readFirst(medium, log, sequence, record)) return false;
	// The first sector of a new log has entry 1, and nothing before it.
	const isNew = isFirst && sequence === 1;
	const firstIndex = isFirst ? record.firstIndex : log.lastIndex + 1;
	const lastTerm = isNew ? 0 : isFirst ? NO_TERM : log.lastTerm;
	const link = isNew ? 0 : log.chain;
	const bytes = new Uint8Array(SECTOR_HEADER_BYTES);
	const view = new DataView(bytes.buffer);
	const crc = writeSectorHeader(bytes, view, medium.seed, sequence, firstIndex, lastTerm, link);
	const isProved = crc === record.previous;
	// A repair is of earlier entries than those of its sector.
	if (!isProved && (!isFirst || isNew || record.type === RECORD_REPAIR)) return false;
	// Mark: the header of a sector has rotted
	sector.read(bytes, view, medium.seed);
	sector.crc = record.previous;
	return true;
}
