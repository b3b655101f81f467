/** How a call of `Cluster` fails, and what becomes of an exception in a callback. */
import { EVENT_EXCEPTION } from "../events";
import { DONE, OUTCOME_UNKNOWN, reasonName, SESSION_LIMIT } from "../reasons";
import { ERROR_NAMES } from "../text/thrown";
import type { Runtime } from "./runtime";

/** The innermost frames of a stack that the console gets. */
const FRAMES_MAX = 6;
/** The first exceptions of a boot are events. After them, one in each pause is. */
const EVENTS_AT_ONCE = 8;
const EVENT_PAUSE_MS = 60_000;

/** In place of a reason of core/reasons.ts: the application has closed its `Cluster`. */
export const CLOSED = -1;

export class ClusterError extends Error {
	override readonly name = "ClusterError";
	/** The name of the reason, for example "NO_LEADER". */
	readonly code: string;
	/** True if the write may have been applied, or may still be. False if it surely was not. */
	readonly mayHaveHappened: boolean;
	readonly #reason: number;

	/**
	 * @param subject the call, in words
	 * @param goesOn true if the board keeps trying
	 */
	constructor(reason: number, subject: string, goesOn = false) {
		const code = reason === CLOSED ? "CLOSED" : reasonName(reason);
		const isUnknown = reason === OUTCOME_UNKNOWN;
		const outcome = isUnknown ? "may have happened; read to find out" : "did not happen";
		super(`${code}: ${subject} ${goesOn ? "is late; the board keeps trying" : outcome}`);
		this.code = code;
		this.mayHaveHappened = isUnknown || goesOn;
		this.#reason = reason;
	}

	/** True if the cause is an outage or a crowd, so that the same call can succeed later. */
	get isPassing(): boolean {
		return isPassing(this.#reason);
	}
}

/** @returns true if the cluster has refused a call, and would do so again until its state changes */
export function isLasting(reason: number): boolean {
	return reason > DONE && reason < 200;
}

/** @returns true if the same call can succeed later, although the program changes nothing. Sessions make room by themselves */
export function isPassing(reason: number): boolean {
	return reason === SESSION_LIMIT || (reason !== CLOSED && !isLasting(reason));
}

/**
 * Runs a callback of the application. Reports what it throws, or what its promise rejects with.
 * @param kind a CALLBACK of core/text/thrown.ts
 * @param name of the callback, for the console
 * @param onEnd learns whether it has succeeded: at once, or when its promise has settled
 */
export function guarded(
	runtime: Runtime,
	kind: number,
	name: string,
	callback: () => unknown,
	onEnd?: (hasSucceeded: boolean) => void,
): void {
	const succeed = () => onEnd?.(true);
	const fail = (error: unknown) => {
		report(runtime, kind, name, error);
		onEnd?.(false);
	};
	let result: unknown;
	try {
		result = callback();
	} catch (error) {
		return fail(error);
	}
	if (result instanceof Promise) result.then(succeed, fail);
	else succeed();
}

/** Prints the exception with its stack, and notes an event for `balsa log`. */
function report(runtime: Runtime, kind: number, name: string, thrown: unknown): void {
	const { host, nowMs } = runtime;
	const error = thrown instanceof Error ? thrown : null;
	host.print(`${name} has thrown ${error === null ? textOf(thrown) : `${error.name}: ${error.message}`}`);
	const lines = String(error?.stack).split("\n");
	const frames = lines.map((line) => line.trim()).filter((line) => line.startsWith("at "));
	for (const frame of frames.slice(0, FRAMES_MAX)) host.print(`  ${frame}`);

	// A callback that throws each time must not push the elections out of the node's short ring of events.
	if (++runtime.exceptions > EVENTS_AT_ONCE && nowMs < runtime.exceptionEventMs + EVENT_PAUSE_MS) return;
	runtime.exceptionEventMs = nowMs;
	const errorKind = Math.max(0, ERROR_NAMES.indexOf(error?.name ?? ""));
	host.node?.member?.raft.trace.event(EVENT_EXCEPTION, kind, errorKind, runtime.exceptions);
}

/** Not every object can become a string. */
function textOf(thrown: unknown): string {
	return typeof thrown === "object" ? "an object" : String(thrown);
}
