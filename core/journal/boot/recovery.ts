/**
 * Replays the log from flash, from the sector with the snapshot's last entry on. So a boot does not grow with the ring:
 * the scrubber reads the older sectors later. The result depends on the image alone, and replay writes nothing. First
 * match wins:
 *
 *   what follows the last good record of a sector        verdict
 *   the next sector's link names that record             the sector ends there, whatever follows
 *   an earlier boot found the end of the log there       the log ends there, whatever follows
 *   nothing but blank cells                              clean end
 *   any record, its trailer and all behind it blank      never acknowledged: the log ends before it
 *   a whole record, its trailer neither blank nor whole  accepted: the node may have acknowledged it, and if not,
 *                                                        Raft allows one more entry
 *   bad entries or a bad header, and a whole trailer     an acknowledged record has rotted: the log keeps its entries,
 *                                                        but they are faulty until a repair (faulty-entries.ts)
 *   neither header nor trailer, and something behind     nobody knows which entries have rotted: stop
 *   a bad record, a trailer neither blank nor whole      torn or rotted, nobody can tell: stop
 *   a sector that was opened, and is blank               the log ends in the sector before it
 *
 * The trailer is programmed after its record, so a record whose trailer was begun is whole and stays whole. The last
 * program before a power cut (a record, a trailer or a sector's header) may have been cut off. Its cells may read as
 * blank or whole today, and as neither tomorrow. So each boot writes the end that it found to the hard state before it
 * relies on it, and continues in a sector that it erased itself.
 */
import { crc32c } from "../../bytes";
import { ENTRY_HEADER_BYTES, entryLength, entryTerm } from "../../entry";
import { between, type Slices } from "../../slices";
import { type HardState, NOT_FOUND } from "../hard-state";
import { identify } from "../identify";
import type { Log } from "../log";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES, TRAILER_BYTES } from "../medium/layout";
import type { Medium } from "../medium/medium";
import {
	isTrailer,
	NO_TERM,
	placeSeed,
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
} from "../medium/record";
import { Outline } from "../outline";
import { replayPlain } from "../plain-records";
import {
	CHAIN_BROKEN,
	LOG_GAP,
	READY,
	RECORD_DAMAGED,
	SECTOR_DAMAGED,
	TAIL_AMBIGUOUS,
	UNKNOWN_RECORD,
} from "../status";
import { restoreHeader } from "./lost-header";
import { SectorRun } from "./sector-run";

const NOTHING = -1;
const U32 = 0x100000000;

export class Recovery {
	readonly outline = new Outline();
	/** By snapshot slot: the term that the log has at the snapshot's index, or NO_TERM. */
	readonly terms = [NO_TERM, NO_TERM];
	/** True if `log` must keep what comes before the first damage behind a snapshot (salvage.ts). */
	isSalvage = false;

	private readonly medium: Medium;
	private readonly log: Log;
	private readonly hardState: HardState;
	private readonly indexes: readonly number[];
	/** Number of a sector whose header could not be read again, or 0. */
	private unreadable = 0;
	private readonly record = new RecordHeader();
	private readonly run: SectorRun;

	/** @param indexes last entry of the snapshot in each slot; -1 where there is none */
	constructor(medium: Medium, log: Log, hardState: HardState, indexes: readonly number[]) {
		this.medium = medium;
		this.log = log;
		this.hardState = hardState;
		this.indexes = indexes;
		this.run = new SectorRun(medium, log, hardState);
	}

	/**
	 * Fills `log`.
	 * @param needed the first entry whose term must be known; -1 to read every sector
	 * @param kept the log keeps its entries from this one on, for the older snapshot, although it does not read them
	 * @returns READY, or the number in `status.ts` of what is wrong
	 */
	*replay(needed = -1, kept = needed): Slices<number> {
		const { log, run } = this;
		const { ring } = log;
		const found = yield* between(0, 0.1, run.find());
		// A salvage may not know the gap of the last move. It takes the sectors up to the head as they are.
		if (found !== READY && !(found === LOG_GAP && this.isSalvage)) return found;
		const { head, tail } = run;
		if (head - tail + 1 < ring.sectors && this.holdsRecords(head + 1)) return SECTOR_DAMAGED;
		const { logSector } = this.hardState;
		if (logSector !== NOT_FOUND && logSector > head) return SECTOR_DAMAGED;

		// Not the head: it may turn out to be empty.
		let first = run.before(needed, head - 1);
		const oldest = run.before(kept, first);
		// Only the records say exactly which sectors are free, and a log that is nearly full needs each of them.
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

	/** @returns true when nothing was programmed behind the head's header. Then the header itself may be cut off. */
	private isHeadEmpty(): boolean {
		const { medium, log } = this;
		const at = log.headOffset;
		return at === SECTOR_HEADER_BYTES && medium.isBlank(log.placeAt(at), medium.sectorSize - at);
	}

	/** @returns true when the log ends where the previous boot found its end */
	isKnownEnd(): boolean {
		const { log, hardState } = this;
		return log.ring.headSequence === hardState.logSector && log.headOffset === hardState.logOffset;
	}

	/**
	 * Replays the log, and goes without the sectors up to a damaged one if a snapshot covers their entries. The oldest
	 * sector may be half erased with its header still whole, and any other may have rotted.
	 */
	private *replayAll(start: number, head: number): Slices<number> {
		let lost = READY;
		for (let first = start; ; ) {
			const status = yield* between(0, 1, this.replayFrom(first, head));
			const damaged = this.unreadable === 0 ? this.log.ring.headSequence : this.unreadable;
			const isCovered = this.terms[0] !== NO_TERM || this.terms[1] !== NO_TERM;
			if (status === READY) return isCovered ? READY : lost;
			if (status === UNKNOWN_RECORD || damaged === head || (isCovered && this.isSalvage)) return status;
			// Mark: a sector of the log is damaged, or the oldest one is partly erased
			// For the oldest sector, `openJournal` finds the gap.
			if (damaged > first || start > this.run.tail) lost = status;
			first = damaged + 1;
		}
	}

	/**
	 * @returns false when the sector's header is not whole. Either it has rotted, or it was whole a moment ago: then its
	 * program or the erase was cut off, and the sector has no record
	 */
	private isSequence(sequence: number): boolean {
		const is = this.run.read(sequence);
		if (!is && !this.run.isHeadless(sequence)) this.unreadable = sequence;
		return is;
	}

	/**
	 * Looks at the sector behind the head, which has no valid header. It may be blank, half erased, or have a torn header
	 * and no records.
	 * @returns true when it holds whole records: then its header was damaged
	 */
	private holdsRecords(sequence: number): boolean {
		const { medium, log } = this;
		const place = log.ring.placeOf(sequence);
		if (medium.isBlank(place, medium.sectorSize)) return false;
		// Mark: the sector after the log has a torn header, or is partly erased
		return this.somethingWhole(place, log.seedOf(sequence), SECTOR_HEADER_BYTES);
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
			const status = this.replaySector(link);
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

	/** @param link CRC of the last record in the sector; NOTHING for the head, whose end must be found */
	private replaySector(link: number): number {
		const { medium, log } = this;
		while (log.chain !== link) {
			if (link !== NOTHING && this.replayPlainRecords(link)) continue;
			const at = log.headOffset;
			const rest = medium.sectorSize - at;
			// Two kinds of records count for sure: those before the link, and those that an earlier boot relied on.
			const counts = link !== NOTHING || at < this.knownEnd();
			if (!counts && this.knownEnd() !== NOTHING) return this.endsAsKnown() ? READY : CHAIN_BROKEN;
			if (rest < RECORD_HEADER_BYTES + TRAILER_BYTES) return counts ? RECORD_DAMAGED : READY;
			if (!counts && medium.isBlank(log.placeAt(at), rest)) return READY;
			const status = this.replayRecord(at, rest, counts);
			if (status === TORN && !counts) {
				// Mark: a torn record ends the log
				return READY;
			}
			if (status !== READY) return status === TORN ? RECORD_DAMAGED : status;
		}
		return READY;
	}

	/** @returns false if the next record needs a closer look */
	private replayPlainRecords(link: number): boolean {
		const { indexes, log } = this;
		// Up to the snapshots, each record may change `terms`.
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
	 * @param counts true when the node may have acknowledged it, whatever its trailer says
	 * @returns READY, TORN, or the number in `status.ts` of what is wrong
	 */
	private replayRecord(at: number, rest: number, counts: boolean): number {
		const { medium, log, record } = this;
		const place = log.placeAt(at);
		// The log may restart far ahead of its end, but never far from a snapshot.
		const near = Math.max(log.lastIndex, this.indexes[0], this.indexes[1]);
		if (!identify(medium, record, log.placeAt(0), log.seedAt(0), at, near)) return this.judgeTail(at, rest);
		if (record.hasHeader && record.previous !== log.chain) return CHAIN_BROKEN;
		const isKnown = record.type >= RECORD_ENTRIES && record.type <= RECORD_REPAIR;
		if (!isKnown) return UNKNOWN_RECORD;
		const bytes = recordBytes(record.length);
		if (bytes > rest || bytes > medium.scratch.length) return RECORD_DAMAGED;

		medium.load(place, bytes);
		const trailerAt = bytes - TRAILER_BYTES;
		const trailerSeed = log.seedAt(at + trailerAt);
		const confirmed = this.isConfirmed(trailerAt, trailerSeed);
		const name = confirmed ? medium.scratchWords[(trailerAt >> 2) + 3] : this.nameOf(record, trailerSeed);
		const isWhole = this.hasWholeEntries();
		if (!confirmed && !counts) {
			const isEnd = medium.isBlank(place + trailerAt, rest - trailerAt);
			if (isEnd && isWhole) {
				// Mark: the last record has no trailer
				return TORN;
			}
			if (isEnd) {
				// Mark: the entries of a record are torn
				return TORN;
			}
			medium.load(place, bytes);
		}
		if (!isWhole && !confirmed && !counts)
			return medium.isBlank(place + trailerAt, TRAILER_BYTES) ? RECORD_DAMAGED : TAIL_AMBIGUOUS;
		if (record.type !== RECORD_RESTART && record.firstIndex > log.lastIndex + 1) return LOG_GAP;
		const taken = this.takeRecord(at, isWhole);
		log.follow(at + bytes, name);
		return taken;
	}

	/** @returns true if the record in the scratch buffer has no entries, or has them as they were written */
	private hasWholeEntries(): boolean {
		const { hasHeader, count, dataCrc, length } = this.record;
		return count === 0 || (hasHeader && dataCrc === crc32c(0, this.medium.scratch, RECORD_HEADER_BYTES, length));
	}

	/** Takes over a record that the node may have acknowledged. @returns READY or RECORD_DAMAGED */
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

	/** @returns the name of a record whose trailer is not whole */
	private nameOf(record: RecordHeader, seed: number): number {
		const { type, count, firstIndex, length, term } = record;
		const trailer = new Uint8Array(TRAILER_BYTES);
		const words = new Uint32Array(trailer.buffer);
		return writeTrailer(trailer, words, 0, type, count, firstIndex + count - 1, length, term, seed);
	}

	/**
	 * Judges a record whose header is damaged. It is torn, unless there is something whole behind it, or more programmed
	 * bytes than the longest record has.
	 * @returns TORN or RECORD_DAMAGED
	 */
	private judgeTail(at: number, rest: number): number {
		const { medium, log } = this;
		const sectorPlace = log.placeAt(0);
		if (this.somethingWhole(sectorPlace, log.seedAt(0), at + TRAILER_BYTES)) return RECORD_DAMAGED;
		const longest = medium.scratch.length - TRAILER_BYTES;
		if (rest > longest && !medium.isBlank(log.placeAt(at + longest), rest - longest)) return RECORD_DAMAGED;
		// Mark: the header of a record is torn
		return TORN;
	}

	/** @returns true when a whole record header or trailer stands in the sector at or behind `from` */
	private somethingWhole(sectorPlace: number, seed: number, from: number): boolean {
		const { medium } = this;
		const { scratch, scratchView } = medium;
		const header = new RecordHeader();
		for (let at = from; at + TRAILER_BYTES <= medium.sectorSize; at += TRAILER_BYTES) {
			medium.load(sectorPlace + at, Math.min(RECORD_HEADER_BYTES, medium.sectorSize - at));
			if (scratch[0] === TRAILER_MAGIC && isTrailer(scratch, scratchView, 0, placeSeed(seed, at))) return true;
			if (scratch[0] !== RECORD_MAGIC || at + RECORD_HEADER_BYTES > medium.sectorSize) continue;
			if (header.read(scratch, medium.scratchWords, placeSeed(seed, at))) return true;
		}
		return false;
	}

	/** Updates `terms` by the record in the scratch buffer. */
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

/** Of one record: no status of the journal, because a torn end is none. */
const TORN = -2;
