/**
 * Replaces the state of a running node by the journal's newest snapshot, over as many turns as that takes. The node
 * follows and votes meanwhile. It applies nothing, and its reads wait.
 */
import { assert } from "../../assert";
import type { Journal } from "../../journal/journal";
import { WORK_SNAPSHOT_BYTE, type Work } from "../../work";
import { readWindow } from "./load";
import type { SnapshotReader } from "./reader";

/** The state is gone then. The next start takes the older snapshot, or the state of another member. */
const ROTTED_WHILE_LOADED = "SNAPSHOT_DAMAGED: a snapshot has rotted while the node loaded it; start it again";

export class StateLoader {
	/** True until the reader has verified the snapshot. The state is still the old one then. */
	isVerifying: boolean;
	readonly reader: SnapshotReader;
	private readonly journal: Journal;
	private readonly work: Work;

	/** @param isVerified true if the reader has just verified this snapshot */
	constructor(journal: Journal, reader: SnapshotReader, work: Work, isVerified: boolean) {
		this.journal = journal;
		this.reader = reader;
		this.work = work;
		this.isVerifying = !isVerified;
		reader.begin(isVerified);
	}

	/**
	 * Reads windows of the snapshot, at least one, until its end or until the turn's work is spent.
	 * @returns false if it does not pass the verification
	 */
	read(window: Uint8Array): boolean {
		const { journal, reader, work } = this;
		do {
			const { left } = work;
			const isValid = readWindow(journal, reader, window) && (!reader.done || reader.hash === journal.snapshotHash);
			assert(isValid || this.isVerifying, ROTTED_WHILE_LOADED);
			if (!isValid) return false;
			// Only the store pays for its items itself.
			if (work.left === left) work.left -= window.length * WORK_SNAPSHOT_BYTE;
		} while (!reader.done && work.left > 0);
		return true;
	}
}
