/** How a call of `Cluster` fails, and what becomes of an exception in a callback. */
import { DONE, OUTCOME_UNKNOWN, reasonName } from "../reasons";
import type { Host } from "./host";

/** In place of a reason of core/reasons.ts: the application has closed its `Cluster`. */
export const CLOSED = -1;

export class ClusterError extends Error {
	override readonly name = "ClusterError";
	/** The name of the reason, for example "NO_LEADER". */
	readonly code: string;
	/** True if the write may have been applied, or may still be. False if it surely was not. */
	readonly mayHaveHappened: boolean;

	/** @param subject the call, in words */
	constructor(reason: number, subject: string) {
		const code = reason === CLOSED ? "CLOSED" : reasonName(reason);
		const isUnknown = reason === OUTCOME_UNKNOWN;
		super(`${code}: ${subject} ${isUnknown ? "may have happened; read to find out" : "did not happen"}`);
		this.code = code;
		this.mayHaveHappened = isUnknown;
	}
}

/** @returns true if the cluster has refused a call, and would do so again until its state changes */
export function isLasting(reason: number): boolean {
	return reason > DONE && reason < 200;
}

/** Runs a callback of the application. Prints what it throws, or what its promise rejects with. */
export function guarded(host: Host, name: string, callback: () => unknown): void {
	const report = (error: unknown) =>
		host.print(`${name} has thrown ${error instanceof Error ? `${error.name}: ${error.message}` : textOf(error)}`);
	try {
		const result = callback();
		if (result instanceof Promise) result.catch(report);
	} catch (error) {
		report(error);
	}
}

/** Not every object can become a string. */
function textOf(thrown: unknown): string {
	return typeof thrown === "object" ? "an object" : String(thrown);
}
