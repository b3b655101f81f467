/**
 * Stores the hard state (Raft figure 2, "persistent state": currentTerm, votedFor) and the boot epoch. A write goes to
 * copy A, then to copy B. Both are read back before the vote or the term leaves the node (pitfalls 1, 27). Each copy
 * has two sectors of 64-byte slots, and the sectors are used alternately.
 *
 *   0       4        5        6             8       12           16         20           24           28          32
 *   | magic | format | vote's | incarnation | term  | boot epoch | sequence | log sector | log offset | log chain | snapshot | …
 *     u32     u8       id u8    u16           u32     u32          u32        u32          u32          u32         u32
 *   36      40              44           48            52      54        55          56          60
 *   | next  | packed sector | packed end | worn sector | moves | reached | home lead | gap start | crc |
 *     u32     u32             u32          u32           u16     u8        u8          u32         u32
 *
 * Log sector, offset and chain say where this boot found the end of the log. Records before that end are valid, however
 * their cells read later. Anything after that end in the same sector is always ignored (recovery.ts).
 *
 * "Snapshot" is the sequence number of the snapshot that this boot found, and "next" is that of the next snapshot. This
 * boot rejected any snapshot with a number in between, and later boots must do the same.
 *
 * "Packed sector" is the sequence number of a log sector, and "packed end" is the offset at which its records end. That
 * sector replaces the sectors from its number to "log sector" (packing.ts). Both fields are blank if there is none.
 *
 * "Worn sector" is a sector that has stopped keeping data, counted from the first sector of the log. A spare sector is
 * used instead (medium.ts). The field is blank if there is none.
 *
 * The fields from "moves" on are blank until a snapshot slot moves (slot-moves.ts). From then on the format is 4.
 *
 * While the node has an adopted term (core/raft/adoption.ts), the format is 5. That term takes the place of
 * "packed end". "Log offset" and "packed end" share the four bytes at 24, as a u16 each that counts program units, and
 * the fields from "moves" on are never blank. A build that knows only formats 3 and 4 refuses a flash with any such
 * slot, so these slots are overwritten as soon as the term is forgotten.
 *
 * The sequence number of a write determines its slot in both copies. If the power failed during a program, that slot
 * may read as blank now and as something else later. So each boot skips a number, and erases a sector itself before it
 * starts to use that sector.
 */
import { assert } from "../assert.ts";
import { crc32c, fill } from "../bytes.ts";
import { FORMAT_ADOPTED, FORMAT_MOVED, FORMAT_VERSION, type Layout, PROGRAM_UNIT } from "./medium/layout.ts";
import { BLANK, type Medium, REGION_HARD_STATE } from "./medium/medium.ts";
import { HARD_STATE_DAMAGED, READY, UNKNOWN_FORMAT } from "./status.ts";

export const SLOT_BYTES = 64;
const CRC_AT = 60;
/** "BHST" in ASCII, little-endian. */
const MAGIC = 0x54534842;
const SEQUENCE_MAX = 0xffffffff;
/**
 * The other sector is erased when this many slots of the current sector are left, unless the boot only writes its
 * epoch.
 */
const ERASE_AHEAD_SLOTS = 4;
/** The value of a blank field: for example, no boot has found an end of the log or a snapshot yet. */
export const NOT_FOUND = 0xffffffff;
/** The unit of `homeLead`, in erases. */
export const LEAD_ERASES = 512;

/** Stands for no run (see `Copy`). */
const NO_RUN = -1;

/** Stands for NOT_FOUND in a field that counts program units. */
const NO_UNITS = 0xffff;

function toUnits(offset: number): number {
	return offset === NOT_FOUND ? NO_UNITS : offset / PROGRAM_UNIT;
}

function fromUnits(units: number): number {
	return units === NO_UNITS ? NOT_FOUND : units * PROGRAM_UNIT;
}

/** One of the two copies. Its two sectors are used alternately. A run is one pass through the slots of a sector. */
class Copy {
	/** Flash offset of the first of its two sectors. */
	readonly start: number;
	/** Sequence number of the newest valid slot; 0 when there is none. */
	sequence = 0;
	/** The run that was written to last, or NO_RUN. The boot that began it erased its sector. */
	run = NO_RUN;
	/** The run for which this boot has erased a sector, or NO_RUN. */
	erasedRun = NO_RUN;

	constructor(start: number) {
		this.start = start;
	}
}

export class HardState {
	term = 0;
	votedFor = 0;
	votedIncarnation = 0;
	bootEpoch = 0;
	/** Sequence number of the last write. */
	sequence = 0;
	/** Sequence number of the sector in which the log ended when this boot began. */
	logSector = NOT_FOUND;
	/** The offset in that sector at which the log ended. */
	logOffset = NOT_FOUND;
	/** `Log.chain` at that end. */
	logChain = NOT_FOUND;
	/** Sequence number of the snapshot that was current when this boot began. */
	snapshotSequence = NOT_FOUND;
	/** Sequence number of the first snapshot that this boot may have finished. */
	nextSnapshot = NOT_FOUND;
	/** Sequence number of a packed sector that was not yet copied from the spare sector into the ring. */
	packedSector = NOT_FOUND;
	/** The offset at which the records of the packed sector end. */
	packedEnd = NOT_FOUND;
	/** The sector that the spare sector replaces, counted from the first sector of the log. */
	wornSector = NOT_FOUND;
	/** How often the snapshot slots have moved. */
	moves = 0;
	/** Sequence number of the first sector that the log opens in the gap of the last move (slot-moves.ts). */
	gapStart = 0;
	/** How many more erases the snapshot slots had than a log sector when they first moved, in units of LEAD_ERASES. */
	homeLead = 0;
	/**
	 * Sequence number of the log's head if this boot has recorded it in or just before the gap, else 0. On flash this is
	 * the field "reached", counted from `gapStart - 2`.
	 */
	headInGap = 0;
	/** Sequence number of the write that counted this boot. */
	bootSequence = 0;
	/** Sequence number of the log's head at that write. */
	bootHead = 0;
	/** 0 for none. */
	adoptedTerm = 0;
	/** The first run whose sectors hold no slot of format 5 any more. */
	private cleanRun = 0;

	private readonly medium: Medium;
	private readonly slots: number;
	private readonly a: Copy;
	private readonly b: Copy;
	private readonly stage = new Uint8Array(SLOT_BYTES);
	private readonly view = new DataView(this.stage.buffer);
	/** True once this boot has written more than its boot epoch. */
	private isInUse = false;
	/** True once this boot has rewritten the state that it found (see `settle`). */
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
	 * Reads the hard state from flash. The newest valid slot of either copy wins, and the write of the boot epoch later
	 * repairs the other copy.
	 *
	 * A write begins in copy B only when it is intact in copy A. So garbage in a slot of B after the newest valid slot
	 * means that A has lost a complete write, and the node may have forgotten a vote.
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

	/** Decodes the fields from the same read that passed the checksum, because another read of these cells may differ. */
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
		this.adoptedTerm = 0;
		if (view.getUint8(4) === FORMAT_ADOPTED) {
			this.logOffset = fromUnits(view.getUint16(24, true));
			this.packedEnd = fromUnits(view.getUint16(26, true));
			this.adoptedTerm = view.getUint32(44, true);
		}
		const hasMoved = view.getUint8(4) !== FORMAT_VERSION;
		this.moves = hasMoved ? view.getUint16(52, true) : 0;
		this.homeLead = hasMoved ? view.getUint8(55) : 0;
		this.gapStart = hasMoved ? view.getUint32(56, true) : 0;
		this.headInGap = hasMoved && view.getUint8(54) > 0 ? this.gapStart - 2 + view.getUint8(54) : 0;
	}

	/** Does the first write of an incarnation, when the flash is formatted. */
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
	 * Increments the boot epoch and writes it. Call it once, after the rest of the journal was recovered. The same write
	 * clears the record of a packed sector.
	 * @param snapshot sequence number of the current snapshot
	 * @param nextSnapshot sequence number of the next snapshot
	 */
	countBoot(snapshot: number, nextSnapshot: number): void {
		assert(this.bootEpoch < SEQUENCE_MAX, "boot epochs are used up");
		this.bootEpoch++;
		this.bootHead = this.packedSector === NOT_FOUND ? this.logSector : this.packedSector;
		this.snapshotSequence = snapshot;
		this.nextSnapshot = nextSnapshot;
		this.packedSector = NOT_FOUND;
		this.packedEnd = NOT_FOUND;
		// The recorded end of the log makes `headInGap` redundant, and a packing may move the head back.
		this.headInGap = 0;
		if (this.isSettled) this.save();
		else this.settle();
		this.bootSequence = this.sequence;
	}

	/** Repeats the last write, because a power cut may have interrupted it, and then a later boot might not find it. */
	settle(): void {
		this.skipDoubtful();
		this.save();
		this.isSettled = true;
	}

	/**
	 * Records that a packed sector replaces all log sectors from the sequence number `sector` on.
	 * @param end the offset at which the packed sector's records end
	 */
	notePacked(sector: number, end: number): void {
		this.packedSector = sector;
		this.packedEnd = end;
		this.save();
	}

	/**
	 * Records that the spare sector replaces a worn sector.
	 * @param sector counted as `wornSector`
	 */
	noteWorn(sector: number): void {
		this.wornSector = sector;
		if (this.isSettled) this.save();
		else this.settle();
	}

	/** Records that a snapshot slot has moved. */
	noteMove(moves: number, gapStart: number): void {
		this.moves = moves;
		this.gapStart = gapStart;
		this.headInGap = 0;
		this.save();
	}

	/** Records that the log has opened this sector, which is in the gap or just before it. */
	noteHeadInGap(head: number): void {
		this.headInGap = head;
		this.save();
	}

	/**
	 * Checks whether the next write can be done without an erase. Call it before a write that can wait.
	 * @returns false if an erase is needed; `prepare` will then do it
	 */
	isReady(): boolean {
		const { a, b } = this;
		const run = this.runOf(this.sequence + 1);
		this.isInUse = true;
		return (a.run === run || a.erasedRun === run) && (b.run === run || b.erasedRun === run);
	}

	/**
	 * Skips the next sequence number before the first write of a boot, because an interrupted write in copy A may have
	 * used that slot. If this boot is interrupted in copy A too, the next boot programs the same bytes into the same
	 * slot, which makes its cells stable.
	 */
	private skipDoubtful(): void {
		// If only copy A has the last write, that write was interrupted, and it may fade. A later boot would then continue
		// from an older number. No number is skipped in this case, because that boot's writes could otherwise end below a
		// write of this boot, which may become readable again:
		//
		//   copy A    5 6 _ 8    6 and 8 were interrupted, and read as blank now. The next boot writes 6 and a vote, 7.
		//             5 6 7 8    8 reads as intact again, and lacks the vote.
		if (this.a.sequence <= this.b.sequence) this.sequence++;
		// A slot before a torn slot may read as blank, if an earlier boot read it as intact and it has faded (seed 223859).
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
	 * Writes both copies. Two power cuts may leave a damaged slot in copy A that no boot can detect. So if a slot of A
	 * does not read back, the write uses the next slot, which must read back.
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

	/** Takes the next sequence number, and encodes the fields into `stage`. */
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
		if (this.adoptedTerm > 0) this.stageAdoption();
		else if (this.moves === 0) return fill(this.stage, 52, CRC_AT - 52, BLANK);
		view.setUint16(52, this.moves, true);
		view.setUint8(54, this.headInGap === 0 ? 0 : this.headInGap + 2 - this.gapStart);
		view.setUint8(55, this.homeLead);
		view.setUint32(56, this.gapStart, true);
	}

	private stageAdoption(): void {
		const { view } = this;
		view.setUint8(4, FORMAT_ADOPTED);
		view.setUint16(24, toUnits(this.logOffset), true);
		view.setUint16(26, toUnits(this.packedEnd), true);
		view.setUint32(44, this.adoptedTerm, true);
		this.noteAdoption(this.sequence);
	}

	/** Notes a slot of format 5. Its sector is erased for the run after the next one. */
	private noteAdoption(sequence: number): void {
		this.cleanRun = Math.max(this.cleanRun, this.runOf(sequence) + 2);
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
		const flashOffset = this.offsetOf(copy, this.sequence);
		this.view.setUint32(CRC_AT, this.checksum(this.stage, flashOffset), true);
		return medium.write(flashOffset, this.stage, 0, SLOT_BYTES);
	}

	/**
	 * Erases the sector that a copy needs next, once the sector in use is nearly full. A boot that writes only its boot
	 * epoch erases nothing in advance, because in a boot loop each boot would erase the sector again.
	 * After an adoption it also repeats the last write, until no slot of format 5 is left.
	 * @returns true when it erased or wrote
	 */
	prepare(): boolean {
		if (this.adoptedTerm === 0 && this.runOf(this.sequence) < this.cleanRun && this.isReady()) {
			this.save();
			return true;
		}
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
		this.medium.erase(copy.start + (run % 2) * this.medium.sectorSize, REGION_HARD_STATE);
		copy.erasedRun = run;
	}

	/** @returns how many sectors were filled before the write with this number */
	private runOf(sequence: number): number {
		return Math.floor(sequence / this.slots);
	}

	private offsetOf(copy: Copy, sequence: number): number {
		return copy.start + (sequence % (2 * this.slots)) * SLOT_BYTES;
	}

	private isBlank(copy: Copy, sequence: number): boolean {
		return this.medium.isBlank(this.offsetOf(copy, sequence), SLOT_BYTES);
	}

	/**
	 * Finds the newest valid slot of a copy.
	 * @returns false if a slot is intact but has another format
	 */
	private scan(copy: Copy): boolean {
		const medium = this.medium;
		copy.sequence = 0;
		for (let index = 0; index < 2 * this.slots; index++) {
			const flashOffset = copy.start + index * SLOT_BYTES;
			medium.load(flashOffset, SLOT_BYTES);
			const view = medium.scratchView;
			// Checked before the checksum, because half of the slots are blank.
			if (view.getUint32(0, true) !== MAGIC) continue;
			if (view.getUint32(CRC_AT, true) !== this.checksum(medium.scratch, flashOffset)) continue;
			const format = view.getUint8(4);
			if (format < FORMAT_VERSION || format > FORMAT_ADOPTED) return false;
			const sequence = view.getUint32(16, true);
			if (format === FORMAT_ADOPTED) this.noteAdoption(sequence);
			if (sequence % (2 * this.slots) !== index || sequence <= copy.sequence) continue;
			if (sequence >= this.sequence) this.take(view);
			copy.sequence = sequence;
			copy.run = this.runOf(sequence);
		}
		return true;
	}

	/** The checksum is seeded with the identity and the flash offset, so a slot that was copied elsewhere is rejected. */
	private checksum(bytes: Uint8Array, flashOffset: number): number {
		return crc32c((this.medium.seed ^ flashOffset) >>> 0, bytes, 0, CRC_AT);
	}
}
