/**
 * A `delay` begins false, so after a boot a program may clear an alarm whose cause persists. The delay is *behind* while it is
 * false, but would be true if it had been on before. That begins with its first true input, and ends when the delay turns
 * true, or when the input has been false for `offMs`:
 *
 *   input    ███████  boot  ___████████████████
 *   result   ███████        ____________███████
 *                              ├ behind ┤
 */
import type { Runtime } from "../runtime/runtime.ts";

/** A delay that is made later after the boot, or is not called for this long, keeps no alarm from ending. */
export const BEHIND_MS_MAX = 3_600_000;

/** To save RAM, the first delay creates these fields. */
export interface WithDelays extends Runtime {
	delaysBehind?: number;
	/** When a delay that is behind was last called. */
	behindMs?: number;
}

/** Balsa cannot see which delay feeds which alarm, so any delay of the board counts. */
export function isDelayBehind({ behindMs = 0, delaysBehind = 0, nowMs }: WithDelays): boolean {
	return delaysBehind > 0 && nowMs < behindMs + BEHIND_MS_MAX;
}
