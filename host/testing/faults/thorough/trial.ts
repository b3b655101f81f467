/** What the further runs of a thorough test share. */
import type { Programs } from "../../boards";
import type { Outcome, RunOptions } from "../run";
import { messageOf, type Stage } from "../stage";

/** Each timer that is not slow fires within this time. */
export const ROUND_MS = 11_000;

export interface Trials {
	readonly programs: Programs;
	/** For the report. */
	readonly tried: { deaths: number; writes: number; settings: number };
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
