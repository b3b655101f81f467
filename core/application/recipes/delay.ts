/** The timers TON and TOF of IEC 61131-3, in one function. */
import { Cluster } from "../cluster";
import { checkOptions, checkRange, WEEK_MS } from "../data";

/**
 * Makes an on-delay and an off-delay, as TON and TOF of IEC 61131-3. Use it to debounce an input, to delay an alarm, or to
 * check run feedback. Each input needs its own delay, which you make once and call with each reading.
 * @param options the result becomes true when the input has been true for `onMs`, and false when the input has been false
 * for `offMs`. Both are 0 by default
 * @returns a function that takes the input, and returns the delayed input. That is false after a boot. The function has no
 * timer, so its result changes only in a call, and it allocates nothing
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
	const runtime = Cluster.runtimeOf(cluster, "delay", false);
	if (typeof options !== "object") throw new TypeError("delay needs options, such as { onMs: 1000 }");
	checkOptions(options, { onMs: "number", offMs: "number" });
	const { onMs = 0, offMs = 0 } = options;
	checkRange(onMs, "onMs", 0, WEEK_MS);
	checkRange(offMs, "offMs", 0, WEEK_MS);
	let isOn = false;
	/** When the result follows the input; Infinity while the two are equal. */
	let followsMs = Infinity;
	return (input) => {
		// A value from the store, such as "0" or "off", would count as true.
		if (typeof input === "string") throw new TypeError("a delay takes true or false, and not a text; compare it first");
		if (Boolean(input) !== isOn) {
			const { nowMs } = runtime;
			followsMs = Math.min(followsMs, nowMs + (isOn ? offMs : onMs));
			if (nowMs < followsMs) return isOn;
			isOn = !isOn;
		}
		followsMs = Infinity;
		return isOn;
	};
}
