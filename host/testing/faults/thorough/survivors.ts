/** Leaves each member as the last one alive. Each such outage has a run of its own, so that their harm does not add up. */
import { HOUR_MS } from "../duration";
import { strike } from "../kinds";
import type { Outcome } from "../run";
import { RECOVERY_MS, type Stage } from "../stage";
import type { Survey } from "./survey";
import { type Trials, tryRule } from "./trial";

/** The time that the runs together may spend on reaching the busiest moment. The others strike soon after the start. */
const APPROACHES_MS = 2 * HOUR_MS;

function adviceFor(id: number): string {
	return `board ${id} was the last one alive. A job runs without a majority only with allowManyHoldersAfterMs, and get gives nothing after a boot without one (docs/application.md#a-job-that-runs-without-a-majority). If the machine may stop then, let the rule excuse that time and the recovery:
  if (boards.all.every((board) => !board.isOn || board.id === ${id})) boards.notes.excusedMs = boards.nowMs + 30_000;
  if (boards.nowMs < boards.notes.excusedMs) return true;
To excuse each loss of the majority, ask whether every board isCutOff`;
}

async function leaveAlone(stage: Stage, id: number, boots: boolean, atMs: number): Promise<void> {
	const { all } = stage.boards;
	await stage.pass(Math.max(atMs - stage.boards.nowMs, RECOVERY_MS));
	for (const board of all) if (board.id !== id) board.cutPower();
	if (boots) all[id - 1].powerOn();
	const text = `${boots ? "it restarts, and " : ""}all other members are without power`;
	await strike(stage, all[id - 1], text, stage.goalMs + RECOVERY_MS);
}

/** @returns the first run that fails the test */
export async function trySurvivors(
	trials: Trials,
	{ options, stage: first }: Outcome,
	{ busiestMs }: Survey,
): Promise<Outcome | undefined> {
	const ids = first.boards.all.length > 1 ? first.boards.all.map(({ id }) => id) : [];
	const outages = [true, false].flatMap((boots) => ids.map((id) => ({ boots, id })));
	trials.tried.survivors = ids.length;
	for (const [done, { boots, id }] of outages.entries()) {
		const play = (stage: Stage) => leaveAlone(stage, id, boots, done * busiestMs < APPROACHES_MS ? busiestMs : 0);
		const failed = await tryRule(trials, options, "a lost majority", adviceFor(id), play);
		if (failed) return failed;
	}
	return undefined;
}
