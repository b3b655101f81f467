/** The names of the simulated faults, as people use them on the command line and in tables. */
import { TORN_FAULTS } from "../flash/simulated-flash.ts";

/** Faults of the network that strike single datagrams when they are sent. */
export const MESSAGE_FAULTS = Object.freeze([
	"loss",
	"duplicate",
	"replay",
	"replay from elsewhere",
	"corrupt",
	"delay",
] as const);

/** Faults that may happen in any run. */
export const FAULTS = Object.freeze([
	...MESSAGE_FAULTS,
	// Faults of the network's links.
	"one-way cut",
	"partition",
	"one-way isolation",
	"slow link",
	"narrow path",
	// Faults of the router, which assigns addresses.
	"address swap",
	"address rotation",
	"new address",
	"new addresses",
	// Faults by forged datagrams.
	"forged ends",
	// Faults of a node.
	"crash",
	"weak supply",
	"pause",
	"clock rate",
	"clock jump",
	"impatience",
	// Faults of a node's flash.
	"lost program",
	"torn program",
	"unfinished program",
	"unsettled program",
	"torn erase",
	"unsettled erase",
	"cut in recovery",
	"slow flash",
	"held write",
	"missing hard state copy",
	"rot",
	"wiped flash",
	// Faults of a node's memory.
	"flipped bit",
	// Mistakes of people who build the firmware and format the boards.
	"other limits",
	"other members",
	// Mistakes of people who operate the cluster.
	"all drained",
	"change among the dead",
	// Faults of a client.
	"client restart",
] as const);

/** Faults that the options draw in a sequence of their own, because only some clusters can bear them. */
export const SPECIAL_FAULTS = Object.freeze([
	// A node loses both copies of its hard state, and must return in its next incarnation.
	"forgotten promises",
	// A node's flash has an old image of itself. The node must notice it, and return in the same way.
	"restored image",
	// A program goes to another place. The next boot may take its bytes for damage, and then returns in the same way.
	"misdirected write",
	// A program has no effect.
	"lost write",
	// A sector of the log or of a snapshot no longer takes programs or erases.
	"stuck sector",
	// A client is cut off for a while after it has sent a write, and other clients compete for its session.
	"lost answers",
	// After the other faults, all datagrams between members are late for minutes, so that no leader lasts.
	"steady delay",
] as const);

/** Differences between a board and the others that last until someone formats it again. */
export type Oddity = "other limits" | "other members";

export type FaultName = (typeof FAULTS)[number] | (typeof SPECIAL_FAULTS)[number];

/** Faults after which a node may have AMNESIA. */
export const FORGETTING_FAULTS: readonly FaultName[] = Object.freeze([
	"forgotten promises",
	"restored image",
	"misdirected write",
]);

/** Faults that keep a node from helping the others for a while. */
export const IMPAIRING_FAULTS: readonly FaultName[] = Object.freeze([
	...TORN_FAULTS,
	"crash",
	"pause",
	"held write",
	"one-way cut",
	"one-way isolation",
	"partition",
	"slow link",
	"missing hard state copy",
	"wiped flash",
	"forgotten promises",
	"change among the dead",
	"other limits",
]);

export function isFaultName(name: string): name is FaultName {
	return [...FAULTS, ...SPECIAL_FAULTS].some((known) => known === name);
}

/** True for a fault that the network causes by itself, with a given probability. */
export function isMessageFault(name: FaultName): boolean {
	return MESSAGE_FAULTS.some((fault) => fault === name);
}

/** The user's choice of faults, instead of those that the seed draws. */
export interface FaultChoice {
	/** Only these faults. */
	readonly only?: readonly FaultName[];
	/** All but these faults. */
	readonly without?: readonly FaultName[];
	/** Clocks differ by more than leases allow. */
	readonly wildClocks?: boolean;
	/** Whether the nodes get all hints about who should lead, or none. */
	readonly hints?: boolean;
}
