/**
 * Finds a loop whose very first call may fail, as after a boot in an outage or with a full store. It has written its output
 * only once by then, as a constant is written, so habit.ts cannot know it by its repeats:
 *
 *   for (;;) { heater.write(isCold()); await cluster.put(…); … }      the error ends the writer
 *   pump.write(true); cluster.put(…);                                 the error ends nothing
 */
import type { Activity, Runtime } from "../runtime";
import { Watcher } from "../watcher";
import type { JobOutput, Outputs } from "./output";

/** `await` and `then` read a promise's `constructor`, which is the only sign that some code depends on the call. */
function markIfAwaitFails(call: Promise<unknown>, outputs: readonly JobOutput[]): void {
	let isAwaited = false;
	const mark = () => {
		for (const output of outputs) output.opening &&= "failed";
	};
	const get = () => {
		if (isAwaited) return Promise;
		isAwaited = true;
		call.then(undefined, mark);
		return Promise;
	};
	Object.defineProperty(call, "constructor", { get, configurable: true });
}

/** @returns `call`, the promise of a call that the program has just made */
export function noteCall<Result>(runtime: Runtime, call: Promise<Result>): Promise<Result> {
	const activities = runtime.activities as (Activity & { readonly outputs?: Outputs })[];
	let written: JobOutput[] | undefined;
	for (let at = 0; at < activities.length; at++) {
		const { outputs } = activities[at];
		// Where running is the safe state, such a weak sign stops nothing.
		if (!outputs || outputs.owner.options.allowManyHoldersAfterMs !== undefined) continue;
		for (let index = 0; index < outputs.all.length; index++) {
			const output = outputs.all[index];
			if (output.opening && output.isJustWritten(runtime)) written = [...(written ?? []), output];
		}
	}
	// A program with a watch may go on writing from there.
	if (written && !activities.some((one) => one instanceof Watcher)) markIfAwaitFails(call, written);
	return call;
}
