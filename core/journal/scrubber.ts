/**
 * Reads the log and both snapshots again, a piece at a time, so that rot is found while another copy is there:
 *
 *   log         41 | 42 | 43 | 44        record by record, from the oldest sector on
 *   snapshots   0 | 1                    each stream against its checksum
 *
 * The boot has not read the sectors before the ring's tail, so their links say where they end.
 *
 * It writes nothing. The node has the rest repaired (core/replica/member.ts): entries by other members, and a snapshot by
 * the next one, which takes its place.
 */
import { crc32c } from "../bytes";
import { identify } from "./identify";
import type { Log } from "./log";
import { RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES, SNAPSHOT_HEADER_BYTES } from "./medium/layout";
import type { Medium } from "./medium/medium";
import { RECORD_PACKED, RecordHeader, recordBytes } from "./medium/record";
import { linkOf, NO_LINK } from "./medium/sector";
import type { SnapshotSlots } from "./snapshot-slots";

/** The results of `step`. */
export const WHOLE = 0;
/** Entries have rotted. The log has noted them as faulty. */
export const ENTRIES_ROTTEN = 1;
/** A snapshot has rotted, or a record that no longer says which entries it had. A new snapshot replaces either. */
export const SNAPSHOT_NEEDED = 2;

/** A step ends with the record that passes so many bytes. */
const STEP_BYTES = 1024;

export class Scrubber {
	/** Bytes read since boot, and how often everything was read. */
	bytes = 0;
	passes = 0;
	private readonly medium: Medium;
	private readonly log: Log;
	private readonly snapshots: SnapshotSlots;
	private readonly header = new RecordHeader();
	/** The next record: its sector, and its offset there. */
	private sector = 0;
	private offset = 0;
	/** In a sector before the tail: the name of its last record, or NO_LINK once that was read. */
	private link = NO_LINK;
	/** The slot that is read after the log; the snapshot's number, the bytes read, and their checksum. */
	private slot = 0;
	private sequence = 0;
	private at = 0;
	private crc = 0;

	constructor(medium: Medium, log: Log, snapshots: SnapshotSlots) {
		this.medium = medium;
		this.log = log;
		this.snapshots = snapshots;
	}

	/**
	 * Reads the next piece: some 1,024 bytes. A repair takes room, which a crowded log needs for elections. Then this reads
	 * only the snapshots: if a follower needs a rotten one, the log stays crowded until there is another (seed 781615).
	 * @param isSending true while a member waits for the snapshot. It must not wait until a long log is read (seed 919313)
	 * @returns WHOLE, ENTRIES_ROTTEN or SNAPSHOT_NEEDED
	 */
	step(isSending = false): number {
		const { ring } = this.log;
		if (isSending) return this.readSnapshot();
		if (ring.isCrowded || this.sector > ring.headSequence) return this.readSnapshot();
		if (this.sector < ring.keptSequence) this.enter(ring.keptSequence);
		if (this.sector < ring.tailSequence && this.offset === SECTOR_HEADER_BYTES && !this.findLink())
			return this.giveUp();
		for (let read = 0; read < STEP_BYTES && !this.isAtEnd; ) {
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

	/** @returns false if the header that has the link of this sector has rotted */
	private findLink(): boolean {
		const { log, medium, sector } = this;
		const link = linkOf(medium, log.ring.placeOf(sector + 1));
		// A sector without records ends with its header, whose checksum is its last word.
		medium.load(log.ring.placeOf(sector), SECTOR_HEADER_BYTES);
		this.link = link === medium.scratchWords[(SECTOR_HEADER_BYTES >> 2) - 1] ? NO_LINK : link;
		return link !== NO_LINK;
	}

	/** Leaves a sector that cannot be read to its end. */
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
		const place = log.ring.placeOf(sector);
		if (!identify(medium, header, place, log.seedOf(sector), this.offset, log.lastIndex)) {
			// Mark: a record no longer says which entries it had
			return this.giveUp();
		}
		const { count, dataCrc, firstIndex, hasHeader, length, type } = header;
		const bytes = recordBytes(length);
		if (bytes > medium.scratch.length || this.offset + bytes > medium.sectorSize) return this.giveUp();
		medium.load(place + this.offset, bytes);
		this.offset += bytes;
		this.bytes += bytes;
		if (medium.scratchWords[(bytes >> 2) - 1] === this.link) this.link = NO_LINK;
		if (count === 0 || (hasHeader && dataCrc === crc32c(0, medium.scratch, RECORD_HEADER_BYTES, length))) return WHOLE;
		if (type === RECORD_PACKED) return this.orderSnapshot(sector);
		return this.lose(firstIndex, firstIndex + count - 1);
	}

	/** Notes rotten entries. The log's reader then finds out whether they are in force, and whether they were repaired. */
	private lose(first: number, last: number): number {
		const { log, snapshots } = this;
		if (last > snapshots.index) {
			log.faulty.lose(Math.max(first, snapshots.index + 1), last);
			return ENTRIES_ROTTEN;
		}
		// Mark: an entry has rotted that only the older snapshot needs
		// After one more snapshot, the present one is the older one.
		return last > snapshots.olderIndex(log.keptIndex) ? SNAPSHOT_NEEDED : WHOLE;
	}

	/** A sector is freed after two snapshots, unless it is the head. */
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
		medium.load(snapshots.placeOf(this.slot) + SNAPSHOT_HEADER_BYTES + this.at, length);
		this.crc = crc32c(this.crc, medium.scratch, 0, length);
		this.at += length;
		this.bytes += length;
		if (this.at < snapshot.size) return WHOLE;
		// A read may fail once.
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
