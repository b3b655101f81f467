/**
 * Tables on flash. A table is one sector with records in the order of their keys. It is written once and never changed.
 *
 *   table   | block | block | … | blank | index, a sixteenth | filter, a line for each KiB |
 *   block   | length u16 | records | crc u32 |      at most 256 bytes, or one record; bit 15 marks the last block
 *   index   | starts u16 … | count u8 | block u16, separator bstr | … | crc u32 |
 *
 * Each checksum is seeded with the node's identity and the offset in the flash, so bytes that were written by another
 * node or for another offset are rejected. The index and the filter only save reads: if either is corrupt, a lookup
 * reads the blocks instead. docs/internals/flash-format.md has the details.
 */
import { assert } from "../assert.ts";
import { CRC32C_RESIDUE, crc32c, isFilled, probe, search } from "../bytes.ts";
import type { Flash } from "../ports.ts";
import { WORK_BLOCK, type Work } from "../work.ts";
import { LINE_BITS, LINE_BYTES, lineOf, PROBES } from "./filter.ts";

export const BLOCK_BYTES = 256;
export const BLOCK_HEAD_BYTES = 2;
export const CRC_BYTES = 4;
export const LAST_BLOCK = 0x8000;
export const BLANK = 0xff;
/** Returned by `Tables.readBlock` and `Tables.check`. */
export const DAMAGED = -1;

/** Why a node stops when it cannot read its own keys. */
export const TABLE_DAMAGED =
	"TABLE_DAMAGED: keys on flash have rotted; at its next start the node takes them from its log or from the other members";

/** @returns bytes of a table's index */
export function indexBytes(sectorSize: number): number {
	return sectorSize >> 4;
}

/** @returns the number of lines in a table's filter (filter.ts) */
export function filterLines(sectorSize: number): number {
	return sectorSize >> 10;
}

/** @returns bytes of a table's blocks, at most */
function dataBytes(sectorSize: number): number {
	return sectorSize - indexBytes(sectorSize) - filterLines(sectorSize) * LINE_BYTES;
}

/**
 * Computes how many bytes of records always fit a table. Any two successive blocks together are longer than
 * BLOCK_BYTES, which limits the number of blocks and so their overhead.
 */
export function tableRoomBytes(sectorSize: number): number {
	const data = dataBytes(sectorSize);
	return data - (2 * Math.floor(data / BLOCK_BYTES) + 1) * (BLOCK_HEAD_BYTES + CRC_BYTES);
}

export class Tables {
	readonly flash: Flash;
	readonly dataBytes: number;
	readonly lines: number;
	/** Bytes of the longest block. */
	readonly blockBytesMax: number;
	/** Result of `readBlock`: true if it was the last block of its table. */
	isLast = false;
	readonly work: Work;
	private readonly start: number;
	private readonly seed: number;
	/** A buffer for a table's index, or for one line of a filter. */
	private readonly index: Uint8Array;
	private readonly starts: DataView;
	/**
	 * The numbers 0, 1, 2 and so on. `search` of core/bytes needs a sort order, and a table's index is already sorted.
	 */
	private readonly order: DataView;

	/**
	 * @param start offset in the flash of sector 0
	 * @param seed the seed of the checksums
	 */
	constructor(flash: Flash, start: number, seed: number, recordBytesMax: number, work: Work) {
		const { sectorSize } = flash;
		assert(sectorSize % 1024 === 0 && sectorSize <= 32768, "the flash's sectors do not suit an LSM tree");
		this.flash = flash;
		this.work = work;
		this.start = start;
		this.seed = seed;
		this.dataBytes = dataBytes(sectorSize);
		this.lines = filterLines(sectorSize);
		this.blockBytesMax = Math.max(BLOCK_BYTES, BLOCK_HEAD_BYTES + recordBytesMax + CRC_BYTES);
		this.index = new Uint8Array(indexBytes(sectorSize));
		const entries = this.index.length >> 4;
		this.starts = new DataView(this.index.buffer, 0, 2 * entries);
		this.order = new DataView(new ArrayBuffer(2 * entries));
		for (let entry = 0; entry < entries; entry++) this.order.setUint16(2 * entry, entry, true);
	}

	/** @returns offset in the flash of a sector */
	offsetOf(sector: number): number {
		return this.start + sector * this.flash.sectorSize;
	}

	/** @returns the seed of the checksum of the bytes at an offset in the flash */
	seedOf(flashOffset: number): number {
		return (this.seed ^ flashOffset) >>> 0;
	}

	/**
	 * As `seedOf`, for an index or a filter. The seed is inverted so that the filters of earlier builds, which lack the
	 * leases, fail their checksum and are not used.
	 */
	footerSeedOf(flashOffset: number): number {
		return ~this.seedOf(flashOffset) >>> 0;
	}

	/**
	 * Reads a block to `target[at, +blockBytesMax)`, and sets `isLast`.
	 * @param offset of the block in its table
	 * @returns bytes of the block, or DAMAGED
	 */
	readBlock(sector: number, offset: number, target: Uint8Array, at: number): number {
		const { flash } = this;
		// `offsetOf` and `seedOf` are inlined here and in `load`, because the calls would cost a sixth of the work.
		const flashOffset = this.start + sector * flash.sectorSize + offset;
		const room = this.dataBytes - offset;
		this.work.left -= WORK_BLOCK;
		let first = BLOCK_BYTES;
		if (room < first) first = room;
		flash.read(flashOffset, target, at, first);
		const head = target[at] | (target[at + 1] << 8);
		const length = head & ~LAST_BLOCK;
		if (length <= BLOCK_HEAD_BYTES + CRC_BYTES || length > room || length > this.blockBytesMax) return DAMAGED;
		if (length > first) flash.read(flashOffset + first, target, at + first, length - first);
		this.isLast = head >= LAST_BLOCK;
		return crc32c((this.seed ^ flashOffset) >>> 0, target, at, length) === CRC32C_RESIDUE ? length : DAMAGED;
	}

	/** @returns false if the table's filter proves that the table has no key or lease with this hash */
	mayHave(sector: number, hashed: number): boolean {
		const offset = this.dataBytes + this.index.length + lineOf(hashed, this.lines);
		return !this.load(sector, offset, LINE_BYTES) || probe(this.index, 0, LINE_BITS, hashed, PROBES, false);
	}

	/**
	 * @returns the offset of the block at which a search for a key must start; all earlier blocks have only lower keys
	 */
	blockOf(sector: number, bytes: Uint8Array, key: number, keyLength: number): number {
		const { index, starts } = this;
		if (!this.load(sector, this.dataBytes, index.length)) return 0;
		const found = search(this.order, index[index.length >> 3], starts, index, bytes, key, keyLength);
		const entry = found < 0 ? -2 - found : found;
		if (entry < 0) return 0;
		const separator = starts.getUint16(2 * entry, true);
		return index[separator - 2] | (index[separator - 1] << 8);
	}

	/**
	 * Reads a table's index or a line of its filter into `index`.
	 * @returns false if the checksum is wrong
	 */
	private load(sector: number, offset: number, length: number): boolean {
		const { flash, index } = this;
		const flashOffset = this.start + sector * flash.sectorSize + offset;
		this.work.left -= WORK_BLOCK;
		flash.read(flashOffset, index, 0, length);
		return crc32c(~(this.seed ^ flashOffset) >>> 0, index, 0, length) === CRC32C_RESIDUE;
	}

	/**
	 * Verifies all blocks of a table. It reads as many blocks at once as the buffer holds.
	 * @param buffer of at least `blockBytesMax` bytes
	 * @returns the table's checksum, which is the CRC-32C of the checksums of its blocks; or DAMAGED
	 */
	check(sector: number, buffer: Uint8Array): number {
		const { blockBytesMax, seed, work } = this;
		let flashOffset = this.offsetOf(sector);
		const end = flashOffset + this.dataBytes;
		let checksum = 0;
		for (let at = 0, filled = 0, head = 0; head < LAST_BLOCK;) {
			if (at + blockBytesMax > filled && flashOffset - at + filled < end) {
				filled = Math.min(buffer.length, end - flashOffset);
				at = 0;
				this.flash.read(flashOffset, buffer, 0, filled);
			}
			work.left -= WORK_BLOCK;
			head = buffer[at] | (buffer[at + 1] << 8);
			const length = head & ~LAST_BLOCK;
			if (length <= BLOCK_HEAD_BYTES + CRC_BYTES || at + length > filled || length > blockBytesMax) return DAMAGED;
			if (crc32c((seed ^ flashOffset) >>> 0, buffer, at, length) !== CRC32C_RESIDUE) return DAMAGED;
			at += length;
			flashOffset += length;
			checksum = crc32c(checksum, buffer, at - CRC_BYTES, CRC_BYTES);
		}
		return checksum;
	}

	/** @returns true if a table's index and filter match their checksums */
	isFooterWhole(sector: number): boolean {
		const filter = this.dataBytes + this.index.length;
		for (let line = 0; line < this.lines; line++)
			if (!this.load(sector, filter + line * LINE_BYTES, LINE_BYTES)) return false;
		return this.load(sector, this.dataBytes, this.index.length);
	}

	/**
	 * Erases a sector.
	 * @returns false if the sector is not blank afterwards
	 */
	erase(sector: number): boolean {
		const { flash, index } = this;
		const flashOffset = this.offsetOf(sector);
		flash.erase(flashOffset);
		for (let at = 0; at < flash.sectorSize; at += index.length) {
			flash.read(flashOffset + at, index, 0, index.length);
			if (!isFilled(index, 0, index.length, BLANK)) return false;
		}
		return true;
	}
}
