/** A cluster that does not begin with blank nodes that are all voters. */
interface Setting {
	/** A letter for each node: `v` for a voter, `l` for a learner. */
	readonly members: string;
	/** Configurations that a client may request; `-` stands for no member. */
	readonly changes: readonly string[];
	/** Slot of the leader of term 1: all nodes hold the first entry of that term and know that it is committed. */
	readonly leader: number;
	/** Slot of a node that is dead from the start. The others must be able to go on, whatever change is requested. */
	readonly dead?: number;
}

/** How much may happen in an exploration. Counts are for the whole cluster, not for one node. */
export interface Bounds {
	/** Nodes of the cluster, all voters unless there is a setting; 1 to 5. */
	readonly nodes: number;
	readonly setting?: Setting | undefined;
	/** The highest term: no election begins that would exceed it. */
	readonly terms: number;
	/** Times that an election timer fires, for a pre-vote or again after a failed election. */
	readonly timeouts: number;
	/** Times that a leader's timer fires, for heartbeats or for check-quorum. */
	readonly heartbeats: number;
	/** True if a follower's probe may take the place of such a timer. */
	readonly probes?: boolean;
	/** Rows of each node's table of terms, which no snapshot frees here. The empty log takes one. Default: enough. */
	readonly termRuns?: number;
	/** Times that a leader is asked to hand over leadership, to any other node. */
	readonly transfers: number;
	/** Times that a leader is asked to change to one of the setting's configurations. */
	readonly changes: number;
	/** Commands that clients propose. */
	readonly entries: number;
	/** Linearizable reads. */
	readonly reads: number;
	/** Crashes, each followed by a restart. */
	readonly crashes: number;
	/** Messages that arrive and arrive once more later. */
	readonly duplicates: number;
	/** Messages in flight at once. If there would be more, some are lost; each choice of them is explored. */
	readonly messages: number;
	/** The search ends after this many states. */
	readonly states: number;
}

/** Two elections, a command and a crash, and no more than two messages at a time. */
export const DEFAULT_BOUNDS: Bounds = Object.freeze({
	nodes: 3,
	terms: 2,
	timeouts: 2,
	heartbeats: 0,
	transfers: 0,
	changes: 0,
	entries: 1,
	reads: 0,
	crashes: 1,
	duplicates: 0,
	messages: 2,
	states: Infinity,
});

export interface Scope {
	readonly name: string;
	readonly bounds: Bounds;
}

const LEAST: Bounds = Object.freeze({ ...DEFAULT_BOUNDS, entries: 0, crashes: 0 });

/** One change of the members, a crash and another election. */
const CHANGE: Bounds = Object.freeze({ ...LEAST, changes: 1, crashes: 1 });

/** @returns a scope in which the first node leads, and is asked to change the members */
function changing(name: string, setting: Omit<Setting, "leader">, bounds: Partial<Bounds> = {}): Scope {
	const { changes, members, ...rest } = setting;
	return { name, bounds: { ...CHANGE, ...bounds, setting: { members, changes, leader: 0, ...rest } } };
}

/**
 * Small bounds that are searched completely, in seconds each. Each is wide in one direction and narrow in the others.
 */
export const SCOPES: readonly Scope[] = Object.freeze([
	{ name: "elections", bounds: { ...LEAST } },
	{ name: "votes", bounds: { ...LEAST, terms: 1, timeouts: 3, messages: 3 } },
	{ name: "quorum", bounds: { ...LEAST, terms: 1, heartbeats: 1 } },
	{ name: "crashes", bounds: { ...LEAST, terms: 1, crashes: 2 } },
	{ name: "entries", bounds: { ...LEAST, entries: 1 } },
	{ name: "reads", bounds: { ...LEAST, reads: 1 } },
	{ name: "recovery", bounds: { ...LEAST, crashes: 1 } },
	{ name: "duplicates", bounds: { ...LEAST, terms: 1, timeouts: 1, entries: 1, duplicates: 2 } },
	{ name: "terms", bounds: { ...LEAST, terms: 3, timeouts: 3, entries: 1, messages: 1 } },
	{ name: "transfers", bounds: { ...LEAST, timeouts: 1, entries: 1, transfers: 1 } },
	{ name: "aborts", bounds: { ...LEAST, timeouts: 1, heartbeats: 1, transfers: 1, messages: 1 } },
	{ name: "probes", bounds: { ...LEAST, terms: 1, timeouts: 1, heartbeats: 1, probes: true, entries: 1 } },
	{ name: "adoption", bounds: { ...LEAST, nodes: 2, termRuns: 2, heartbeats: 3, crashes: 1, messages: 1 } },
	changing("member-add", { members: "vvl", changes: ["vvv"] }),
	changing("member-remove", { members: "vvv", changes: ["vv-"] }),
	changing("member-resign", { members: "vvv", changes: ["-vv"] }),
	changing("member-replace", { members: "vvl", changes: ["v-v"] }),
	changing("member-replace-leader", { members: "vvl", changes: ["-vv"] }),
	changing("member-heartbeat", { members: "vvl", changes: ["-vv"] }, { timeouts: 1, heartbeats: 1, crashes: 0 }),
	changing("member-twice", { members: "vvv", changes: ["vvl", "vll"] }, { timeouts: 1, changes: 2, crashes: 0 }),
	changing(
		"member-rivals",
		{ members: "vvl", changes: ["vvv", "-vl"] },
		{ terms: 3, timeouts: 3, changes: 2, messages: 1 },
	),
	changing(
		"member-among-the-dead",
		{ members: "vvv", changes: ["v-v", "-vv", "vv-"], dead: 2 },
		{ timeouts: 2, heartbeats: 1, changes: 2, crashes: 0 },
	),
	changing(
		"member-replace-among-the-dead",
		{ members: "vvvl", changes: ["v-vv", "--vv"], dead: 2 },
		{ nodes: 4, timeouts: 1, crashes: 0, messages: 2 },
	),
	{ name: "four", bounds: { ...LEAST, nodes: 4, terms: 1, messages: 3, duplicates: 1 } },
]);

/** Bounds that are used up step by step. The used part belongs to the state. */
export const SPENDABLE = [
	"timeouts",
	"heartbeats",
	"entries",
	"reads",
	"crashes",
	"duplicates",
	"transfers",
	"changes",
] as const;
export type Spendable = (typeof SPENDABLE)[number];

const PLACES: { readonly [name in Spendable]: number } = Object.freeze({
	timeouts: 0,
	heartbeats: 4,
	entries: 8,
	reads: 12,
	crashes: 16,
	duplicates: 20,
	transfers: 24,
	changes: 28,
});

/** The largest bound that can be spent: four bits each, in one word of the state. */
export const SPENT_MAX = 15;

/** @returns how much of a bound is spent */
export function spentOf(spent: number, name: Spendable): number {
	return (spent >>> PLACES[name]) & SPENT_MAX;
}

/** @returns the word with one more unit of the bound spent */
export function spend(spent: number, name: Spendable): number {
	return spent + (1 << PLACES[name]);
}
