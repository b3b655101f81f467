/** `npm run check -- long`: runs the long checks that have not passed with the present source. */
import { availableParallelism } from "node:os";
import { Argument } from "commander";
import { EXIT_NO_SDK } from "../../../host/build/moddable/build";
import { findSdk } from "../../../host/build/moddable/installed";
import { ROOT } from "../../../host/paths";
import { endingCode, onEnding } from "../../../host/system/ending";
import { npmCommand } from "../../../host/terminal/npm-command";
import { type Planned, plan, portionsOf } from "./plan";
import { PAGE, stateOf, writePage } from "./record";
import { minutesOf, runChecks } from "./run";
import { LONG_CHECKS } from "./table";

const NAMES = LONG_CHECKS.map(({ name }) => name);
const program = npmCommand(
	"check -- long",
	`Runs the long checks whose source has changed since their last pass, and writes the results into ${PAGE}.`,
)
	.addArgument(
		new Argument("[names...]", "run only these checks; without --large, even if they have passed").choices(NAMES),
	)
	.option("--large", "begin or continue the large run for a release, which is recorded in portions")
	.option("--list", "only print the state, the hash of the source and the command of each check")
	.parse();
const options = program.opts<{ large?: boolean; list?: boolean }>();
const names = program.args;
const chosen = LONG_CHECKS.filter(({ name }) => names.length === 0 || names.includes(name));
const LARGE_NAMES = LONG_CHECKS.filter(({ large }) => large).map(({ name }) => name);
if (options.large && names.some((name) => !LARGE_NAMES.includes(name)))
	program.error(`error: the large run has only these checks: ${LARGE_NAMES.join(", ")}`);

const planChosen = () => (options.large ? plan(chosen, ROOT).flatMap(portionsOf) : plan(chosen, ROOT));
const isOpen = (check: Planned) => stateOf(check, ROOT) !== "passed";

function printStates(checks: readonly Planned[]): void {
	const width = Math.max(...NAMES.map(({ length }) => length));
	for (const check of checks)
		console.log(`${check.title.padEnd(width)}  ${stateOf(check, ROOT).padEnd(6)}  ${check.hash}  ${check.command}`);
	const open = checks.filter(isOpen);
	const noun = options.large ? "portions" : "checks";
	console.log(`${checks.length - open.length} of ${checks.length} ${noun} have passed with the present source.`);
	if (open.length > 0) console.log(`The others take about ${minutesOf(open, 2)} minutes on two cores.`);
}

/** @returns the exit code */
async function run(): Promise<number> {
	const stop = new AbortController();
	const { signal } = stop;
	onEnding((name) => stop.abort(endingCode(name)));
	process.stdout.on("error", () => stop.abort(1));
	// A merge may have left the page behind the data.
	writePage(ROOT);
	const hasSdk = findSdk() !== undefined;
	const due = planChosen().filter((check) => (names.length > 0 && !options.large) || isOpen(check));
	await runChecks(due, { root: ROOT, jobs: availableParallelism(), hasSdk, signal, say: console.log });
	if (signal.aborted) return signal.reason;
	// The source may have changed during these hours.
	const checks = planChosen();
	printStates(checks);
	const open = checks.filter(isOpen);
	if (open.length === 0) return 0;
	return open.every(({ needsSdk }) => needsSdk && !hasSdk) ? EXIT_NO_SDK : 1;
}

if (options.list) printStates(planChosen());
else process.exitCode = await run();
