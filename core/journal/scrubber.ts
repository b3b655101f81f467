/**
 * Reads the log and both snapshots again, a piece at a time, to find bit rot while another copy still exists:
 *
 *   log         41 | 42 | 43 | 44        record by record, from the oldest sector on
 *   snapshots   0 | 1                    each stream against its checksum
 *
 * The boot has not read the sectors before the ring's tail, so the scrubber finds their ends from the links
 * (sector.ts).
 *
 * The scrubber writes nothing. The node arranges the repairs (core/replica/member.ts): other members send copies of
 * rotten entries, and a new snapshot replaces a rotten snapshot.
 */
import { crc32c } from "../bytes.ts";
import { identify } from "./identify.ts";
import type { Log } from "./log.ts";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES, SNAPSHOT_HEADER_BYTES } from "./medium/layout.ts";
import type { Medium } from "./medium/medium.ts";
import { RECORD_PACKED, RecordHeader, recordBytes } from "./medium/record.ts";
import { linkOf, NO_LINK } from "./medium/sector.ts";
import type { SnapshotSlots } from "./snapshot-slots.ts";

/** The results of `step`. WHOLE means that nothing needs a repair. */
export const WHOLE = 0;
/** Entries have rotted. The log has noted them as faulty. */
export const ENTRIES_ROTTEN = 1;
/** A snapshot has rotted, or a record so badly that its entries are unknown. A new snapshot repairs either. */
export const SNAPSHOT_NEEDED = 2;

/** A step ends with the record that reaches this many bytes. */
const STEP_BYTES = 1024;

export class Scrubber {
	/** Bytes read since boot. */
	bytes = 0;
	/** Complete passes over the log and both snapshots since boot. */
	passes = 0;
	private readonly medium: Medium;
	private readonly log: Log;
	private readonly snapshots: SnapshotSlots;
	private readonly header = new RecordHeader();
	/** Sequence number of the sector of the next record. */
	private sector = 0;
	/** Offset of the next record in that sector. */
	private offset = 0;
	/** In a sector before the tail: the name of its last record, or NO_LINK once that was read. */
	private link = NO_LINK;
	/** The snapshot slot that is being read, or that is read next. */
	private slot = 0;
	/** Sequence number of the snapshot in that slot. */
	private sequence = 0;
	/** Bytes of its stream that were read. */
	private at = 0;
	/** Checksum of those bytes. */
	private crc = 0;

	constructor(medium: Medium, log: Log, snapshots: SnapshotSlots) {
		this.medium = medium;
		this.log = log;
		this.snapshots = snapshots;
	}

	/**
	 * Reads the next piece, about 1,024 bytes. While the log is crowded (`Ring.isCrowded`) it reads only the snapshots,
	 * because a repair record would take room that the log needs for elections. The snapshots must still be read: if a
	 * follower needs a rotten snapshot, the log stays crowded until there is a new one (seed 781615).
	 * @param isSending true while a member waits for the snapshot, and must not wait for a pass over a long log (seed
	 * 919313)
	 * @returns WHOLE, ENTRIES_ROTTEN or SNAPSHOT_NEEDED
	 */
	step(isSending = false): number {
		const { ring } = this.log;
		if (isSending) return this.readSnapshot();
		if (ring.isCrowded || this.sector > ring.headSequence) return this.readSnapshot();
		if (this.sector < ring.keptSequence) this.enter(ring.keptSequence);
		if (this.sector < ring.tailSequence && this.offset === SECTOR_HEADER_BYTES && !this.findLink())
			return this.giveUp();
		for (let read = 0; read < STEP_BYTES && !this.isAtEnd;) {
			const found = this.readRecord();
			if (found !== WHOLE) return found;
			read += recordBytes(this.header.length);
		}
		if (this.isAtEnd) this.enter(this.sector + 1);
		return WHOLE;
	}

	private get isAtEnd(): boolean {
		const { log, sector } = this;
		return sector < log.ring.tailSequence ? this.link === NO_LINK : this.offset >= log.endOf(sector);
	}

	/** @returns false if the next sector's header, which holds the link to this sector's last record, has rotted */
	private findLink(): boolean {
		const { log, medium, sector } = this;
		const link = linkOf(medium, log.ring.placeOf(sector + 1));
		// A sector without records ends with its header, whose checksum is its last word.
		medium.load(log.ring.placeOf(sector), SECTOR_HEADER_BYTES);
		this.link = link === medium.scratchWords[(SECTOR_HEADER_BYTES >> 2) - 1] ? NO_LINK : link;
		return link !== NO_LINK;
	}

	/** Skips the rest of a sector that cannot be read to its end. */
	private giveUp(): number {
		const { sector } = this;
		this.enter(sector + 1);
		return this.orderSnapshot(sector);
	}

	private enter(sector: number): void {
		this.sector = sector;
		this.offset = SECTOR_HEADER_BYTES;
	}

	private readRecord(): number {
		const { header, log, medium } = this;
		const { sector } = this;
		const sectorStart = log.ring.placeOf(sector);
		if (!identify(medium, header, sectorStart, log.seedOf(sector), this.offset, log.lastIndex)) {
			// Mark: a record no longer says which entries it had
			return this.giveUp();
		}
		const { count, dataCrc, firstIndex, hasHeader, length, type } = header;
		const bytes = recordBytes(length);
		if (bytes > medium.scratch.length || this.offset + bytes > medium.sectorSize) return this.giveUp();
		medium.load(sectorStart + this.offset, bytes);
		this.offset += bytes;
		this.bytes += bytes;
		if (medium.scratchWords[(bytes >> 2) - 1] === this.link) this.link = NO_LINK;
		if (count === 0 || (hasHeader && dataCrc === crc32c(0, medium.scratch, RECORD_HEADER_BYTES, length))) return WHOLE;
		if (type === RECORD_PACKED) return this.orderSnapshot(sector);
		// A truncation may have removed the record's entries from the log.
		const last = Math.min(firstIndex + count - 1, log.lastIndex);
		return last < firstIndex ? WHOLE : this.lose(firstIndex, last);
	}

	/** Marks entries as rotten. `LogReader` later finds out whether they were replaced or repaired meanwhile. */
	private lose(first: number, last: number): number {
		const { log, snapshots } = this;
		if (last > snapshots.index) {
			log.faulty.lose(Math.max(first, snapshots.index + 1), last);
			return ENTRIES_ROTTEN;
		}
		// Mark: an entry has rotted that only the older snapshot needs
		// One more snapshot makes the present snapshot the older one, and then these entries are not needed.
		return last > snapshots.olderIndex(log.keptIndex) ? SNAPSHOT_NEEDED : WHOLE;
	}

	/** Asks for a snapshot to get rid of a damaged sector. Two snapshots free any sector but the head. */
	private orderSnapshot(sector: number): number {
		return sector < this.log.ring.headSequence ? SNAPSHOT_NEEDED : WHOLE;
	}

	private readSnapshot(): number {
		const { medium, snapshots } = this;
		const snapshot = snapshots.slots[this.slot];
		if (!snapshot.whole) return this.endSlot();
		if (this.at === 0 || this.sequence !== snapshot.sequence) {
			this.sequence = snapshot.sequence;
			this.at = 0;
			this.crc = 0;
		}
		const length = Math.min(snapshot.size - this.at, STEP_BYTES, medium.scratch.length);
		medium.load(snapshots.offsetOf(this.slot) + SNAPSHOT_HEADER_BYTES + this.at, length);
		this.crc = crc32c(this.crc, medium.scratch, 0, length);
		this.at += length;
		this.bytes += length;
		if (this.at < snapshot.size) return WHOLE;
		// A read error may be transient, so read the stream once more.
		if (this.crc !== snapshot.streamCrc && !snapshots.streamMatches(this.slot)) snapshot.whole = false;
		this.endSlot();
		return snapshot.whole ? WHOLE : SNAPSHOT_NEEDED;
	}

	private endSlot(): number {
		this.at = 0;
		this.slot = 1 - this.slot;
		if (this.slot === 0) {
			this.passes++;
			this.sector = 0;
		}
		return WHOLE;
	}
}
