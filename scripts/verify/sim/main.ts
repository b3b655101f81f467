/** The command `npm run sim`, from its arguments to its exit code. */
import { writeFileSync } from "node:fs";
import { commandOf } from "../../../sim/options/command.ts";
import type { Bundle } from "./bundle.ts";
import { parse, type Request } from "./command-line.ts";
import { coverage } from "./coverage.ts";
import { Pool } from "./pool.ts";
import { count, hexOf, Progress, printFailure, printProperties, printTotals } from "./print.ts";
import { SEEDS_TRIED, shrink } from "./shrink.ts";
import { type Outcome, type Sweep, sweep } from "./sweep.ts";

/**
 * @param argv as in `process.argv`
 * @param bundled makes the program for the child processes
 * @returns 0 if everything held, 1 if not
 */
export async function main(argv: readonly string[], bundled: () => Promise<Bundle>): Promise<number> {
	const request = parse(argv);
	if (request.open) {
		const { openSeed } = await import("../../../host/page/server/open.ts");
		await openSeed(request.from, request.overrides);
		return 0;
	}
	const bundle = await bundled();
	const pool = new Pool({
		bundle: bundle.path,
		jobs: request.isOneSeed && !request.shrink ? 1 : request.jobs,
		secondsMax: request.timeout,
		print: console.log,
	});
	try {
		return await look(request, pool, bundle);
	} finally {
		pool.stop();
	}
}

/** Runs the seeds and prints the results. */
async function look(request: Request, pool: Pool, bundle: Bundle): Promise<number> {
	const { from, history, isOneSeed, json, overrides, to } = request;
	const progress = new Progress(to - from + 1);
	const outcome = await sweep(pool, {
		from,
		to,
		overrides,
		keepGoing: request.keepGoing,
		verbose: request.verbose,
		history: history !== undefined,
		marks: bundle.marks.length,
		...(isOneSeed
			? {}
			: { onProgress: progress.tell, ...(request.keepGoing ? { onFailure: progress.tellFailure } : {}) }),
	});
	const { failures, totals } = outcome;
	if (!isOneSeed) progress.end(totals.sums.seeds + failures.length);
	if (history !== undefined && outcome.history !== null) writeFileSync(history, outcome.history);
	if (json) printJson(request, outcome);
	else {
		if (failures.length === 0 || request.keepGoing) printTotals(totals);
		if (request.keepGoing && failures.length > 0) {
			console.log(`${count(failures.length)} of ${count(to - from + 1)} seeds failed:`);
			printProperties(failures, overrides);
		} else for (const failure of failures) printFailure(failure, overrides);
	}
	if (request.shrink && failures.length > 0) await smaller(request, pool, bundle, outcome);
	const gaps = request.coverage ? printCoverage(outcome, bundle, request) : 0;
	return failures.length === 0 && gaps === 0 ? 0 : 1;
}

function printJson({ from, overrides, to }: Request, { failures, totals }: Outcome): void {
	for (const failure of failures)
		console.log(JSON.stringify({ ...failure, command: commandOf(failure.seed, overrides) }));
	const { sums } = totals;
	const traceHash = hexOf(totals.traceHash());
	console.log(JSON.stringify({ from, to, ...sums, faults: totals.faults(), traceHash, failures: failures.length }));
}

/** @returns the number of gaps */
function printCoverage({ totals }: Outcome, { marks }: Bundle, { json, overrides }: Request): number {
	const { gaps, lines } = coverage(totals, marks, overrides.engines);
	if (json) {
		console.log(JSON.stringify({ gaps }));
		return gaps.length;
	}
	console.log(`\n${lines.join("\n")}`);
	if (gaps.length > 0) console.log(`\n${gaps.length} gaps:\n${gaps.map((gap) => `  ${gap}`).join("\n")}`);
	return gaps.length;
}

async function smaller(request: Request, pool: Pool, bundle: Bundle, { failures }: Outcome): Promise<void> {
	const { from: seed, json, overrides } = request;
	console.error(`looking for a smaller run that breaks "${failures[0].property}", each with ${SEEDS_TRIED} seeds`);
	const plan: Omit<Sweep, "from" | "to" | "overrides"> = { keepGoing: false, marks: bundle.marks.length };
	const found = await shrink(
		{ seed, overrides },
		failures[0],
		async (tried, property) => {
			// A run that breaks another property first does not show the same failure.
			const outcome = await sweep(pool, { ...plan, ...tried, keepGoing: true });
			return outcome.failures.find((failure) => failure.property === property);
		},
		(candidate) => console.error(`  ${commandOf(candidate.seed, candidate.overrides)}`),
	);
	const command = commandOf(found.seed, found.overrides);
	console.log(json ? JSON.stringify({ smallest: command }) : `smallest: ${command}`);
}
