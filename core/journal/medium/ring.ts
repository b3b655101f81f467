/**
 * The ring of sectors under the log: opened at the head, freed at the tail, erased ahead of need.
 *
 *   sequence    kept      tail      head
 *      …  free | 40 | 41 | 42 | 43 | 44 … blank … | erased ahead | free …
 *
 * The sectors before the tail are those that the boot has not read. They are kept for the older snapshot.
 *
 * Each boot erases the sectors that it opens, because the previous boot may have been cut off while it erased or opened
 * them. It erases ahead of need only when the log grows, so a boot loop that writes nothing erases nothing.
 *
 * The ring is also the log's index in RAM: it keeps the lowest log index of each sector.
 */
import { assert } from "../../assert";
import { type Layout, PROGRAM_UNIT } from "./layout";
import { type Medium, REGION_LOG } from "./medium";

/** Sectors that only urgent entries, truncations and restarts may open. */
const RESERVE_SECTORS = 2;
/** No sector holds the index. */
export const NO_SECTOR = -1;
const SEQUENCE_MAX = 0xffffffff;

export class Ring {
	/** Number of sectors in the ring, free ones included. */
	readonly sectors: number;
	/** Sequence numbers of the first and the last sector in use; head 0 when none was opened yet. */
	headSequence = 0;
	tailSequence = 1;
	/** The first sector that is not free: the tail, or one before it. */
	keptSequence = 1;
	/** Sectors behind the head that this boot has erased. */
	erased = 0;
	/** Most sectors that may be erased ahead: 2, or fewer at the start of a boot. */
	private aheadMax = 2;
	/** True when a third of the ring was written after the newest snapshot, or little more than the reserve is free. */
	isCrowded = false;

	/** By place in the ring: the lowest index in the sector. It never falls from tail to head. */
	private readonly low: Float64Array;
	/** By place in the ring: program units written in the sector, if it is before the head. */
	private readonly ends: Uint16Array;
	/** By place in the ring: 1 when a record in the sector replaced others. */
	private readonly mixed: Uint8Array;
	/** Sequence number of the sector that holds the newest snapshot's last entry. */
	private snapshotSequence = 0;
	private readonly medium: Medium;
	readonly layout: Layout;
	/** Number of free sectors. It is a field, not a getter, because each turn reads it. */
	freeSectors: number;

	constructor(medium: Medium, layout: Layout) {
		this.medium = medium;
		this.layout = layout;
		this.sectors = layout.logSectors;
		this.low = new Float64Array(this.sectors);
		this.ends = new Uint16Array(this.sectors);
		this.mixed = new Uint8Array(this.sectors);
		this.freeSectors = this.sectors;
	}

	/** @returns bytes from the start of the flash to the sector with this sequence number */
	placeOf(sequence: number): number {
		return this.layout.placeInLog(sequence);
	}

	/** @returns the offset in a sector before the head at which its valid records end */
	endOf(sequence: number): number {
		return this.ends[sequence % this.sectors] * PROGRAM_UNIT;
	}

	/** @returns true when a record in the sector replaced others, so that it may hold an index twice */
	isMixed(sequence: number): boolean {
		return this.mixed[sequence % this.sectors] !== 0;
	}

	/** @returns the lowest index in the sector */
	lowOf(sequence: number): number {
		return this.low[sequence % this.sectors];
	}

	/** @returns the sequence number of the sector that holds the entry in force at `index`, or NO_SECTOR */
	sectorOf(index: number): number {
		let from = this.tailSequence;
		let to = this.headSequence;
		if (index < this.low[from % this.sectors]) return NO_SECTOR;
		while (from < to) {
			const middle = Math.floor((from + to + 1) / 2);
			if (this.low[middle % this.sectors] <= index) from = middle;
			else to = middle - 1;
		}
		return from;
	}

	/** Takes an erased sector, and erases it first if `prepare` has not. @returns its sequence number */
	take(): number {
		assert(this.freeSectors > 0, "the log on flash is full");
		assert(this.headSequence < SEQUENCE_MAX, "sector numbers are used up");
		if (this.erased === 0) {
			// Mark: the log erases in the middle of a write
			this.medium.erasesInWrites++;
			this.eraseNext();
		}
		this.erased--;
		if (this.aheadMax < 2) this.aheadMax++;
		this.medium.wantsErase = true;
		return this.headSequence + 1;
	}

	/** Makes a sector the head: it was just opened, or recovery has come to it. */
	enter(sequence: number, firstIndex: number): void {
		this.headSequence = sequence;
		this.low[sequence % this.sectors] = firstIndex;
		this.mixed[sequence % this.sectors] = 0;
		this.measure();
	}

	/** Notes where the head's records end, before the next sector becomes the head. */
	leave(end: number): void {
		this.ends[this.headSequence % this.sectors] = end / PROGRAM_UNIT;
	}

	/** Makes the head the only sector in use, when replay begins there or the log restarts. */
	dropBeforeHead(firstIndex: number): void {
		this.medium.wantsErase = true;
		this.tailSequence = this.headSequence;
		this.keptSequence = this.headSequence;
		this.snapshotSequence = this.headSequence;
		this.low[this.headSequence % this.sectors] = firstIndex;
		this.measure();
	}

	/** Frees the oldest sector, even if it holds entries that count. */
	dropOldest(): void {
		if (this.keptSequence++ === this.tailSequence) this.tailSequence++;
		this.measure();
	}

	/** Keeps the sectors from this one up to the tail. */
	keep(sequence: number): void {
		this.keptSequence = sequence;
		this.measure();
	}

	/** Voids the entries from `fromIndex` on. A sector that began above that index begins at it now. */
	cut(fromIndex: number): void {
		const low = this.low;
		this.mixed[this.headSequence % this.sectors] = 1;
		let sequence = this.headSequence;
		while (sequence >= this.tailSequence && low[sequence % this.sectors] > fromIndex) {
			low[sequence % this.sectors] = fromIndex;
			sequence--;
		}
	}

	/**
	 * Frees the sectors whose entries are all below `index`. The entry at `index` itself stays, so
	 * that recovery can compare its term with the snapshot's.
	 * @returns true when the tail moved
	 */
	free(index: number): boolean {
		const needed = this.sectorOf(index);
		if (needed <= this.keptSequence) return false;
		const moves = needed > this.tailSequence;
		this.tailSequence = needed;
		this.keptSequence = needed;
		this.medium.wantsErase = true;
		this.measure();
		return moves;
	}

	/** Notes the last entry of the newest snapshot: entries after it make the ring crowded. */
	noteSnapshot(index: number): void {
		this.snapshotSequence = Math.max(this.sectorOf(index), this.tailSequence);
		this.measure();
	}

	/** Updates the counts after the head, the tail or the newest snapshot has moved. */
	private measure(): void {
		const after = this.headSequence - this.snapshotSequence;
		const used = this.headSequence - this.keptSequence + 1;
		this.freeSectors = this.sectors - used;
		this.isCrowded = after * 3 > this.sectors || this.isNearlyFullWith(used);
	}

	/** @returns true if so many sectors in use leave little more than the reserve */
	isNearlyFullWith(used: number): boolean {
		return this.sectors - used <= RESERVE_SECTORS + 1;
	}

	/** Begins a boot. @param grows false when the previous boot added nothing to the log */
	beginBoot(grows: boolean): void {
		this.aheadMax = grows ? 1 : 0;
	}

	/**
	 * Erases the next sector after those that are erased already, unless these are `ahead` or more.
	 * @returns true when it erased
	 */
	prepare(ahead: number): boolean {
		if (this.erased >= ahead || this.erased >= this.aheadMax || this.erased >= this.freeSectors) return false;
		this.eraseNext();
		return true;
	}

	private eraseNext(): void {
		this.medium.erase(this.placeOf(this.headSequence + 1 + this.erased), REGION_LOG);
		this.erased++;
	}
}
