/**
 * Tracks the entries of the log whose bytes have rotted on flash. Their indexes and terms are still known, so they stay
 * part of the log (docs/internals/design.md#corrupt-entries). To repair them, a repair record with a good
 * copy is written at the head of the log:
 *
 *   the log    1 2 3 4 5 6 7 8 9 …        entries 4 to 6 have rotted
 *   repairs    4 5 → sector 9, at 512     6 is still missing
 *
 * The tables of missing ranges and of repairs are both small. If the table of ranges is full, an existing range is
 * widened, so a range may include intact entries: only their checksum decides (`Journal.firstFaulty`). If the table of
 * repairs is full, entries stay missing until a snapshot covers them.
 */
import { Columns } from "../columns.ts";

/** The most ranges of missing entries. */
const RANGES = 8;
/** The most repair records. */
const REPAIRS = 16;
/** No repair record holds the entry. */
export const NO_REPAIR = -1;

export class FaultyEntries {
	/** Number of ranges. `first` and `last` hold the first and the last log index of each. */
	private count = 0;
	private readonly first = new Float64Array(RANGES);
	private readonly last = new Float64Array(RANGES);
	/** Number of repair records. */
	repairs = 0;
	/** By repair record: the index of its first entry. */
	readonly repairFirst: Float64Array;
	/** By repair record: the index of its last entry that was not replaced since. */
	readonly repairLast: Float64Array;
	/** By repair record: the sequence number of its sector. */
	readonly sector: Float64Array;
	/** By repair record: its offset in that sector. */
	readonly offset: Uint16Array;

	constructor() {
		const columns = new Columns(REPAIRS, 26);
		this.repairFirst = columns.float64();
		this.repairLast = columns.float64();
		this.sector = columns.float64();
		this.offset = columns.uint16();
		columns.end();
	}

	/** True if no entry is missing, and none was repaired. */
	get isEmpty(): boolean {
		return this.count + this.repairs === 0;
	}

	/** True if the log can hold no further repair. */
	get isFull(): boolean {
		return this.repairs === REPAIRS;
	}

	/** @returns the first entry that may be missing, or Infinity */
	get next(): number {
		let next = Infinity;
		for (let range = 0; range < this.count; range++) if (this.first[range] < next) next = this.first[range];
		return next;
	}

	/** @returns the last entry of the range that begins or continues at `index`, or `index` itself */
	lastFrom(index: number): number {
		let last = index;
		for (let range = 0; range < this.count; range++)
			if (this.first[range] <= index && this.last[range] > last) last = this.last[range];
		return last;
	}

	/** Notes that the entries from `first` to `last` are missing. */
	lose(first: number, last: number): void {
		for (let range = 0; range < this.count; range++) if (this.first[range] <= first && last <= this.last[range]) return;
		if (this.count < RANGES) {
			this.first[this.count] = first;
			this.last[this.count] = last;
			this.count++;
			return;
		}
		// Mark: the table of rotten entries is full
		this.first[0] = Math.min(this.first[0], first);
		this.last[0] = Math.max(this.last[0], last);
	}

	/**
	 * Records that the entries from `first` to `last` can be read. In the middle of a range, they stay marked as missing.
	 */
	found(first: number, last: number): void {
		for (let range = this.count - 1; range >= 0; range--) {
			if (last >= this.last[range]) this.last[range] = Math.min(this.last[range], first - 1);
			else if (first <= this.first[range]) this.first[range] = Math.max(this.first[range], last + 1);
			if (this.first[range] <= this.last[range]) continue;
			this.count--;
			this.first[range] = this.first[this.count];
			this.last[range] = this.last[this.count];
		}
	}

	/** Records the sector and offset of a repair record for the entries from `first` to `last`. */
	repaired(first: number, last: number, sector: number, offset: number): void {
		if (this.isFull) return;
		const row = this.repairs++;
		this.repairFirst[row] = first;
		this.repairLast[row] = last;
		this.sector[row] = sector;
		this.offset[row] = offset;
		this.found(first, last);
	}

	/** @returns the latest repair record that holds the entry at `index`, or NO_REPAIR */
	repairOf(index: number): number {
		for (let row = this.repairs - 1; row >= 0; row--)
			if (this.repairFirst[row] <= index && index <= this.repairLast[row]) return row;
		return NO_REPAIR;
	}

	/** @returns the first entry after `index` that a repair record holds, or Infinity */
	repairAfter(index: number): number {
		let next = Infinity;
		for (let row = 0; row < this.repairs; row++) {
			const first = this.repairFirst[row];
			if (first > index && first < next) next = first;
		}
		return next;
	}

	/** Forgets a repair record, because it has rotted too or its entries are gone. */
	dropRepair(row: number): void {
		this.repairs--;
		for (let next = row; next < this.repairs; next++) {
			this.repairFirst[next] = this.repairFirst[next + 1];
			this.repairLast[next] = this.repairLast[next + 1];
			this.sector[next] = this.sector[next + 1];
			this.offset[next] = this.offset[next + 1];
		}
	}

	/** Forgets the entries from `index` on, because they were replaced or dropped. */
	cut(index: number): void {
		this.found(index, Infinity);
		for (let row = this.repairs - 1; row >= 0; row--) {
			if (this.repairFirst[row] >= index) this.dropRepair(row);
			else if (this.repairLast[row] >= index) this.repairLast[row] = index - 1;
		}
	}

	/** Forgets the entries up to `index`, because the log has freed them. */
	free(index: number): void {
		this.found(0, index);
		for (let row = this.repairs - 1; row >= 0; row--) if (this.repairLast[row] <= index) this.dropRepair(row);
	}
}
