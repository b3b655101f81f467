/** Messages between the command and the processes that run seeds. */
import type { Overrides } from "../../../sim/options/options.ts";
import type { TotalsData } from "./totals.ts";

/** A job: some seeds to run, one after the other. */
export interface Job {
	readonly from: number;
	/** Included. */
	readonly to: number;
	readonly overrides: Overrides;
	/** Continue after a failure. */
	readonly keepGoing: boolean;
	/** Send each step as text. */
	readonly verbose?: boolean;
	/** Send the history of the last seed. */
	readonly history?: boolean;
	/** Number of marks. */
	readonly marks: number;
}

export interface Failure {
	readonly seed: number;
	/** The broken property, in words that are the same for each seed that breaks it. */
	readonly property: string;
	readonly message: string;
	/** Time of the failure on the simulated clock, from the start of the run; -1 if unknown. */
	readonly atMs: number;
	/** The last events as text. */
	readonly lines: readonly string[];
}

export interface Done {
	readonly kind: "done";
	readonly totals: TotalsData;
	readonly failures: readonly Failure[];
	/** JSON lines, if they were asked for. */
	readonly history: string | null;
}

/** A message from a process that runs seeds. */
export type Said =
	| { readonly kind: "ready" }
	| { readonly kind: "seed"; readonly seed: number }
	| { readonly kind: "lines"; readonly lines: readonly string[] }
	| Done;
