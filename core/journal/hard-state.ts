/**
 * Hard state (Raft figure 2, "persistent state": currentTerm, votedFor), and the boot epoch. A write goes to copy A,
 * then to copy B. Both are read back before the vote or the term leaves the node (pitfalls 1, 27). A copy is two
 * sectors of 64-byte slots, used in turn.
 *
 *   0       4        5        6             8       12           16         20           24           28          32
 *   | magic | format | vote's | incarnation | term  | boot epoch | sequence | log sector | log offset | log chain | snapshot | …
 *     u32     u8       id u8    u16           u32     u32          u32        u32          u32          u32         u32
 *   36      40              44           48            52      54        55          56          60
 *   | next  | packed sector | packed end | worn sector | moves | reached | home lead | gap start | crc |
 *     u32     u32             u32          u32           u16     u8        u8          u32         u32
 *
 * Log sector, offset and chain say where this boot found the end of the log. Records before that end count, whatever
 * their cells say later. What stands behind it in that sector never counts (recovery.ts).
 *
 * "Snapshot" is the sequence number of the snapshot that this boot found, and "next" is that of the next one. This
 * boot rejected a snapshot between the two, and so do later boots.
 *
 * "Packed sector" is the number of a sector of the log, and "packed end" is the offset at which it ends. It replaces the
 * sectors from that number to "log sector" (packing.ts). Both fields are blank if there is none.
 *
 * "Worn sector" no longer keeps data, and is counted from the first sector of the log. A spare sector is used instead
 * (medium.ts). The field is blank if there is none.
 *
 * The fields from "moves" on are blank until a snapshot slot moves (slot-moves.ts). From then on the format is 4.
 *
 * The sequence number says in which slot a write stands, in both copies. If the power failed during a program, its slot
 * may read as blank now and as something else later. So each boot skips a number, and erases the sectors that it
 * continues in.
 */
import { assert } from "../assert";
import { crc32c, fill } from "../bytes";
import { FORMAT_MOVED, FORMAT_VERSION, type Layout } from "./medium/layout";
import { BLANK, type Medium, REGION_HARD_STATE } from "./medium/medium";
import { HARD_STATE_DAMAGED, READY, UNKNOWN_FORMAT } from "./status";

export const SLOT_BYTES = 64;
const CRC_AT = 60;
/** "BHST" in ASCII, little-endian. */
const MAGIC = 0x54534842;
const SEQUENCE_MAX = 0xffffffff;
/** The other sector is erased when so many slots of this one are left, if the boot writes more than its boot epoch. */
const ERASE_AHEAD_SLOTS = 4;
/** No boot has found an end of the log, or a snapshot, yet. */
export const NOT_FOUND = 0xffffffff;
/** The unit of `homeLead`, in erases. */
export const LEAD_ERASES = 512;

/** There is no run of slots. */
const NO_RUN = -1;

/** One of the two copies. Its two sectors are used in turn; a run is one pass through the slots of a sector. */
class Copy {
	/** Offset in the flash of its two sectors, in bytes. */
	readonly place: number;
	/** Sequence number of the newest valid slot; 0 when there is none. */
	sequence = 0;
	/** The run that was written to last, or NO_RUN. The boot that began it erased its sector. */
	run = NO_RUN;
	/** The run for which this boot has erased a sector, or NO_RUN. */
	erasedRun = NO_RUN;

	constructor(place: number) {
		this.place = place;
	}
}

export class HardState {
	term = 0;
	votedFor = 0;
	votedIncarnation = 0;
	bootEpoch = 0;
	/** Sequence number of the last write. */
	sequence = 0;
	/** Where the log ended when this boot began: sequence number of the sector, offset, and chain. */
	logSector = NOT_FOUND;
	logOffset = NOT_FOUND;
	logChain = NOT_FOUND;
	/** Sequence number of the snapshot in force when this boot began. */
	snapshotSequence = NOT_FOUND;
	/** Sequence number of the first snapshot that this boot may have finished. */
	nextSnapshot = NOT_FOUND;
	/** Sequence number of a packed sector that is not in its place yet, and the offset at which it ends. */
	packedSector = NOT_FOUND;
	packedEnd = NOT_FOUND;
	/** The sector that a spare one replaces, counted from the first sector of the log. */
	wornSector = NOT_FOUND;
	/** Moves of the snapshot slots, and the number of the first sector that the log opens in the gap of the last one. */
	moves = 0;
	gapStart = 0;
	/** How much more the slots had been erased than the log when they left their homes. */
	homeLead = 0;
	/** A head at the gap that this boot has noted, or 0. The flash has it as "reached", counted from 2 before the gap. */
	headInGap = 0;
	/** The number of the write that counted this boot, and that of the log's head then. */
	bootSequence = 0;
	bootHead = 0;

	private readonly medium: Medium;
	private readonly slots: number;
	private readonly a: Copy;
	private readonly b: Copy;
	private readonly stage = new Uint8Array(SLOT_BYTES);
	private readonly view = new DataView(this.stage.buffer);
	/** True once this boot has written more than its boot epoch. */
	private isInUse = false;
	/** True once this boot has written what it found again. */
	private isSettled = false;

	constructor(medium: Medium, layout: Pick<Layout, "hardStateA" | "hardStateB">) {
		this.medium = medium;
		this.slots = medium.sectorSize / SLOT_BYTES;
		this.a = new Copy(layout.hardStateA * medium.sectorSize);
		this.b = new Copy(layout.hardStateB * medium.sectorSize);
		fill(this.stage, 0, SLOT_BYTES, BLANK);
		this.view.setUint32(0, MAGIC, true);
	}

	/**
	 * The newest valid slot of both copies wins; the write of the boot epoch heals the other.
	 *
	 * A write begins in copy B only when it is whole in copy A. So garbage in a slot of B behind the newest valid one
	 * means that A has lost a whole write: the node may have forgotten a vote.
	 * @returns READY, HARD_STATE_DAMAGED or UNKNOWN_FORMAT
	 */
	recover(): number {
		const { a, b } = this;
		if (!this.scan(a) || !this.scan(b)) return UNKNOWN_FORMAT;
		if (a.sequence === 0 && b.sequence === 0) return HARD_STATE_DAMAGED;
		for (let next = this.sequence + 1; this.runOf(next) === b.run; next++)
			if (!this.isBlank(b, next)) return HARD_STATE_DAMAGED;
		return READY;
	}

	/** Takes the fields from the same read whose checksum was right: another read of these cells may differ. */
	private take(view: DataView): void {
		this.votedFor = view.getUint8(5);
		this.votedIncarnation = view.getUint16(6, true);
		this.term = view.getUint32(8, true);
		this.bootEpoch = view.getUint32(12, true);
		this.sequence = view.getUint32(16, true);
		this.logSector = view.getUint32(20, true);
		this.logOffset = view.getUint32(24, true);
		this.logChain = view.getUint32(28, true);
		this.snapshotSequence = view.getUint32(32, true);
		this.nextSnapshot = view.getUint32(36, true);
		this.packedSector = view.getUint32(40, true);
		this.packedEnd = view.getUint32(44, true);
		this.wornSector = view.getUint32(48, true);
		const hasMoved = view.getUint8(4) === FORMAT_MOVED;
		this.moves = hasMoved ? view.getUint16(52, true) : 0;
		this.homeLead = hasMoved ? view.getUint8(55) : 0;
		this.gapStart = hasMoved ? view.getUint32(56, true) : 0;
		this.headInGap = hasMoved && view.getUint8(54) > 0 ? this.gapStart - 2 + view.getUint8(54) : 0;
	}

	/** The first write of an incarnation, when the flash is formatted. */
	create(): void {
		this.write(0, 0, 0);
	}

	/** Notes where this boot found the end of the log, for `countBoot`. */
	setLogEnd(sector: number, offset: number, chain: number): void {
		this.logSector = sector;
		this.logOffset = offset;
		this.logChain = chain;
	}

	/**
	 * Counts this boot. Call it once, when the rest of the journal was understood. From then on no sector is packed.
	 * @param snapshot sequence number of the snapshot in force; `nextSnapshot` is that of the next one
	 */
	countBoot(snapshot: number, nextSnapshot: number): void {
		assert(this.bootEpoch < SEQUENCE_MAX, "boot epochs are used up");
		this.bootEpoch++;
		this.bootHead = this.packedSector === NOT_FOUND ? this.logSector : this.packedSector;
		this.snapshotSequence = snapshot;
		this.nextSnapshot = nextSnapshot;
		this.packedSector = NOT_FOUND;
		this.packedEnd = NOT_FOUND;
		// The log's end says as much, and a packing may take the head back.
		this.headInGap = 0;
		if (this.isSettled) this.save();
		else this.settle();
		this.bootSequence = this.sequence;
	}

	/** Repeats the last write. It may have been cut off, and then the next boot may not find it. */
	settle(): void {
		this.skipDoubtful();
		this.save();
		this.isSettled = true;
	}

	/** Writes that a packed sector replaces all sectors of the log from this number on. @param end offset of its end */
	notePacked(sector: number, end: number): void {
		this.packedSector = sector;
		this.packedEnd = end;
		this.save();
	}

	/** Writes that a spare sector replaces another one. @param place as `wornSector` */
	noteWorn(place: number): void {
		this.wornSector = place;
		if (this.isSettled) this.save();
		else this.settle();
	}

	/** Writes that a slot has moved. */
	noteMove(moves: number, gapStart: number): void {
		this.moves = moves;
		this.gapStart = gapStart;
		this.headInGap = 0;
		this.save();
	}

	/** Writes that the log has opened this sector, which is in the gap or just before it. */
	noteHeadInGap(head: number): void {
		this.headInGap = head;
		this.save();
	}

	/** Ask before a write that can wait. @returns false if it would have to erase: then `prepare` does that */
	isReady(): boolean {
		const { a, b } = this;
		const run = this.runOf(this.sequence + 1);
		this.isInUse = true;
		return (a.run === run || a.erasedRun === run) && (b.run === run || b.erasedRun === run);
	}

	/**
	 * Skips the next number before the first write of a boot: a write that was cut off in copy A may have it. If this boot
	 * is cut off in A too, the next boot programs the same bytes in the same place. That makes the cells certain.
	 */
	private skipDoubtful(): void {
		// If only copy A has the last write, that write was cut off: no write followed it, and it may fade. Then a later boot
		// counts from an older number, and must not stop before a write of this boot, which may come to light again:
		//
		//   copy A    5 6 _ 8    6 and 8 were cut off, and read as blank now. The next boot writes 6 and a vote, 7.
		//             5 6 7 8    8 reads as whole again, and does not know the vote.
		if (this.a.sequence <= this.b.sequence) this.sequence++;
		// A slot before a torn one may read as blank: an earlier boot read it as whole, and it has faded (seed 223859).
		for (let next = this.sequence + 1; this.runOf(next) === this.a.run; next++) {
			if (this.isBlank(this.a, next)) continue;
			// Mark: a slot of the hard state is torn
			this.sequence = next;
		}
	}

	write(term: number, votedFor: number, votedIncarnation: number): void {
		assert(term >= this.term, "the term falls");
		assert(this.sequence + 1 < SEQUENCE_MAX, "hard state writes are used up");
		this.term = term;
		this.votedFor = votedFor;
		this.votedIncarnation = votedIncarnation;
		this.save();
		this.isInUse = true;
	}

	/**
	 * Writes both copies. Two power cuts may leave a damaged slot in copy A that no boot can notice. If a slot does not
	 * read back, the write takes the next one, which must read back.
	 */
	private save(): void {
		this.stageNext();
		let isWritten = this.writeCopy(this.a);
		if (!isWritten) {
			this.stageNext();
			isWritten = this.writeCopy(this.a);
		}
		if (!isWritten || !this.writeCopy(this.b)) this.medium.failReadBack();
	}

	/** Stages the next write. */
	private stageNext(): void {
		this.sequence++;
		const view = this.view;
		view.setUint8(4, this.moves > 0 ? FORMAT_MOVED : FORMAT_VERSION);
		view.setUint8(5, this.votedFor);
		view.setUint16(6, this.votedIncarnation, true);
		view.setUint32(8, this.term, true);
		view.setUint32(12, this.bootEpoch, true);
		view.setUint32(16, this.sequence, true);
		view.setUint32(20, this.logSector, true);
		view.setUint32(24, this.logOffset, true);
		view.setUint32(28, this.logChain, true);
		view.setUint32(32, this.snapshotSequence, true);
		view.setUint32(36, this.nextSnapshot, true);
		view.setUint32(40, this.packedSector, true);
		view.setUint32(44, this.packedEnd, true);
		view.setUint32(48, this.wornSector, true);
		this.medium.wantsErase = true;
		if (this.moves === 0) return;
		view.setUint16(52, this.moves, true);
		view.setUint8(54, this.headInGap === 0 ? 0 : this.headInGap + 2 - this.gapStart);
		view.setUint8(55, this.homeLead);
		view.setUint32(56, this.gapStart, true);
	}

	/** @returns false when the flash reads back other bytes */
	private writeCopy(copy: Copy): boolean {
		const medium = this.medium;
		const run = this.runOf(this.sequence);
		if (copy.run !== run) {
			// Mark: the hard state continues in its other sector
			if (copy.erasedRun !== run) {
				// Mark: the hard state erases in the middle of a write
				medium.erasesInWrites++;
				this.erase(copy, run);
			}
			copy.run = run;
		}
		const place = this.placeOf(copy, this.sequence);
		this.view.setUint32(CRC_AT, this.checksum(this.stage, place), true);
		return medium.write(place, this.stage, 0, SLOT_BYTES);
	}

	/**
	 * Erases the sector that a copy needs next, once the one in use is nearly full. A boot that writes only its boot
	 * epoch erases nothing ahead: in a boot loop, each boot would erase the sector again.
	 * @returns true when it erased
	 */
	prepare(): boolean {
		const run = this.runOf(this.sequence + ERASE_AHEAD_SLOTS);
		if (!this.isInUse || run === this.runOf(this.sequence)) return false;
		return this.prepareCopy(this.a, run) || this.prepareCopy(this.b, run);
	}

	private prepareCopy(copy: Copy, run: number): boolean {
		if (copy.erasedRun === run) return false;
		this.erase(copy, run);
		return true;
	}

	private erase(copy: Copy, run: number): void {
		this.medium.erase(copy.place + (run % 2) * this.medium.sectorSize, REGION_HARD_STATE);
		copy.erasedRun = run;
	}

	/** @returns how many sectors were filled before the write with this number */
	private runOf(sequence: number): number {
		return Math.floor(sequence / this.slots);
	}

	private placeOf(copy: Copy, sequence: number): number {
		return copy.place + (sequence % (2 * this.slots)) * SLOT_BYTES;
	}

	private isBlank(copy: Copy, sequence: number): boolean {
		return this.medium.isBlank(this.placeOf(copy, sequence), SLOT_BYTES);
	}

	/** Finds the newest valid slot of a copy. @returns false when a slot is whole, but of another format */
	private scan(copy: Copy): boolean {
		const medium = this.medium;
		copy.sequence = 0;
		for (let index = 0; index < 2 * this.slots; index++) {
			const place = copy.place + index * SLOT_BYTES;
			medium.load(place, SLOT_BYTES);
			const view = medium.scratchView;
			// Checked before the checksum, because half of the slots are blank.
			if (view.getUint32(0, true) !== MAGIC) continue;
			if (view.getUint32(CRC_AT, true) !== this.checksum(medium.scratch, place)) continue;
			if (view.getUint8(4) !== FORMAT_VERSION && view.getUint8(4) !== FORMAT_MOVED) return false;
			const sequence = view.getUint32(16, true);
			if (sequence % (2 * this.slots) !== index || sequence <= copy.sequence) continue;
			if (sequence >= this.sequence) this.take(view);
			copy.sequence = sequence;
			copy.run = this.runOf(sequence);
		}
		return true;
	}

	/** The checksum is seeded with identity and place, so that a slot that was copied elsewhere does not count. */
	private checksum(bytes: Uint8Array, place: number): number {
		return crc32c((this.medium.seed ^ place) >>> 0, bytes, 0, CRC_AT);
	}
}
