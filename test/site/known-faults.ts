/**
 * The faults of today's code that the sweep has found. The sweep leaves their causes out. With its cause, each seed must
 * break its promise, so the mend of a fault must also remove its line here.
 */
import { CAUSES, type Cause } from "./plan";

export interface KnownFault {
	readonly row: string;
	readonly issue: number;
	readonly cause: Cause;
	readonly promise: number;
	readonly seed: number;
}

export const KNOWN_FAULTS: readonly KnownFault[] = [
	{ row: "M1", issue: 92, cause: "endless rest", promise: 3, seed: 21 },
];

export const MENDED_CAUSES = CAUSES.filter((cause) => !KNOWN_FAULTS.some((fault) => fault.cause === cause));
