/** One run of `tryFaults`: its plan, and the search for the fewest faults that a failure needs. */
import { Random } from "../../../sim/random.ts";
import { Boards, type BoardsOptions, isRealistic, type Programs, Warning } from "../boards.ts";
import { type Costs, checkWorkload, measureCosts } from "./calm.ts";
import { duration, HOUR_MS } from "./duration.ts";
import { type Fault, KINDS, LOST_ANSWER, ROUTER_OUTAGE, TAKEOVER } from "./kinds.ts";
import { followTimers, pending } from "./slow.ts";
import { Interruption, Stage, type StageOptions } from "./stage.ts";
import { hurries, laterTour, type Tours, tour, type Wait } from "./tour.ts";

const FAULTS = 6;
/** A longer plan is not shrunk, because each of its faults would cost another run. */
const SHRUNK_FAULTS_MAX = 30;
/** The simulated time after which shrinking begins no further run. */
const SHRINKING_MS = 2 * HOUR_MS;

export interface RunOptions extends BoardsOptions, StageOptions {
	/**
	 * The number of faults in each run. By default there are 6, and further ones that are aimed at slow timers and at
	 * the states of the outputs.
	 */
	readonly faults?: number;
	/**
	 * By default, further runs follow the random faults. They keep a board or a majority dead for as long as the `model`
	 * needs, fail each call of the program once, and try the limits and choices of each entity. They let
	 * boards hang and brown out, devices fail, digital inputs bounce and analog inputs go to either end. A later release
	 * may add faults, and so fail more programs.
	 *
	 * `false` leaves these runs out, for a quick test. `"all"` means the same as `true`.
	 */
	readonly thorough?: boolean | "all";
}

interface Step {
	readonly fault: Fault;
	/** Each step has random numbers of its own, so that it stays the same when another one is left out. */
	readonly seed: number;
	/** True for a step in the extra time, which follows the ordinary faults. */
	readonly isExtra: boolean;
}

type Plan = (stage: Stage) => Iterable<Step>;

/** The last part of a run of a thorough test. It follows the steps, or interrupts them. */
export interface Sequel {
	/** Is called before any time passes. */
	prepare?(stage: Stage): void;
	readonly play: Fault;
}

export interface Outcome {
	readonly options: RunOptions;
	readonly stage: Stage;
	/** The steps that have begun. */
	readonly steps: readonly Step[];
	readonly warnings: readonly string[];
	readonly notes: readonly string[];
	readonly failure?: { readonly error: unknown };
}

/** What a run does in its extra time. */
export interface Extras {
	readonly followsTimers: boolean;
	/** If it is given, faults are aimed at the states of the outputs. */
	readonly tours?: Tours | undefined;
	/** If it is given, the run has an hour without faults. It gets nothing each time that a state interrupts this hour. */
	readonly onCosts?: ((costs?: Costs) => void) | undefined;
}

/** No kind of fault is repeated until all kinds have been used, so that a few seeds cover them all. */
function ordinarySteps(random: Random, options: RunOptions): Step[] {
	const { faults: count = FAULTS, workload } = options;
	const ofRouter = isRealistic(options) ? [ROUTER_OUTAGE] : [];
	const faults = [TAKEOVER, ...(workload ? [LOST_ANSWER] : []), ...ofRouter];
	while (faults.length < count) faults.push(...random.shuffle([...KINDS, ...ofRouter]));
	return random.shuffle(faults.slice(0, count)).map((fault) => ({ fault, seed: random.next(), isExtra: false }));
}

/**
 * A seed that runs alone does all that it does after other seeds, and in the same order, so that a failure repeats. That
 * is why `extras` only leaves out steps at the end.
 */
export function planOf(options: RunOptions, { followsTimers, onCosts, tours }: Extras): Plan {
	const { faults, seed = 1, workload } = options;
	return function* (stage) {
		const { boards, extraMs } = stage;
		const random = new Random(~seed);
		function* extra(all: Iterable<Fault>): Generator<Step> {
			for (const fault of all) yield { fault, seed: random.next(), isExtra: true };
		}
		let spare = faults === undefined ? Infinity : 0;
		for (const step of ordinarySteps(random, options)) {
			// If the test has chosen the number of faults, one of them is saved for a slow timer.
			if (spare === 0 && !workload && step.fault === TAKEOVER && pending(stage, extraMs).length > 0) spare = 1;
			else yield step;
		}
		// This step ends the ordinary part, so that the next one is chosen by the timers that run afterwards.
		yield* extra([async () => {}]);
		const mayTour = spare === Infinity && tours !== undefined;
		const hasTimersLast = mayTour && hurries(seed);
		const restMs = () => Math.max(stage.leftMs, extraMs / 2);
		if (followsTimers && !hasTimersLast) yield* extra(followTimers(stage, seed, spare));
		else if (spare === 1) yield* extra([TAKEOVER]);
		if (onCosts) {
			const measure: Wait = async (repeated, isOver) => onCosts(await measureCosts(repeated, isOver));
			yield* extra(tour(stage, seed, mayTour ? restMs() : 0, measure));
			stage.allow(restMs());
			if (hasTimersLast) yield* extra(followTimers(stage, seed, spare));
		} else if (mayTour && (followsTimers || hasTimersLast || boards.usage.timers.size === 0))
			yield* extra(laterTour(stage, seed, restMs(), tours));
	};
}

export async function run(options: RunOptions, programs: Programs, plan: Plan, sequel?: Sequel): Promise<Outcome> {
	const { seed = 1 } = options;
	const notes: string[] = [];
	const boards = new Boards(options, programs, (text) => notes.push(text));
	const stage = new Stage(boards, options);
	const outcome = { options, stage, notes, steps: [] as Step[], warnings: [] as string[] };
	boards.hooks.onWarning = (text) => outcome.warnings.push(text);
	sequel?.prepare?.(stage);
	async function takeSteps(): Promise<void> {
		// A board that loses power during its very first format needs a person.
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.has("identity")));
		await boards.adoptClients();
		// A workload may count its presses from the first one on.
		if (options.workload) await boards.until(() => boards.all.every((board) => board.hasStarted || board.boots > 1));
		await stage.pass(new Random(seed).below(8000));
		for (const step of plan(stage)) {
			if (step.isExtra && !stage.isExtra) await stage.beginExtra();
			outcome.steps.push(step);
			await step.fault(stage, new Random(step.seed));
		}
		// The moment at which a sequel interrupts may come in this wait.
		if (!sequel || outcome.steps.length > 0) await stage.finish();
	}
	try {
		await takeSteps().catch((error) => error instanceof Interruption || Promise.reject(error));
		if (sequel) {
			stage.beginSequel();
			await sequel.play(stage, new Random(seed));
			await stage.finish();
		} else if (options.workload) checkWorkload(boards);
		return outcome;
	} catch (error) {
		return { ...outcome, failure: { error } };
	}
}

/**
 * Whether a run has broken the rule, crashed or hung, which always fails the test. Its other failures are a missed goal
 * and a warning, which may only mean that the run was longer than the test is written for.
 */
export function isBroken({ failure, stage }: Outcome): boolean {
	return failure !== undefined && failure.error !== stage.miss && !(failure.error instanceof Warning);
}

/** @returns the same text for failures that differ only in their figures */
export function kindOfFailure({ failure }: Outcome): string {
	return String(failure?.error).split("\n")[0].replace(/\d+/g, "");
}

/** @returns the note for a run that has failed although it had none of these faults */
export function needlessNote(faults: string, { stage }: Outcome): string {
	return `the run also fails without ${faults}, after ${duration(stage.boards.nowMs)}. If the test is meant only for an earlier time, lower extraMs, or let the rule look at boards.nowMs. If it needs the workload, give extraMs, so that the workload goes on`;
}

/** @returns a note if a failure also comes in an equally long run that has no faults at all */
export async function notesIfNeedless(failed: Outcome, programs: Programs): Promise<string[]> {
	if (!isBroken(failed)) return [];
	const { boards, isExtra } = failed.stage;
	const wait: Step = { fault: (again) => again.pass(boards.nowMs), seed: 0, isExtra };
	const calm = await run({ ...failed.options, log() {} }, programs, () => [wait]);
	return kindOfFailure(calm) === kindOfFailure(failed) ? [needlessNote("faults", calm)] : [];
}

/** Repeats a run for as long, without faults in its extra time. */
export async function failsWithoutFaults({ options, stage, steps }: Outcome, programs: Programs): Promise<boolean> {
	const { nowMs } = stage.boards;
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
	let smallest = failed;
	let spentMs = 0;
	const attempt = async (steps: readonly Step[]) => {
		if (spentMs > SHRINKING_MS || steps.length >= smallest.steps.length) return;
		const other = await run({ ...failed.options, log() {} }, programs, () => steps);
		spentMs += other.stage.effortMs;
		if (other.failure && kindOfFailure(other) === kindOfFailure(failed)) smallest = other;
	};
	if (faults > SHRUNK_FAULTS_MAX) return failed;
	if (failed.stage.isExtra) await attempt(failed.steps.filter(({ isExtra }) => isExtra));
	else for (const step of ordinarySteps(new Random(~seed), failed.options)) await attempt([step]);
	for (const step of smallest.steps) await attempt(smallest.steps.filter((one) => one !== step));
	return smallest;
}
