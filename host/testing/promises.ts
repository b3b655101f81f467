/** Lets the promises of a simulated board run in its own turn, and catches their rejections. */
import { setImmediate } from "node:timers/promises";
import { promiseHooks } from "node:v8";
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

/** Resolves when Node.js has reported the rejections so far, which it does only between its own tasks. */
export function reported(): Promise<void> {
	return setImmediate();
}

/** Resolves when all pending promise callbacks have run. */
export function settled(): Promise<void> {
	return new Promise((resolve) => process.nextTick(resolve));
}
