/**
 * Finds and reads entries of the log on flash. It finds the sector with the ring's index in RAM, and then searches the
 * sector record by record. The reader remembers the last record, so sequential reading needs no search. It never
 * returns bytes that fail their checksum: it marks such entries as faulty, and reads their repair record once there is
 * one (faulty-entries.ts).
 */
import { assert } from "../assert.ts";
import { copy, crc32c } from "../bytes.ts";
import { ENTRY_HEADER_BYTES, entryLength, entryTerm } from "../entry.ts";
import { NO_REPAIR } from "./faulty-entries.ts";
import { identify } from "./identify.ts";
import type { Log } from "./log.ts";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES } from "./medium/layout.ts";
import type { Medium } from "./medium/medium.ts";
import { offsetSeed, RECORD_PACKED, RECORD_REPAIR, RecordHeader, recordBytes } from "./medium/record.ts";
import { NO_SECTOR } from "./medium/ring.ts";
import { copyPlain, skipPlain } from "./plain-records.ts";

const DAMAGED = "a record of the log is damaged";
/** Passed instead of an offset if the entry has rotted. */
export const ROTTEN = -1;

/** The callback of `Journal.visitEntries`. */
export type EntryVisitor = (index: number, bytes: Uint8Array, offset: number, term: number) => void;

export class LogReader {
	/** Number of entries that the last `read` copied. */
	count = 0;

	private readonly medium: Medium;
	private readonly log: Log;
	private readonly header = new RecordHeader();
	/** Sector of the record found last, or NO_SECTOR; the fields below describe that record. */
	private sector = NO_SECTOR;
	sectorStart = 0;
	sectorSeed = 0;
	/** The record's offset in the sector. */
	private offset = 0;
	/** The offset in the sector of the next record. */
	next = 0;
	private length = 0;
	private term = 0;
	/** True if its entries are of several terms. */
	private isPacked = false;
	/** False if its header has rotted. */
	private hasHeader = true;
	private dataCrc = 0;
	/** Log index of the record's first entry. */
	private first = 0;
	/** The log index after the record's last entry that was not replaced. */
	end = 0;
	/** In a mixed sector (see `Ring.isMixed`): the lowest log index that a later record replaces. */
	private replacedFrom = 0;
	/** `Log.replacements` when the record was found. */
	private replacements = 0;
	/** Log index of one entry of the record, from which `positionOf` searches on. */
	private entry = 0;
	/** The offset of that entry in the scratch buffer. */
	private entryAt = 0;

	constructor(medium: Medium, log: Log) {
		this.medium = medium;
		this.log = log;
	}

	/** As `Journal.read`. */
	read(index: number, target: Uint8Array, offset: number, limit: number): number {
		this.count = 0;
		let at = offset;
		let next = index;
		while (next <= this.log.lastIndex && this.load(next)) {
			const scratch = this.medium.scratch;
			const from = this.positionOf(next);
			let to = from;
			let end = next;
			while (end < this.end) {
				const after = to + ENTRY_HEADER_BYTES + entryLength(scratch, to);
				if (after - from > limit - at) break;
				to = after;
				end++;
			}
			copy(target, at, scratch, from, to - from);
			at += to - from;
			this.count += end - next;
			next = end;
			this.entry = end;
			this.entryAt = to;
			if (end < this.end) break;
			if (next > this.log.lastIndex) break;
			at = this.readPlain(target, at, limit);
			this.count += this.end - next;
			next = this.end;
		}
		return at - offset;
	}

	/**
	 * Copies the entries of the plain records (plain-records.ts) that follow the record found last.
	 * @returns the offset in `target` after these entries
	 */
	private readPlain(target: Uint8Array, offset: number, limit: number): number {
		const { log, sector } = this;
		const { ring } = log;
		if (sector === NO_SECTOR || ring.isMixed(sector) || log.faulty.repairs > 0) return offset;
		const indexEnd = sector < ring.headSequence ? ring.lowOf(sector + 1) : log.lastIndex + 1;
		const at = copyPlain(this.medium, this, log.endOf(sector), indexEnd, target, offset, limit);
		// Leave no current record, so that the next search continues after the copied records.
		this.first = this.end;
		return at;
	}

	/**
	 * Looks up the term of an entry, even if the entry has rotted.
	 * @param index from firstIndex to lastIndex
	 */
	termAt(index: number): number {
		this.load(index);
		return this.isPacked ? entryTerm(this.medium.scratch, this.positionOf(index)) : this.term;
	}

	/** @returns the index of the last entry in the record that holds `index`, or `index - 1` if that record has rotted */
	lastReadable(index: number): number {
		return this.load(index) ? this.end - 1 : index - 1;
	}

	/** As `Journal.visitEntries`, from `first` to `last`. */
	visitEntries(first: number, last: number, visit: EntryVisitor): void {
		const { medium } = this;
		let next = first;
		while (next <= last) {
			const isWhole = this.load(next);
			let at = isWhole ? this.positionOf(next) : ROTTEN;
			while (next < this.end && next <= last) {
				visit(next, medium.scratch, at, isWhole ? entryTerm(medium.scratch, at) : this.term);
				if (isWhole) at += ENTRY_HEADER_BYTES + entryLength(medium.scratch, at);
				next++;
			}
		}
	}

	/** @returns the offset of the entry in the scratch buffer, which must hold its record */
	private positionOf(index: number): number {
		const scratch = this.medium.scratch;
		if (this.entry > index) {
			this.entry = this.first;
			this.entryAt = RECORD_HEADER_BYTES;
		}
		while (this.entry < index) {
			this.entryAt += ENTRY_HEADER_BYTES + entryLength(scratch, this.entryAt);
			this.entry++;
		}
		return this.entryAt;
	}

	/**
	 * Loads the record that holds the current entry at `index` into the scratch buffer.
	 * @returns false if its entries have rotted; only `end` and `term` are valid then
	 */
	private load(index: number): boolean {
		const { medium, log } = this;
		const { faulty } = log;
		assert(index > log.baseIndex && index <= log.lastIndex, "an entry that the log does not have");
		while (faulty.repairs > 0) {
			const repair = faulty.repairOf(index);
			if (repair === NO_REPAIR) break;
			if (this.loadRepair(repair)) return true;
			// Mark: the repair of an entry has rotted too
			faulty.dropRepair(repair);
		}
		if (this.replacements !== log.replacements) {
			// Mark: the reader of the log loses its place
			this.sector = NO_SECTOR;
		}
		const known = this.sector !== NO_SECTOR && index >= this.first;
		if (!(known && index < this.end)) this.find(index, known);
		const flashOffset = this.sectorStart + this.offset;
		if (medium.cached === flashOffset) return true;
		if (this.hasHeader && this.loadRecord(flashOffset)) return true;
		// Mark: entries have rotted
		assert(!this.isPacked, DAMAGED);
		this.sector = NO_SECTOR;
		this.end = Math.min(this.end, faulty.repairAfter(index));
		faulty.lose(index, this.end - 1);
		return false;
	}

	/**
	 * Loads a record into the scratch buffer.
	 * @returns false if its entries do not match their checksum
	 */
	private loadRecord(flashOffset: number): boolean {
		const { medium } = this;
		medium.load(flashOffset, RECORD_HEADER_BYTES + this.length);
		if (this.dataCrc !== crc32c(0, medium.scratch, RECORD_HEADER_BYTES, this.length)) return false;
		medium.cached = flashOffset;
		this.entry = this.first;
		this.entryAt = RECORD_HEADER_BYTES;
		return true;
	}

	/**
	 * Loads a repair record into the scratch buffer.
	 * @returns false if it has rotted
	 */
	private loadRepair(repair: number): boolean {
		const { log, medium } = this;
		const { faulty, ring } = log;
		const sector = faulty.sector[repair];
		const offset = faulty.offset[repair];
		const flashOffset = ring.placeOf(sector) + offset;
		if (medium.cached === flashOffset) return true;
		// The following entries are not stored after a repair record, so the next read must search again.
		this.sector = NO_SECTOR;
		medium.load(flashOffset, RECORD_HEADER_BYTES);
		if (!this.header.read(medium.scratch, medium.scratchWords, offsetSeed(log.seedOf(sector), offset))) return false;
		this.take();
		this.end = faulty.repairLast[repair] + 1;
		return this.loadRecord(flashOffset);
	}

	/** Makes the record that `header` describes the current record. */
	private take(): void {
		const { header } = this;
		this.first = header.firstIndex;
		this.end = header.firstIndex + header.count;
		this.length = header.length;
		this.term = header.term;
		this.isPacked = header.type === RECORD_PACKED;
		this.hasHeader = header.hasHeader;
		this.dataCrc = header.dataCrc;
	}

	/**
	 * Finds the record of an entry: the last record in its sector that holds the index and was not replaced.
	 * @param known true when the record found last holds lower indexes, and no entry was replaced since
	 */
	private find(index: number, known: boolean): void {
		const { medium, log, header } = this;
		const { ring } = log;
		// A sector that was freed may have been reused since.
		const isThere = known && this.sector >= ring.tailSequence;
		const isSame = isThere && (this.sector === ring.headSequence || index < ring.lowOf(this.sector + 1));
		if (!isSame) this.enter(ring.sectorOf(index));
		const end = log.endOf(this.sector);
		const mixed = ring.isMixed(this.sector);
		// Current entries with higher indexes than the record found last were written after it, so continue there.
		let offset = isSame ? this.next : mixed ? SECTOR_HEADER_BYTES : this.guess(index, end);
		// Reading a mixed sector to its end for each of its entries would take too long for a turn.
		const takesFirst = !mixed || (isSame && index < this.replacedFrom);
		let found = -1;
		let expected = 0;
		while (offset < end) {
			assert(identify(medium, header, this.sectorStart, this.sectorSeed, offset, index), DAMAGED);
			if (header.type !== RECORD_REPAIR) {
				const { firstIndex } = header;
				if (firstIndex <= index && index < firstIndex + header.count) {
					found = offset;
					this.take();
					if (takesFirst) break;
					this.replacedFrom = Infinity;
				} else if (firstIndex <= index) found = -1;
				else if (firstIndex < expected) this.replacedFrom = Math.min(this.replacedFrom, firstIndex);
				expected = firstIndex + header.count;
			}
			offset += recordBytes(header.length);
		}
		assert(found >= 0, "an entry is not where the index of sectors says");
		if (mixed) this.end = Math.min(this.end, this.replacedFrom);
		if (this.sector < ring.headSequence) this.end = Math.min(this.end, ring.lowOf(this.sector + 1));
		this.offset = found;
		this.next = found + recordBytes(this.length);
		this.replacements = log.replacements;
	}

	/** @returns the offset of a record at or before the one that holds the entry, in a sector that is not mixed */
	private guess(index: number, end: number): number {
		const { header, medium, sectorStart } = this;
		const offset = skipPlain(medium, sectorStart, SECTOR_HEADER_BYTES, end, index);
		medium.load(sectorStart + offset, RECORD_HEADER_BYTES);
		// `skipPlain` checks no checksums, so a corrupt length may have led it to a wrong offset.
		const isWhole = header.read(medium.scratch, medium.scratchWords, offsetSeed(this.sectorSeed, offset));
		return isWhole && header.type !== RECORD_REPAIR && header.firstIndex <= index ? offset : SECTOR_HEADER_BYTES;
	}

	private enter(sector: number): void {
		assert(sector !== NO_SECTOR, "an entry below the log");
		this.sector = sector;
		this.sectorStart = this.log.ring.placeOf(sector);
		this.sectorSeed = this.log.seedOf(sector);
	}
}
