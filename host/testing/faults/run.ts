/** One run of `tryFaults`: its plan, and the search for the fewest faults that a failure needs. */
import { Random } from "../../../sim/random";
import { Boards, type BoardsOptions, isRealistic, type Programs } from "../boards";
import { type Costs, checkWorkload, measureCosts } from "./calm";
import { HOUR_MS } from "./duration";
import { type Fault, KINDS, LOST_ANSWER, ROUTER_OUTAGE, TAKEOVER } from "./kinds";
import { followOutput, followTimers, pending } from "./slow";
import { Stage, type StageOptions } from "./stage";

const FAULTS = 6;
/** A longer plan is not shrunk, because each of its faults would cost another run. */
const SHRUNK_FAULTS_MAX = 30;
/** The simulated time after which shrinking begins no further run. */
const SHRINKING_MS = 2 * HOUR_MS;

export interface RunOptions extends BoardsOptions, StageOptions {
	/**
	 * The number of faults in each run. By default there are 6, and further ones that are aimed at slow timers.
	 */
	readonly faults?: number;
}

interface Step {
	readonly fault: Fault;
	/** Each step has random numbers of its own, so that it stays the same when another one is left out. */
	readonly seed: number;
	/** True for a step in the extra time, which follows the ordinary faults. */
	readonly isExtra: boolean;
}

type Plan = (stage: Stage) => Iterable<Step>;

export interface Outcome {
	readonly options: RunOptions;
	readonly stage: Stage;
	/** The steps that have begun. */
	readonly steps: readonly Step[];
	readonly warnings: readonly string[];
	readonly failure?: { readonly error: unknown };
}

/** What a run does in its extra time. */
export interface Extras {
	readonly followsTimers: boolean;
	/** If it is given, the run ends with an hour without faults. */
	readonly onCosts?: ((costs: Costs) => void) | undefined;
}

/** No kind of fault is repeated until all kinds have been used, so that a few seeds cover them all. */
function ordinarySteps(random: Random, options: RunOptions): Step[] {
	const { faults: count = FAULTS, workload } = options;
	const ofRouter = isRealistic(options) ? [ROUTER_OUTAGE] : [];
	const faults = [TAKEOVER, ...(workload ? [LOST_ANSWER] : []), ...ofRouter];
	while (faults.length < count) faults.push(...random.shuffle([...KINDS, ...ofRouter]));
	return random.shuffle(faults.slice(0, count)).map((fault) => ({ fault, seed: random.next(), isExtra: false }));
}

export function planOf(options: RunOptions, { followsTimers, onCosts }: Extras): Plan {
	const { faults, seed = 1, workload } = options;
	return function* (stage) {
		const random = new Random(~seed);
		const extra = (fault: Fault) => ({ fault, seed: random.next(), isExtra: true });
		let spare = faults === undefined ? Infinity : 0;
		for (const step of ordinarySteps(random, options)) {
			// If the test has chosen the number of faults, one of them is saved for a slow timer.
			if (spare === 0 && !workload && step.fault === TAKEOVER && pending(stage, stage.extraMs).length > 0) spare = 1;
			else yield step;
		}
		// This step ends the ordinary part, so that the next one is chosen by the timers that run afterwards.
		yield extra(async () => {});
		if (followsTimers) for (const fault of followTimers(stage, seed, spare)) yield extra(fault);
		else if (spare === 1) yield extra(TAKEOVER);
		if (onCosts === undefined) return;
		const idle = [...stage.boards.usage.outputs].filter(([, { hasChanged }]) => !hasChanged);
		yield extra(async (repeated) => onCosts(await measureCosts(repeated)));
		for (const [pin, { hasChanged }] of idle) if (hasChanged && spare === Infinity) yield extra(followOutput(pin));
	};
}

export async function run(options: RunOptions, programs: Programs, plan: Plan): Promise<Outcome> {
	const { seed = 1 } = options;
	const boards = new Boards(options, programs);
	const stage = new Stage(boards, options);
	const outcome = { options, stage, steps: [] as Step[], warnings: [] as string[] };
	boards.hooks.onWarning = (text) => outcome.warnings.push(text);
	try {
		// A board that loses power during its very first format needs a person.
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.has("identity")));
		await boards.adoptClients();
		await stage.pass(new Random(seed).below(8000));
		for (const step of plan(stage)) {
			if (step.isExtra && !stage.isExtra) await stage.beginExtra();
			outcome.steps.push(step);
			await step.fault(stage, new Random(step.seed));
		}
		await stage.finish();
		if (options.workload) checkWorkload(boards);
		return outcome;
	} catch (error) {
		return { ...outcome, failure: { error } };
	}
}

/**
 * Whether a failure may only mean that the run has outlasted its test. A rule may count on the workload, which has
 * stopped, or on the time of day. It then also fails if the extra time has no faults.
 */
export async function mayHaveOutlasted({ options, stage, steps }: Outcome, programs: Programs): Promise<boolean> {
	const { nowMs, usage } = stage.boards;
	if (!stage.isExtra || options.extraMs !== undefined || !(options.workload || usage.clock.read || usage.clock.shared))
		return false;
	const wait: Step = { fault: (again) => again.pass(nowMs), seed: 0, isExtra: true };
	const { failure } = await run({ ...options, log() {} }, programs, () => [
		...steps.filter(({ isExtra }) => !isExtra),
		wait,
	]);
	return failure !== undefined;
}

/**
 * Shrinks a run that has failed. It first looks for a single fault that causes the same failure, or tries the extra time
 * alone, and then drops each step that the failure does not need.
 */
export async function shrunk(failed: Outcome, programs: Programs): Promise<Outcome> {
	const { faults = FAULTS, seed = 1 } = failed.options;
	const kindOf = ({ failure }: Outcome) => String(failure?.error).split("\n")[0].replace(/\d+/g, "");
	let smallest = failed;
	let spentMs = 0;
	const attempt = async (steps: readonly Step[]) => {
		if (spentMs > SHRINKING_MS || steps.length >= smallest.steps.length) return;
		const other = await run({ ...failed.options, log() {} }, programs, () => steps);
		spentMs += other.stage.effortMs;
		if (other.failure && kindOf(other) === kindOf(failed)) smallest = other;
	};
	if (faults > SHRUNK_FAULTS_MAX) return failed;
	if (failed.stage.isExtra) await attempt(failed.steps.filter(({ isExtra }) => isExtra));
	else for (const step of ordinarySteps(new Random(~seed), failed.options)) await attempt([step]);
	for (const step of smallest.steps) await attempt(smallest.steps.filter((one) => one !== step));
	return smallest;
}
