/** Writes runs, a table at a time, to sectors that this boot has erased. A sector that fails is left out. */
import { assert } from "../assert";
import { WORK_TABLE_RECORD } from "../work";
import type { RunCursor } from "./run-cursor";
import type { Runs } from "./runs";
import { TableWriter } from "./table-writer";
import { DAMAGED, type Tables } from "./tables";

export class RunWriter extends TableWriter {
	/** True while a table has records and is not closed. */
	isOpen = false;
	private readonly runs: Runs;
	private readonly cursor: RunCursor;

	constructor(tables: Tables, runs: Runs, cursor: RunCursor, keyBytes: number) {
		super(tables, keyBytes);
		this.runs = runs;
		this.cursor = cursor;
	}

	/** Erases the next free sector. It may take the flash's longest stall. */
	erase(): void {
		const { runs } = this;
		assert(runs.erased < runs.free, "the LSM tree has no free sector");
		runs.erases++;
		if (this.tables.erase(runs.sectors[runs.used + runs.erased])) runs.erased++;
		else runs.retire(runs.erased);
	}

	/** As `add`, and opens a table if none is open. That erases a sector, unless one is erased already. */
	write(bytes: Uint8Array, start: number, end: number, key: number, keyLength: number, lease: number): boolean {
		if (!this.isOpen) {
			const { runs } = this;
			while (runs.erased === 0) this.erase();
			this.begin(runs.sectors[runs.used]);
			this.isOpen = true;
		}
		this.tables.work.left -= WORK_TABLE_RECORD;
		return this.add(bytes, start, end, key, keyLength, lease);
	}

	/** Adds the open table to a run, if there is one. @returns false if it does not read back: write it again */
	close(run: number): boolean {
		if (!this.isOpen) return true;
		const { runs } = this;
		const checksum = this.finish();
		this.isOpen = false;
		if (checksum === DAMAGED) {
			// Mark: a table does not read back, and is written to another sector
			runs.retire(0);
		} else runs.append(run, checksum);
		return checksum !== DAMAGED;
	}

	/** Gives up the open table, if there is one. */
	abandon(): void {
		if (this.isOpen) this.runs.skip();
		this.isOpen = false;
	}

	/** Makes a run readable, whose last table was the last one that this writer closed. */
	complete(run: number): void {
		this.notePrefix(run);
		this.cursor.readFences(run);
	}

	/** Does the first half of `complete`. The second one reads each table, and can wait until other tables are written. */
	notePrefix(run: number): void {
		this.cursor.notePrefix(run, this.lastKey, this.lastKeyLength);
	}
}
