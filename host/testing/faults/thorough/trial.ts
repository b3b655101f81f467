/** What the further runs of a thorough test share. */
import type { Programs } from "../../boards.ts";
import type { FaultReport } from "../report.ts";
import { isBroken, needlessNote, type Outcome, type RunOptions, type Sequel } from "../run.ts";
import { messageOf, type Stage } from "../stage.ts";
import { PATIENCE } from "../tour.ts";

/** Each timer that is not slow fires within this time. */
export const ROUND_MS = 11_000;
export const WATCHDOG_MS = 10_000;
const CYCLE_MS_MIN = 60_000;
/** The program may miss so many of its usual writes or readings before the run ends. */
export const GAPS = 3.3;
/** A program may back off, so it counts as stuck only after this time. */
export const STUCK_MS = 1_200_000;

export interface Trials {
	readonly programs: Programs;
	/** For the report. */
	readonly tried: Record<keyof Required<FaultReport>["thorough"], number>;
	/** Keeps a run, so that the calls which it has reached are refused later. */
	keep(outcome: Outcome, again?: () => Sequel): Outcome;
	note(text: string): void;
	warn(text: string): void;
}

/** Tries one item after the other. @returns the first run that fails the test */
export async function firstFailure<Item>(
	items: readonly Item[],
	attempt: (item: Item, done: number) => Promise<Outcome | undefined>,
): Promise<Outcome | undefined> {
	for (const [done, item] of items.entries()) {
		const failed = await attempt(item, done);
		if (failed) return failed;
	}
	return undefined;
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

/** @returns the failed run, with a note that it had none of these faults */
export function failedWithout(faults: string, failed: Outcome): Outcome {
	return { ...failed, notes: [...failed.notes, needlessNote(faults, failed)] };
}

export interface Trial {
	/** For messages, such as "a hang". */
	readonly fault: string;
	/** Ends the message of a failure that needs the fault. */
	readonly advice?: string;
	/** True if timers have fired early, which may crash a correct program. */
	readonly isHastened?: boolean;
	/** Repeats the run without the fault. */
	control(): Promise<Outcome>;
}

/**
 * Gives the verdict on a further run. Its failure counts, unless that is a missed goal or a warning which the run also
 * has without the fault.
 * @returns the run that fails the test, if one does
 */
export async function judged(trials: Trials, outcome: Outcome, trial: Trial): Promise<Outcome | undefined> {
	const { advice, control, fault, isHastened = false } = trial;
	if (outcome.failure) {
		const calm = await control();
		const counts = (failed: Outcome) => isBroken(failed) && !isHastened;
		if (counts(calm)) return failedWithout(calm.steps.length > 0 ? fault : "faults", calm);
		if (counts(outcome) || !calm.failure) return { ...outcome, notes: outcome.notes.concat(advice ?? []) };
		trials.note(`${fault} is not tested, because the run also fails without it: ${reasonOf(outcome)}`);
	} else for (const text of outcome.warnings) trials.warn(text);
	for (const text of outcome.notes) trials.note(text);
	return undefined;
}
