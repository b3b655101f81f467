/** Time limits for boards whose time may pass more slowly than this computer's. */
import { expect } from "../../../host/emulator/expect.ts";

/** For all that has no promised time. To join a network may take 30 s. */
export const PATIENCE_MS = 60_000;

export interface Pace {
	/** The time that passes for the boards. */
	nowMs(): number;
	/** How many seconds of this computer one of the boards' seconds may take. */
	readonly slowness: number;
}

export const REAL_TIME: Pace = { nowMs: () => performance.now(), slowness: 1 };

/** For work that can wait only by this computer's clock. Slow boards get no more of their own time for that. */
export async function patiently<Result>(
	{ nowMs, slowness }: Pace,
	work: (timeoutMs: number) => Promise<Result>,
	limitMs = PATIENCE_MS,
): Promise<Result> {
	const startMs = nowMs();
	const result = await work(limitMs * slowness);
	const tookMs = nowMs() - startMs;
	if (slowness > 1) expect(tookMs <= limitMs, `an end within ${limitMs} ms`, `one after ${tookMs} ms`);
	return result;
}
