/** Lets the promises of a simulated board run in its own turn, and catches their rejections. */
import { setImmediate } from "node:timers/promises";
import { promiseHooks } from "node:v8";
import { troubleOf } from "../../application/runtime/errors.ts";
import { noteSettled, passRejection } from "./library.ts";

/** Counts the promises that are made or settled. Most turns do neither, and need not wait for `settled`, which is slow. */
export const promises = { changes: 0 };

function count(): void {
	promises.changes++;
}

function onSettled(promise: Promise<unknown>): void {
	count();
	noteSettled(promise);
}

/**
 * Counts promises while some work runs, and takes the uncaught rejections away from Node.js and from the test runner.
 * Such a rejection crashes only its board, but in Node.js it would end the process.
 * @param work must await `reported` now and then
 */
export async function watchingPromises<Result>(
	onRejection: (reason: unknown) => void,
	work: () => Promise<Result>,
): Promise<Result> {
	const others = process.rawListeners("unhandledRejection") as (() => void)[];
	// The program may still await a promise in a later turn, which Node.js would warn of.
	if (process.listenerCount("rejectionHandled") === 0) process.on("rejectionHandled", () => {});
	process
		.removeAllListeners("unhandledRejection")
		.on("unhandledRejection", onRejection)
		.on("unhandledRejection", passRejection);
	const stopCounting = promiseHooks.createHook({ init: count, settled: onSettled });
	try {
		return await work();
	} finally {
		stopCounting();
		await reported();
		process.off("unhandledRejection", onRejection).off("unhandledRejection", passRejection);
		for (const listener of others) process.on("unhandledRejection", listener);
	}
}

/**
 * Looks at the outcome of a program's call.
 * @returns the promise for the program. Whether nobody may await it stays as the firmware has decided
 */
export function derived<Result>(
	real: Promise<Result>,
	onResult?: (result: Result) => unknown,
	onError?: (error: { readonly code?: string } | undefined) => void,
): Promise<Result> {
	// A board of release 0.9.0 learns in this way whether the program awaits the call.
	const sign = Object.getOwnPropertyDescriptor(real, "constructor");
	Reflect.deleteProperty(real, "constructor");
	const result: Promise<Result> = real.then(
		(value) => {
			onResult?.(value);
			return value;
		},
		(error) => {
			onError?.(error);
			// The real promise counts as handled then (`Supervision.onFailedCall`).
			if (troubleOf(error)?.startMs !== undefined) result.catch(() => {});
			throw error;
		},
	);
	return sign ? Object.defineProperty(result, "constructor", sign) : result;
}

/** Resolves when Node.js has reported the rejections so far, which it does only between its own tasks. */
export function reported(): Promise<void> {
	return setImmediate();
}

/** Resolves when all pending promise callbacks have run. */
export function settled(): Promise<void> {
	return new Promise((resolve) => process.nextTick(resolve));
}
