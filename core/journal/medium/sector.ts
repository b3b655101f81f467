/**
 * The header of a sector of the log. Sectors are numbered in the order in which they are opened. The sector with a
 * given sequence number is at `sequence % logSectors` in the ring.
 *
 *   0       2        3       4          8             14         16          20         24       28
 *   | magic | format | flags | sequence | first index | reserved | last term | reserved | link   | crc |
 *     u16     u8       u8      u32        u48           u16        u32         u32        u32      u32
 *
 * `first index` is the next index of the log when the sector was opened, and `last term` is the term of the entry before
 * it (unknown when flag 1 is set). So replay can start at any sector.
 *
 * `link` is the name of the last record in the previous sector (record.ts), so it shows where that sector ends. Bytes
 * after that record are torn and were never acknowledged. Replay always skips them, even if they later read as a
 * record.
 */
import { crc32c, fill } from "../../bytes.ts";
import { FORMAT_VERSION, SECTOR_HEADER_BYTES } from "./layout.ts";
import { BLANK, type Medium } from "./medium.ts";
import { NO_TERM } from "./record.ts";

/** "LS" in ASCII, little-endian. */
const MAGIC = 0x534c;
const U32 = 0x100000000;

/**
 * Computes the seed of every checksum in the sector with this sequence number.
 * @param four a scratch buffer of 4 bytes
 */
export function sectorSeed(identity: number, sequence: number, four: Uint8Array): number {
	four[0] = sequence % 0x100;
	four[1] = Math.floor(sequence / 0x100) % 0x100;
	four[2] = Math.floor(sequence / 0x10000) % 0x100;
	four[3] = Math.floor(sequence / 0x1000000);
	return crc32c(identity, four, 0, 4);
}

export class SectorHeader {
	format = 0;
	sequence = 0;
	firstIndex = 0;
	/** Term of the entry before `firstIndex`, or NO_TERM. */
	lastTerm = 0;
	link = 0;
	crc = 0;

	/**
	 * Reads the header at the start of `bytes`. Its checksum is seeded with the node's identity.
	 * @returns false when the header is damaged, or belongs to another node
	 */
	read(bytes: Uint8Array, view: DataView, identity: number): boolean {
		if (view.getUint16(0, true) !== MAGIC) return false;
		this.crc = view.getUint32(28, true);
		if (this.crc !== crc32c(identity, bytes, 0, 28)) return false;
		this.format = bytes[2];
		this.sequence = view.getUint32(4, true);
		this.firstIndex = view.getUint32(8, true) + view.getUint16(12, true) * U32;
		this.lastTerm = bytes[3] === 0 ? view.getUint32(16, true) : NO_TERM;
		this.link = view.getUint32(24, true);
		return true;
	}
}

export const NO_LINK = -1;

/**
 * Reads only the link from the header of the sector at `flashOffset`.
 * @returns the link, or NO_LINK if the header is damaged
 */
export function linkOf(medium: Medium, flashOffset: number): number {
	medium.load(flashOffset, SECTOR_HEADER_BYTES);
	const isWhole = medium.scratchView.getUint32(28, true) === crc32c(medium.seed, medium.scratch, 0, 28);
	return isWhole ? medium.scratchView.getUint32(24, true) : NO_LINK;
}

/**
 * Writes a sector header at the start of `bytes`.
 * @returns its CRC, which the sector's first record stores as `previous`
 */
export function writeSectorHeader(
	bytes: Uint8Array,
	view: DataView,
	identity: number,
	sequence: number,
	firstIndex: number,
	lastTerm: number,
	link: number,
): number {
	const low = firstIndex % U32;
	fill(bytes, 0, SECTOR_HEADER_BYTES, BLANK);
	view.setUint16(0, MAGIC, true);
	view.setUint8(2, FORMAT_VERSION);
	view.setUint8(3, lastTerm === NO_TERM ? 1 : 0);
	view.setUint32(4, sequence, true);
	view.setUint32(8, low, true);
	view.setUint16(12, (firstIndex - low) / U32, true);
	view.setUint32(16, lastTerm === NO_TERM ? 0 : lastTerm, true);
	view.setUint32(24, link, true);
	const crc = crc32c(identity, bytes, 0, 28);
	view.setUint32(28, crc, true);
	return crc;
}
