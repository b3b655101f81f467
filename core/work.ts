/**
 * The work budget of a turn, which is one bounded run of a node's main loop. Each part of a node charges the budget for
 * what it does. When the budget is spent, the part stops and continues in a later turn, so long work never holds up
 * heartbeats. The budget decides only when something is done, never the result
 * (docs/internals/design.md#a-turn).
 *
 *   inbox, half at most │ timers, sends, writes │ applying → snapshots → merges → reads → watches
 *
 * The parts on the right are scheduled round-robin: the next turn begins with the first part that had to wait.
 */

// Costs, in thousands of instructions of the engine that an ESP32 runs. `npm run bench -- --bounds` measures the real
// costs.

export const WORK_PER_TURN = 4000;
/** An incoming datagram, or the response to a read. */
export const WORK_DATAGRAM = 100;
/** Incoming bytes cost extra: their number, shifted right by this many bits. */
export const BYTES_PER_WORK_SHIFT = 2;
/** An entry that is applied, with the change of one key in RAM. */
export const WORK_ENTRY = 40;
/** The extra cost of a command, unless it only overwrites a value in place. */
export const WORK_COMMAND = 30;
/** Each slot of the session table, when a session begins or ends. */
export const WORK_SESSION = 2;
/** An entry that is read from flash. */
export const WORK_STORED_ENTRY = 14;
/** The search for the first entry to read from flash. */
export const WORK_STORED_SEARCH = 200;
/** A key or an event in RAM that is looked at. */
export const WORK_LOOK = 12;
/** A key in RAM that changes, an item of a transaction, or an item of a snapshot that is read. */
export const WORK_ITEM = 50;
/** A byte of a snapshot that is written. */
export const WORK_SNAPSHOT_BYTE = 2;
/** In the LSM tree: a record that a cursor or a merge passes. */
export const WORK_RECORD = 12;
/** In the LSM tree: a record that is written to a table. */
export const WORK_TABLE_RECORD = 30;
/** In the LSM tree: a record that a command puts. */
export const WORK_TREE_PUT = 130;
/** In the LSM tree: one read of a block, an index or a part of a Bloom filter. */
export const WORK_BLOCK = 14;
/**
 * In the LSM tree: the part of a boot's budget that is reserved for each leased key, because one entry may delete them
 * all.
 */
export const WORK_LEASED_KEY = 100;

/** The most turn budgets that a boot may need to replay the entries after the snapshot. */
export const REPLAY_TURNS_MAX = 20;
/** The same with an LSM tree. It is lower because the boot must also merge tables. */
export const TREE_REPLAY_TURNS_MAX = 10;

/** The parts that are scheduled round-robin, in their order. */
export const APPLYING = 0;
export const SNAPSHOTTING = 1;
export const MERGING = 2;
export const READING = 3;
export const WATCHING = 4;

export class Work {
	/**
	 * What is left of this turn's budget. The last step may take it below 0. It is infinite for a store outside a node.
	 */
	left = Infinity;
	perTurn = WORK_PER_TURN;
	/** The first part that may work in this turn. */
	first = APPLYING;
	/** The first part that may work in the next turn. */
	next = APPLYING;
	/** True if the last turn ran out of budget and left work for this turn. */
	wasShort = false;
	/** True while a command is half applied, or a snapshot half loaded. Then nobody may read the keys. */
	isMidway = false;
	/** True while a read is half done. Then no entry may be applied. */
	isReading = false;

	/**
	 * Returns whether a part after APPLYING may work now. A part that is out of budget is scheduled for the next turn. A
	 * single step of these parts can take a whole budget, so only the turn's first part may begin with less than half of
	 * the budget left.
	 */
	allows(part: number): boolean {
		if (part < this.first) return false;
		if (this.left > (part === this.first ? 0 : this.perTurn >> 1)) return true;
		this.insist(part);
		return false;
	}

	/** Schedules a part for the next turn, before any further entry is applied. */
	insist(part: number): void {
		if (this.next === APPLYING || part < this.next) this.next = part;
	}

	/**
	 * True if a read may be served as soon as it arrives. In a busy node, reads wait for READING instead, because they
	 * could otherwise starve the other parts.
	 */
	get isFree(): boolean {
		return this.left > 0 && !this.wasShort && !this.isMidway;
	}

	/**
	 * Ends a turn.
	 * @param wasOfInbox true if incoming datagrams used up the whole budget. No part has run then, so `first` stays
	 * @returns true if work is left for the next turn
	 */
	end(wasOfInbox: boolean): boolean {
		const wasShort = this.left <= 0 || this.first + this.next > APPLYING;
		this.wasShort = wasShort;
		if (!wasShort) return false;
		if (!wasOfInbox) this.first = this.next;
		this.next = APPLYING;
		return true;
	}
}
