/** What docs/store.md promises about a client's writes. The checks see only the calls, and the values that were stored. */
import { OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../../core/level.ts";
import type { SessionBounds } from "./scopes.ts";

export interface CallRecord {
	readonly verb: string;
	readonly outcome: "open" | "done" | "unknown" | "refused";
}

const CALLS_MAX = 16;

/** @returns the byte that a put stores, which names the put. Clients and calls count from 0 */
export function valueOfPut(client: number, call: number): number {
	return client * CALLS_MAX + call;
}

export function nameOfPut(value: number): string {
	return `put ${(value % CALLS_MAX) + 1} of client ${clientOfPut(value) + 1}`;
}

export function clientOfPut(value: number): number {
	return Math.floor(value / CALLS_MAX);
}

/**
 * Checks a put at the moment when it is applied.
 * @param earlier the values that were stored before
 * @param calls of the put's client
 * @returns the broken promise, or null
 */
export function checkApplied(
	value: number,
	earlier: readonly number[],
	calls: readonly CallRecord[],
	{ level, raise }: SessionBounds,
): string | null {
	if (earlier.includes(value)) return `at most once: ${nameOfPut(value)} is applied twice`;
	const later = earlier.find((other) => other > value && clientOfPut(other) === clientOfPut(value));
	if (later !== undefined) return `order: ${nameOfPut(value)} is applied after ${nameOfPut(later)}`;
	if (level < OPERATIONS_LEVEL && Math.max(level, raise) >= OPENINGS_LEVEL) return null;
	const end = calls
		.slice(value % CALLS_MAX)
		.find(({ outcome, verb }) => verb === "leave" || (verb === "close" && outcome !== "refused"));
	return end?.outcome === "done" ? `close: ${nameOfPut(value)} is applied after its session was closed` : null;
}

/** Checks what a client has told its program. @returns the broken promise, or null */
export function checkOutcomes(client: number, calls: readonly CallRecord[], applied: readonly number[]): string | null {
	for (const [call, { outcome, verb }] of calls.entries()) {
		const value = valueOfPut(client, call);
		const isApplied = applied.includes(value);
		if (outcome === "refused" && isApplied) return `refusal: ${nameOfPut(value)} is refused, but applied`;
		if (outcome === "done" && verb === "put" && !isApplied) return `success: ${nameOfPut(value)} is not applied`;
	}
	return null;
}
