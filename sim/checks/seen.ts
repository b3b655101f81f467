/** The last observation of a node, with which the invariants compare the next one. */
export class Seen {
	term = 0;
	commitIndex = 0;
	appliedIndex = 0;
	revision = 0;
	lastIndex: number;
	/** The node's entries up to here survive any crash. */
	durableIndex: number;
	snapshotIndex: number;
	/** By index - origin - 1. */
	readonly terms: number[] = [];
	/** The term that the node led when its last turn ended, or 0. */
	leading = 0;
	/** The hard state on flash. */
	durableTerm = 0;
	votedFor = 0;
	/** Size of everything that the member's constructors allocated. */
	footprint = 0;

	constructor(origin: number) {
		this.lastIndex = origin;
		this.durableIndex = origin;
		this.snapshotIndex = origin;
	}
}
