/** Lets a board hang with an output on, until its watchdog restarts it. A plain pin stays on until then. */
import { RESET_TASK_WATCHDOG } from "../../../../core/text/resets.ts";
import type { Outcome, RunOptions } from "../run.ts";
import type { Stage } from "../stage.ts";
import { tryRule } from "./rule-trial.ts";
import type { Stint, Survey } from "./survey.ts";
import { firstFailure, type Trials, WATCHDOG_MS } from "./trial.ts";

const ADVICE =
	"a plain pin or a PWM output keeps its level while its program hangs, if its job has outputs and no onStop. An output of a job goes off within the lease (docs/application.md#outputs-of-a-job). If that does no harm, let the rule leave out a board while its isHanging is true";

async function hang(stage: Stage, { id, work }: Stint, atMs: number): Promise<void> {
	const board = stage.boards.all[id - 1];
	await stage.pass(atMs - stage.boards.nowMs);
	stage.record(`board ${id}: its program hangs while ${work}`);
	board.hang();
	await stage.pass(WATCHDOG_MS);
	// An overdue `onStop` has restarted it sooner.
	if (!board.isHanging) return;
	stage.record(`board ${id}: the watchdog restarts it`);
	board.chip.boot(RESET_TASK_WATCHDOG);
}

/** @returns the first run that fails the test */
export function tryHangs(trials: Trials, options: RunOptions, { stints }: Survey): Promise<Outcome | undefined> {
	// A hang at the start overlaps with the next holder's work, and one at the end makes the work last longest.
	const moments = stints.flatMap((stint) =>
		[...new Set(stint.hasEnded ? [stint.firstMs, stint.lastMs] : [stint.firstMs])].map((atMs) => ({ stint, atMs })),
	);
	trials.tried.hangs = moments.length;
	return firstFailure(moments, ({ atMs, stint }) =>
		tryRule(trials, options, { fault: "a hang", advice: ADVICE, play: (stage) => hang(stage, stint, atMs) }),
	);
}
