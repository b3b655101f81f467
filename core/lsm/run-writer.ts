/** Writes runs, one table at a time, to sectors that this boot has erased. A sector that fails is retired. */
import { assert } from "../assert.ts";
import { WORK_TABLE_RECORD } from "../work.ts";
import type { RunCursor } from "./run-cursor.ts";
import type { Runs } from "./runs.ts";
import { TableWriter } from "./table-writer.ts";
import { DAMAGED, type Tables } from "./tables.ts";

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

	/** Erases the next free sector. This may block for as long as `Flash.stallMsMax`. */
	erase(): void {
		const { runs } = this;
		assert(runs.erased < runs.free, "the LSM tree has no free sector");
		runs.erases++;
		if (this.tables.erase(runs.sectors[runs.used + runs.erased])) runs.erased++;
		else runs.retire(runs.erased);
	}

	/** As `add`, but first opens a table if none is open. Opening erases a sector, unless one is already erased. */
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

	/**
	 * Finishes the open table, if there is one, and adds it to a run.
	 * @returns false if the table fails its read-back; the caller must then write its records again
	 */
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

	/** Abandons the open table, if there is one. */
	abandon(): void {
		if (this.isOpen) this.runs.skip();
		this.isOpen = false;
	}

	/** Makes a run searchable by computing its prefix and fences. Its last table must be the one that was closed last. */
	complete(run: number): void {
		this.notePrefix(run);
		this.cursor.readFences(run);
	}

	/**
	 * Does the first half of `complete`. The second half, `RunCursor.readFences`, reads every table of the run, and may
	 * be done after other tables were written.
	 */
	notePrefix(run: number): void {
		this.cursor.notePrefix(run, this.lastKey, this.lastKeyLength);
	}
}
