/** Runs the exhaustive exploration and the simulator as programs that look for one mutant. */
import { type Bundle, bundle, runBundle } from "./bundle.ts";
import type { Mutant } from "./mutant.ts";
import type { Found } from "./results.ts";

/** Longest silence of a program: a seed takes well below a second, and an exploration reports its progress. */
const SILENCE_SECONDS = 60;

/** @returns undefined if the program has none of the mutant's files */
export function bundleExploration(mutant: Mutant | undefined): Promise<Bundle | undefined> {
	return bundle(mutant, "exploration", 'import "./scripts/verify/mutants/exploring";');
}

/** @returns undefined if the program has none of the mutant's files */
export function bundleSimulator(mutant: Mutant | undefined): Promise<Bundle | undefined> {
	return bundle(mutant, "simulator", 'import "./scripts/verify/mutants/simulating";');
}

/** @param from first and last seed, both included; the exploration has none */
export async function look(built: Bundle, from = 0, to = 0): Promise<Found> {
	const ended = await runBundle([built.path, String(from), String(to)], SILENCE_SECONDS);
	const lines = ended.output.split("\n").filter((line) => line.trim() !== "");
	// The program may die in the middle of a line.
	const isReport = (line: string) => line.startsWith("{") && line.endsWith("}");
	const last = lines.filter(isReport).at(-1);
	const found: Found = last === undefined ? { caught: null, count: Math.max(0, from - 1) } : JSON.parse(last);
	if (found.caught !== null || ended.code === 0) return found;
	// A seed that never ends or kills the process is a result too: it is the next one after the last reported seed.
	const words = lines.filter((line) => !line.startsWith("{"));
	const why = ended.isTimedOut ? "it never ends" : (words.at(-1) ?? `it ends with ${ended.code}`);
	return { caught: why, count: found.count + 1 };
}
