/**
 * The two snapshot slots. Each holds a header followed by a stream. The header is programmed last, after the stream was
 * read back correctly. A new snapshot never overwrites the newest intact snapshot.
 *
 * The header is followed by a confirmation, which is programmed after the header was read back. If the confirmation is
 * blank, the header's program may have been interrupted, and its cells may fade. A boot then prefers the older slot and
 * the log.
 *
 *   0       4        8          12      18      20      24     28           32     36 … 60  60    64
 *   | magic | format | sequence | index | zero  | term  | size | stream CRC | hash | blank  | crc | zeros | stream …
 *     u32     u32      u32        u48     u16     u32     u32    u32          u32             u32   (16)    (80)
 */
import { assert } from "../assert.ts";
import { copy, crc32c, fill, isFilled } from "../bytes.ts";
import { aligned, FORMAT_VERSION, type Layout, SNAPSHOT_HEADER_BYTES, TABLE_VERSION } from "./medium/layout.ts";
import { BLANK, type Medium, REGION_SNAPSHOT } from "./medium/medium.ts";
import { READY, SNAPSHOT_DAMAGED, UNKNOWN_FORMAT } from "./status.ts";

const SLOTS = 2;
const CRC_AT = 60;
/** Bytes of the header without its confirmation. */
const HEADER_BYTES = 64;
const CONFIRMATION_BYTES = SNAPSHOT_HEADER_BYTES - HEADER_BYTES;
/** "BSNP" in ASCII, little-endian. */
const MAGIC = 0x504e5342;
/** The format field of a header. Its second byte is the version of the snapshot's LSM tables, minus one. */
const FORMAT = FORMAT_VERSION | ((TABLE_VERSION - 1) << 8);
const U32 = 0x100000000;
/** Bytes that are programmed at once, unless the flash wants more. */
const PAGE_BYTES = 256;
export const NO_SLOT = -1;

/** The header of a slot, and what was found out about it. */
class Slot {
	/** True if header and stream are intact. */
	whole = false;
	/** True if the header is intact. A stream that does not match such a header has rotted. */
	finished = false;
	/** True if the header's program is known to have completed, so that its cells cannot fade. */
	settled = false;
	sequence = 0;
	index = 0;
	term = 0;
	size = 0;
	streamCrc = 0;
	hash = 0;
}

export class SnapshotSlots {
	/** Most bytes that a stream may have. */
	readonly capacity: number;
	/** Index of the last entry in the current snapshot, which is the newest intact one. */
	index = 0;
	/** The term of that entry. */
	term = 0;
	/** Bytes of the current snapshot's stream. */
	size = 0;
	/** The hash of the current snapshot's state. */
	hash = 0;
	/** Index of the last entry in the snapshot that is being written. */
	writingIndex = 0;
	/** The term of that entry. */
	writingTerm = 0;

	readonly layout: Layout;
	private readonly medium: Medium;
	private readonly sectors: number;
	/** By sector of both slots: 1 when this boot has erased the sector and programmed nothing there since. */
	private readonly erased: Uint8Array;
	readonly slots: readonly Slot[] = [new Slot(), new Slot()];
	private newest = NO_SLOT;
	/** The sequence number that the next snapshot gets. */
	nextSequence = 1;

	/** The slot of the snapshot that is being written, or NO_SLOT. */
	writing = NO_SLOT;
	/** Sectors of that slot, counted from its first, that are erased or already written. */
	private preparedSectors = 0;
	/** Bytes of the stream for which `prepare` erases sectors in advance. */
	private reserved = 0;
	private written = 0;
	private crc = 0;
	/**
	 * Buffers the bytes `[pageAt, pageEnd)` of the slot, which are not programmed yet. Pages are aligned to its length.
	 */
	private readonly page: Uint8Array;
	private readonly pageView: DataView;
	private pageAt = 0;
	private pageEnd = 0;

	constructor(medium: Medium, layout: Layout) {
		this.medium = medium;
		this.layout = layout;
		this.sectors = layout.snapshotSectors;
		this.erased = new Uint8Array(SLOTS * this.sectors);
		this.capacity = layout.snapshotCapacity();
		this.page = new Uint8Array(medium.chip.pageBytes ?? PAGE_BYTES);
		this.pageView = new DataView(this.page.buffer);
	}

	/**
	 * Reads both slots, and makes the newest intact snapshot the current one.
	 * @param known sequence number of the snapshot that the previous boot relied on
	 * @param next sequence number of the first snapshot that the previous boot may have finished. That boot rejected the
	 * snapshots between `known` and `next`
	 * @returns READY, SNAPSHOT_DAMAGED, or UNKNOWN_FORMAT with that header in the medium's scratch buffer
	 */
	recover(known: number, next: number): number {
		for (let slot = 0; slot < SLOTS; slot++) {
			const found = this.slots[slot];
			if (!this.readHeader(slot)) return UNKNOWN_FORMAT;
			if (found.finished) this.nextSequence = Math.max(this.nextSequence, found.sequence + 1);
			if (found.sequence === known) found.settled = true;
			if (found.sequence > known && found.sequence < next) found.finished = false;
			found.whole = found.finished && this.streamMatches(slot);
			if (found.whole && (this.newest === NO_SLOT || found.sequence > this.slots[this.newest].sequence))
				this.newest = slot;
		}
		if (this.newest === NO_SLOT) return SNAPSHOT_DAMAGED;
		this.adopt(this.newest);
		return READY;
	}

	/**
	 * Falls back to the older snapshot if the newest snapshot's header may fade and the log continues the older one.
	 * @param terms by slot: the term that the log has at the snapshot's index
	 * @param lastIndex last entry of the log
	 */
	preferSettled(terms: readonly number[], lastIndex: number): void {
		const newest = this.slots[this.newest];
		const older = this.slots[1 - this.newest];
		if (newest.settled || !older.whole || older.index > lastIndex || older.term !== terms[1 - this.newest]) return;
		// Mark: the write of a snapshot's header may have been interrupted
		newest.whole = false;
		newest.finished = false;
		this.adopt(1 - this.newest);
	}

	/** @returns the sequence number of the current snapshot */
	get sequence(): number {
		return this.slots[this.newest].sequence;
	}

	/** @returns true if a newer snapshot than the current one was finished and has rotted since */
	lostNewest(): boolean {
		const other = this.slots[1 - this.newest];
		return other.finished && !other.whole && other.sequence > this.slots[this.newest].sequence;
	}

	/** @returns the index of the last entry of the snapshot in a slot, or -1 if that snapshot is not intact */
	indexOf(slot: number): number {
		return this.slots[slot].whole ? this.slots[slot].index : -1;
	}

	/** @returns the slot of the current snapshot */
	get newestSlot(): number {
		return this.newest;
	}

	/**
	 * Says from which entry on the log must be kept, so that the node can recover from the older snapshot and the log.
	 * @param base the log's base index: an older snapshot before it is of no use
	 * @returns the last entry of the older snapshot, or of the newest if the older is of no use; -1 without an older one
	 */
	olderIndex(base: number): number {
		const other = this.slots[1 - this.newest];
		if (!other.whole) return -1;
		return other.index < base ? this.index : other.index;
	}

	/**
	 * Chooses the slot that the next snapshot overwrites, which is normally that of the older snapshot. If the newest
	 * snapshot has rotted, it is overwritten instead, because a boot could use only the older snapshot and the log.
	 */
	private slotToOverwrite(): number {
		if (this.newest === NO_SLOT) return 0;
		const newest = this.slots[this.newest];
		// Do not check again if a snapshot was already begun, because sectors of its slot may be erased.
		if (this.writing === NO_SLOT && newest.whole) newest.whole = this.streamMatches(this.newest);
		const other = 1 - this.newest;
		return !newest.whole && this.slots[other].whole ? this.newest : other;
	}

	/** False if the newest snapshot has rotted since it was written. */
	get isWhole(): boolean {
		return this.slots[this.newest].whole;
	}

	/**
	 * As `Journal.beginSnapshot`.
	 * @param slot the slot to overwrite
	 */
	begin(index: number, term: number, slot = this.slotToOverwrite()): void {
		this.writing = slot;
		this.slots[this.writing].whole = false;
		this.slots[this.writing].finished = false;
		this.writingIndex = index;
		this.writingTerm = term;
		this.preparedSectors = 0;
		this.reserved = 0;
		this.written = 0;
		this.crc = 0;
		this.pageAt = SNAPSHOT_HEADER_BYTES;
		this.pageEnd = SNAPSHOT_HEADER_BYTES;
		this.medium.wantsErase = true;
	}

	/** Forgets which sectors of the slot being written are erased. Call it when that slot has just moved. */
	forgetErases(): void {
		fill(this.erased, this.writing * this.sectors, this.sectors, 0);
	}

	abandon(): void {
		this.writing = NO_SLOT;
	}

	/**
	 * Asks `prepare` to erase the sectors for the first `bytes` of the stream. Call it after `begin`.
	 * @param bytes an upper bound, which may exceed the slot although the stream fits
	 * @returns true when all of them are erased
	 */
	reserve(bytes: number): boolean {
		this.reserved = Math.min(bytes, this.capacity);
		this.medium.wantsErase = true;
		return this.room() >= this.reserved;
	}

	/**
	 * Erases the next sector for the snapshot that is being written. The sector with the header is erased first, which
	 * invalidates the old snapshot in that slot.
	 * @returns true if it erased; it skips sectors that this boot has already erased for an earlier snapshot
	 */
	prepare(): boolean {
		const size = this.medium.sectorSize;
		while (
			this.writing !== NO_SLOT &&
			this.preparedSectors < this.sectors &&
			this.room() < Math.max(size, this.reserved - this.written)
		) {
			const number = this.preparedSectors++;
			if (this.erased[this.writing * this.sectors + number] === 1) continue;
			this.medium.erase(this.offsetOf(this.writing) + number * size, REGION_SNAPSHOT);
			this.erased[this.writing * this.sectors + number] = 1;
			return true;
		}
		return false;
	}

	/** @returns bytes of the stream that can be written before another sector must be erased */
	private room(): number {
		return this.preparedSectors * this.medium.sectorSize - SNAPSHOT_HEADER_BYTES - this.written;
	}

	/** As `Journal.writeSnapshot`. */
	write(bytes: Uint8Array, offset: number, length: number): number {
		assert(this.writing !== NO_SLOT, "no snapshot was begun");
		assert(
			this.written + length <= this.capacity,
			"a snapshot is larger than its slot; docs/state-machine.md says how to save the state",
		);
		const taken = Math.max(0, Math.min(length, this.room()));
		this.crc = crc32c(this.crc, bytes, offset, taken);
		let at = offset;
		while (at < offset + taken) {
			const inPage = this.pageEnd % this.page.length;
			const part = Math.min(offset + taken - at, this.page.length - inPage);
			copy(this.page, inPage, bytes, at, part);
			at += part;
			this.pageEnd += part;
			if (this.pageEnd % this.page.length === 0) this.programPage();
		}
		this.written += taken;
		this.medium.wantsErase = true;
		return taken;
	}

	/** Programs the bytes in the page, padded to a program unit. */
	private programPage(): void {
		const from = this.pageAt % this.page.length;
		const length = this.pageEnd - this.pageAt;
		const padded = aligned(length);
		fill(this.page, from + length, padded - length, BLANK);
		if (padded > 0) this.program(this.pageAt, from, padded);
		this.pageAt = this.pageEnd;
	}

	/**
	 * Programs bytes of the page into the slot that is being written.
	 * @param at offset in the slot
	 */
	private program(at: number, from: number, length: number): void {
		const size = this.medium.sectorSize;
		const first = this.writing * this.sectors + Math.floor(at / size);
		const last = this.writing * this.sectors + Math.floor((at + length - 1) / size);
		fill(this.erased, first, last - first + 1, 0);
		this.medium.programPage(this.offsetOf(this.writing) + at, this.page, from, length);
	}

	/** As `Journal.finishSnapshot`. */
	finish(size: number, hash: number): boolean {
		assert(this.writing !== NO_SLOT && this.preparedSectors > 0, "no snapshot was begun and prepared");
		assert(size === this.written, "a snapshot of another size than was written");
		this.programPage();
		const writing = this.writing;
		const slot = this.slots[writing];
		slot.sequence = this.nextSequence++;
		slot.index = this.writingIndex;
		slot.term = this.writingTerm;
		slot.size = size;
		slot.streamCrc = this.crc;
		slot.hash = hash;
		const isWritten = this.streamMatches(writing) && this.writeHeader(writing);
		this.writing = NO_SLOT;
		if (!isWritten) this.medium.countReadBack();
		if (!isWritten) return false;
		slot.finished = true;
		slot.whole = true;
		this.adopt(writing);
		return true;
	}

	private adopt(number: number): void {
		const slot = this.slots[number];
		this.newest = number;
		this.index = slot.index;
		this.term = slot.term;
		this.size = slot.size;
		this.hash = slot.hash;
	}

	/**
	 * Reads the newest snapshot's stream again.
	 * @returns true if it matches its checksum
	 */
	verify(): boolean {
		return this.streamMatches(this.newest);
	}

	/** As `Journal.readSnapshot`. */
	read(at: number, target: Uint8Array, targetOffset: number, length: number): number {
		const part = Math.max(0, Math.min(length, this.size - at));
		if (!this.isWhole) return 0;
		if (part > 0)
			this.medium.flash.read(this.offsetOf(this.newest) + SNAPSHOT_HEADER_BYTES + at, target, targetOffset, part);
		return part;
	}

	/** As `Journal.readBegunSnapshot`. The last bytes come from the page, the others from flash. */
	readBegun(at: number, target: Uint8Array): number {
		assert(this.writing !== NO_SLOT, "no snapshot was begun");
		const length = Math.min(target.length, this.written - at);
		const onFlash = this.pageAt - SNAPSHOT_HEADER_BYTES;
		const programmed = Math.max(0, Math.min(length, onFlash - at));
		const flashOffset = this.offsetOf(this.writing) + SNAPSHOT_HEADER_BYTES + at;
		if (programmed > 0) this.medium.flash.read(flashOffset, target, 0, programmed);
		const inPage = (this.pageAt % this.page.length) + at + programmed - onFlash;
		if (length > programmed) copy(target, programmed, this.page, inPage, length - programmed);
		return length;
	}

	/** @returns the flash offset of a slot */
	offsetOf(slot: number): number {
		return this.layout.offsetOfSlot(slot);
	}

	streamMatches(slot: number): boolean {
		const { medium } = this;
		const { size, streamCrc } = this.slots[slot];
		const flashOffset = this.offsetOf(slot) + SNAPSHOT_HEADER_BYTES;
		let crc = 0;
		let at = 0;
		while (at < size) {
			const part = Math.min(size - at, medium.scratch.length);
			medium.load(flashOffset + at, part);
			crc = crc32c(crc, medium.scratch, 0, part);
			at += part;
		}
		return crc === streamCrc;
	}

	/**
	 * Reads the header of a slot.
	 * @returns false if the header is intact but has another format
	 */
	private readHeader(number: number): boolean {
		const slot = this.slots[number];
		const flashOffset = this.offsetOf(number);
		this.medium.load(flashOffset, SNAPSHOT_HEADER_BYTES);
		const view = this.medium.scratchView;
		if (view.getUint32(CRC_AT, true) !== this.checksum(this.medium.scratch, flashOffset)) return true;
		if (view.getUint32(0, true) !== MAGIC) return true;
		if (view.getUint32(4, true) !== FORMAT) return false;
		slot.sequence = view.getUint32(8, true);
		slot.index = view.getUint32(12, true) + view.getUint16(16, true) * U32;
		slot.term = view.getUint32(20, true);
		slot.size = view.getUint32(24, true);
		slot.streamCrc = view.getUint32(28, true);
		slot.hash = view.getUint32(32, true);
		slot.finished = slot.size <= this.capacity;
		slot.settled = !isFilled(this.medium.scratch, HEADER_BYTES, CONFIRMATION_BYTES, BLANK);
		return true;
	}

	private writeHeader(number: number): boolean {
		const slot = this.slots[number];
		const flashOffset = this.offsetOf(number);
		const view = this.pageView;
		const low = slot.index % U32;
		fill(this.page, 0, HEADER_BYTES, BLANK);
		fill(this.page, HEADER_BYTES, CONFIRMATION_BYTES, 0);
		view.setUint32(0, MAGIC, true);
		view.setUint32(4, FORMAT, true);
		view.setUint32(8, slot.sequence, true);
		view.setUint32(12, low, true);
		view.setUint32(16, (slot.index - low) / U32, true);
		view.setUint32(20, slot.term, true);
		view.setUint32(24, slot.size, true);
		view.setUint32(28, slot.streamCrc, true);
		view.setUint32(32, slot.hash, true);
		view.setUint32(CRC_AT, this.checksum(this.page, flashOffset), true);
		this.program(0, 0, HEADER_BYTES);
		if (!this.medium.matches(flashOffset, this.page, 0, HEADER_BYTES)) return false;
		this.medium.program(flashOffset + HEADER_BYTES, this.page, HEADER_BYTES, CONFIRMATION_BYTES);
		slot.settled = true;
		return true;
	}

	/** The checksum is seeded with the identity and the flash offset, so a slot that was copied elsewhere is rejected. */
	private checksum(bytes: Uint8Array, flashOffset: number): number {
		return crc32c((this.medium.seed ^ flashOffset) >>> 0, bytes, 0, CRC_AT);
	}
}
