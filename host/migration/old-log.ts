/**
 * Reads the log of journal format 1, and judges a torn end as de8e51d does at a boot. Numbers are little-endian.
 *
 *   sector   0 "LS" | 2 format | 3 1 if the term is unknown | 4 sequence | 8 first index u48 | 16 term before | 24 link | 28 CRC
 *   record   0 0xa7 | 1 type | 2 count u16 | 4 first index u48 | 10 length u16 | 16 last term | 20 data CRC | 24 previous | 28 CRC
 *            then its entries, filled up to 16 bytes, and a trailer: 0 0xc3 | 12 CRC
 *   entry    0 type | 2 length u16 | 4 term | 8 payload
 *
 * `previous` is the CRC of the header before, and `link` that of the last record in the sector before.
 */
import { crc32c } from "../../core/bytes.ts";
import { Unreadable } from "./items.ts";

export interface OldEntry {
	readonly type: number;
	readonly payload: Buffer;
}

const SECTOR_MAGIC = 0x534c;
const RECORD_MAGIC = 0xa7;
const TRAILER_MAGIC = 0xc3;
/** Bytes of the header of a sector, and of a record. */
const HEADER_BYTES = 32;
/** Bytes that are programmed together, and of a trailer. */
const UNIT = 16;
const RECORD_BYTES_MAX = 2048;
const ENTRY_HEADER_BYTES = 8;
/** Types of records. Each replaces what the log has from its first index on. */
const ENTRIES = 1;
const TRUNCATION = 2;
const RESTART = 3;

/** @returns true if the last four of `length` bytes at `at` are the checksum of the others */
export function isSealed(bytes: Buffer, at: number, length: number, seed: number): boolean {
	if (at + length > bytes.length) return false;
	return bytes.readUInt32LE(at + length - 4) === crc32c(seed >>> 0, bytes, at, length - 4);
}

function isBlank(bytes: Buffer): boolean {
	return bytes.every((byte) => byte === 0xff);
}

/** A sector of the log, whose checksums depend on the member, on the sector's number and on their place. */
class Sector {
	readonly bytes: Buffer;
	readonly #seed: number;

	constructor(bytes: Buffer, identitySeed: number, sequence: number) {
		const number = Buffer.alloc(4);
		number.writeUInt32LE(sequence);
		this.bytes = bytes;
		this.#seed = crc32c(identitySeed, number, 0, 4);
	}

	hasRecord(at: number): boolean {
		return this.bytes[at] === RECORD_MAGIC && isSealed(this.bytes, at, HEADER_BYTES, this.#seed ^ at);
	}

	hasTrailer(at: number): boolean {
		return this.bytes[at] === TRAILER_MAGIC && isSealed(this.bytes, at, UNIT, this.#seed ^ at);
	}

	hasAnythingFrom(from: number): boolean {
		for (let at = from; at < this.bytes.length; at += UNIT) if (this.hasRecord(at) || this.hasTrailer(at)) return true;
		return false;
	}
}

export class OldLog {
	lastIndex = 0;
	/** By index. The term before the first entry may be known too. */
	readonly terms = new Map<number, number>();
	readonly entries = new Map<number, OldEntry>();
	readonly #ring: readonly Buffer[];
	readonly #seed: number;

	/** @param ring the sectors of the log, in the order of the flash @param seed the checksum of the member's identity */
	constructor(ring: readonly Buffer[], seed: number) {
		this.#ring = ring;
		this.#seed = seed;
	}

	/** @throws Unreadable if the member may have acknowledged more than the log then has */
	read(): void {
		const sequences = this.#ring.flatMap((bytes, at) => {
			const isWhole = bytes.readUInt16LE(0) === SECTOR_MAGIC && isSealed(bytes, 0, HEADER_BYTES, this.#seed);
			return isWhole && bytes.readUInt32LE(4) % this.#ring.length === at ? [bytes.readUInt32LE(4)] : [];
		});
		if (sequences.length === 0) throw new Unreadable("no sector of its log is whole");
		const head = Math.max(...sequences);
		let tail = head;
		while (sequences.includes(tail - 1)) tail--;
		const isRun = head - tail + 1 === sequences.length;
		try {
			this.#begin(tail);
			this.#readSector(tail, head);
		} catch (error) {
			// The oldest sector may be half erased. If the snapshot does not cover it, the caller finds the gap.
			if (!(error instanceof Unreadable) || tail === head) throw error;
			this.#begin(++tail);
			this.#readSector(tail, head);
		}
		for (let sequence = tail + 1; sequence <= head; sequence++) this.#readSector(sequence, head);
		if (!isRun || this.#sector(head + 1).hasAnythingFrom(HEADER_BYTES))
			throw new Unreadable("a sector of its log is damaged");
	}

	#sector(sequence: number): Sector {
		return new Sector(this.#ring[sequence % this.#ring.length], this.#seed, sequence);
	}

	#begin(sequence: number): void {
		const { bytes } = this.#sector(sequence);
		this.#clear();
		this.lastIndex = bytes.readUIntLE(8, 6) - 1;
		if (bytes[3] === 0) this.terms.set(this.lastIndex, bytes.readUInt32LE(16));
	}

	#clear(): void {
		this.terms.clear();
		this.entries.clear();
	}

	#readSector(sequence: number, head: number): void {
		const sector = this.#sector(sequence);
		const { bytes } = sector;
		if (bytes.readUIntLE(8, 6) !== this.lastIndex + 1) throw new Unreadable("its log has lost a write");
		const link = sequence === head ? undefined : this.#sector(sequence + 1).bytes.readUInt32LE(24);
		let chain = bytes.readUInt32LE(28);
		for (let at = HEADER_BYTES; chain !== link;) {
			const end = endOfRecord(sector, at);
			if (end === undefined && link === undefined) return;
			if (end === undefined) throw new Unreadable("a record of its log is damaged");
			if (bytes.readUInt32LE(at + 24) !== chain) throw new Unreadable("its log has lost a write");
			this.#take(bytes.subarray(at, end));
			chain = bytes.readUInt32LE(at + 28);
			at = end;
		}
	}

	#take(record: Buffer): void {
		const type = record[1];
		const firstIndex = record.readUIntLE(4, 6);
		if (type !== ENTRIES && type !== TRUNCATION && type !== RESTART)
			throw new Unreadable("its log has a record that de8e51d does not write");
		if (type === RESTART) this.#clear();
		else if (firstIndex > this.lastIndex + 1) throw new Unreadable("a part of its log is missing");
		for (let index = firstIndex; index <= this.lastIndex; index++) {
			this.terms.delete(index);
			this.entries.delete(index);
		}
		this.lastIndex = firstIndex - 1;
		if (type !== ENTRIES) this.terms.set(this.lastIndex, record.readUInt32LE(16));
		for (let at = HEADER_BYTES, left = record.readUInt16LE(2); left > 0; left--) {
			const start = at + ENTRY_HEADER_BYTES;
			const end = start + record.readUInt16LE(at + 2);
			this.terms.set(++this.lastIndex, record.readUInt32LE(at + 4));
			this.entries.set(this.lastIndex, { type: record[at], payload: record.subarray(start, end) });
			at = end;
		}
	}
}

/**
 * A member programs a trailer only after its record, and nothing behind a torn record. A whole record counts without
 * its trailer.
 * @returns the offset after the record at `at`; undefined if there is none, or a torn one that was never acknowledged
 * @throws Unreadable if the record is damaged, and may have been acknowledged
 */
function endOfRecord(sector: Sector, at: number): number | undefined {
	const { bytes } = sector;
	if (sector.hasRecord(at)) {
		const length = bytes.readUInt16LE(at + 10);
		const trailer = at + HEADER_BYTES + Math.ceil(length / UNIT) * UNIT;
		if (bytes.readUInt32LE(at + 20) === crc32c(0, bytes, at + HEADER_BYTES, length)) return trailer + UNIT;
		if (isBlank(bytes.subarray(trailer))) return undefined;
	} else if (!sector.hasAnythingFrom(at + UNIT) && isBlank(bytes.subarray(at + RECORD_BYTES_MAX - UNIT)))
		return undefined;
	throw new Unreadable("a record of its log is damaged");
}
