/**
 * Reconstructs the header of a log sector if it has rotted. The header can be computed from the previous sector. The
 * sector's first record stores the header's checksum as `previous`, which proves that the result is right:
 *
 *   | 7: … last record | 8: ✗ | first record |
 *                 └─ link ─┘ ↖ previous ┘
 */

import type { Log } from "../log.ts";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES } from "../medium/layout.ts";
import type { Medium } from "../medium/medium.ts";
import { NO_TERM, offsetSeed, RECORD_REPAIR, RecordHeader } from "../medium/record.ts";
import { type SectorHeader, writeSectorHeader } from "../medium/sector.ts";

/**
 * Reads the header of a sector's first record into `record`.
 * @returns false if it is damaged, or left over from an earlier round of the ring
 */
function readFirst(medium: Medium, log: Log, sequence: number, record: RecordHeader): boolean {
	medium.load(log.ring.placeOf(sequence) + SECTOR_HEADER_BYTES, RECORD_HEADER_BYTES);
	return record.read(medium.scratch, medium.scratchWords, offsetSeed(log.seedOf(sequence), SECTOR_HEADER_BYTES));
}

/** @returns true if the sector with this sequence number has a valid first record, whatever its header says */
export function hasFirstRecord(medium: Medium, log: Log, sequence: number): boolean {
	return sequence > 0 && readFirst(medium, log, sequence, new RecordHeader());
}

/**
 * Fills `sector` with the lost header of the sector that follows the last entry of `log`.
 * @param isFirst true if the log begins with that sector; only its first record then gives the first index
 * @returns false if the reconstructed header cannot be verified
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
	// A repair record holds earlier entries, so it does not give the sector's first index.
	if (!isProved && (!isFirst || isNew || record.type === RECORD_REPAIR)) return false;
	// Mark: the header of a sector has rotted
	sector.read(bytes, view, medium.seed);
	sector.crc = record.previous;
	return true;
}
