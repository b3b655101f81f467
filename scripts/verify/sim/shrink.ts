/**
 * Looks for a smaller run that breaks the same property: one that stops earlier, with fewer faults, nodes and clients.
 * Such a change also changes the random numbers, so some neighbouring seeds are tried too: a failure that needed luck
 * may show again in one of them.
 */
import { drawOptions, type Overrides } from "../../../sim/options/options.ts";
import type { Failure } from "./messages.ts";
import type { Sweep } from "./sweep.ts";

/** A run, described by the options of a command. */
export interface Candidate {
	readonly seed: number;
	readonly overrides: Overrides;
}

/** Number of seeds that are tried for each step to a smaller run. */
export const SEEDS_TRIED = 30;

/** Runs a few seeds. @returns the first failure of that property, or undefined */
export type Try = (plan: Pick<Sweep, "from" | "to" | "overrides">, property: string) => Promise<Failure | undefined>;

/**
 * @param failure failure of the run to start from
 * @param say called for each step to a smaller run
 * @returns the smallest run that was found, or the first one
 */
export async function shrink(
	first: Candidate,
	failure: Failure,
	attempt: Try,
	say: (found: Candidate) => void,
): Promise<Candidate> {
	let best = shortened(first, failure);
	if (best !== first) say(best);
	for (let found: Candidate | undefined = best; found !== undefined;) {
		found = undefined;
		for (const overrides of smaller(best)) {
			const from = best.seed;
			const same = await attempt(
				{ from, to: Math.min(from + SEEDS_TRIED - 1, 0xffffffff), overrides },
				failure.property,
			);
			if (same === undefined) continue;
			found = shortened({ seed: same.seed, overrides }, same);
			best = found;
			say(best);
			break;
		}
	}
	return best;
}

/** A run may end at its failure: everything before that stays the same. */
function shortened(candidate: Candidate, failure: Failure): Candidate {
	const { durationMs } = drawOptions(candidate.seed, candidate.overrides);
	if (failure.atMs < 1 || failure.atMs >= durationMs) return candidate;
	return { seed: candidate.seed, overrides: { ...candidate.overrides, durationMs: failure.atMs } };
}

/** @returns runs that are smaller in one respect, the largest step first */
function smaller({ overrides, seed }: Candidate): Overrides[] {
	const { clients, durationMs, faults, nodes } = drawOptions(seed, overrides);
	const { without: _, ...rest } = overrides;
	// All options are given explicitly, so that another seed has the same ones.
	const base: Overrides = { ...rest, nodes, clients, durationMs, only: faults };
	const steps: Overrides[] = [];
	const half = Math.floor(faults.length / 2);
	if (half > 1) steps.push({ ...base, only: faults.slice(half) }, { ...base, only: faults.slice(0, half) });
	for (const fault of faults) steps.push({ ...base, only: faults.filter((name) => name !== fault) });
	for (let fewer = 1; fewer < nodes; fewer++) steps.push({ ...base, nodes: fewer });
	for (let fewer = 1; fewer < clients; fewer++) steps.push({ ...base, clients: fewer });
	for (const share of [0.5, 0.8])
		if (durationMs > 500) steps.push({ ...base, durationMs: Math.ceil(durationMs * share) });
	return steps;
}
