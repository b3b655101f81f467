/** The results of the long checks. Each names its source, so that it stays true when the code changes. */
import type { Covered } from "./covered";

export interface Result {
	readonly command: string;
	readonly state: "passed" | "failed";
	/** Of the check's source. */
	readonly hash: string;
	/** In words, as `commitOf` gives it. */
	readonly commit: string;
	readonly covered: Covered;
}

/** The large run of one check with one source. */
export interface LargeRun {
	readonly hash: string;
	/** The command of each portion. */
	readonly commands: readonly string[];
	/** From the oldest on. A failure stays here even if its portion passes later. */
	readonly results: readonly Result[];
}

/** Both parts have the names of the checks as keys. */
export interface Results {
	readonly short: Record<string, Result>;
	readonly large: Record<string, readonly LargeRun[]>;
}

/** @returns the last result of each portion that has run */
export function latestOf({ commands, results }: LargeRun): Result[] {
	return commands.flatMap((command) => results.filter((result) => result.command === command).at(-1) ?? []);
}

export function passesOf(run: LargeRun): Result[] {
	return latestOf(run).filter(({ state }) => state === "passed");
}

export function isComplete(run: LargeRun): boolean {
	return passesOf(run).length === run.commands.length;
}

/** Adds a portion's result to the run of its source. The last complete run stays until this one is complete. */
export function withPortion(runs: readonly LargeRun[], commands: readonly string[], result: Result): LargeRun[] {
	const own = runs.find(({ hash }) => hash === result.hash);
	const run = { hash: result.hash, commands, results: [...(own?.results ?? []), result] };
	return isComplete(run) ? [run] : [...runs.filter((other) => other !== own && isComplete(other)), run];
}
