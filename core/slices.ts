/**
 * Long work that a node does before it runs: a boot, a format, a recovery by force. A board does one slice in each turn,
 * so its console and its watchdog live meanwhile. Generators allocate, so a running node has none (work.ts).
 */

/** Yields after each slice how much of the work is done, from 0 to 1. */
export type Slices<Result> = Generator<number, Result, void>;

/** Does all slices without a pause. */
export function atOnce<Result>(slices: Slices<Result>): Result {
	for (;;) {
		const step = slices.next();
		if (step.done) return step.value;
	}
}

/** Does `slices` as the part from `from` to `to` of a longer work. */
export function* between<Result>(from: number, to: number, slices: Slices<Result>): Slices<Result> {
	for (;;) {
		const step = slices.next();
		if (step.done) return step.value;
		yield from + (to - from) * step.value;
	}
}
