/** What the further runs of a thorough test share. */
import { NoCluster } from "../../board";
import type { Programs, Rule } from "../../boards";
import type { Fault } from "../kinds";
import { type Outcome, type RunOptions, run } from "../run";
import { messageOf, type Stage } from "../stage";
import { PATIENCE } from "../tour";

/** Each timer that is not slow fires within this time. */
export const ROUND_MS = 11_000;
export const WATCHDOG_MS = 10_000;
export const CYCLE_MS_MIN = 60_000;
/** The program may miss so many of its usual writes or readings before the run ends. */
export const GAPS = 3.3;
/** A program may back off, so it counts as stuck only after this time. */
export const STUCK_MS = 1_200_000;

export interface Trials {
	readonly programs: Programs;
	/** For the report. */
	readonly tried: {
		deaths: number;
		writes: number;
		settings: number;
		devices?: number;
		hangs?: number;
		survivors?: number;
	};
	note(text: string): void;
	warn(text: string): void;
}

export function quiet(options: RunOptions): RunOptions {
	return { ...options, log() {} };
}

/** @returns options with which only a crash or a hang fails a run. The test's functions may set inputs, so they still run */
export function unjudged({ atEnd: _, goal, model, rule, workload, ...options }: RunOptions): RunOptions {
	const ignored =
		<Given extends unknown[]>(act: (...given: Given) => unknown) =>
		(...given: Given) => {
			try {
				act(...given);
			} catch {}
		};
	return {
		...options,
		...(model && { model: ignored(model) }),
		...(rule && { rule: ignored(rule) }),
		...(workload && { workload: ignored(workload) }),
		strict: false,
	};
}

/** Lets time pass. @throws Error if a program waits without returning */
export async function watch(stage: Stage, milliseconds: number, isOver = () => false): Promise<void> {
	const { network } = stage.boards;
	const blocked = () => network.boards.find(({ chip }) => chip.isOn && chip.turnMs > network.nowMs + WATCHDOG_MS);
	await stage.pass(milliseconds, () => blocked() !== undefined || isOver());
	if (blocked()) throw new Error(`the program hangs: it blocks board ${blocked()?.id} for more than 10 s`);
}

/** @returns the time in which, judging by an earlier run, each state of the outputs comes and ends */
export function cycleMsOf({ states }: Stage): number {
	return Math.max(CYCLE_MS_MIN, PATIENCE * (states.latestMs + Math.max(0, ...states.lengthsMs.values())));
}

/** Lets all slow timers fire now, which saves hours. No rule about time holds afterwards. */
export function hasten({ boards }: Stage): void {
	for (const { monitor } of boards.network.boards) monitor?.timers.hasten();
}

export function reasonOf({ failure }: Outcome): string {
	return messageOf(failure?.error).split("\n")[0];
}

/**
 * Passes on what a run has found. A test may be written for the first minutes only, so a failure counts only if it needs
 * the fault.
 * @param control repeats the run without that fault
 * @returns the outcome if it fails the test
 */
export async function judged(trials: Trials, fault: string, outcome: Outcome, control: () => Promise<Outcome>) {
	if (outcome.failure && !(await control()).failure) return outcome;
	if (outcome.failure)
		trials.note(`${fault} is not tested, because the run also fails without it: ${reasonOf(outcome)}`);
	else for (const text of outcome.warnings) trials.warn(text);
	for (const text of outcome.notes) trials.note(text);
	return undefined;
}

/** @returns options with which only the rule and a crash fail a run. The rule may count on a board that is now off */
function ruleOnly(options: RunOptions): RunOptions {
	const rule: Rule = (boards) => {
		try {
			return options.rule?.(boards);
		} catch (error) {
			if (error instanceof NoCluster) return true;
			throw error;
		}
	};
	// A failure quotes the rule.
	return { ...unjudged(options), rule: Object.assign(rule, { toString: () => String(options.rule) }) };
}

/**
 * Runs one fault under which no program can reach its goal.
 * @param advice ends the message of a failure
 * @returns the run if it fails the test
 */
export async function tryRule(
	trials: Trials,
	options: RunOptions,
	fault: string,
	advice: string,
	play: Fault,
): Promise<Outcome | undefined> {
	const outcome = await run(ruleOnly(options), trials.programs, () => [], { play });
	const wait = (stage: Stage) => stage.pass(outcome.stage.boards.nowMs - stage.boards.nowMs);
	const control = () => run(quiet(ruleOnly(options)), trials.programs, () => [], { play: wait });
	const failed = await judged(trials, fault, { ...outcome, warnings: [], notes: [] }, control);
	return failed && { ...failed, notes: [...outcome.notes, advice] };
}
