/**
 * `npm run check -- retries`: writes that clients repeat over a bad network while leaders die. No write may be applied twice.
 * Each range of retries is a run of its own with its own seed, so that any part can be repeated. Exit code 1 names the
 * seed that failed.
 */

import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Retries, runRetries } from "../../sim/run/retries.ts";
import { Stopwatch } from "../harness/stopwatch.ts";

const RANGE = 10_000;

const { retries: wanted, seed: first } = npmCommand(
	"check -- retries",
	"Lets clients repeat writes over a network that loses, doubles and delays datagrams, and counts how often each write was applied.",
)
	.option("--retries <n>", "number of repeated datagrams", integer(1, 1_000_000_000), 1_000_000)
	.option(
		"--seed <n>",
		`seed of the first ${RANGE} of them; each further range has the next one`,
		integer(0, 0xffffffff),
		1,
	)
	.parse()
	.opts<{ retries: number; seed: number }>();

const sum: Retries = { writes: 0, retries: 0, copies: 0, unknown: 0, unknownApplied: 0, cuts: 0, besideWindows: 0 };
const watch = new Stopwatch();
let seed = first;
try {
	for (; sum.retries < wanted; seed++) {
		const run = runRetries(seed, Math.min(RANGE, wanted - sum.retries));
		for (const name of Object.keys(sum) as (keyof Retries)[]) sum[name] += run[name];
		if (watch.isDue()) console.log(`  seed ${seed}: ${sum.retries} of ${wanted} retries, 0 writes applied twice`);
	}
	console.log(JSON.stringify({ seeds: `${first} to ${seed - 1}`, ...sum, appliedTwice: 0, outOfOrder: 0 }));
} catch (error) {
	console.error(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`);
	process.exitCode = 1;
}
