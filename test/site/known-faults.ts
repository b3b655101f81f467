/**
 * The faults of today's code that the sweep has found. The sweep leaves their causes out. With its cause, each seed must
 * break its promise, so whoever mends a fault must also remove its line here.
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
	{ row: "A1", issue: 89, cause: "alarm that moves", promise: 4, seed: 96 },
	{ row: "A3", issue: 89, cause: "fatal setting", promise: 5, seed: 13 },
	{ row: "A4", issue: 89, cause: "alarms beyond their limit", promise: 3, seed: 60 },
	{ row: "A5", issue: 89, cause: "storm of posts", promise: 4, seed: 97 },
	{ row: "A8", issue: 89, cause: "removed board with power", promise: 4, seed: 129 },
	{ row: "A9", issue: 89, cause: "worn flash", promise: 4, seed: 7 },
	{ row: "A10", issue: 89, cause: "dropped post", promise: 4, seed: 5 },
	{ row: "F1", issue: 90, cause: "stubborn car", promise: 2, seed: 9 },
	{ row: "F3", issue: 90, cause: "dead meter", promise: 2, seed: 182 },
	{ row: "M1", issue: 92, cause: "endless rest", promise: 3, seed: 361 },
];

export const MENDED_CAUSES = CAUSES.filter((cause) => !KNOWN_FAULTS.some((fault) => fault.cause === cause));
