import type { Changes } from "../actors/administrator";
import type { Matrix } from "../faults/matrix";
import type { History } from "../history/history";
import type { Services } from "../world/services";

/** Results of a run, for the caller's counts. */
export interface Report {
	readonly traceHash: number;
	readonly events: number;
	readonly messages: number;
	readonly simulatedMs: number;
	readonly terms: number;
	readonly committed: number;
	readonly crashes: number;
	readonly snapshotsTaken: number;
	readonly snapshotsInstalled: number;
	readonly operations: { readonly done: number; readonly refused: number; readonly unknown: number };
	readonly services: Services;
	readonly changes: Changes;
	readonly matrix: Matrix;
	/** Datagrams of an attacker without the key. */
	readonly attacks: number;
	readonly history: History;
}

/** @returns how many calls of clients ended in each way, from the call `first` on */
export function outcomesOf({ operations }: History, first: number): Report["operations"] {
	const outcomes = { done: 0, refused: 0, unknown: 0 };
	for (const { outcome } of operations.slice(first)) outcomes[outcome]++;
	return outcomes;
}
