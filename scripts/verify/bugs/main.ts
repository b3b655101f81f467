/** `npm run check -- bugs`: prints how often a quick `tryFaults` finds each mistake of table.ts. */

import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { integer } from "../../../host/terminal/parse.ts";
import { RuleBroken, tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { printPlants } from "./plants/table.ts";
import { optionsOf, SITE_NAMES, TESTS } from "./table.ts";

/** As many as `tryFaults` runs by default. */
const SEEDS = 20;
/** For the corrected programs whose rules are the easiest to break by a fault that nobody has thought of. */
const SITE_SEEDS = 200;

/** @returns the failure, or null */
function attempt(name: string, hasBug: boolean, seed: number): Promise<RuleBroken | null> {
	const seeds = !hasBug && SITE_NAMES.includes(name) ? SITE_SEEDS : SEEDS;
	return tryQuietly({ ...optionsOf(name, hasBug), seed, seeds }, !hasBug).then(
		() => null,
		(error) => (error instanceof RuleBroken ? error : Promise.reject(error)),
	);
}

const { only, plants, runs } = npmCommand(
	"check -- bugs",
	"Lets tryFaults look for the mistakes of small programs, and try their corrections.",
)
	.option("--runs <count>", "runs with each mistake, from different first seeds", integer(1, 1000), 20)
	.option("--only <text>", "only the programs whose name has this text", "")
	.option("--plants", "instead, try the mistakes of three whole plants in thorough tests")
	.parse()
	.opts<{ only: string; plants?: true; runs: number }>();

if (plants) process.exit((await printPlants(only)) ? 0 : 1);

console.log("| the program | found in runs | seeds needed, on average | corrected |\n|---|---|---|---|");
for (const name of Object.keys(TESTS).filter((each) => each.includes(only))) {
	const needed: number[] = [];
	for (let first = 1; first <= 1000 * runs; first += 1000) {
		const failure = await attempt(name, true, first);
		if (failure !== null) needed.push(failure.seed - first + 1);
	}
	const wrong = await attempt(name, false, 1);
	const average = (needed.reduce((sum, each) => sum + each, 0) / needed.length).toFixed(1);
	console.log(`| ${name} | ${needed.length} of ${runs} | ${average} | ${wrong === null ? "passes" : "FAILS"} |`);
	if (wrong !== null) console.error(wrong.message);
	if (wrong !== null || needed.length < 0.95 * runs) process.exitCode = 1;
}
