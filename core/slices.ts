/**
 * Long work that a node does before it runs: a boot, a format, a recovery by force. A board does one slice in each turn,
 * so its console and its watchdog live meanwhile. Generators allocate, so a running node has none (work.ts).
 */

/** Yields after each slice how much of the work is done, from 0 to 1. Other slices run in it through `between`. */
export type Slices<Result> = Generator<number | Part, Result, unknown>;

/** Slices that stand for the share from `from` to `to` of a longer work. */
interface Part {
	readonly from: number;
	readonly to: number;
	readonly slices: Slices<unknown>;
}

/**
 * Does `slices` as a part of the caller's work. A plain `yield*` would resume all callers for each slice, and a board has
 * no stack for that. So this hands them to the `Slicer`.
 */
export function* between<Result>(from: number, to: number, slices: Slices<Result>): Slices<Result> {
	return (yield { from, to, slices }) as Result;
}

export class Slicer<Result> {
	/** How much of the work is done, from 0 to 99. It never falls. */
	percent = 0;
	/** Valid once `step` has returned false. */
	result!: Result;
	/** The parts that have begun, the innermost last, with their shares of the whole. */
	private readonly parts: Part[];

	constructor(slices: Slices<Result>) {
		this.parts = [{ from: 0, to: 1, slices }];
	}

	/** Does the next slice. @returns false after the last one */
	step(): boolean {
		const { parts } = this;
		/** What the part that has just ended has returned, or thrown. */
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
