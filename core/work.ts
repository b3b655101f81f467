/**
 * The work that is left to a turn. Each part of a node pays for what it does, and goes on in a later turn when the
 * budget is spent. So heartbeats leave between any two slices. The budget decides only when something is done, never
 * what comes out (docs/decisions/0035-the-work-of-a-turn.md).
 *
 *   inbox, half at most │ timers, sends, writes │ applying → snapshots → merges → reads → watches
 *
 * The parts on the right take turns: the next turn begins with the first one that had to wait.
 */

// Prices, in thousands of instructions of the engine that an ESP32 runs. `npm run bench -- --bounds` counts real ones.

export const WORK_PER_TURN = 4000;
/** A datagram that comes in, or the answer to a read. Each 4 bytes that come in cost one more. */
export const WORK_DATAGRAM = 100;
export const BYTES_PER_WORK_SHIFT = 2;
/** An entry that is applied, with the change of one key in RAM. */
export const WORK_ENTRY = 40;
/** What a command costs more unless it overwrites a key in its place. */
export const WORK_COMMAND = 30;
/** A place in the table of sessions, when a session begins or ends. */
export const WORK_SESSION = 2;
/** An entry that is read from flash, and the search for the first one. */
export const WORK_STORED_ENTRY = 14;
export const WORK_STORED_SEARCH = 200;
/** A key or an event in RAM that is looked at. */
export const WORK_LOOK = 12;
/** A key in RAM that changes, an item of a transaction, or an item of a snapshot that is read. */
export const WORK_ITEM = 50;
/** A byte of a snapshot that is written. */
export const WORK_SNAPSHOT_BYTE = 2;
/** In the LSM tree: a record that a cursor or a merge passes, one that goes to a table, and one that a command puts. */
export const WORK_RECORD = 12;
export const WORK_TABLE_RECORD = 30;
export const WORK_TREE_PUT = 130;
/** In the LSM tree: a block, an index or a line of a filter that is read. */
export const WORK_BLOCK = 14;
/** In the LSM tree: what a boot keeps free for each key with a lease, because one entry may delete them all. */
export const WORK_LEASED_KEY = 100;

/** Budgets that a boot may need for the entries behind the snapshot. A tree gets fewer, because it must also merge. */
export const REPLAY_TURNS_MAX = 20;
export const TREE_REPLAY_TURNS_MAX = 10;

/** The parts that take turns, in their order. */
export const APPLYING = 0;
export const SNAPSHOTTING = 1;
export const MERGING = 2;
export const READING = 3;
export const WATCHING = 4;

export class Work {
	/** It falls below 0 by the last step. Without a node, nothing ever waits. */
	left = Infinity;
	perTurn = WORK_PER_TURN;
	/** The first part that may work in this turn, and in the next one. */
	first = APPLYING;
	next = APPLYING;
	/** True if the last turn has left work to this one. */
	wasShort = false;
	/** True while a command is half applied, or a snapshot half loaded. Then nobody may read the keys. */
	isMidway = false;
	/** True while a read is half done. Then no entry may be applied. */
	isReading = false;

	/**
	 * Says whether a part after APPLYING may work now. If not, it comes first soon. Some of their steps take a whole
	 * budget, so only the part that comes first may begin with less than half of one.
	 */
	allows(part: number): boolean {
		if (part < this.first) return false;
		if (this.left > (part === this.first ? 0 : this.perTurn >> 1)) return true;
		this.insist(part);
		return false;
	}

	/** Lets a part go on before another entry is applied. */
	insist(part: number): void {
		if (this.next === APPLYING || part < this.next) this.next = part;
	}

	/** True if a read may be served as it arrives. In a busy node it waits for its part, or reads could starve the rest. */
	get isFree(): boolean {
		return this.left > 0 && !this.wasShort && !this.isMidway;
	}

	/**
	 * Ends a turn.
	 * @param wasOfInbox true if its datagrams have spent all work: then no part has had its turn
	 * @returns true if it has left work to the next one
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
