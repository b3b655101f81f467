/** The timers TON and TOF of IEC 61131-3, in one function. */
import { Cluster } from "../cluster.ts";
import { BEHIND_MS_MAX, type WithDelays } from "../problems/delays-behind.ts";
import { checkOptions, checkRange, WEEK_MS } from "../runtime/data.ts";

/** The values of `fallsMs` before and after the time in which a delay is behind. */
const NOT_YET = -1;
const CAUGHT_UP = -2;

/**
 * Makes an on-delay and an off-delay, as TON and TOF of IEC 61131-3. Use it to debounce an input, to delay an alarm, or to
 * check run feedback. Each input needs its own delay, which you make once and call with each reading.
 * @param options the result becomes true when the input has been true for `onMs`, and false when the input has been false
 * for `offMs`. Both are 0 by default. They go by the board's clock, which may be 1 % fast or slow, also in a test. So add
 * 1 % to a time that is a minimum
 * @returns a function that takes the input, and returns the delayed input. That is false after a boot, but does not
 * end an `alarm` from before the boot while the input is true. The function has no timer, so its result changes only in a
 * call, and it allocates nothing
 * @example
 * import { delay } from "balsa/recipes";
 *
 * const isTooWarm = delay(cluster, { onMs: 60_000, offMs: 5000 });
 * const celsius = 41;
 * trace(isTooWarm(celsius > 35), "\n"); // false
 */
export function delay(
	cluster: Cluster,
	options: { readonly onMs?: number; readonly offMs?: number },
): (input: boolean | number) => boolean {
	const runtime: WithDelays = Cluster.runtimeOf(cluster, "delay", false);
	if (typeof options !== "object") throw new TypeError("delay needs options, such as { onMs: 1000 }");
	checkOptions(options, { onMs: "number", offMs: "number" });
	const { onMs = 0, offMs = 0 } = options;
	checkRange(onMs, "onMs", 0, WEEK_MS);
	checkRange(offMs, "offMs", 0, WEEK_MS);
	let isOn = false;
	/** When the result follows the input; Infinity while the two are equal. */
	let followsMs = Infinity;
	/** While the delay is behind (../problems/delays-behind.ts): when it would turn false if it had been on. */
	let fallsMs = runtime.nowMs < BEHIND_MS_MAX ? NOT_YET : CAUGHT_UP;
	runtime.delaysBehind ??= runtime.behindMs = 0;
	return (input) => {
		// A value from the store, such as "0" or "off", would count as true.
		if (typeof input === "string") throw new TypeError("a delay takes true or false, and not a text; compare it first");
		if (Boolean(input) !== isOn) {
			const { nowMs } = runtime;
			followsMs = Math.min(followsMs, nowMs + (isOn ? offMs : onMs));
			if (nowMs >= followsMs) isOn = !isOn;
		}
		if (Boolean(input) === isOn) followsMs = Infinity;
		if (fallsMs >= 0 || (input && fallsMs === NOT_YET)) {
			const { nowMs } = runtime;
			if (fallsMs === NOT_YET) (runtime.delaysBehind as number)++;
			runtime.behindMs = nowMs;
			fallsMs = input ? Infinity : Math.min(fallsMs, nowMs + offMs);
			if (isOn || nowMs >= fallsMs) fallsMs = CAUGHT_UP;
			if (fallsMs === CAUGHT_UP) (runtime.delaysBehind as number)--;
		}
		return isOn;
	};
}
