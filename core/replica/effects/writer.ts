/**
 * Writes the Raft core's pending hard state (term and vote) and log entries to the journal. There is one write at a
 * time: first the hard state, then the log (pitfalls 24 to 27).
 */

import { NOBODY } from "../../configuration.ts";
import type { Journal } from "../../journal/journal.ts";
import type { Log } from "../../raft/data/log.ts";
import type { Raft } from "../../raft/raft.ts";
import { RING_WRITES } from "../../wire/records.ts";
import type { Recorder } from "../recorder.ts";

export class Writer {
	/** Tests set it: while it is true nothing becomes durable, as on slow flash. */
	isHeld = false;
	private readonly raft: Raft;
	private readonly journal: Journal;
	private readonly recorder: Recorder | null;

	constructor(raft: Raft, journal: Journal, recorder: Recorder | null) {
		this.recorder = recorder;
		this.raft = raft;
		this.journal = journal;
	}

	/**
	 * Writes everything that is pending. Call it only if something is (`Persistence.isWritten`).
	 * @returns false while a write is under way
	 */
	write(): boolean {
		const { raft } = this;
		const { log, write } = raft;
		if (this.isHeld || !raft.takeWrite()) return false;
		if (write.hardState) this.writeHardState(write.term, write.votedFor, write.adoptedTerm);
		const first = write.firstIndex;
		const last = write.lastIndex;
		if (first <= last) {
			const start = log.starts[first % log.capacity];
			if (first === last || log.starts[last % log.capacity] >= start) this.append(log, first, last, start);
			else this.appendInTwo(log, first, last, start);
			this.recorder?.note(RING_WRITES, raft.nowMs * 1000, first, last, write.lastTerm);
		}
		raft.persisted(write.sequence, write.lastTerm, last);
		return true;
	}

	private writeHardState(term: number, votedFor: number, adoptedTerm: number): void {
		const { slots } = this.raft;
		if (votedFor === NOBODY) this.journal.writeHardState(term, 0, 0, adoptedTerm);
		else this.journal.writeHardState(term, slots.ids[votedFor], slots.incarnations[votedFor], adoptedTerm);
	}

	/**
	 * Appends cached entries that wrap around the end of the ring in RAM.
	 * @param start offset of the first
	 */
	private appendInTwo(log: Log, first: number, last: number, start: number): void {
		let beyond = first + 1;
		while (log.startOf(beyond) > start) beyond++;
		this.append(log, first, beyond - 1, start);
		this.append(log, beyond, last, log.startOf(beyond));
	}

	/**
	 * Appends the cached entries from `first` to `last`.
	 * @param start offset of the first; the others follow without a gap
	 */
	private append(log: Log, first: number, last: number, start: number): void {
		const lastTerm = last === log.lastIndex ? log.lastTerm : log.termAt(last);
		const firstTerm = first === last ? lastTerm : log.termAt(first);
		this.journal.append(first, last - first + 1, firstTerm, lastTerm, log.bytes, start, log.rangeBytes(first, last));
	}
}
