/**
 * The ring of sectors that holds the log. Sectors are opened at the head, freed at the tail, and erased in advance.
 *
 *   sequence    kept      tail      head
 *      …  free | 40 | 41 | 42 | 43 | 44 … blank … | erased ahead | free …
 *
 * The tail is the first sector that the boot has replayed. Sectors before it may be kept for the older snapshot.
 *
 * Each boot erases the sectors that it opens, because the previous boot may have lost power while it erased or opened
 * them. A boot erases in advance only when the log grows, so a boot loop that writes nothing erases nothing.
 *
 * The ring is also the log's index in RAM: it keeps the lowest log index of each sector.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";
import { type Layout, PROGRAM_UNIT } from "./layout.ts";
import { type Medium, REGION_LOG } from "./medium.ts";

/** Sectors that only urgent entries, truncations and restarts may open. */
const RESERVE_SECTORS = 2;
/** Returned when no sector holds a log index. */
export const NO_SECTOR = -1;
const SEQUENCE_MAX = 0xffffffff;

export class Ring {
	/** Number of sectors in the ring, free ones included. */
	readonly sectors: number;
	/** Sequence number of the last sector in use; 0 if none was opened yet. */
	headSequence = 0;
	/** Sequence number of the first sector in use. */
	tailSequence = 1;
	/** Sequence number of the first sector that is not free: the tail, or a kept sector before it. */
	keptSequence = 1;
	/** Number of sectors after the head that this boot has erased. */
	erased = 0;
	/** The most sectors that may be erased in advance: 2, or fewer at the start of a boot. */
	private aheadMax = 2;
	/** True when a third of the ring was written since the newest snapshot, or little more than the reserve is free. */
	isCrowded = false;

	/** By ring index: the lowest log index in the sector. It never decreases from tail to head. */
	private readonly low: Float64Array;
	/** By ring index: the program units written in the sector, for sectors before the head. */
	private readonly ends: Uint16Array;
	/** By ring index: 1 if a record in the sector replaced earlier entries. Such a sector is called mixed. */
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
		const columns = new Columns(this.sectors, 11);
		this.low = columns.float64();
		this.ends = columns.uint16();
		this.mixed = columns.uint8();
		columns.end();
		this.freeSectors = this.sectors;
	}

	/**
	 * The tests of earlier releases call this method, so it keeps its name.
	 * @returns the flash offset of the sector with this sequence number
	 */
	placeOf(sequence: number): number {
		return this.layout.placeInLog(sequence);
	}

	/** @returns the offset in a sector before the head at which its valid records end */
	endOf(sequence: number): number {
		return this.ends[sequence % this.sectors] * PROGRAM_UNIT;
	}

	/** @returns true if a record in the sector replaced earlier entries, so that the sector may hold a log index twice */
	isMixed(sequence: number): boolean {
		return this.mixed[sequence % this.sectors] !== 0;
	}

	/** @returns the lowest log index in the sector */
	lowOf(sequence: number): number {
		return this.low[sequence % this.sectors];
	}

	/** @returns the sequence number of the sector that holds the current entry at `index`, or NO_SECTOR */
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

	/**
	 * Takes the next free sector, and erases it first if `prepare` has not done so.
	 * @returns its sequence number
	 */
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

	/** Makes a sector the head, because it was just opened or recovery has reached it. */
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

	/** Frees the oldest sector, even if it holds entries of the log. */
	dropOldest(): void {
		if (this.keptSequence++ === this.tailSequence) this.tailSequence++;
		this.measure();
	}

	/** Keeps the sectors from this one up to the tail. */
	keep(sequence: number): void {
		this.keptSequence = sequence;
		this.measure();
	}

	/** Invalidates the entries from `fromIndex` on. Sectors that began above that index then begin at it. */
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

	/** Records the last entry of the newest snapshot. The sectors after that entry count towards `isCrowded`. */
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

	/** @returns true if little more than the reserve is free when `used` sectors are in use */
	isNearlyFullWith(used: number): boolean {
		return this.sectors - used <= RESERVE_SECTORS + 1;
	}

	/**
	 * Sets how far this boot may erase in advance at first.
	 * @param grows false if the previous boot added nothing to the log
	 */
	beginBoot(grows: boolean): void {
		this.aheadMax = grows ? 1 : 0;
	}

	/**
	 * Erases the next free sector in advance, unless `ahead` or more are erased already.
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
