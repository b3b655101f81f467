/** The error of a failed call, and the handling of exceptions in the program's callbacks. */
import { nameError } from "../../core/assert.ts";
import { DONE, OUTCOME_UNKNOWN, reasonName, SESSION_LIMIT } from "../../core/reasons.ts";
import { CALLBACK_STOP, CALLBACK_WATCH, ERROR_NAMES } from "../../core/text/thrown.ts";
import type { Runtime } from "./runtime.ts";

/** How many frames of a stack trace are printed on the console. */
const FRAMES_MAX = 6;
/**
 * This many exceptions after a boot are each logged as an event. After that, at most one per `EVENT_PAUSE_MS` is
 * logged.
 */
const EVENTS_AT_ONCE = 8;
const EVENT_PAUSE_MS = 60_000;

/** A reason for a failed call, like those of core/reasons.ts: the program has closed its `Cluster`. */
export const CLOSED = -1;
/** A reason for a failed call that never comes from the cluster: the call has timed out on this board. */
export const TIMEOUT = -2;
/** A reason for a failed call that never comes from the cluster: the call's option `signal` has cancelled it. */
export const CANCELLED = -3;
const OWN_CODES: readonly string[] = Object.freeze(["CLOSED", "TIMEOUT", "CANCELLED"]);
/** The codes that are not passing, and that a correct program can meet all the same. */
const TROUBLES: readonly string[] = Object.freeze([
	"NO_SPACE",
	"LEASE_LIMIT",
	"LEASE_NOT_FOUND",
	"CLOSED",
	"CANCELLED",
]);
/** How many errors deep `troubleOf` follows a `cause`, which may form a cycle. */
const CAUSES_MAX = 4;

function codeOf(reason: number): string {
	return reason < 0 ? OWN_CODES[-1 - reason] : reasonName(reason);
}

/**
 * The error of a call that the cluster has refused or has not answered. A wrong argument is a `TypeError` or a
 * `RangeError` instead.
 * @example
 * import { ClusterError } from "balsa";
 *
 * try {
 * 	await cluster.put("log", "x".repeat(5000));
 * } catch (error) {
 * 	if (!(error instanceof ClusterError)) throw error;
 * 	trace(error.code, " ", error.mayHaveHappened, "\n"); // VALUE_TOO_LARGE false
 * }
 */
export class ClusterError extends Error {
	declare readonly name: "ClusterError";
	/**
	 * Says why the call failed. These are the usual codes, and docs/reference/errors.md has the rarer ones:
	 *
	 * - `OUTCOME_UNKNOWN`: no answer came in time, so the write may or may not have been applied. Read the key to find
	 *   out, or repeat the write if it does no harm twice.
	 * - `NO_LEADER`, `UNREACHABLE`: the board could not reach a leader, and nothing was applied. Try again later.
	 * - `BUSY`: eight calls are already waiting on this board, or the leader is overloaded. Await the earlier calls, and
	 *   try again.
	 * - `NO_SPACE`: the store or the queue is full. Delete keys, or finish items of the queue.
	 * - `KEY_TOO_LARGE`, `VALUE_TOO_LARGE`, `TOO_MANY_OPERATIONS`, `REQUEST_TOO_LARGE`: the call exceeds a limit of the
	 *   cluster's profile (docs/store.md). Make it smaller.
	 * - `FORBIDDEN`: the client key of this board does not allow the call. Use only keys with the prefix that the board
	 *   was adopted with.
	 * - `TIMEOUT`: the time of the option `timeoutMs` has passed, and nothing was applied. Try again later. With no
	 *   leader in reach, such a call may fail with `NO_LEADER` or `UNREACHABLE` instead.
	 * - `CANCELLED`: the option `signal` has ended the call, and nothing was applied.
	 * - `CLOSED`: the program has called `close()`. A new `Cluster` needs a restart of the board.
	 */
	declare readonly code: string;
	/** True if the write may have been applied, or may still be applied later. False if it certainly was not. */
	declare readonly mayHaveHappened: boolean;
	/**
	 * When the call began, on a board with a supervisor (`Supervision.onFailedCall`).
	 * @internal
	 */
	declare startMs?: number;
	readonly #reason: number;

	/**
	 * @param subject describes the call, for the message
	 * @param goesOn true if the board keeps retrying the call in the background
	 * @internal
	 */
	constructor(reason: number, subject: string, goesOn = false) {
		const code = codeOf(reason);
		const isUnknown = reason === OUTCOME_UNKNOWN;
		const outcome = isUnknown ? "may have happened; read to find out" : "did not happen";
		super(`${code}: ${subject} ${goesOn ? "is late; the board keeps trying" : outcome}`);
		nameError(this, "ClusterError");
		this.code = code;
		this.mayHaveHappened = isUnknown || goesOn;
		this.#reason = reason;
	}

	/** True if the cause is temporary, such as an outage or overload, so that the same call can succeed later. */
	get isPassing(): boolean {
		return isPassing(this.#reason);
	}
}

/** @returns true if the reason is a refusal that the cluster would repeat until the cluster's state changes */
export function isLasting(reason: number): boolean {
	return reason > DONE && reason < 200;
}

/**
 * Whether a failure is transient, so that the same call can succeed later without any change by the program. That
 * includes SESSION_LIMIT, because idle sessions are evicted.
 */
export function isPassing(reason: number): boolean {
	return reason === SESSION_LIMIT || (reason !== CLOSED && reason !== CANCELLED && !isLasting(reason));
}

/**
 * Tells a mistake from the error of an outage, a full store, or a call that the program has ended itself. The program may have wrapped such an error as a `cause`, or
 * with `Promise.any`. Simulated boards have their own copy of the class, so this goes by the name.
 * @returns the error of the failed call; undefined for a mistake
 */
export function troubleOf(thrown: unknown, depth = 0): ClusterError | undefined {
	const { cause, code, errors, isPassing, name } = Object(thrown);
	if (name === "ClusterError") return isPassing || TROUBLES.includes(code) ? (thrown as ClusterError) : undefined;
	const inner = cause ?? errors?.[0];
	return inner && depth < CAUSES_MAX ? troubleOf(inner, depth + 1) : undefined;
}

/**
 * Runs a callback of the program, and gives `report` what it throws or what its promise rejects with.
 * @param kind a CALLBACK constant of core/text/thrown.ts
 * @param name of the callback, for the console
 * @param onEnd is called with the outcome: at once, or when the callback's promise has settled. It is not called before a
 * crash, so a failed `onStop` hands no job over while its pins may still be on
 */
export function guarded(
	runtime: Runtime,
	kind: number,
	name: string,
	callback: () => unknown,
	onEnd?: (hasSucceeded: boolean, error?: unknown) => void,
): void {
	const fail = (error: unknown) => {
		if (report(runtime, kind, name, error)) onEnd?.(false, error);
	};
	let result: unknown;
	try {
		result = callback();
	} catch (error) {
		return fail(error);
	}
	if (result && result instanceof Promise) result.then(() => onEnd?.(true), fail);
	else onEnd?.(true);
}

/**
 * Handles a callback's exception. Most callbacks leave it uncaught, as a timer does. `onStart`, a worker and a counter have a
 * backoff instead, so their exception is only printed with its stack, and recorded as an event for `balsa log`.
 * @returns false if the program crashes
 */
export function report(runtime: Runtime, kind: number, name: string, thrown: unknown): boolean {
	const { host, nowMs } = runtime;
	if (host.onUncaught && (kind === CALLBACK_STOP || kind === CALLBACK_WATCH)) return host.onUncaught(thrown);
	const error = thrown instanceof Error ? thrown : null;
	host.print(`${name} has thrown ${error === null ? textOf(thrown) : `${error.name}: ${error.message}`}`);
	const lines = String(error?.stack).split("\n");
	const frames = lines.map((line) => line.replace(" ()", "").trim()).filter((line) => line.startsWith("at "));
	for (const frame of frames.slice(0, FRAMES_MAX)) host.print(`  ${frame}`);

	// The node's ring buffer of events is small. A callback that keeps throwing must not push the events of elections out
	// of it.
	if (++runtime.exceptions > EVENTS_AT_ONCE && nowMs < runtime.exceptionEventMs + EVENT_PAUSE_MS) return true;
	runtime.exceptionEventMs = nowMs;
	const errorKind = Math.max(0, ERROR_NAMES.indexOf(error?.name ?? ""));
	runtime.side.noteException(kind, errorKind, runtime.exceptions);
	return true;
}

/** Describes a thrown value. It does not convert objects, because `String` throws for some of them. */
function textOf(thrown: unknown): string {
	return typeof thrown === "object" ? "an object" : String(thrown);
}
