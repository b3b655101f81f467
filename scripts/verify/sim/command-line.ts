/** The options of `npm run sim`. */
import { availableParallelism } from "node:os";
import { type Command, InvalidArgumentError } from "commander";
import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { integer } from "../../../host/terminal/parse.ts";
import { NO_FAULT } from "../../../sim/options/command.ts";
import { FAULTS, type FaultName, isFaultName, SPECIAL_FAULTS } from "../../../sim/options/names.ts";
import type { Overrides } from "../../../sim/options/options.ts";
import { PALETTE, parseStrike, type Strike } from "../../../sim/options/palette.ts";

const SEED_MAX = 0xffffffff;
const SEEDS = 1000;
/** Enough for events that happen once in a thousand runs. */
const COVERAGE_SEEDS = 5000;

/** The options as typed, with the ones that `parse` works out. */
export interface Request extends Readonly<Values> {
	readonly from: number;
	/** Included. */
	readonly to: number;
	readonly isOneSeed: boolean;
	readonly overrides: Overrides;
}

interface Values {
	seeds?: number;
	seed?: number;
	from?: number;
	to?: number;
	nodes?: number;
	clients?: number;
	duration?: number;
	only?: FaultName[];
	without: FaultName[];
	wildClocks: boolean;
	sealed: boolean;
	engines: boolean;
	aged: boolean;
	hints: boolean;
	jobs: number;
	timeout: number;
	keepGoing: boolean;
	verbose: boolean;
	json: boolean;
	history?: string;
	strike?: Strike[];
	open: boolean;
	shrink: boolean;
	coverage: boolean;
}

function fault(text: string, before: FaultName[] = []): FaultName[] {
	if (isFaultName(text)) return [...before, text];
	throw new InvalidArgumentError(`\nThere are: ${[...FAULTS, ...SPECIAL_FAULTS].join(", ")}.`);
}

/** "none" means that no fault happens. */
function onlyFault(text: string, before: FaultName[] = []): FaultName[] {
	return text === NO_FAULT ? before : fault(text, before);
}

function strike(text: string, before: Strike[] = []): Strike[] {
	const parsed = parseStrike(text);
	if (parsed !== undefined) return [...before, parsed];
	throw new InvalidArgumentError(`\nIt must be like 5000:kill:2. The faults are: ${Object.keys(PALETTE).join(", ")}.`);
}

function duration(text: string): number {
	const milliseconds = Math.round(Number(text) * 1000);
	if (!(milliseconds >= 1 && milliseconds <= 3_600_000))
		throw new InvalidArgumentError("It must be seconds, from 0.001 to 3600.");
	return milliseconds;
}

function program(): Command {
	return npmCommand(
		"sim",
		"Runs whole clusters in a simulated world with all kinds of faults; see docs/internals/simulator.md.",
	)
		.option(
			"--seeds <count>",
			`from 1, or from --from (default: ${SEEDS}, with --coverage ${COVERAGE_SEEDS})`,
			integer(1, SEED_MAX),
		)
		.option("--seed <n>", "run only this seed", integer(1, SEED_MAX))
		.option("--from <n>", "the first seed", integer(1, SEED_MAX))
		.option("--to <n>", "the last seed", integer(1, SEED_MAX))
		.option("--nodes <count>", "number of nodes, instead of the seed's own", integer(1, 7))
		.option("--clients <count>", "number of clients, instead of the seed's own", integer(1, 64))
		.option("--duration <seconds>", "simulated time under faults, instead of the seed's own", duration)
		.option("--only <fault>", `only this fault; may be repeated; "${NO_FAULT}" for no fault at all`, onlyFault)
		.option("--without <fault>", "leave out this fault; may be repeated", fault, [])
		.option("--wild-clocks", "let clocks differ by more than leases allow", false)
		.option("--engines", "each member keeps its keys in RAM or in an LSM tree on flash, as the seed draws", false)
		.option("--aged", "every run begins with wrapped logs and a full store, not only some", false)
		.option("--hints", "the nodes of every run get hints about jobs and the router, not only of some", false)
		.option("--sealed", "the cluster has a key, and all its frames are sealed", false)
		.option("--strike <ms:fault:node>", "add a fault of the page's palette; may be repeated", strike)
		.option("--open", "show the run in a browser, until Ctrl-C (with --seed)", false)
		.option("--verbose", "print each step of a seed as text (with --seed)", false)
		.option("--history <file>", "write the requests and answers of a seed's clients as JSON lines (with --seed)")
		.option("--shrink", "look for a smaller run that breaks the same property (with --seed)", false)
		.option("--keep-going", "do not stop at the first failure: count failures by property", false)
		.option(
			"--coverage",
			"print how often each fault hit each state, and each rare path of the core; an empty cell is a failure",
			false,
		)
		.option("--json", "print one line of JSON for each failure and for the totals", false)
		.option("--jobs <count>", "processes", integer(1, 256), availableParallelism())
		.option(
			"--timeout <seconds>",
			"time limit for each seed; a seed that takes longer has failed",
			integer(1, 86_400),
			60,
		);
}

/** @param argv as in `process.argv`; a mistake in it ends the process with 2 */
export function parse(argv: readonly string[]): Request {
	const command = program().parse([...argv]);
	const values = command.opts<Values>();
	const wrong = (reason: string): never => command.error(`error: ${reason}`);
	const { from = 1, seed, seeds, to } = values;
	if (seed !== undefined && (seeds ?? values.from ?? to) !== undefined)
		wrong("--seed cannot be combined with --seeds, --from or --to");
	if (seeds !== undefined && to !== undefined) wrong("--seeds and --to both give the last seed");
	const isOneSeed = seed !== undefined;
	for (const name of ["verbose", "history", "shrink", "open"] as const)
		if (values[name] && !isOneSeed) wrong(`--${name} is for a single run: add --seed`);
	if (values.open && values.engines) wrong("the page cannot show keys that are on flash: leave out --engines");
	if (values.open && values.sealed) wrong("the page cannot run a cluster with a key: leave out --sealed");
	const first = seed ?? from;
	const last = seed ?? to ?? from + (seeds ?? (values.coverage ? COVERAGE_SEEDS : SEEDS)) - 1;
	if (last < first || last > SEED_MAX) wrong(`there are no seeds from ${first} to ${last}`);
	return { ...values, from: first, to: last, isOneSeed, overrides: overridesOf(values) };
}

function overridesOf(values: Values): Overrides {
	const { aged, clients, duration, engines, hints, nodes, only, sealed, wildClocks, without } = values;
	return {
		...(nodes === undefined ? {} : { nodes }),
		...(clients === undefined ? {} : { clients }),
		...(duration === undefined ? {} : { durationMs: duration }),
		...(only === undefined ? {} : { only }),
		...(without.length === 0 ? {} : { without }),
		...(wildClocks ? { wildClocks } : {}),
		...(sealed ? { sealed } : {}),
		...(engines ? { engines } : {}),
		...(aged ? { aged } : {}),
		...(hints ? { hints } : {}),
		...(values.strike === undefined ? {} : { strikes: values.strike }),
	};
}
