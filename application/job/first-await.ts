/**
 * Finds a loop that habit.ts cannot know by its repeats, because it alternates its level, or fails in its first rounds. After
 * a boot in an outage or with a full store, it has written its output only once, as a constant is written:
 *
 *   for (;;) { heater.write(isCold()); await cluster.put(…); … }      the error ends the writer
 *   pump.write(true); cluster.put(…);                                 the error ends nothing
 *   for (;;) { fan.write(1); await sleep(…); await cluster.put(…); fan.write(0); … }      it may end the writer
 */
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Watcher } from "../watch/watcher.ts";
import type { JobOutput, Outputs } from "./output.ts";

/** `await` and `then` read a promise's `constructor`, which is the only sign that some code depends on the call. */
function markIfAwaitFails(call: Promise<unknown>, written: readonly JobOutput[], changing: readonly JobOutput[]): void {
	let isAwaited = false;
	const mark = (round: "awaited" | "failed") => {
		for (const output of written) output.round &&= round;
	};
	const get = () => {
		if (isAwaited) return Promise;
		isAwaited = true;
		mark("awaited");
		call.then(undefined, (error) => {
			mark("failed");
			for (const output of changing) output.awaitedError = error;
		});
		return Promise;
	};
	Object.defineProperty(call, "constructor", { get, configurable: true });
}

/** @returns `call`, the promise of a call that the program has just made */
export function noteCall<Result>(runtime: Runtime, call: Promise<Result>): Promise<Result> {
	const activities = runtime.activities as (Activity & { readonly outputs?: Outputs })[];
	let written: JobOutput[] | undefined;
	let changing: JobOutput[] | undefined;
	for (let at = 0; at < activities.length; at++) {
		const { outputs } = activities[at];
		// Where running is the safe state, such a weak sign stops nothing.
		if (!outputs || outputs.owner.options.allowManyHoldersAfterMs !== undefined) continue;
		for (let index = 0; index < outputs.all.length; index++) {
			const output = outputs.all[index];
			if (!output.isJustWritten(runtime)) {
				if (output.isChanging) changing = [...(changing ?? []), output];
				continue;
			}
			if (!output.round) continue;
			// A level that was never repeated may be written by a watch from now on.
			if (output.repeats || !activities.some((one) => one instanceof Watcher)) written = [...(written ?? []), output];
		}
	}
	if (written || changing) markIfAwaitFails(call, written ?? [], changing ?? []);
	return call;
}
