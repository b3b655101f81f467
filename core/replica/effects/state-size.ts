/**
 * Warns when a state machine of one's own passes three quarters of the room in a snapshot, and again when it passes all
 * of it. It only warns, because `stateBytesMax` is an upper bound, and the state may still fit. The store always fits.
 */
import { EVENT_STATE_SIZE } from "../../events.ts";
import type { Journal } from "../../journal/journal.ts";
import type { Raft } from "../../raft/raft.ts";
import type { StateMachine } from "../../state-machine.ts";
import { HEADER_BYTES_MAX } from "../snapshot/head.ts";

/** The size is checked after so many entries, because a state machine may have to count its items. */
const CHECK_ENTRIES = 16;

export class StateSize {
	/** The applied index at which the next check is due. */
	private dueIndex = 0;
	/** After a warning, the size above which the next one is due; otherwise 0. */
	private warnsAboveBytes = 0;
	private readonly raft: Raft;
	private readonly machine: StateMachine;
	private readonly journal: Journal;

	constructor(raft: Raft, machine: StateMachine, journal: Journal) {
		this.raft = raft;
		this.machine = machine;
		this.journal = journal;
	}

	get isDue(): boolean {
		return this.raft.appliedIndex >= this.dueIndex;
	}

	check(): void {
		this.dueIndex = this.raft.appliedIndex + CHECK_ENTRIES;
		const bytes = this.machine.stateBytesMax();
		const limit = this.journal.snapshotCapacity - HEADER_BYTES_MAX;
		if (bytes > (this.warnsAboveBytes || limit - limit / 4)) {
			this.warnsAboveBytes = bytes > limit ? Infinity : limit;
			this.raft.trace.event(EVENT_STATE_SIZE, bytes, limit, 0);
		} else if (bytes < limit / 2) this.warnsAboveBytes = 0;
	}
}
