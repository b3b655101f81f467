/**
 * The journal of one node on its flash: identity, hard state, log and two snapshots. A call that writes returns once
 * its bytes were read back and are durable, so there is no separate "sync".
 *
 * The replica calls `prepare` once in each turn, so that the other calls find their sectors already erased. If bytes do
 * not read back, they are written elsewhere or the node stops. The node never acknowledges them (pitfall 66).
 *
 * Terms used in this folder:
 * - intact (`whole` in names): complete, and matching its checksum.
 * - torn: partly programmed, because the power failed.
 * - fade: cells whose program or erase was interrupted may read correctly at one boot and differently later.
 * - settled: known to be completely programmed, so that it cannot fade.
 * - rotted or rotten: corrupted after it was written correctly (bit rot).
 */
import { assert } from "../assert.ts";
import { crc32c } from "../bytes.ts";
import type { HardState } from "./hard-state.ts";
import type { Log } from "./log.ts";
import { type EntryVisitor, LogReader, ROTTEN } from "./log-reader.ts";
import type { Medium } from "./medium/medium.ts";
import { RECORD_ENTRIES } from "./medium/record.ts";
import type { Outline } from "./outline.ts";
import { Scrubber } from "./scrubber.ts";
import { canMove, moveSlot, noteHead } from "./slot-moves.ts";
import { NO_SLOT, type SnapshotSlots } from "./snapshot-slots.ts";
import type { Superblock } from "./superblock.ts";

/** Indexes are 48 bits wide. */
const INDEX_END = 0x1000000000000;

export class Journal {
	/** Number of entries that the last `read` copied. */
	readCount = 0;
	/**
	 * True if the snapshot slots move through the log's ring, so that frequent snapshots do not wear out a sector early.
	 */
	slotsMove = false;

	/** The flash, with the counters of its operations. */
	readonly medium: Medium;
	readonly superblock: Superblock;
	readonly hardState: HardState;
	readonly log: Log;
	readonly snapshots: SnapshotSlots;
	readonly reader: LogReader;
	readonly scrubber: Scrubber;
	/** The terms and configurations of the log as recovery found it. */
	private readonly outline: Outline;
	/** `Log.replacements` at recovery. If it has changed since, `outline` is out of date. */
	private readonly replacements: number;

	/** Takes the parts that `openJournal` has recovered. */
	constructor(
		medium: Medium,
		superblock: Superblock,
		hardState: HardState,
		log: Log,
		snapshots: SnapshotSlots,
		outline: Outline,
	) {
		this.medium = medium;
		this.superblock = superblock;
		this.hardState = hardState;
		this.log = log;
		this.snapshots = snapshots;
		this.reader = new LogReader(medium, log);
		this.scrubber = new Scrubber(medium, log, snapshots);
		this.outline = outline;
		this.replacements = log.replacements;
		this.slotsMove = hardState.moves > 0;
	}

	/**
	 * Lets the snapshot slots move if the ring is large enough. After the first move, a build that speaks only cluster
	 * level 1 cannot open the flash.
	 */
	allowMoves(): void {
		this.slotsMove = canMove(this.snapshots.layout);
	}

	get clusterHigh(): number {
		return this.superblock.clusterHigh;
	}
	get clusterLow(): number {
		return this.superblock.clusterLow;
	}
	get id(): number {
		return this.superblock.id;
	}
	get incarnation(): number {
		return this.superblock.incarnation;
	}

	/** True for a witness, which keeps no state. */
	get isWitness(): boolean {
		return this.superblock.isWitness;
	}

	get term(): number {
		return this.hardState.term;
	}
	/** Id of the member that this node voted for in the current term; 0 for none. */
	get votedFor(): number {
		return this.hardState.votedFor;
	}
	get votedIncarnation(): number {
		return this.hardState.votedIncarnation;
	}
	/** Boots of this node since it was formatted. */
	get bootEpoch(): number {
		return this.hardState.bootEpoch;
	}

	/** Index of the last entry in the newest intact snapshot. There is always an intact snapshot. */
	get snapshotIndex(): number {
		return this.snapshots.index;
	}
	get snapshotTerm(): number {
		return this.snapshots.term;
	}
	/** Bytes of the newest snapshot's stream. */
	get snapshotSize(): number {
		return this.snapshots.size;
	}
	/** The hash that `finishSnapshot` was given. The journal checks the stream with a checksum of its own. */
	get snapshotHash(): number {
		return this.snapshots.hash;
	}
	/** Most bytes that a snapshot's stream may have. */
	get snapshotCapacity(): number {
		return this.snapshots.capacity;
	}

	/**
	 * The oldest entry that can be read. It may be older than the snapshot's last entry. In an empty log it is
	 * lastIndex + 1.
	 */
	get firstIndex(): number {
		return this.log.baseIndex + 1;
	}
	/** Index of the newest entry, or in an empty log of the entry before the first. It is never below snapshotIndex. */
	get lastIndex(): number {
		return this.log.lastIndex;
	}
	get lastTerm(): number {
		return this.log.lastTerm;
	}

	/** Writes the hard state to both copies; durable when it returns (Raft figure 2: before the node responds). */
	writeHardState(term: number, votedFor: number, votedIncarnation: number, adoptedTerm = 0): void {
		this.hardState.adoptedTerm = adoptedTerm;
		this.hardState.write(term, votedFor, votedIncarnation);
	}

	/**
	 * Appends `count` complete entries, which lie one after the other in `bytes[offset, +length)`. They are durable when
	 * it returns. If the log already has an entry at `firstIndex`, the new entries replace the log from there on. After a
	 * power cut, the log is either unchanged or ends with a prefix of the new entries. A record holds entries of one
	 * term, and adds 48 bytes to them.
	 * @param firstIndex from snapshotIndex + 1 to lastIndex + 1
	 * @param firstTerm the term of the first entry
	 * @param lastTerm the term of the last entry
	 */
	append(
		firstIndex: number,
		count: number,
		firstTerm: number,
		lastTerm: number,
		bytes: Uint8Array,
		offset: number,
		length: number,
	): void {
		const log = this.log;
		assert(firstIndex > this.snapshots.index, "an append below the snapshot");
		assert(count >= 1 && firstIndex <= log.lastIndex + 1, "an append leaves a gap");
		assert(firstIndex + count <= INDEX_END, "log indexes are used up");
		if (length > log.room || firstTerm !== lastTerm)
			log.appendInPieces(firstIndex, count, bytes, offset, offset + length);
		else log.write(RECORD_ENTRIES, count, firstIndex, lastTerm, bytes, offset, length);
	}

	/**
	 * Drops the entries from `fromIndex` on; durable when it returns. An append that replaces entries needs no
	 * truncation before it.
	 * @param fromIndex from snapshotIndex + 1 to lastIndex
	 */
	truncate(fromIndex: number): void {
		assert(fromIndex > this.snapshots.index && fromIndex <= this.log.lastIndex, "truncation out of range");
		const previous = fromIndex - 1;
		this.log.truncate(fromIndex, this.termAt(previous));
	}

	/**
	 * Finds the first entry after the snapshot whose bytes have rotted. Entries that are marked as faulty are read from
	 * flash again, because the read error may have been transient.
	 * @returns its index, or Infinity
	 */
	firstFaulty(): number {
		const { log, reader } = this;
		const { faulty } = log;
		for (;;) {
			faulty.found(0, this.snapshots.index);
			const index = faulty.next;
			if (index === Infinity) return index;
			const last = reader.lastReadable(index);
			if (last < index) return index;
			faulty.found(index, last);
		}
	}

	/**
	 * Writes a copy of entries that have rotted; durable when it returns. The log keeps its last index.
	 * @param bytes holds complete entries from `firstIndex` on at `[offset, end)`, with the terms that the log has there
	 * @returns bytes of the entries that were written, from the first on; 0 if there is no room
	 */
	repair(firstIndex: number, bytes: Uint8Array, offset: number, end: number): number {
		return this.log.repair(firstIndex, bytes, offset, end);
	}

	/**
	 * Copies as many whole entries from `index` on as fit `target[offset, limit)`, and sets `readCount`. It is cheap to
	 * continue where the last call ended.
	 * @returns bytes copied; 0 when even the first does not fit or has rotted
	 */
	read(index: number, target: Uint8Array, offset: number, limit: number): number {
		const bytes = this.reader.read(index, target, offset, limit);
		this.readCount = this.reader.count;
		return bytes;
	}

	/**
	 * Looks up the term of an entry. This may read flash, so call it only at start-up and in rare cases.
	 * @param index snapshotIndex, or from firstIndex to lastIndex
	 */
	termAt(index: number): number {
		if (index === this.snapshots.index) return this.snapshots.term;
		if (index === this.log.lastIndex) return this.log.lastTerm;
		return this.reader.termAt(index);
	}

	/**
	 * Calls `visit(index, bytes, offset, term)` for each entry after the snapshot, in order. The entry's header and
	 * payload are in `bytes` at `offset` until `visit` returns. If the entry has rotted, `offset` is ROTTEN, and only its
	 * index and term are known. This reads the whole log, so use it only at start-up.
	 */
	visitEntries(visit: EntryVisitor): void {
		this.reader.visitEntries(this.snapshots.index + 1, this.log.lastIndex, visit);
	}

	/**
	 * As `visitEntries`, but it may skip entries that are not configurations. Skipped entries have the same term as the
	 * next entry that is visited. It uses the outline that recovery has built, so that a boot reads each record only
	 * once.
	 */
	visitOutline(visit: EntryVisitor): void {
		const { log, medium, outline } = this;
		const { ends, terms } = outline;
		if (this.replacements !== log.replacements || ends[ends.length - 1] !== log.lastIndex) {
			this.visitEntries(visit);
			return;
		}
		for (let run = 0; run < ends.length; run++) {
			this.visitConfigurations(run === 0 ? 0 : ends[run - 1] + 1, ends[run], visit);
			if (ends[run] > this.snapshots.index) visit(ends[run], medium.scratch, ROTTEN, terms[run]);
		}
	}

	/** As `visitEntries`, for the entries from `from` to `to` that may be configurations according to the outline. */
	visitConfigurations(from: number, to: number, visit: EntryVisitor): void {
		const { configurations } = this.outline;
		const first = Math.max(from, this.snapshots.index + 1);
		for (let at = 0; at < configurations.length; at += 2)
			this.reader.visitEntries(Math.max(configurations[at], first), Math.min(configurations[at + 1], to), visit);
	}

	/** Bytes of entries that are sure to fit the log on flash, provided that they come in few appends or in long ones. */
	get roomBytes(): number {
		return this.log.roomBytes();
	}

	/**
	 * True when the other snapshot slot holds an older snapshot, or none, so that the log keeps entries for it. One more
	 * snapshot at the same index frees them.
	 */
	get olderSnapshotHoldsLog(): boolean {
		return this.snapshots.olderIndex(0) < this.snapshots.index;
	}

	/**
	 * Erases at most one sector in advance, for the log, the snapshot that is being written, or the hard state. Call it
	 * once in each turn.
	 * @returns true when it erased or wrote; this may have taken as long as the flash's longest stall
	 */
	prepare(): boolean {
		if (!this.medium.wantsErase) return false;
		const ring = this.log.ring;
		if (this.slotsMove) noteHead(this.snapshots.layout, ring, this.hardState);
		const erased = ring.prepare(1) || this.snapshots.prepare() || this.hardState.prepare() || ring.prepare(2);
		this.medium.wantsErase = erased;
		return erased;
	}

	/**
	 * Begins to write a snapshot to the older of the two slots. It drops an unfinished snapshot, so that chunks of two
	 * are never mixed (pitfall 63).
	 * @param index snapshotIndex or higher
	 */
	beginSnapshot(index: number, term: number): void {
		assert(index >= this.snapshots.index, "a snapshot older than the one there is");
		// Do not move the slot of a snapshot that begins again, because it relies on the sectors already erased for it.
		const mayMove = this.slotsMove && this.snapshots.writing === NO_SLOT;
		this.snapshots.begin(index, term);
		if (mayMove) moveSlot(this.snapshots, this.log.ring, this.hardState);
	}

	/**
	 * Asks `prepare` to erase the sectors for the first `bytes` of the snapshot, one in each turn.
	 * @returns true once all are erased. They stay erased even if `beginSnapshot` is called again
	 */
	reserveSnapshot(bytes: number): boolean {
		return this.snapshots.reserve(bytes);
	}

	/**
	 * Adds the next bytes of the stream.
	 * @returns how many bytes it took, 0 to `length`: as many as fit the erased sectors. Call `prepare`, then write the
	 * rest
	 */
	writeSnapshot(bytes: Uint8Array, offset: number, length: number): number {
		return this.snapshots.write(bytes, offset, length);
	}

	/**
	 * Reads the stream back, then writes the slot's header, which makes this snapshot the current one. A log that has the
	 * snapshot's last entry is kept (Raft figure 13, step 6). Any other log is dropped and restarts after the snapshot
	 * (pitfalls 58, 59).
	 * @param size bytes of the whole stream, as many as were written
	 * @param hash the hash of the state; `snapshotHash` returns it
	 * @returns false if the stream does not read back as written; the old snapshot then stays current
	 */
	finishSnapshot(size: number, hash: number): boolean {
		const log = this.log;
		const index = this.snapshots.writingIndex;
		const term = this.snapshots.writingTerm;
		const continues = index >= log.baseIndex && index <= log.lastIndex && this.termAt(index) === term;
		if (!this.snapshots.finish(size, hash)) return false;
		// After a power cut here, recovery finds that the log lacks the snapshot's last entry, and restarts the log.
		if (!continues) log.restart(index, term);
		log.free(this.snapshots.olderIndex(log.keptIndex), index);
		return true;
	}

	/**
	 * Copies bytes of the snapshot that is being written, from the offset `at` on.
	 * @returns how many, at most the length of `target`
	 */
	readBegunSnapshot(at: number, target: Uint8Array): number {
		return this.snapshots.readBegun(at, target);
	}

	/**
	 * Verifies the snapshot that is being written. Call it before relying on `readBegunSnapshot`. After a failure, the
	 * next snapshot reads back each page to find a worn sector.
	 * @param crc CRC-32C of the bytes that were written
	 * @param window any buffer
	 */
	verifyBegunSnapshot(crc: number, window: Uint8Array): boolean {
		let found = 0;
		for (let at = 0, length = 1; length > 0; at += length) {
			length = this.snapshots.readBegun(at, window);
			found = crc32c(found, window, 0, length);
		}
		if (found !== crc) this.medium.countReadBack();
		return found === crc;
	}

	/** Drops the snapshot that is being written, if any. */
	abandonSnapshot(): void {
		this.snapshots.abandon();
	}

	/**
	 * Reads the newest snapshot from flash again.
	 * @returns true if it matches its checksum
	 */
	verifySnapshot(): boolean {
		return this.snapshots.verify();
	}

	/**
	 * Copies `length` bytes of the newest snapshot's stream from `at` on.
	 * @returns bytes copied; fewer than `length` at the end of the stream
	 */
	readSnapshot(at: number, target: Uint8Array, targetOffset: number, length: number): number {
		return this.snapshots.read(at, target, targetOffset, length);
	}
}
