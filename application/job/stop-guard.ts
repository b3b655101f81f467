/**
 * Keeps a hang from leaving on what `onStop` would switch off. A job's outputs have deadlines of their own (output.ts), but
 * Balsa does not know the program's plain pins. So native code releases all pins, and restarts the board:
 *
 *   the board relies on its lease ──────────▶ │ `onStop` is due │ restart │ another board may start
 */
import type { Activity, Runtime } from "../runtime/runtime.ts";

/** The lease's margin of one second, less the period of the native timer and some rounding. */
const OVERDUE_MS = 950;

interface Guarded extends Activity {
	/** When `onStop` is due; Infinity while the job does not run. A job without `onStop` lacks the field. */
	guardedUntilMs?: number;
}

/** Moves the time at which a job's `onStop` is due. The board has one timer, which the earliest job sets. */
export function guardStop({ activities, host }: Runtime, job: Guarded, untilMs: number): void {
	if (job.guardedUntilMs === undefined || job.guardedUntilMs === untilMs) return;
	job.guardedUntilMs = untilMs;
	let firstMs = Infinity;
	for (let at = 0; at < activities.length; at++)
		firstMs = Math.min(firstMs, (activities[at] as Guarded).guardedUntilMs ?? Infinity);
	host.outputs?.restartAt?.(firstMs === Infinity ? 0 : firstMs + OVERDUE_MS);
}
