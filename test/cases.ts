/** `npm test` runs a tenth of the random cases. `npm test -- --all` and plain mocha run all of them. */
import { firstSeedOf } from "../scripts/verify/source-hash.ts";

/** True for a tenth. That is too few to demand that a rare thing has happened. */
export const IS_QUICK = Boolean(process.env["BALSA_QUICK"]);

/** @returns how many of so many cases run; it also scales what a test expects of them */
export function cases(all: number): number {
	return IS_QUICK ? Math.ceil(all / 10) : all;
}

/**
 * A test that demands that a rare thing has happened keeps fixed seeds instead.
 * @param paths the files and folders that the sweep runs, from the root
 * @returns the first seed of a sweep: 1 in `npm test`, and otherwise a new one after each change of that source
 */
export function firstSeed(paths: readonly string[]): number {
	return IS_QUICK ? 1 : firstSeedOf(paths);
}

/**
 * Runs `count` seeds from `firstSeed(paths)` on.
 * @param check the words after `npm run check --` that run the same, so that a failure can say how to repeat it
 */
export async function trySeeds(
	count: number,
	paths: readonly string[],
	check: string,
	run: (seed: number) => unknown,
): Promise<void> {
	const first = firstSeed(paths);
	for (let seed = first; seed < first + count; seed++)
		try {
			await run(seed);
		} catch (cause) {
			throw new Error(`${cause}\nRepeat it with: npm run check -- ${check} --seed ${seed} --seeds 1`, { cause });
		}
}
