/** Keeps one member dead, or all but one. Each such outage has a run of its own, so that their harm does not add up. */
import { HOUR_MS } from "../duration.ts";
import { powerCut, strike } from "../kinds.ts";
import type { Outcome } from "../run.ts";
import { RECOVERY_MS, type Stage } from "../stage.ts";
import { endure } from "./endure.ts";
import { type RuleTrial, tryRule } from "./rule-trial.ts";
import type { Survey } from "./survey.ts";
import { firstFailure, type Trials } from "./trial.ts";

/** The time that the runs of one kind may spend on reaching the busiest moment. The others strike soon after the start. */
const APPROACHES_MS = 2 * HOUR_MS;

/** @param done how many runs of this kind have come before */
export function approach(stage: Stage, { busiestMs }: Survey, done: number): Promise<void> {
	const atMs = done * busiestMs < APPROACHES_MS ? busiestMs : 0;
	return stage.pass(Math.max(atMs - stage.boards.nowMs, RECOVERY_MS));
}

function survivorAdvice(id: number): string {
	return `board ${id} was the last one alive. A job runs without a majority only with allowManyHoldersAfterMs, and get gives nothing after a boot without one (docs/application.md#a-job-that-runs-without-a-majority). If the machine may stop then, let the rule excuse that time and the recovery:
  if (boards.all.every((board) => !board.isOn || board.id === ${id})) boards.notes.excusedMs = boards.nowMs + 30_000;
  if (boards.nowMs < boards.notes.excusedMs) return true;
To excuse each loss of the majority, ask whether every board isCutOff`;
}

/** @returns the description of the fault */
function leaveAlone({ boards: { all } }: Stage, id: number, boots: boolean): string {
	for (const board of all) if (board.id !== id) board.cutPower();
	if (boots) all[id - 1].powerOn();
	return `${boots ? "it restarts, and " : ""}all other members are without power`;
}

/** The short outages show how the program recovers, and the long ones whether it works alone. */
export function trySurvivors(trials: Trials, { options, stage: first }: Outcome, survey: Survey) {
	const ids = first.boards.all.length > 1 ? first.boards.all.map(({ id }) => id) : [];
	const workerId = survey.starts[0]?.id ?? 1;
	const outages = [
		...[true, false].flatMap((boots) => ids.map((id) => ({ boots, id, isLong: false }))),
		...ids.map((id) => ({ boots: true, id, isLong: true })),
		// A board that has not restarted still has its copy of the store, which no longer changes.
		...ids.filter((id) => id === workerId).map((id) => ({ boots: false, id, isLong: true })),
	];
	trials.tried.survivors = ids.length;
	return firstFailure(outages, ({ boots, id, isLong }, done) => {
		async function play(stage: Stage): Promise<void> {
			await approach(stage, survey, done % (2 * ids.length));
			const text = leaveAlone(stage, id, boots);
			if (!isLong) return strike(stage, stage.boards.all[id - 1], text, stage.goalMs + RECOVERY_MS);
			stage.record(`board ${id}: ${text} from now on`);
			await endure(stage, first);
		}
		return tryRule(trials, options, { fault: "a lost majority", advice: survivorAdvice(id), isLong, play });
	});
}

export function tryLongDeaths(trials: Trials, { options, stage: first }: Outcome, survey: Survey) {
	const { all } = first.boards;
	// A smaller cluster needs all its members.
	return firstFailure(all.length < 3 ? [] : all, ({ id }, done) => {
		const trial: RuleTrial = {
			fault: "a board that stays dead",
			advice: `the other boards have not done the work of board ${id}. If they are not wired for it, let the rule and the goal excuse the time for which its isOn is false`,
			goal: options.goal,
			isLong: true,
			async play(stage) {
				await approach(stage, survey, done);
				stage.record(`board ${id}: ${powerCut(stage.boards.all[id - 1])}, and stays away`);
				await endure(stage, first);
			},
		};
		return tryRule(trials, options, trial);
	});
}
