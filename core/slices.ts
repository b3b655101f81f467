/**
 * Splits long work into short slices, for what a node does before it runs: a boot, a format, a forced recovery. A board
 * does one slice in each turn, so its console stays responsive and its watchdog is fed. The work is written as
 * generators. Generators allocate, so a running node uses a work budget instead (work.ts).
 */

/** A generator that yields its progress, from 0 to 1, after each slice. It runs nested generators with `between`. */
export type Slices<Result> = Generator<number | Part, Result, unknown>;

/** A nested generator, which accounts for the progress from `from` to `to` of its caller. */
interface Part {
	readonly from: number;
	readonly to: number;
	readonly slices: Slices<unknown>;
}

/**
 * Runs `slices` as a part of the caller's work. A plain `yield*` would resume the whole chain of callers for each
 * slice, and a board's stack is too small for that. So this hands the nested generator to the `Slicer`, which resumes
 * it directly.
 */
export function* between<Result>(from: number, to: number, slices: Slices<Result>): Slices<Result> {
	return (yield { from, to, slices }) as Result;
}

export class Slicer<Result> {
	/** How much of the work is done, from 0 to 99. It never decreases. */
	percent = 0;
	/** Valid once `step` has returned false. */
	result!: Result;
	/** The stack of running generators, the innermost last, each with its range of the overall progress. */
	private readonly parts: Part[];

	constructor(slices: Slices<Result>) {
		this.parts = [{ from: 0, to: 1, slices }];
	}

	/**
	 * Does the next slice.
	 * @returns false after the last one
	 */
	step(): boolean {
		const { parts } = this;
		/** What the generator that has just ended returned or threw. */
		let outcome: unknown;
		let hasThrown = false;
		while (parts.length > 0) {
			const { from, slices, to } = parts[parts.length - 1];
			try {
				const { done, value }: IteratorResult<number | Part, unknown> = hasThrown
					? slices.throw(outcome)
					: slices.next(outcome);
				hasThrown = false;
				outcome = value;
				if (done) parts.pop();
				else if (typeof value === "number") return this.reach(from + (to - from) * value);
				else
					parts.push({
						from: from + (to - from) * value.from,
						to: from + (to - from) * value.to,
						slices: value.slices,
					});
			} catch (error) {
				parts.pop();
				hasThrown = true;
				outcome = error;
			}
		}
		if (hasThrown) throw outcome;
		this.result = outcome as Result;
		return false;
	}

	private reach(share: number): boolean {
		this.percent = Math.max(this.percent, Math.min(Math.floor(100 * share), 99));
		return true;
	}
}

/** Does all slices without a pause. */
export function atOnce<Result>(slices: Slices<Result>): Result {
	const slicer = new Slicer(slices);
	while (slicer.step());
	return slicer.result;
}
