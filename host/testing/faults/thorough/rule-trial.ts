/** A run with one fault under which the test's rule must hold. Warnings and `atEnd` do not count in it. */
import { NoCluster } from "../../board.ts";
import type { Rule } from "../../boards.ts";
import { mayOnlyAssert, quoting } from "../../conditions.ts";
import { type Outcome, type RunOptions, run } from "../run.ts";
import type { Stage } from "../stage.ts";
import { judged, quiet, type Trial, type Trials, unjudged } from "./trial.ts";

export interface RuleTrial extends Pick<Trial, "advice" | "fault"> {
	play(stage: Stage): Promise<void>;
	/** True if nothing is judged after `play`. No program can refill a tank as soon as a long fault has ended. */
	readonly isLong?: boolean;
	/** The test's goal, if a program can reach it under this fault. */
	readonly goal?: Rule | undefined;
}

/** The condition may count on a board that is now off. */
function lenient(condition: Rule, isOver: () => boolean): Rule {
	return quoting(condition, (boards) => {
		try {
			return isOver() || condition(boards);
		} catch (error) {
			if (error instanceof NoCluster) return true;
			throw error;
		}
	});
}

export async function runTrial(
	{ keep, programs }: Trials,
	options: RunOptions,
	{ goal, isLong = false, play }: Pick<RuleTrial, "goal" | "isLong" | "play">,
): Promise<Outcome> {
	let isOver = false;
	const conditions = {
		...(options.rule && { rule: lenient(mayOnlyAssert("the rule", options.rule), () => isOver) }),
		...(goal && { goal: lenient(goal, () => isOver) }),
	};
	const outcome = await run({ ...unjudged(options), ...conditions }, programs, () => [], {
		async play(stage) {
			await play(stage);
			isOver = isLong;
		},
	});
	return keep(outcome, () => ({ play }));
}

/** @returns the run that fails the test, if one does */
export async function tryRule(trials: Trials, options: RunOptions, trial: RuleTrial): Promise<Outcome | undefined> {
	const outcome = await runTrial(trials, options, trial);
	if (!outcome.failure) return undefined;
	const play = (stage: Stage) => stage.pass(outcome.stage.boards.nowMs - stage.boards.nowMs);
	const control = () => runTrial(trials, quiet(options), { ...trial, play });
	const failed = await judged({ ...trials, note() {} }, outcome, { ...trial, control });
	// A goal that is written for the first minutes must not keep the rule from being judged.
	return failed ?? (trial.goal && tryRule(trials, options, { ...trial, goal: undefined }));
}
