/**
 * Frees sectors of a full log by packing its last sectors into one. Each boot that writes opens a new sector, so boots
 * that soon lose power leave sectors that are nearly empty. Normally only a snapshot frees sectors. But a snapshot
 * needs a committed entry, and a leader cannot commit anything without room for the first entry of its term.
 *
 *   before   | 7: entries | 8: one entry | 9: one entry | 10: one entry |
 *   after    | 7: entries | 8: three entries, and room  | free | free   |
 *
 * 1. The boot that finds the log full writes the new sector 8 to a spare sector, and records this in the hard state.
 *    From then on the old sectors 8 to 10 are ignored.
 * 2. It erases them and copies the new sector to sector 8. After a power cut the next boot repeats this step.
 * 3. It increments the boot epoch in the hard state. The same write removes the record of step 1.
 *
 * Because this boot has erased and written the whole new sector, the log can continue in that sector. That is why
 * packing even a single sector gains room.
 */
import { ENTRY_HEADER_BYTES, entryLength } from "../../entry.ts";
import type { Limits } from "../../limits.ts";
import type { Slices } from "../../slices.ts";
import { type HardState, NOT_FOUND } from "../hard-state.ts";
import type { Journal } from "../journal.ts";
import { Log } from "../log.ts";
import { type Layout, RECORD_WASTE_BYTES, recordBytesMax, SECTOR_HEADER_BYTES } from "../medium/layout.ts";
import { type Medium, REGION_LOG } from "../medium/medium.ts";
import { RECORD_PACKED } from "../medium/record.ts";
import { NO_SECTOR } from "../medium/ring.ts";
import { SectorHeader } from "../medium/sector.ts";

/** A packed sector must leave room for the first entries of a few new leaders. */
const ROOM_BYTES = 4 * RECORD_WASTE_BYTES;
/** Bytes that are copied at once. */
const PAGE_BYTES = 256;

/**
 * Computes how large a packed sector can be. Any two successive records together hold more than one record can, because
 * otherwise they would have been written as one. This limits the number of records.
 * @param length bytes of the entries
 * @returns an upper bound, in bytes
 */
function packedBytesMax(length: number, limits: Limits, sectorSize: number): number {
	const records = 2 * Math.floor(length / (recordBytesMax(limits, sectorSize) - RECORD_WASTE_BYTES)) + 1;
	return SECTOR_HEADER_BYTES + length + records * RECORD_WASTE_BYTES;
}

/**
 * Finds the repair records in the sectors from `sector` on that hold entries of earlier sectors. It copies them to
 * `packed`, unless that is null.
 * @param bytes a buffer as large as a sector
 * @returns an upper bound for the bytes that the copies need
 */
function copyRepairs(journal: Journal, sector: number, bytes: Uint8Array, packed: Log | null): number {
	const { faulty, ring } = journal.log;
	let needed = 0;
	for (let row = 0; row < faulty.repairs; row++) {
		const first = faulty.repairFirst[row];
		const end = Math.min(faulty.repairLast[row] + 1, ring.lowOf(sector));
		if (faulty.sector[row] < sector || first >= end) continue;
		journal.read(first, bytes, 0, bytes.length);
		let length = 0;
		// The repair may have rotted too. Then the next boot finds that its entries are missing.
		for (let index = first; index < Math.min(end, first + journal.readCount); index++)
			length += ENTRY_HEADER_BYTES + entryLength(bytes, length);
		if (length > 0) packed?.repair(first, bytes, 0, length);
		needed += length + RECORD_WASTE_BYTES;
	}
	return needed;
}

/** Reads a sector's header, and leaves its bytes in the scratch buffer. @returns false if it is damaged */
function readHeader({ log, medium }: Journal, sector: number, header: SectorHeader): boolean {
	medium.load(log.ring.placeOf(sector), SECTOR_HEADER_BYTES);
	return header.read(medium.scratch, medium.scratchView, medium.seed);
}

/**
 * Does the first step for as many of the last sectors as fit into one. The new sector gets the header of the first of
 * them, so it cannot begin with one whose header has rotted.
 * @returns false if no such sectors leave enough room; then nothing was written
 */
export function* beginPacking(journal: Journal, layout: Layout, limits: Limits): Slices<boolean> {
	const { hardState, log, medium } = journal;
	const { ring } = log;
	const bytes = new Uint8Array(medium.sectorSize);
	const packed = new Log(medium, layout, limits);
	const header = new SectorHeader();
	let sector = NO_SECTOR;
	// The oldest sector is never packed, because the log begins in it, perhaps in the middle.
	for (let next = ring.headSequence; next > ring.tailSequence; next--) {
		yield 0;
		const length = journal.read(ring.lowOf(next), bytes, 0, bytes.length);
		const isWhole = ring.lowOf(next) + journal.readCount > log.lastIndex;
		const repairs = copyRepairs(journal, next, bytes, null);
		if (!isWhole || packedBytesMax(length, limits, medium.sectorSize) + repairs + ROOM_BYTES > medium.sectorSize) break;
		if (length + repairs > 0 && readHeader(journal, next, header)) sector = next;
	}
	if (sector === NO_SECTOR) return false;

	yield 0;
	const sectorStart = layout.spare * medium.sectorSize;
	// The cells may read differently than a moment ago. Nothing is written yet, so the next boot can try again.
	if (!readHeader(journal, sector, header)) return false;
	const headerBytes = medium.scratch.slice(0, SECTOR_HEADER_BYTES);
	medium.erase(sectorStart, REGION_LOG);
	medium.beginSector(sectorStart, headerBytes, SECTOR_HEADER_BYTES);
	packed.beginCopy(header, sectorStart);
	const first = ring.lowOf(sector);
	const length = journal.read(first, bytes, 0, bytes.length);
	packed.appendInPieces(first, journal.readCount, bytes, 0, length, RECORD_PACKED);
	copyRepairs(journal, sector, bytes, packed);
	hardState.notePacked(sector, packed.headOffset);
	return true;
}

/**
 * Does the second step if the hard state records a packed sector. The caller then replays the log and counts the boot.
 * @returns true if it did the step; then this boot has written all of the log's last sector
 */
export function* finishPacking(medium: Medium, layout: Layout, hardState: HardState): Slices<boolean> {
	const { logSector, packedEnd, packedSector } = hardState;
	if (packedSector === NOT_FOUND) return false;
	hardState.settle();
	const size = medium.sectorSize;
	const sectorStart = layout.placeInLog(packedSector);
	for (let sequence = logSector; sequence >= packedSector; sequence--) {
		medium.erase(layout.placeInLog(sequence), REGION_LOG);
		yield 0;
	}
	const page = new Uint8Array(PAGE_BYTES);
	for (let at = 0; at < packedEnd; at += PAGE_BYTES) {
		const length = Math.min(PAGE_BYTES, packedEnd - at);
		medium.flash.read(layout.spare * size + at, page, 0, length);
		if (at === 0) medium.beginSector(sectorStart, page, length);
		else if (!medium.write(sectorStart + at, page, 0, length)) medium.failReadBack();
	}
	hardState.setLogEnd(NOT_FOUND, NOT_FOUND, NOT_FOUND);
	return true;
}
