/** Runs an application under faults, once for each seed, and reports the faults that a failure needs. */
import { relative } from "node:path";
import { checkOptions, checkRange } from "../../../core/application/data";
import { Random } from "../../../sim/random";
import { BOARDS_OPTIONS, Boards, type BoardsOptions, type Programs, programsOf } from "../boards";
import { type Fault, KINDS, LOST_ANSWER, TAKEOVER } from "./kinds";
import { Stage, type StageOptions } from "./stage";

const SEEDS = 20;
const FAULTS = 6;
/** A longer plan is not shrunk, because each of its faults would cost another run. */
const SHRUNK_FAULTS_MAX = 30;

/** The options of `tryFaults`, which include those of `Boards.start`. */
export interface FaultOptions extends BoardsOptions, StageOptions {
	/** The number of runs, with consecutive seeds from `seed` on. By default 20, or 1 if `seed` is given. */
	readonly seeds?: number;
	/** The number of faults in each run, by default 6. */
	readonly faults?: number;
}

/**
 * The error of `tryFaults`. Its message lists the faults that led to the failure, and the command that repeats the run.
 */
export class RuleBroken extends Error {
	override readonly name = "RuleBroken";
	/** The seed of the run that failed. */
	readonly seed: number;

	/** @internal */
	constructor(seed: number, story: readonly string[], cause: unknown) {
		const what = cause instanceof Error ? cause.message : String(cause);
		const again = `Repeat it with the options seed: ${seed}, log: console.log, or with: BALSA_SEED=${seed} ${command()}`;
		super([`seed ${seed}: ${what}`, ...story, again].join("\n"), { cause });
		this.seed = seed;
	}
}

/** @returns the command that has started this test */
function command(): string {
	if (process.env["npm_lifecycle_event"] === "test") return "npm test";
	const [file = "", ...words] = process.argv.slice(1);
	const quoted = (word: string) => (/^[\w./=:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
	return ["node", ...process.execArgv, relative(".", file), ...words].map(quoted).join(" ");
}

/** Each fault has random numbers of its own, so that it stays the same when another one is left out. */
type Plan = readonly { readonly fault: Fault; readonly seed: number }[];

interface Failure {
	readonly error: unknown;
	readonly timeline: readonly string[];
	/** The faults that had begun. */
	readonly plan: Plan;
}

/**
 * Chooses the faults of a run. No kind is repeated until all kinds have been used, so that a few seeds cover them all.
 */
function planOf(seed: number, count: number, hasWorkload: boolean): Plan {
	const random = new Random(~seed);
	const faults = hasWorkload ? [TAKEOVER, LOST_ANSWER] : [TAKEOVER];
	while (faults.length < count) faults.push(...random.shuffle([...KINDS]));
	return random.shuffle(faults.slice(0, count)).map((fault) => ({ fault, seed: random.next() }));
}

async function run(options: FaultOptions, programs: Programs, seed: number, plan: Plan): Promise<Failure | null> {
	const boards = new Boards({ ...options, seed }, programs);
	const stage = new Stage(boards, seed, options);
	let begun = 0;
	try {
		// A board that loses power during its very first format needs a person.
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.has("identity")));
		await boards.adoptClients();
		await stage.pass(new Random(seed).below(8000));
		for (const step of plan) {
			begun++;
			await step.fault(stage, new Random(step.seed));
		}
		await stage.finish();
		return null;
	} catch (error) {
		return { error, timeline: stage.timeline, plan: plan.slice(0, begun) };
	}
}

/**
 * Shrinks a failing plan. It first looks for a single fault that causes the same failure, and otherwise drops each
 * fault that the failure does not need.
 */
async function shrunk(failure: Failure, plan: Plan, repeat: (plan: Plan) => Promise<Failure | null>): Promise<Failure> {
	const kindOf = ({ error }: Failure) => String(error).split("\n")[0].replace(/\d+/g, "");
	const again = async (smaller: Plan) => {
		const other = await repeat(smaller);
		return other !== null && kindOf(other) === kindOf(failure) ? other : null;
	};
	if (plan.length > SHRUNK_FAULTS_MAX) return failure;
	let smallest = failure;
	for (const step of plan) if (smallest.plan.length > 1) smallest = (await again([step])) ?? smallest;
	for (const step of smallest.plan)
		if (smallest.plan.includes(step)) smallest = (await again(smallest.plan.filter((one) => one !== step))) ?? smallest;
	return smallest;
}

/** @returns the first seed and the number of seeds. The variable BALSA_SEED comes before the options */
function seedsOf({ seed, seeds }: FaultOptions): [number, number] {
	const chosen = process.env["BALSA_SEED"];
	if (!chosen) return [seed ?? 1, seeds ?? (seed === undefined ? SEEDS : 1)];
	checkRange(Number(chosen), "BALSA_SEED", 0, Number.MAX_SAFE_INTEGER);
	return [Number(chosen), 1];
}

/**
 * Tests a program under random faults, with one run for each seed. The faults isolate, slow down and restart the board
 * that holds a job, hit boards in the middle of a write, cut the power, split the network and change addresses. The
 * clocks of the boards drift. The environment variable `BALSA_SEED` selects a single run.
 * @throws `RuleBroken` for the first seed in which `rule`, `goal` or `atEnd` does not hold, or the program throws
 * @example
 * import { tryFaults } from "balsa/testing";
 *
 * await tryFaults({
 * 	program: new URL("./main.js", import.meta.url),
 * 	seeds: 1,
 * 	faults: 2,
 * 	rule: (boards) => boards.high(4).length <= 1, // Never two pumps.
 * 	goal: (boards) => boards.high(4).length === 1, // One pump, soon after each fault.
 * });
 */
export async function tryFaults(options: FaultOptions): Promise<void> {
	checkOptions(options, {
		...BOARDS_OPTIONS,
		...{ seeds: "number", faults: "number", goalMs: "number", pauseMs: "number" },
		...{ goal: "function", workload: "function", atEnd: "function" },
	});
	const { faults = FAULTS, goalMs = 0, pauseMs = 0 } = options;
	const [first, seeds] = seedsOf(options);
	checkRange(seeds, "seeds", 1, 1e9);
	checkRange(faults, "faults", 0, 1e6);
	checkRange(goalMs, "goalMs", 0, 1e9);
	checkRange(pauseMs, "pauseMs", 0, 1e9);
	const programs = await programsOf(options);
	for (let seed = first; seed < first + seeds; seed++) {
		const plan = planOf(seed, faults, options.workload !== undefined);
		const failure = await run(options, programs, seed, plan);
		if (failure === null) continue;
		const { error, timeline } = await shrunk(failure, plan, (fewer) =>
			run({ ...options, log() {} }, programs, seed, fewer),
		);
		throw new RuleBroken(seed, timeline, error);
	}
}
