/** Finds the places at which a program writes. Only a thorough test does this, because it needs a stack trace each time. */
import type * as recipes from "../../../application/recipes/all.ts";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import type { Program } from "../program.ts";

/** A function that writes is another place for each of its callers, up to this depth. */
const FRAMES_MAX = 4;

export interface Place {
	/** The positions of the call and of its callers. */
	readonly name: string;
	/** The same as files and lines. */
	readonly lines: readonly string[];
}

/** @param timeoutMs after this time the call gives up, if it ever does */
type OnCall = (timeoutMs: number) => void;

/** @returns the place that runs now, or nothing if the test has made the call */
export function currentPlace(program: Program): Place | undefined {
	const stack = `${new Error().stack}`.match(/\n +at .*/g) ?? [];
	const frames = [...new Set(stack)].filter((frame) => program.frameIn(frame) !== "").slice(0, FRAMES_MAX);
	const positions = frames.map((frame) => frame.replace(/^.*[ (]|\)$/gs, ""));
	return frames[0] ? { name: positions.join(), lines: frames.map(program.lineIn) } : undefined;
}

/** Makes these methods of an object report each call. @returns the object */
function reporting<Target>(target: Target, onCall: OnCall, ...verbs: string[]): Target {
	for (const verb of target ? verbs : []) {
		const real = Object(target)[verb];
		function value(this: unknown, ...given: unknown[]) {
			const { timeoutMs, ttlSeconds } = Object(given.at(-1));
			const isFromRecipe = verb === "transaction" && "program" in Object(given[0]);
			if (!isFromRecipe) onCall(Number(timeoutMs ?? (verb === "push" && 1000 * ttlSeconds)) || TIMEOUT_MS);
			return real.apply(this, given);
		}
		Object.defineProperty(target, verb, { value, writable: true });
	}
	return target;
}

/** Changes the modules of one boot, so that each call that writes is reported first. */
export function reportWrites(Cluster: { prototype: unknown }, all: typeof recipes, onCall: OnCall): void {
	const { pulseCounter, Queue, timeOfDay } = all;
	const ofItem = <Item>(item: Item) => reporting(item, onCall, "finish", "release");
	reporting(Cluster.prototype, onCall, "put", "delete", "transaction", "propose");
	reporting(Queue.prototype, onCall, "push", "retry");
	Object.assign(reporting(all, onCall, "add", "update"), {
		pulseCounter: (...given: Parameters<typeof pulseCounter>) => reporting(pulseCounter(...given), onCall, "flush"),
		timeOfDay: (...given: Parameters<typeof timeOfDay>) => reporting(timeOfDay(...given), onCall, "set"),
		Queue: class extends Queue {
			override take(...given: unknown[]) {
				return super.take(...(given as [])).then(ofItem) as never;
			}

			override work(handle: (item: never) => unknown, ...rest: unknown[]) {
				const told = typeof handle === "function" ? (item: never) => handle(ofItem(item)) : handle;
				return super.work(told as never, ...(rest as []));
			}
		},
	});
}
