/**
 * The log of entries on flash: records are written at the head of a ring of sectors. An append at an index that the log
 * already has replaces the entries from there on, so truncation erases nothing.
 */
import { assert } from "../assert.ts";
import { copy, crc32c, fill } from "../bytes.ts";
import { ENTRY_HEADER_BYTES, entryLength, entryTerm } from "../entry.ts";
import type { Limits } from "../limits.ts";
import { FaultyEntries } from "./faulty-entries.ts";
import {
	aligned,
	type Layout,
	PROGRAM_UNIT,
	RECORD_HEADER_BYTES,
	RECORD_WASTE_BYTES,
	recordBytesMax,
	SECTOR_HEADER_BYTES,
	sectorRoomBytes,
	TRAILER_BYTES,
} from "./medium/layout.ts";
import { BLANK, type Medium } from "./medium/medium.ts";
import {
	NO_TERM,
	offsetSeed,
	RECORD_ENTRIES,
	RECORD_MAGIC,
	RECORD_PACKED,
	RECORD_REPAIR,
	RECORD_RESTART,
	RECORD_TRUNCATION,
	writeTrailer,
} from "./medium/record.ts";
import { Ring } from "./medium/ring.ts";
import { type SectorHeader, sectorSeed, writeSectorHeader } from "./medium/sector.ts";

const U32 = 0x100000000;
const OVERHEAD_BYTES = RECORD_HEADER_BYTES + TRAILER_BYTES;

export class Log {
	readonly ring: Ring;
	readonly faulty = new FaultyEntries();
	/** Bytes written in the head sector. */
	headOffset = 0;
	/**
	 * Bytes of entries that the next record in the head sector can hold. Negative when not even an empty record fits, or
	 * when an earlier boot wrote the sector.
	 */
	room = -1;

	/** The entry before the first: entries from baseIndex + 1 to lastIndex can be read. */
	baseIndex = 0;
	/** Term of the entry at baseIndex, or NO_TERM. */
	baseTerm = 0;
	lastIndex = 0;
	lastTerm = 0;
	/** Counts how often entries were replaced. When it changes, a reader must forget its position. */
	replacements = 0;
	/**
	 * Name of the last record (record.ts), or CRC of the head sector's header. The next record stores it as `previous`.
	 */
	chain = 0;

	/** Index of the first entry for which the sectors before the tail are kept. */
	private firstKept = 0;
	private readonly medium: Medium;
	private readonly sectorSize: number;
	private readonly atomicBytes: number;
	private headStart = 0;
	private headSeed = 0;
	/** Bytes of entries that always fit an empty sector. */
	private readonly sectorRoom: number;
	/** The most that `room` can be. */
	private readonly roomMax: number;
	/** The record with its trailer, as it goes to flash. */
	private readonly stage: Uint8Array;
	private readonly view: DataView;
	/** The same memory as `stage`, as little-endian words. */
	private readonly words: Uint32Array;
	private readonly four = new Uint8Array(4);

	constructor(medium: Medium, layout: Layout, limits: Limits) {
		this.medium = medium;
		this.ring = new Ring(medium, layout);
		this.sectorSize = medium.sectorSize;
		this.atomicBytes = medium.chip.atomicBytes ?? 0;
		this.sectorRoom = sectorRoomBytes(limits, this.sectorSize);
		this.stage = new Uint8Array(recordBytesMax(limits, medium.sectorSize));
		this.view = new DataView(this.stage.buffer);
		this.words = new Uint32Array(this.stage.buffer, 0, this.stage.length >> 2);
		this.words[0] = 1;
		assert(this.stage[0] === 1, "the engine's typed arrays are not little-endian");
		const most = this.stage.length - OVERHEAD_BYTES;
		this.roomMax = most - (most % PROGRAM_UNIT);
	}

	/** @returns the seed of the checksums of the sector's records */
	seedOf(sequence: number): number {
		return sectorSeed(this.medium.seed, sequence, this.four);
	}

	/** @returns the offset in the sector at which its valid records end */
	endOf(sequence: number): number {
		return sequence === this.ring.headSequence ? this.headOffset : this.ring.endOf(sequence);
	}

	/**
	 * Appends a range as several records, because it has several terms or does not fit one record in the head sector.
	 * @param count number of whole entries in `bytes[offset, end)`
	 * @param type RECORD_ENTRIES, or RECORD_PACKED for records of several terms
	 */
	appendInPieces(
		firstIndex: number,
		count: number,
		bytes: Uint8Array,
		offset: number,
		end: number,
		type = RECORD_ENTRIES,
	): void {
		// Mark: a range of entries is written as several records
		let at = offset;
		let index = firstIndex;
		while (at < end) {
			const taken = this.appendPiece(index, bytes, at, end, type);
			if (taken > 0) {
				index = this.lastIndex + 1;
				at += taken;
			} else this.openSector();
		}
		assert(index === firstIndex + count, "the count of an append is not that of its entries");
	}

	/**
	 * Writes as many complete entries of `bytes[at, end)` as one record can hold.
	 * @returns their bytes, or 0 if none fits
	 */
	private appendPiece(firstIndex: number, bytes: Uint8Array, at: number, end: number, type: number): number {
		const firstTerm = entryTerm(bytes, at);
		let term = firstTerm;
		let to = at;
		let count = 0;
		const limit = at + this.room;
		while (to < end) {
			const nextTerm = entryTerm(bytes, to);
			const next = to + ENTRY_HEADER_BYTES + entryLength(bytes, to);
			if (next > limit || (nextTerm !== firstTerm && type !== RECORD_PACKED)) break;
			term = nextTerm;
			to = next;
			count++;
		}
		const written = type === RECORD_PACKED && term === firstTerm ? RECORD_ENTRIES : type;
		if (count > 0) this.write(written, count, firstIndex, term, bytes, at, to - at);
		else assert(this.headOffset > SECTOR_HEADER_BYTES || this.room < 0, "an entry does not fit a sector");
		return to - at;
	}

	/**
	 * Drops the entries from `fromIndex` on.
	 * @param previousTerm the term of the entry before `fromIndex`
	 */
	truncate(fromIndex: number, previousTerm: number): void {
		if (this.room < 0) this.openSector();
		this.write(RECORD_TRUNCATION, 0, fromIndex, previousTerm, this.stage, 0, 0);
	}

	/**
	 * Drops every entry, so that the log continues after a snapshot. The old entries are already obsolete, so a full ring
	 * may reuse its oldest sector.
	 */
	restart(snapshotIndex: number, snapshotTerm: number): void {
		if (this.room < 0) {
			if (this.ring.freeSectors === 0) this.ring.dropOldest();
			this.openSector();
		}
		this.write(RECORD_RESTART, 0, snapshotIndex + 1, snapshotTerm, this.stage, 0, 0);
	}

	/**
	 * Writes a record at the head; `record.ts` has its layout.
	 * @param term of the last entry; see the record types for records without entries
	 * @param length bytes of the entries at `bytes[offset]`, at most `room`
	 */
	write(
		type: number,
		count: number,
		firstIndex: number,
		term: number,
		bytes: Uint8Array,
		offset: number,
		length: number,
	): void {
		assert(length <= this.room, "a record passes the end of its sector");
		const at = this.headOffset;
		const body = this.stageBody(type, count, firstIndex, term, bytes, offset, length);
		const lastIndex = firstIndex + count - 1;
		const seed = offsetSeed(this.headSeed, at + body);
		const name = writeTrailer(this.stage, this.words, body, type, count, lastIndex, length, term, seed);
		if (!this.program(body)) return this.writeElsewhere(type, count, firstIndex, term, bytes, offset, length);
		this.headOffset = at + body + TRAILER_BYTES;
		this.chain = name;
		// Math.min would cost a call.
		let room = this.sectorSize - this.headOffset - OVERHEAD_BYTES;
		if (room > this.roomMax) room = this.roomMax;
		this.room = room;
		if (type === RECORD_REPAIR) this.faulty.repaired(firstIndex, lastIndex, this.ring.headSequence, at);
		else this.advance(type, count, firstIndex, term);
	}

	/**
	 * Puts a record's header and entries into `stage`.
	 * @returns their bytes, rounded up to whole program units
	 */
	private stageBody(
		type: number,
		count: number,
		firstIndex: number,
		term: number,
		bytes: Uint8Array,
		offset: number,
		length: number,
	): number {
		const { stage, words } = this;
		const padded = aligned(length);
		copy(stage, RECORD_HEADER_BYTES, bytes, offset, length);
		if (padded > length) fill(stage, RECORD_HEADER_BYTES + length, padded - length, BLANK);
		const indexLow = firstIndex % U32;
		words[0] = RECORD_MAGIC + type * 0x100 + count * 0x10000;
		words[1] = indexLow;
		words[2] = (firstIndex - indexLow) / U32 + length * 0x10000;
		words[3] = term;
		words[4] = 0;
		words[5] = crc32c(0, stage, RECORD_HEADER_BYTES, length);
		words[6] = this.chain;
		words[7] = crc32c(offsetSeed(this.headSeed, this.headOffset), stage, 0, RECORD_HEADER_BYTES - 4);
		return RECORD_HEADER_BYTES + padded;
	}

	/**
	 * Programs the record in `stage`, and then its trailer. This takes two programs, because the cells of one program may
	 * change in any order, and the trailer must not appear before the record. One program is enough on a disk that writes
	 * both atomically.
	 * @returns true if both read back
	 */
	private program(body: number): boolean {
		const { atomicBytes, medium, stage } = this;
		const flashOffset = this.headStart + this.headOffset;
		const total = body + TRAILER_BYTES;
		if (total <= atomicBytes && (flashOffset % atomicBytes) + total <= atomicBytes)
			return medium.tryProgram(flashOffset, stage, 0, total);
		// Write no trailer after a failed record: together they would look like an acknowledged record that has rotted.
		return (
			medium.tryProgram(flashOffset, stage, 0, body) &&
			medium.tryProgram(flashOffset + body, stage, body, TRAILER_BYTES)
		);
	}

	/**
	 * Writes a record that did not read back once more, in the next sector. This is safe because the record was not
	 * acknowledged yet, and anything after the last intact record of a sector is ignored.
	 */
	private writeElsewhere(
		type: number,
		count: number,
		firstIndex: number,
		term: number,
		bytes: Uint8Array,
		offset: number,
		length: number,
	): void {
		const { medium, ring } = this;
		// A full log has no next sector, and neither has a packed copy. The next boot packs the log.
		if (ring.freeSectors === 0 || this.headStart !== ring.placeOf(ring.headSequence)) medium.failReadBack();
		medium.countReadBack();
		this.openSector();
		this.write(type, count, firstIndex, term, bytes, offset, length);
	}

	/**
	 * Writes a copy of entries that have rotted: as many whole entries of one term as one record holds.
	 * @returns their bytes; 0 if there is no room
	 */
	repair(firstIndex: number, bytes: Uint8Array, offset: number, end: number): number {
		if (this.faulty.isFull) return 0;
		if (this.room < ENTRY_HEADER_BYTES + entryLength(bytes, offset)) {
			if (this.ring.freeSectors === 0) return 0;
			this.openSector();
		}
		return this.appendPiece(firstIndex, bytes, offset, end, RECORD_REPAIR);
	}

	/** Applies a record to the fields of the log. Recovery calls it for each record that it reads. */
	advance(type: number, count: number, firstIndex: number, term: number): void {
		if (firstIndex !== this.lastIndex + 1 || count === 0) this.cut(firstIndex);
		this.lastIndex = firstIndex + count - 1;
		this.lastTerm = term;
		if (type !== RECORD_RESTART) return;
		this.baseIndex = firstIndex - 1;
		this.baseTerm = term;
		this.faulty.cut(0);
		this.ring.dropBeforeHead(firstIndex);
	}

	private cut(fromIndex: number): void {
		// Mark: entries on flash are replaced
		this.replacements++;
		this.ring.cut(fromIndex);
		this.faulty.cut(fromIndex);
		if (fromIndex > this.baseIndex) return;
		this.baseIndex = fromIndex - 1;
		this.baseTerm = NO_TERM;
	}

	/** Opens the next sector. Its header links to the last record, which marks the end of the previous sector. */
	private openSector(): void {
		const { medium, ring, stage } = this;
		const next = ring.take();
		const firstIndex = this.lastIndex + 1;
		const crc = writeSectorHeader(stage, this.view, medium.seed, next, firstIndex, this.lastTerm, this.chain);
		medium.beginSector(ring.placeOf(next), stage, SECTOR_HEADER_BYTES);
		this.leave();
		this.enter(next, firstIndex, crc);
	}

	/** Makes a sector without records the head. */
	enter(sequence: number, firstIndex: number, headerCrc: number): void {
		this.ring.enter(sequence, firstIndex);
		this.headStart = this.ring.placeOf(sequence);
		this.headSeed = this.seedOf(sequence);
		this.follow(SECTOR_HEADER_BYTES, headerCrc);
	}

	/** Notes that the next record goes to `offset` in the head sector and has `name` as `previous`. */
	follow(offset: number, name: number): void {
		this.headOffset = offset;
		this.chain = name;
		this.room = Math.min(this.sectorSize - offset - OVERHEAD_BYTES, this.roomMax);
	}

	/**
	 * Ends recovery by making the next record open a new sector. The rest of the head sector cannot be used: it may be
	 * torn, or read as blank although a program was interrupted there.
	 * @param grows false when the previous boot added nothing to the log
	 */
	seal(grows: boolean): void {
		this.room = -1;
		this.ring.beginBoot(grows);
	}

	/** Notes where the head's records end, before another sector becomes the head. */
	leave(): void {
		this.ring.leave(this.headOffset);
	}

	/** Starts recovery's replay at this sector. */
	begin(header: SectorHeader): void {
		this.baseIndex = header.firstIndex - 1;
		this.baseTerm = header.lastTerm;
		this.lastIndex = this.baseIndex;
		this.lastTerm = header.lastTerm;
		this.enter(header.sequence, header.firstIndex, header.crc);
		this.faulty.cut(0);
		this.ring.dropBeforeHead(header.firstIndex);
	}

	/** Starts to write a copy of a sector at another flash offset, where its header is already programmed. */
	beginCopy(header: SectorHeader, flashOffset: number): void {
		this.begin(header);
		this.headStart = flashOffset;
	}

	/** Keeps sectors before the tail, from `sequence` on, because the older snapshot at `index` needs them. */
	keep(sequence: number, index: number): void {
		this.firstKept = index;
		this.ring.keep(sequence);
	}

	/** The lowest snapshot index that the log on flash can continue, even if this boot has not read that far back. */
	get keptIndex(): number {
		return this.ring.keptSequence < this.ring.tailSequence ? this.firstKept : this.baseIndex;
	}

	/** Opens the first sector of an empty log, when the flash is formatted. */
	create(): void {
		this.openSector();
	}

	/**
	 * Frees the sectors that hold only entries below `older`.
	 * @param older index of the older snapshot
	 * @param newest index of the current snapshot
	 */
	free(older: number, newest: number): void {
		if (this.ring.free(older)) {
			this.baseIndex = this.ring.lowOf(this.ring.tailSequence) - 1;
			this.baseTerm = NO_TERM;
			this.faulty.free(this.baseIndex);
		}
		this.ring.noteSnapshot(newest);
	}

	/** As `Journal.roomBytes`. It counts the end of every sector as lost, because the largest entry may not fit there. */
	roomBytes(): number {
		const ahead = this.ring.freeSectors * this.sectorRoom;
		// A range that wraps around the end of the ring in RAM becomes two records.
		return this.room > RECORD_WASTE_BYTES ? ahead + this.room - RECORD_WASTE_BYTES : ahead;
	}

	/** @returns the seed of a checksum at `offset` in the head sector */
	seedAt(offset: number): number {
		return offsetSeed(this.headSeed, offset);
	}

	/** @returns the flash offset of `offset` in the head sector */
	flashOffsetAt(offset: number): number {
		return this.headStart + offset;
	}
}
