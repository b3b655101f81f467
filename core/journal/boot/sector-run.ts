/**
 * Finds the log's sectors by their headers: the longest run of successive sequence numbers that ends with the highest.
 */
import type { Slices } from "../../slices.ts";
import type { HardState } from "../hard-state.ts";
import type { Log } from "../log.ts";
import { FORMAT_VERSION, SECTOR_HEADER_BYTES } from "../medium/layout.ts";
import type { Medium } from "../medium/medium.ts";
import { SectorHeader } from "../medium/sector.ts";
import { gapEnd } from "../slot-moves.ts";
import { LOG_GAP, READY, SECTOR_DAMAGED, UNKNOWN_FORMAT } from "../status.ts";
import { hasFirstRecord } from "./lost-header.ts";

const HEADERS_PER_SLICE = 128;

export class SectorRun {
	/** Sequence number of the first sector. The first sectors of the run may be free and not yet erased. */
	tail = 0;
	/** Sequence number of the last sector. */
	head = 0;
	/** The header that was read last. */
	readonly sector = new SectorHeader();
	private readonly medium: Medium;
	private readonly log: Log;
	private readonly hardState: HardState;

	constructor(medium: Medium, log: Log, hardState: HardState) {
		this.hardState = hardState;
		this.medium = medium;
		this.log = log;
	}

	/** @returns READY, or the number in `status.ts` of what is wrong */
	*find(): Slices<number> {
		const { sectors } = this.log.ring;
		const found = new Uint32Array(sectors);
		let head = 0;
		for (let at = 0; at < sectors; at++) {
			if ((at + 1) % HEADERS_PER_SLICE === 0) yield at / sectors;
			if (!this.load(at)) continue;
			if (this.sector.format !== FORMAT_VERSION) return UNKNOWN_FORMAT;
			if (this.sector.sequence % sectors !== at) continue;
			found[at] = this.sector.sequence;
			if (found[at] > head) head = found[at];
		}
		if (head === 0) return SECTOR_DAMAGED;
		let tail = head;
		while (head - tail + 1 < sectors && this.isThere(head + 1, found)) head++;
		while (tail > 1 && head - tail + 1 < sectors && this.isThere(tail - 1, found)) tail--;
		this.tail = tail;
		this.head = head;
		return head < this.hardState.headInGap || this.hasStray(found) ? LOG_GAP : READY;
	}

	/**
	 * Checks for an intact sector outside the run. Sectors are opened and freed in order, so such a sector means that a
	 * sector in between is lost. The exception is the gap that the move of a snapshot slot leaves: it may separate the
	 * free sectors, and may hold anything (slot-moves.ts).
	 */
	private hasStray(found: Uint32Array): boolean {
		const { hardState, head } = this;
		const { layout, sectors } = this.log.ring;
		const end = gapEnd(layout, hardState);
		let isInRow = true;
		for (let next = this.tail - 1 + sectors; next > head; next--) {
			if (next >= hardState.gapStart && next < end) continue;
			isInRow = isInRow && next > sectors && this.isThere(next - sectors, found);
			if (!isInRow && found[next % sectors] !== 0) return true;
		}
		return false;
	}

	/**
	 * Checks whether the sector with this sequence number is in the ring.
	 * @param found by ring index: the sequence number of the sector there, or 0 if its header is not intact
	 */
	private isThere(sequence: number, found: Uint32Array): boolean {
		const there = found[sequence % found.length];
		return there === sequence || (there === 0 && this.isHeadless(sequence));
	}

	/**
	 * @returns true if a sector whose header is not valid has a valid first record, which means that the header has
	 * rotted
	 */
	isHeadless(sequence: number): boolean {
		return hasFirstRecord(this.medium, this.log, sequence);
	}

	private load(at: number): boolean {
		const { medium } = this;
		medium.load(this.log.ring.placeOf(at), SECTOR_HEADER_BYTES);
		return this.sector.read(medium.scratch, medium.scratchView, medium.seed);
	}

	/**
	 * Reads a sector's header into `sector`.
	 * @returns false if it is damaged, or left over from an earlier round of the ring
	 */
	read(sequence: number): boolean {
		return this.load(sequence) && this.sector.sequence === sequence;
	}

	/**
	 * Finds the sector at which a replay can start if it needs the entries from `index` on. A sector qualifies if the log
	 * ended before `index` when the sector was opened, because all those entries were then written in it or later.
	 * @returns the last such sector up to `last`, or the tail
	 */
	before(index: number, last: number): number {
		let sequence = last;
		while (sequence > this.tail && !(this.read(sequence) && this.sector.firstIndex <= index)) sequence--;
		return Math.max(sequence, this.tail);
	}
}
