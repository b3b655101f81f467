/** The bounds of the searches of the sessions. Each scope allows few things, so that its search ends. */
import { HIGHEST_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../../core/level.ts";
import { FIRST_LEVEL } from "../../../core/raft/data/levels.ts";

export interface SessionBounds {
	/** The cluster level at the start. */
	readonly level: number;
	/** By client: its calls, such as "put close|register put". The search tries each of the alternatives. */
	readonly clients: readonly string[];
	/** How many calls a client has under way at once. */
	readonly window: number;
	/** Session slots of the store. */
	readonly slots: number;
	/** Log entries that the clients' requests cause. With `uncommitted` 0, only those count that have an effect. */
	readonly entries: number;
	/** How many entries may wait for their commit. With 0, each is applied at once. */
	readonly uncommitted: number;
	/** How often a further client opens a session and writes, which evicts a session if no slot is free. */
	readonly evictions: number;
	/** New terms. Each keeps any prefix of the uncommitted entries. */
	readonly elections: number;
	/** With 2, member 2 wins the election, and member 1 goes on answering as a leader. */
	readonly members: number;
	/** How often the clients lose their right to write, or get it back. */
	readonly rights: number;
	/** A level to which the cluster may be raised, or 0. */
	readonly raise: number;
	/** True if the leader may replace its state by a snapshot of it. */
	readonly snapshots: boolean;
	/** True if single attempts time out, and if one answer at a time may be overtaken by others. */
	readonly delays: boolean;
}

const PLAIN = {
	window: 1,
	slots: 1,
	uncommitted: 0,
	evictions: 0,
	elections: 0,
	members: 1,
	rights: 0,
	raise: 0,
	snapshots: false,
	delays: false,
};

/** The levels at which the rules of the sessions change. */
const CHANGES = [OPENINGS_LEVEL, OPERATIONS_LEVEL];
/** One level for each set of rules. */
const LEVELS = [FIRST_LEVEL, OPENINGS_LEVEL, HIGHEST_LEVEL];

type Given = Partial<SessionBounds> & Pick<SessionBounds, "clients" | "entries">;

function atEachLevel(given: Given): SessionBounds[] {
	return LEVELS.map((level) => ({ level, ...PLAIN, ...given }));
}

function atEachRaise(given: Given): SessionBounds[] {
	return CHANGES.map((raise) => ({ level: raise - 1, ...PLAIN, ...given, raise }));
}

/** By name: the searches of a scope. The first scope is the smallest. */
export const SESSION_SCOPES: Readonly<Record<string, readonly SessionBounds[]>> = {
	sessions: [
		...atEachLevel({ clients: ["put put close put"], entries: 4 }),
		...atEachLevel({ clients: ["put close"], entries: 3, evictions: 2 }),
	],
	"sessions-calls": atEachLevel({ clients: ["put put close|leave|register put|close"], entries: 4, evictions: 1 }),
	"sessions-election": atEachLevel({ clients: ["put close"], entries: 4, evictions: 1, elections: 1, uncommitted: 3 }),
	"sessions-clients": atEachLevel({ clients: ["put put close", "put put"], entries: 4 }),
	"sessions-window": atEachLevel({ clients: ["put put put"], entries: 4, evictions: 1, window: 3, delays: true }),
	// Nothing is evicted here. Below level 3, a duplicate of an applied write would then be refused, but users have sealed
	// datagrams, which never arrive twice. A right that returns is the exception in docs/store.md#late-copies-of-a-write.
	"sessions-rights": atEachLevel({
		clients: ["put put|close"],
		entries: 3,
		slots: 2,
		elections: 1,
		uncommitted: 2,
		rights: 1,
		delays: true,
	}),
	"sessions-snapshot": atEachLevel({
		clients: ["put put put|close"],
		entries: 4,
		evictions: 1,
		window: 2,
		snapshots: true,
	}),
	"sessions-deposed": atEachLevel({
		clients: ["put put|close"],
		entries: 3,
		evictions: 1,
		elections: 1,
		members: 2,
		delays: true,
	}),
	"sessions-raise": atEachRaise({ clients: ["put put close put"], entries: 4 }),
};
