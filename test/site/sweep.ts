/** Runs many seeds for a command. */
import type { Plan } from "./plan";
import { type Outcome, runSite } from "./run";

type Figure = keyof Outcome["figures"];

/** Prints each failure, and sets the exit code if there is one. */
export async function sweep(draw: (seed: number) => Plan, first: number, seeds: number, isLoud = false) {
	if (![first, seeds].every((number) => Number.isSafeInteger(number) && number >= 0))
		throw new RangeError("--seed and --seeds need whole numbers");
	const outcomes: Outcome[] = [];
	for (let seed = first; seed < first + seeds; seed++) {
		const outcome = await runSite(draw(seed), { log: isLoud ? console.log : undefined });
		if (outcomes.push(outcome) % 100 === 0) console.error(`${outcomes.length} seeds have run`);
		if (!outcome.failure) continue;
		console.log(outcome.failure.report);
		process.exitCode = 1;
	}
	return {
		failures: outcomes.filter(({ failure }) => failure).length,
		procedures: outcomes.flatMap(({ procedures }) => procedures),
		sum: (figure: Figure) => outcomes.reduce((sum, { figures }) => sum + figures[figure], 0),
		most: (figure: Figure) => outcomes.reduce((most, { figures }) => Math.max(most, figures[figure]), 0),
	};
}
