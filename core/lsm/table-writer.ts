/** Writes a table (tables.ts) to an erased sector, block by block, and reads it back. */
import { appendCrc32c, copy, crc32c, fill, probe } from "../bytes.ts";
import { commonBytes, keyHeadBytes } from "./cursor.ts";
import { keyHash, LINE_BITS, LINE_BYTES, leaseHash, lineOf, PROBES } from "./filter.ts";
import {
	BLANK,
	BLOCK_BYTES,
	BLOCK_HEAD_BYTES,
	CRC_BYTES,
	DAMAGED,
	indexBytes,
	LAST_BLOCK,
	type Tables,
} from "./tables.ts";

/** Bytes that are programmed together, and only once between two erases. The journal uses the same unit. */
const PROGRAM_UNIT = 16;
/** CBOR: the header of a byte string of fewer than 24 bytes is this plus its length. */
const SHORT_STRING = 0x40;

export class TableWriter {
	/** The key that was added last. */
	readonly lastKey: Uint8Array;
	lastKeyLength = 0;
	protected readonly tables: Tables;
	private sector = 0;
	/**
	 * Holds the open block at `[block, end)`. Before it come the last bytes of the previous block, which did not fill a
	 * program unit and so are not programmed yet.
	 */
	private readonly buffer: Uint8Array;
	private block = 0;
	private end = 0;
	/** Where the last record's key is in the buffer. */
	private key = 0;
	/** Offset of the open block in the table. */
	private offset = 0;
	private checksum = 0;
	/** The index, then the filter. */
	private readonly footer: Uint8Array;
	private readonly filter: number;
	private indexEnd = 0;

	constructor(tables: Tables, keyBytes: number) {
		this.tables = tables;
		this.lastKey = new Uint8Array(keyBytes);
		this.buffer = new Uint8Array(tables.blockBytesMax + 2 * PROGRAM_UNIT);
		this.filter = indexBytes(tables.flash.sectorSize);
		this.footer = new Uint8Array(this.filter + tables.lines * LINE_BYTES);
	}

	begin(sector: number): void {
		this.sector = sector;
		this.offset = 0;
		this.block = 0;
		this.end = BLOCK_HEAD_BYTES;
		this.checksum = 0;
		this.indexEnd = (this.filter >> 3) + 1;
		fill(this.footer, 0, this.footer.length, 0);
	}

	/**
	 * Adds the record `bytes[start, end)`, whose key is above all earlier ones.
	 * @param lease id of its lease, 0 for none
	 * @returns false if it does not fit. The first record always fits
	 */
	add(bytes: Uint8Array, start: number, end: number, key: number, keyLength: number, lease: number): boolean {
		const length = end - start;
		const open = this.end - this.block + CRC_BYTES;
		const closes = open + length > BLOCK_BYTES && open > BLOCK_HEAD_BYTES + CRC_BYTES;
		if (this.offset + open + length + (closes ? BLOCK_HEAD_BYTES + CRC_BYTES : 0) > this.tables.dataBytes) return false;
		if (closes) {
			this.closeBlock(0);
			this.addSeparator(bytes, key, keyLength);
		}
		copy(this.buffer, this.end, bytes, start, length);
		this.key = this.end + key - start;
		this.lastKeyLength = keyLength;
		this.end += length;
		this.addToFilter(keyHash(bytes, key, keyLength));
		if (lease !== 0) this.addToFilter(leaseHash(lease, bytes));
		return true;
	}

	private addToFilter(hashed: number): void {
		probe(this.footer, this.filter + lineOf(hashed, this.tables.lines), LINE_BITS, hashed, PROBES, true);
	}

	/**
	 * Programs the open block as far as it fills whole program units, and opens the next block.
	 * @param flag LAST_BLOCK or 0
	 */
	private closeBlock(flag: number): void {
		const { block, buffer, tables } = this;
		const length = this.end - block + CRC_BYTES;
		const flashOffset = tables.offsetOf(this.sector) + this.offset;
		copy(this.lastKey, 0, buffer, this.key, this.lastKeyLength);
		buffer[block] = length;
		buffer[block + 1] = (length | flag) >> 8;
		appendCrc32c(tables.seedOf(flashOffset), buffer, block, length - CRC_BYTES);
		this.checksum = crc32c(this.checksum, buffer, this.end, CRC_BYTES);
		const rest = (block + length) % PROGRAM_UNIT;
		let whole = block + length - rest;
		if (flag === LAST_BLOCK && rest > 0) {
			fill(buffer, whole + rest, PROGRAM_UNIT - rest, BLANK);
			whole += PROGRAM_UNIT;
		}
		if (whole > 0) tables.flash.program(flashOffset - block, buffer, 0, whole);
		if (flag === 0) copy(buffer, 0, buffer, whole, rest);
		this.offset += length;
		this.block = rest;
		this.end = rest + BLOCK_HEAD_BYTES;
	}

	/**
	 * Adds the open block to the table's index. Its separator is the shortest prefix of its first key that is above the
	 * previous key. The index may not fill up faster than the table, so with long separators it lists only some of the
	 * blocks, evenly spread.
	 */
	private addSeparator(bytes: Uint8Array, key: number, keyLength: number): void {
		const { filter, footer, offset } = this;
		const countAt = filter >> 3;
		const count = footer[countAt];
		const length = commonBytes(this.lastKey, 0, this.lastKeyLength, bytes, key, keyLength) + 1;
		const separator = this.indexEnd + 2;
		const at = separator + keyHeadBytes(length);
		const share = Math.min(1, (offset + BLOCK_BYTES) / this.tables.dataBytes);
		if (2 * count === countAt || at + length > countAt + share * (filter - CRC_BYTES - countAt)) return;
		footer[2 * count] = separator;
		footer[2 * count + 1] = separator >> 8;
		footer[countAt] = count + 1;
		footer[separator - 2] = offset;
		footer[separator - 1] = offset >> 8;
		footer[at - 1] = length;
		footer[separator] = SHORT_STRING + Math.min(length, 24);
		copy(footer, at, bytes, key, length);
		this.indexEnd = at + length;
	}

	/**
	 * Finishes a table that has at least one record, and reads it back.
	 * @returns the table's checksum; DAMAGED if the flash has not kept what was written
	 */
	finish(): number {
		const { filter, footer, sector, tables } = this;
		this.closeBlock(LAST_BLOCK);
		const flashOffset = tables.offsetOf(sector) + tables.dataBytes;
		appendCrc32c(tables.footerSeedOf(flashOffset), footer, 0, filter - CRC_BYTES);
		for (let line = filter; line < footer.length; line += LINE_BYTES)
			appendCrc32c(tables.footerSeedOf(flashOffset + line), footer, line, LINE_BYTES - CRC_BYTES);
		tables.flash.program(flashOffset, footer, 0, footer.length);
		const isKept = tables.check(sector, this.buffer) === this.checksum && tables.isFooterWhole(sector);
		return isKept ? this.checksum : DAMAGED;
	}

	/** As `Tables.check`, with this writer's buffer. Call it only while no table is being written. */
	check(sector: number): number {
		return this.tables.check(sector, this.buffer);
	}
}
