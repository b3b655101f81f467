/**
 * Replays the log from flash at boot, starting at the sector that holds the snapshot's last entry. So the boot time
 * does not grow with the size of the ring: the scrubber reads the older sectors later. The result depends only on the
 * flash image, and replay writes nothing. The first row of this table that matches decides:
 *
 *   what follows the last good record of a sector        verdict
 *   anything, if the next sector links to that record    the sector ends there
 *   anything, if an earlier boot found the end there     the log ends there
 *   nothing but blank cells                              clean end
 *   any record whose trailer and all after it are blank  never acknowledged: the log ends before it
 *   an intact record, trailer neither blank nor intact   accepted: the node may have acknowledged it, and if not,
 *                                                        Raft allows one more entry
 *   bad entries or a bad header, and an intact trailer   an acknowledged record has rotted: the log keeps its entries,
 *                                                        but they are faulty until a repair (faulty-entries.ts)
 *   bad header and trailer, and more data after them     it is unknown which entries have rotted: stop
 *   a bad record, trailer neither blank nor intact       it is unknown whether it is torn or has rotted: stop
 *   a sector that was opened, and is blank               the log ends in the sector before it
 *
 * The trailer is programmed after its record, so a record whose trailer was begun is intact and stays intact. The last
 * program before a power cut (a record, a trailer or a sector header) may have been interrupted. Its cells may read as
 * blank or intact at one boot, and as neither at the next. So each boot writes the end that it found to the hard state
 * before it relies on that end, and continues the log in a sector that it has erased itself.
 */
import { crc32c } from "../../bytes.ts";
import { ENTRY_HEADER_BYTES, entryLength, entryTerm } from "../../entry.ts";
import { between, type Slices } from "../../slices.ts";
import { type HardState, NOT_FOUND } from "../hard-state.ts";
import { identify } from "../identify.ts";
import type { Log } from "../log.ts";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES, TRAILER_BYTES } from "../medium/layout.ts";
import type { Medium } from "../medium/medium.ts";
import {
	isTrailer,
	NO_TERM,
	offsetSeed,
	RECORD_ENTRIES,
	RECORD_MAGIC,
	RECORD_PACKED,
	RECORD_REPAIR,
	RECORD_RESTART,
	RecordHeader,
	recordBytes,
	TRAILER_MAGIC,
	trailerHead,
	writeTrailer,
} from "../medium/record.ts";
import { Outline } from "../outline.ts";
import { replayPlain } from "../plain-records.ts";
import {
	CHAIN_BROKEN,
	LOG_GAP,
	READY,
	RECORD_DAMAGED,
	SECTOR_DAMAGED,
	TAIL_AMBIGUOUS,
	UNKNOWN_RECORD,
} from "../status.ts";
import { restoreHeader } from "./lost-header.ts";
import { SectorRun } from "./sector-run.ts";

const NOTHING = -1;
const U32 = 0x100000000;

export class Recovery {
	readonly outline = new Outline();
	/** By snapshot slot: the term that the log has at the snapshot's index, or NO_TERM. */
	readonly terms = [NO_TERM, NO_TERM];
	/** True if `log` must keep the entries between a snapshot and the first damage after it (salvage.ts). */
	isSalvage = false;

	private readonly medium: Medium;
	private readonly log: Log;
	private readonly hardState: HardState;
	private readonly indexes: readonly number[];
	/** Sequence number of a sector whose header was valid at first but could not be read again; or 0. */
	private unreadable = 0;
	private readonly record = new RecordHeader();
	private readonly run: SectorRun;

	/** @param indexes by snapshot slot: the index of the snapshot's last entry, or -1 if the slot has no snapshot */
	constructor(medium: Medium, log: Log, hardState: HardState, indexes: readonly number[]) {
		this.medium = medium;
		this.log = log;
		this.hardState = hardState;
		this.indexes = indexes;
		this.run = new SectorRun(medium, log, hardState);
	}

	/**
	 * Replays the log on flash into `log`.
	 * @param needed the first entry whose term must be known; -1 to read every sector
	 * @param kept the entries from this index on are kept for the older snapshot, even if they are not read
	 * @returns READY, or the number in `status.ts` of what is wrong
	 */
	*replay(needed = -1, kept = needed): Slices<number> {
		const { log, run } = this;
		const { ring } = log;
		const found = yield* between(0, 0.1, run.find());
		// A salvage may not know the gap of the last slot move (slot-moves.ts), so it accepts the sectors that were found.
		if (found !== READY && !(found === LOG_GAP && this.isSalvage)) return found;
		const { head, tail } = run;
		if (head - tail + 1 < ring.sectors && this.holdsRecords(head + 1)) return SECTOR_DAMAGED;
		const { logSector } = this.hardState;
		if (logSector !== NOT_FOUND && logSector > head) return SECTOR_DAMAGED;

		// Do not start at the head sector, because it may turn out to be empty.
		let first = run.before(needed, head - 1);
		const oldest = run.before(kept, first);
		// Only the records show exactly which sectors are free, and a nearly full log needs every free sector.
		if (ring.isNearlyFullWith(head - oldest + 1)) first = oldest;
		let status = yield* between(0.1, 1, this.replayAll(first, head));
		const isEmpty = status === READY ? this.isHeadEmpty() : this.unreadable === head;
		if (isEmpty && first !== head && ring.tailSequence !== head) {
			// Mark: a sector was opened, but holds no record
			status = yield* between(1, 1, this.replayAll(first, head - 1));
		}
		if (status === READY && oldest < first && ring.tailSequence === first && log.baseIndex < needed) {
			// Mark: a boot keeps sectors that it does not read
			log.keep(oldest, kept);
		}
		return status;
	}

	/**
	 * @returns true if nothing was programmed after the head's header, whose own program may then have been interrupted
	 */
	private isHeadEmpty(): boolean {
		const { medium, log } = this;
		const at = log.headOffset;
		return at === SECTOR_HEADER_BYTES && medium.isBlank(log.flashOffsetAt(at), medium.sectorSize - at);
	}

	/** @returns true when the log ends where the previous boot found its end */
	isKnownEnd(): boolean {
		const { log, hardState } = this;
		return log.ring.headSequence === hardState.logSector && log.headOffset === hardState.logOffset;
	}

	/**
	 * Replays the log. If a sector is damaged, it starts again after that sector, which is enough if a snapshot covers
	 * the skipped entries. The oldest sector may be half erased with its header still intact, and any other may have
	 * rotted.
	 */
	private *replayAll(start: number, head: number): Slices<number> {
		let lost = READY;
		for (let first = start; ;) {
			const status = yield* between(0, 1, this.replayFrom(first, head));
			const damaged = this.unreadable === 0 ? this.log.ring.headSequence : this.unreadable;
			const isCovered = this.terms[0] !== NO_TERM || this.terms[1] !== NO_TERM;
			if (status === READY) return isCovered ? READY : lost;
			if (status === UNKNOWN_RECORD || damaged === head || (isCovered && this.isSalvage)) return status;
			// A sector of the log is damaged, or the oldest one is partly erased.
			// If only the oldest sector is lost, `openJournal` detects any resulting gap.
			if (damaged > first || start > this.run.tail) lost = status;
			first = damaged + 1;
		}
	}

	/**
	 * Reads the header of the sector with this sequence number into `run.sector`.
	 * @returns false if the header is not intact. Either it has rotted, or it read correctly a moment ago: in that case
	 * its program or the sector's erase was interrupted, and the sector has no record
	 */
	private isSequence(sequence: number): boolean {
		const is = this.run.read(sequence);
		if (!is && !this.run.isHeadless(sequence)) this.unreadable = sequence;
		return is;
	}

	/**
	 * Checks the sector after the head, which has no valid header. It may be blank, half erased, or have a torn header
	 * and no records.
	 * @returns true if it holds intact records, which means that its header was damaged later
	 */
	private holdsRecords(sequence: number): boolean {
		const { medium, log } = this;
		const sectorStart = log.ring.placeOf(sequence);
		if (medium.isBlank(sectorStart, medium.sectorSize)) return false;
		// Mark: the sector after the log has a torn header, or is partly erased
		return this.somethingWhole(sectorStart, log.seedOf(sequence), SECTOR_HEADER_BYTES);
	}

	private *replayFrom(tail: number, head: number): Slices<number> {
		const { log, medium } = this;
		const { sector } = this.run;
		this.unreadable = 0;
		for (let sequence = tail; sequence <= head; sequence++) {
			yield (sequence - tail) / (head - tail + 1);
			let link = NOTHING;
			if (sequence < head) {
				if (this.isSequence(sequence + 1)) link = sector.link;
				else if (this.unreadable !== 0) return SECTOR_DAMAGED;
			}
			const nextIndex = sector.firstIndex;
			if (!this.isSequence(sequence) && !restoreHeader(medium, log, sequence, sequence === tail, sector)) {
				if (sequence === tail) this.unreadable = tail;
				return SECTOR_DAMAGED;
			}
			if (sequence === tail) this.begin();
			else {
				if (sector.firstIndex !== log.lastIndex + 1) return CHAIN_BROKEN;
				log.leave();
				log.enter(sequence, sector.firstIndex, sector.crc);
			}
			const status = this.replaySector(link, nextIndex);
			if (status !== READY) return status;
		}
		return READY;
	}

	private begin(): void {
		this.log.begin(this.run.sector);
		this.outline.cut(0);
		for (let slot = 0; slot < this.terms.length; slot++)
			this.terms[slot] = this.indexes[slot] === this.log.baseIndex ? this.log.baseTerm : NO_TERM;
	}

	/**
	 * Replays the records of the current sector.
	 * @param link the name of the sector's last record; NOTHING for the head, whose end must be found
	 * @param nextIndex with a link, the first index of the next sector. The name alone does not identify a record: a
	 * repair has that of its original if their offsets differ in just the bit in which their types do
	 */
	private replaySector(link: number, nextIndex: number): number {
		const { medium, log } = this;
		while (log.chain !== link || log.lastIndex + 1 !== nextIndex) {
			if (link !== NOTHING && this.replayPlainRecords(link)) continue;
			const at = log.headOffset;
			const rest = medium.sectorSize - at;
			// Two kinds of records are known to be valid: those up to the link, and those that an earlier boot relied on.
			const counts = link !== NOTHING || at < this.knownEnd();
			if (!counts && this.knownEnd() !== NOTHING) return this.endsAsKnown() ? READY : CHAIN_BROKEN;
			if (rest < RECORD_HEADER_BYTES + TRAILER_BYTES) return counts ? RECORD_DAMAGED : READY;
			if (!counts && medium.isBlank(log.flashOffsetAt(at), rest)) return READY;
			const status = this.replayRecord(at, rest, counts);
			if (status === TORN && !counts) {
				// Mark: a torn record ends the log
				return READY;
			}
			if (status !== READY) return status === TORN ? RECORD_DAMAGED : status;
		}
		return READY;
	}

	/**
	 * Takes the fast path of plain-records.ts.
	 * @returns false if the next record needs the general path
	 */
	private replayPlainRecords(link: number): boolean {
		const { indexes, log } = this;
		// Up to the last entries of the snapshots, any record may change `terms`, which the fast path does not update.
		if (log.lastIndex < Math.max(indexes[0], indexes[1]) || replayPlain(this.medium, log, link) === 0) return false;
		this.outline.extend(log.lastIndex, log.lastTerm);
		return true;
	}

	/** @returns the offset at which an earlier boot found the end of the log in this sector; or NOTHING */
	private knownEnd(): number {
		const { log, hardState } = this;
		return log.ring.headSequence === hardState.logSector ? hardState.logOffset : NOTHING;
	}

	private endsAsKnown(): boolean {
		const { log, hardState } = this;
		return log.headOffset === hardState.logOffset && log.chain === hardState.logChain;
	}

	/**
	 * Replays one record.
	 * @param counts true if the node may have acknowledged the record, whatever its trailer says
	 * @returns READY, TORN, or the number in `status.ts` of what is wrong
	 */
	private replayRecord(at: number, rest: number, counts: boolean): number {
		const { medium, log, record } = this;
		const flashOffset = log.flashOffsetAt(at);
		// The log may restart far ahead of its end, but never far from a snapshot.
		const near = Math.max(log.lastIndex, this.indexes[0], this.indexes[1]);
		if (!identify(medium, record, log.flashOffsetAt(0), log.seedAt(0), at, near)) return this.judgeTail(at, rest);
		if (record.hasHeader && record.previous !== log.chain) return CHAIN_BROKEN;
		const isKnown = record.type >= RECORD_ENTRIES && record.type <= RECORD_REPAIR;
		if (!isKnown) return UNKNOWN_RECORD;
		const bytes = recordBytes(record.length);
		if (bytes > rest || bytes > medium.scratch.length) return RECORD_DAMAGED;

		medium.load(flashOffset, bytes);
		const trailerAt = bytes - TRAILER_BYTES;
		const trailerSeed = log.seedAt(at + trailerAt);
		const confirmed = this.isConfirmed(trailerAt, trailerSeed);
		const name = confirmed ? medium.scratchWords[(trailerAt >> 2) + 3] : this.nameOf(record, trailerSeed);
		const isWhole = this.hasWholeEntries();
		if (!confirmed && !counts) {
			const isEnd = medium.isBlank(flashOffset + trailerAt, rest - trailerAt);
			if (isEnd && isWhole) {
				// Mark: the last record has no trailer
				return TORN;
			}
			if (isEnd) {
				// Mark: the entries of a record are torn
				return TORN;
			}
			medium.load(flashOffset, bytes);
		}
		if (!isWhole && !confirmed && !counts)
			return medium.isBlank(flashOffset + trailerAt, TRAILER_BYTES) ? RECORD_DAMAGED : TAIL_AMBIGUOUS;
		if (record.type !== RECORD_RESTART && record.firstIndex > log.lastIndex + 1) return LOG_GAP;
		const taken = this.takeRecord(at, isWhole);
		log.follow(at + bytes, name);
		return taken;
	}

	/** @returns true if the record in the scratch buffer has no entries, or if its entries match their checksum */
	private hasWholeEntries(): boolean {
		const { hasHeader, count, dataCrc, length } = this.record;
		return count === 0 || (hasHeader && dataCrc === crc32c(0, this.medium.scratch, RECORD_HEADER_BYTES, length));
	}

	/**
	 * Adds a record that the node may have acknowledged to the log.
	 * @returns READY or RECORD_DAMAGED
	 */
	private takeRecord(at: number, isWhole: boolean): number {
		const { log, record } = this;
		const { type, count, firstIndex, term } = record;
		const lastIndex = firstIndex + count - 1;
		if (type === RECORD_REPAIR) {
			// If the repair has rotted too, its entries are still missing.
			if (isWhole) log.faulty.repaired(firstIndex, lastIndex, log.ring.headSequence, at);
			return READY;
		}
		if (!isWhole && type === RECORD_PACKED) return RECORD_DAMAGED;
		this.noteTerms();
		if (firstIndex <= log.lastIndex) this.outline.cut(firstIndex);
		log.advance(type, count, firstIndex, term);
		if (count > 0) this.outline.note(record, this.medium.scratch, isWhole);
		if (!isWhole) {
			// Mark: recovery finds rotten entries
			log.faulty.lose(firstIndex, lastIndex);
		}
		return READY;
	}

	/** @returns true if the record in the scratch buffer has the trailer that belongs to its header */
	private isConfirmed(trailerAt: number, seed: number): boolean {
		const { count, firstIndex, term, type } = this.record;
		const { scratch, scratchWords: words } = this.medium;
		const at = trailerAt >> 2;
		if (words[at] !== trailerHead(type, count, trailerAt - RECORD_HEADER_BYTES)) return false;
		if (words[at + 1] !== (firstIndex + count - 1) % U32 || words[at + 2] !== term) return false;
		return words[at + 3] === crc32c(seed, scratch, trailerAt, TRAILER_BYTES - 4);
	}

	/** @returns the name of a record whose trailer is not intact, computed from its header */
	private nameOf(record: RecordHeader, seed: number): number {
		const { type, count, firstIndex, length, term } = record;
		const trailer = new Uint8Array(TRAILER_BYTES);
		const words = new Uint32Array(trailer.buffer);
		return writeTrailer(trailer, words, 0, type, count, firstIndex + count - 1, length, term, seed);
	}

	/**
	 * Classifies a record whose header is damaged. The record is torn, unless an intact header or trailer follows it, or
	 * more bytes are programmed than the longest record has.
	 * @returns TORN or RECORD_DAMAGED
	 */
	private judgeTail(at: number, rest: number): number {
		const { medium, log } = this;
		const sectorStart = log.flashOffsetAt(0);
		if (this.somethingWhole(sectorStart, log.seedAt(0), at + TRAILER_BYTES)) return RECORD_DAMAGED;
		const longest = medium.scratch.length - TRAILER_BYTES;
		if (rest > longest && !medium.isBlank(log.flashOffsetAt(at + longest), rest - longest)) return RECORD_DAMAGED;
		// Mark: the header of a record is torn
		return TORN;
	}

	/** @returns true if the sector has an intact record header or trailer at or after the offset `from` */
	private somethingWhole(sectorStart: number, seed: number, from: number): boolean {
		const { medium } = this;
		const { scratch, scratchView } = medium;
		const header = new RecordHeader();
		for (let at = from; at + TRAILER_BYTES <= medium.sectorSize; at += TRAILER_BYTES) {
			medium.load(sectorStart + at, Math.min(RECORD_HEADER_BYTES, medium.sectorSize - at));
			if (scratch[0] === TRAILER_MAGIC && isTrailer(scratch, scratchView, 0, offsetSeed(seed, at))) return true;
			if (scratch[0] !== RECORD_MAGIC || at + RECORD_HEADER_BYTES > medium.sectorSize) continue;
			if (header.read(scratch, medium.scratchWords, offsetSeed(seed, at))) return true;
		}
		return false;
	}

	/** Updates `terms` from the record in the scratch buffer. */
	private noteTerms(): void {
		const { record } = this;
		for (let slot = 0; slot < this.terms.length; slot++) {
			const index = this.indexes[slot];
			// The term of a truncation or a restart is that of the entry before it.
			const before = record.count === 0 && index === record.firstIndex - 1;
			if (before) this.terms[slot] = record.term;
			else if (record.type === RECORD_RESTART || index >= record.firstIndex) this.terms[slot] = this.termIn(index);
		}
	}

	/** @returns the term of the entry at `index` in the record, or NO_TERM */
	private termIn(index: number): number {
		const { record, medium } = this;
		if (index < record.firstIndex || index >= record.firstIndex + record.count) return NO_TERM;
		if (record.type !== RECORD_PACKED) return record.term;
		let at = RECORD_HEADER_BYTES;
		for (let skip = record.firstIndex; skip < index; skip++) at += ENTRY_HEADER_BYTES + entryLength(medium.scratch, at);
		return entryTerm(medium.scratch, at);
	}
}

/**
 * The result for a torn record. It is not in `status.ts`, because a torn end does not keep the journal from opening.
 */
const TORN = -2;
