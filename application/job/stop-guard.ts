/**
 * Keeps a hang from leaving on what the program would switch off when it loses a job or an item of a queue. A job's outputs
 * have deadlines of their own (output.ts), but Balsa does not know the program's plain pins. So native code releases all
 * pins, and restarts the board:
 *
 *   the board relies on its lease ──────────▶ │ the stop is due │ restart │ another board may start
 */
import type { Activity, Runtime } from "../runtime/runtime.ts";

/** The lease's margin of one second, less the period of the native timer and some rounding. */
const OVERDUE_MS = 950;

interface Guarded extends Activity {
	/** When the work must stop. It is Infinity or missing while no work runs. */
	guardedUntilMs?: number;
}

/** Moves the time at which some work must stop. The board has one timer, which the earliest time sets. */
export function guardStop({ activities, host }: Runtime, work: Guarded, untilMs: number): void {
	if ((work.guardedUntilMs ?? Infinity) === untilMs) return;
	work.guardedUntilMs = untilMs;
	let firstMs = Infinity;
	for (let at = 0; at < activities.length; at++)
		firstMs = Math.min(firstMs, (activities[at] as Guarded).guardedUntilMs ?? Infinity);
	host.outputs?.restartAt?.(firstMs === Infinity ? 0 : firstMs + OVERDUE_MS);
}
