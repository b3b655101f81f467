/** Runs many seeds for a command. */
import { fork } from "node:child_process";
import { once } from "node:events";
import type { Plan } from "./plan.ts";
import { type Outcome, type RunOptions, runSite } from "./run.ts";

type Figure = keyof Outcome["figures"];

const PROGRESS_MS = 30_000;

export function seedsFrom(first: number, count: number, isTaken = (_: number) => true): number[] {
	if (![first, count].every((number) => Number.isSafeInteger(number) && number >= 0))
		throw new RangeError("--seed and --seeds need whole numbers");
	const seeds: number[] = [];
	for (let seed = first; seeds.length < count; seed++) if (isTaken(seed)) seeds.push(seed);
	return seeds;
}

async function inWorker(use: (run: typeof runSite) => Promise<void>): Promise<void> {
	const child = fork(new URL("./worker.ts", import.meta.url), { serialization: "advanced" });
	const exit = once(child, "exit").then(() => []);
	await use(async (plan, options) => {
		child.send([plan, options]);
		const [outcome] = await Promise.race([once(child, "message"), exit]);
		if (!outcome) throw new Error(`the process that ran seed ${plan.seed} has died`);
		return outcome;
	}).finally(() => child.kill());
}

/** Shares the seeds among so many processes, and prints the progress. */
export async function forEachSeed(
	seeds: readonly number[],
	jobs: number,
	visit: (seed: number, run: typeof runSite) => Promise<void>,
): Promise<void> {
	if (!(Number.isInteger(jobs) && jobs > 0)) throw new RangeError("--jobs needs a whole number above 0");
	const left = seeds.values();
	let [done, printedMs] = [0, performance.now()];
	const work = async (run: typeof runSite) => {
		for (const seed of left) {
			await visit(seed, run);
			done++;
			if (performance.now() < printedMs + PROGRESS_MS) continue;
			printedMs = performance.now();
			console.error(`${done} of ${seeds.length} seeds have run`);
		}
	};
	const length = Math.min(jobs, seeds.length);
	await (length > 1 ? Promise.all(Array.from({ length }, () => inWorker(work))) : work(runSite));
}

/** Prints each failure, and sets the exit code if there is one. */
export async function sweep(
	draw: (seed: number) => Plan,
	seeds: readonly number[],
	{ isLoud = false, jobs = 1, ...options }: RunOptions & { isLoud?: boolean; jobs?: number } = {},
) {
	const outcomes: Outcome[] = [];
	await forEachSeed(seeds, isLoud ? 1 : jobs, async (seed, run) => {
		const outcome = await run(draw(seed), { ...options, log: isLoud ? console.log : undefined });
		outcomes.push(outcome);
		if (!outcome.failure) return;
		console.log(outcome.failure.report);
		process.exitCode = 1;
	});
	return {
		failures: outcomes.filter(({ failure }) => failure).length,
		procedures: outcomes.flatMap(({ procedures }) => procedures),
		sum: (figure: Figure) => outcomes.reduce((sum, { figures }) => sum + figures[figure], 0),
	};
}
