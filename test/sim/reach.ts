/** Fixed seeds show that the simulator reaches its situations. Looking for bugs is left to the sweeps of new seeds. */
import { drawOptions, type Overrides } from "../../sim/options/options.ts";
import { type Report, simulate } from "../../sim/run/run.ts";

type Counts = Omit<Report, "history">;
/** Adds a count up over the runs so far. */
type Sum = (count: (run: Counts) => number) => number;

/** Several tests count different things in the same runs. */
const known = new Map<string, Counts>();

function countsOf(seed: number, overrides: Overrides): Counts {
	const key = JSON.stringify([seed, overrides]);
	const found = known.get(key);
	if (found !== undefined) return found;
	const { history: _, ...counts } = simulate(drawOptions(seed, overrides));
	known.set(key, counts);
	return counts;
}

export function seedsUpTo(last: number): number[] {
	return Array.from({ length: last }, (_, at) => at + 1);
}

/**
 * Runs seeds only until their sums are high enough, because further runs cannot lower them.
 * @param demand throws while something is missing
 * @throws at once if a run fails, and the error of `demand` after the last seed
 */
export function reach(seeds: readonly number[], overrides: Overrides, demand: (sum: Sum) => void): void {
	const runs: Counts[] = [];
	let missing: unknown = new Error("there are no seeds");
	for (const seed of seeds) {
		runs.push(countsOf(seed, overrides));
		try {
			return demand((count) => runs.reduce((sum, run) => sum + count(run), 0));
		} catch (error) {
			missing = error;
		}
	}
	throw missing;
}
