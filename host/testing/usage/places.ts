/** Follows each call of a program that can fail, and finds the place at which the program makes it. */
import type * as recipes from "../../../application/recipes/all.ts";
import { TIMEOUT } from "../../../application/runtime/errors.ts";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { DONE, NO_LEADER, NO_SPACE } from "../../../core/reasons.ts";
import type { Program } from "../program.ts";
import { derived } from "../promises.ts";

/** A function that makes a call is another place for each of its callers, up to this depth. */
const FRAMES_MAX = 4;
const READS = ["read", "query", "ready", "take"];

export interface Place {
	/** The positions of the call and of its callers. */
	readonly name: string;
	/** The same as files and lines. */
	readonly lines: readonly string[];
}

export interface Call {
	readonly verb: string;
	readonly isWrite: boolean;
	/** After this time the call gives up, if it ever does. */
	readonly timeoutMs: number;
	/** The reason with which a full store, or else an outage, can fail the call; DONE if it only waits. */
	readonly reason: number;
	/** Its stack has the place. */
	readonly caller: Error;
}

/** @returns a promise to take the place of the call, or nothing */
type OnCall = (call: Call) => Promise<never> | undefined;

/** @returns the place at which an error was made, or nothing if that is in the test */
export function placeOf(caller: Error, program: Program): Place | undefined {
	const stack = `${caller.stack}`.match(/\n +at .*/g) ?? [];
	const frames = [...new Set(stack)].filter((frame) => program.frameIn(frame) !== "").slice(0, FRAMES_MAX);
	const positions = frames.map((frame) => frame.replace(/^.*[ (]|\)$/gs, ""));
	return frames[0] ? { name: positions.join(), lines: frames.map(program.lineIn) } : undefined;
}

function reasonOf(verb: string, given: unknown[]): number {
	const changes = Object(given[0]);
	const stores = ["transaction", "finish"].includes(verb) && (changes.put ?? changes.add);
	if (stores || ["put", "add", "update", "push", "flush"].includes(verb)) return NO_SPACE;
	if (["read", "query", "delete", "transaction", "propose", "submit", "set"].includes(verb)) return NO_LEADER;
	return Number.isFinite(Object(given.at(-1)).timeoutMs) ? TIMEOUT : DONE;
}

function callOf(verb: string, given: unknown[], caller: Error): Call {
	const options = Object(given.at(-1));
	const timeoutMs = Number(options.timeoutMs ?? (verb === "push" && 1000 * options.ttlSeconds)) || TIMEOUT_MS;
	return { verb, isWrite: !READS.includes(verb), timeoutMs, reason: reasonOf(verb, given), caller };
}

/** Makes these methods of an object report each call. @returns the object */
function reporting<Target>(target: Target, onCall: OnCall, ...verbs: string[]): Target {
	for (const verb of target ? verbs : []) {
		const real = Object(target)[verb];
		function value(this: unknown, ...given: unknown[]) {
			const isFromRecipe = verb === "transaction" && "program" in Object(given[0]);
			if (isFromRecipe) return real.apply(this, given);
			const caller = new Error();
			return derived(onCall(callOf(verb, given, caller)) ?? real.apply(this, given), undefined, (error) => {
				// The error of an answer is made in a later turn, far from the line of the program.
				if (error instanceof Error) error.stack += `${caller.stack}`.replace(/^.*\n.*/, "");
			});
		}
		Object.defineProperty(target, verb, { value, writable: true });
	}
	return target;
}

/** Changes the modules of one boot, so that each call is reported first, and its error has the program's line. */
export function reportCalls(Cluster: { prototype: unknown }, all: typeof recipes, onCall: OnCall): void {
	const { pulseCounter, Queue, timeOfDay } = all;
	const ofItem = <Item>(item: Item) => reporting(item, onCall, "finish", "release");
	class Reporting extends Queue {
		override take(...given: unknown[]) {
			return derived(super.take(...(given as [])), ofItem) as never;
		}

		override work(handle: (item: never) => unknown, ...rest: unknown[]) {
			const told = typeof handle === "function" ? (item: never) => handle(ofItem(item)) : handle;
			return super.work(told as never, ...(rest as []));
		}
	}
	reporting(Cluster.prototype, onCall, "put", "delete", "transaction", "propose", "submit", "read", "query", "ready");
	reporting(Reporting.prototype, onCall, "push", "retry", "take");
	Object.assign(reporting(all, onCall, "add", "update"), {
		pulseCounter: (...given: Parameters<typeof pulseCounter>) => reporting(pulseCounter(...given), onCall, "flush"),
		timeOfDay: (...given: Parameters<typeof timeOfDay>) => reporting(timeOfDay(...given), onCall, "set", "ready"),
		Queue: Reporting,
	});
}
