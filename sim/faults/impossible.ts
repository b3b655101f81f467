/**
 * Faults that cannot strike a node in a certain state, each with its reason: only these cells of the table may be
 * empty.
 */
import type { FaultName } from "../options/names.ts";
import { STATES, type StateName } from "./states.ts";

export interface Impossible {
	readonly faults: readonly FaultName[];
	readonly states: readonly StateName[];
	readonly reason: string;
}

export const IMPOSSIBLE: readonly Impossible[] = Object.freeze([
	{
		faults: ["cut in recovery"],
		states: STATES.filter((state) => state !== "recovering"),
		reason: "by definition",
	},
	{
		faults: ["other members"],
		states: STATES.filter((state) => state !== "recovering"),
		reason: "a board gets its first members when it is formatted, so they strike at its first boot",
	},
]);

/** @returns why the fault never strikes in that state, or null if it must */
export function whyImpossible(fault: FaultName, state: StateName): string | null {
	for (const { faults, reason, states } of IMPOSSIBLE)
		if (faults.includes(fault) && states.includes(state)) return reason;
	return null;
}
