/** `npm run check -- long`: runs long checks, and records their results. */
import { availableParallelism } from "node:os";
import { Argument } from "commander";
import { EXIT_NO_SDK } from "../../../host/build/moddable/build.ts";
import { findSdk } from "../../../host/build/moddable/installed.ts";
import { ROOT } from "../../../host/paths.ts";
import { endingCode, onEnding } from "../../../host/system/ending.ts";
import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { firstSeedOf, SIMULATED_BOARDS } from "../source-hash.ts";
import { choose, dueOf, NAMES, openOf } from "./choice.ts";
import { inWords } from "./covered.ts";
import { DATA, readResults, versionOf } from "./record.ts";
import { minutesOf, runChecks } from "./run.ts";
import { LARGE_ROWS, type LongCheck } from "./table.ts";

const program = npmCommand(
	"check -- long",
	`Runs the long checks that have not passed since the last release, and writes the results into ${DATA}.`,
)
	.addArgument(new Argument("[names...]", "run only these checks, even if they have passed").choices(NAMES))
	.option("--large", "begin or continue the large run for a release, which is recorded in portions")
	.option("--list", "only print the last result of each check")
	.parse();
const { large: isLarge = false, list } = program.opts<{ large?: boolean; list?: boolean }>();
const names = program.args;
if (isLarge && names.some((name) => !(name in LARGE_ROWS)))
	program.error(`error: the large run has only these checks: ${Object.keys(LARGE_ROWS).join(", ")}`);

function lastResultOf({ name }: LongCheck): string {
	const result = readResults(ROOT)[name];
	if (result === undefined) return "no result";
	const { commit, covered, state, version } = result;
	return `${state} for ${version}, ${commit}${state === "passed" ? `: ${inWords(covered)}` : ""}`;
}

function printResults(): void {
	const rows = choose(names, isLarge);
	const width = Math.max(...NAMES.map(({ length }) => length));
	for (const [row, checks] of rows) {
		console.log(`${row}, about ${minutesOf(checks, 1)} min`);
		for (const check of checks) console.log(`  ${check.name.padEnd(width)}  ${lastResultOf(check)}`);
	}
	const open = rows.flatMap(([, checks]) => openOf(checks, ROOT));
	const version = versionOf(ROOT);
	if (open.length === 0) console.log(`All of these have passed for ${version}. To run a check again, give its name.`);
	else console.log(`Those that have not passed for ${version} take about ${minutesOf(open, 2)} min on two cores.`);
}

/** @returns the exit code */
async function run(): Promise<number> {
	const stop = new AbortController();
	const { signal } = stop;
	onEnding((name) => stop.abort(endingCode(name)));
	process.stdout.on("error", () => stop.abort(1));
	const due = dueOf(names, isLarge, ROOT);
	const hasSdk = findSdk() !== undefined;
	const skipped = due.filter(({ needsSdk }) => needsSdk && !hasSdk);
	const seed = firstSeedOf(SIMULATED_BOARDS);
	const setting = { root: ROOT, jobs: availableParallelism(), seed, hasSdk, signal, say: console.log };
	const passed = await runChecks(due, setting);
	if (signal.aborted) return signal.reason;
	printResults();
	if (passed + skipped.length < due.length) return 1;
	// `long sim-xs` needs no SDK, although its row has a check that does.
	return skipped.some(({ name }) => names.length === 0 || names.includes(name)) ? EXIT_NO_SDK : 0;
}

if (list) printResults();
else process.exitCode = await run();
