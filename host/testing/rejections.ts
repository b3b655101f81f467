/** On a board, a rejection that nobody catches is a line on the console. In Node.js it would end the process. */
import { setImmediate } from "node:timers/promises";

/**
 * Takes the uncaught rejections away from Node.js and from the test runner while some work runs.
 * @param work must await `reported` now and then
 */
export async function catchingRejections<Result>(
	onRejection: (reason: unknown) => void,
	work: () => Promise<Result>,
): Promise<Result> {
	const others = process.rawListeners("unhandledRejection") as (() => void)[];
	// The program may still await a promise in a later turn, which Node.js would warn of.
	if (process.listenerCount("rejectionHandled") === 0) process.on("rejectionHandled", () => {});
	process.removeAllListeners("unhandledRejection").on("unhandledRejection", onRejection);
	try {
		return await work();
	} finally {
		await reported();
		process.off("unhandledRejection", onRejection);
		for (const listener of others) process.on("unhandledRejection", listener);
	}
}

/** Resolves when Node.js has reported the rejections so far, which it does only between its own tasks. */
export function reported(): Promise<void> {
	return setImmediate();
}
