/**
 * Faults that cannot strike a node in a certain state, each with its reason: only these cells of the table may be
 * empty.
 */
import { type FaultName, MESSAGE_FAULTS } from "../options/names";
import { STATES, type StateName } from "./states";

export interface Impossible {
	readonly faults: readonly FaultName[];
	readonly states: readonly StateName[];
	readonly reason: string;
}

export const IMPOSSIBLE: readonly Impossible[] = Object.freeze([
	{
		faults: MESSAGE_FAULTS,
		states: ["recovering"],
		reason: "a datagram is struck where it is sent, and a node sends nothing before its first turn",
	},
	{
		faults: ["rot"],
		states: ["recovering"],
		reason: "a map of all whole copies decides which record may rot, and needs the node's journal",
	},
	{
		faults: ["cut in recovery"],
		states: STATES.filter((state) => state !== "recovering"),
		reason: "by definition",
	},
]);

/** @returns why the fault never strikes in that state, or null if it must */
export function whyImpossible(fault: FaultName, state: StateName): string | null {
	for (const { faults, reason, states } of IMPOSSIBLE)
		if (faults.includes(fault) && states.includes(state)) return reason;
	return null;
}
