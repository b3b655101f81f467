/** Keeps each member dead until the goal is due, so that a test fails if only one board can do some of the work. */
import type { Board } from "../../board.ts";
import { powerCut, strike } from "../kinds.ts";
import { type Outcome, run } from "../run.ts";
import { RECOVERY_MS, type Stage } from "../stage.ts";
import { PATIENCE } from "../tour.ts";
import { judged, quiet, type Trials } from "./trial.ts";

/** A program may give each of its jobs a new name. */
const DEATHS_PER_BOARD = 4;

function workOf({ states }: Stage, board: Board): string[] {
	return [...board.jobs.keys(), ...states.activePins(board)].map((work) => `${board.id} ${work}`);
}

/** @param patienceMs how long it waits for a board with a job or an output with which that board has not died yet */
async function killEach(stage: Stage, patienceMs: number, onDeath: () => void): Promise<void> {
	const { all } = stage.boards;
	const [spared, tried] = [new Set(all), new Set<string>()];
	const worker = () => all.find((board) => workOf(stage, board).some((work) => !tried.has(work)));
	async function kill(board: Board): Promise<void> {
		onDeath();
		spared.delete(board);
		for (const work of workOf(stage, board)) tried.add(work);
		await strike(stage, board, powerCut(board), stage.goalMs + RECOVERY_MS);
		await stage.recover();
	}
	await stage.recover();
	for (let deaths = 0; deaths < DEATHS_PER_BOARD * all.length; deaths++) {
		await stage.pass(patienceMs, () => worker() !== undefined);
		const board = worker();
		if (board === undefined) break;
		await kill(board);
	}
	// Work such as writing a key needs neither a job nor an output.
	for (const board of spared) await kill(board);
}

/** @returns the run if it fails the test */
export async function tryDeaths(trials: Trials, { options, stage: first }: Outcome): Promise<Outcome | undefined> {
	// A smaller cluster needs all its members.
	if (first.boards.all.length < 3) return undefined;
	const { programs, tried } = trials;
	const patienceMs = PATIENCE * first.states.latestMs;
	const outcome = await run(options, programs, () => [], {
		play: (stage) => killEach(stage, patienceMs, () => tried.deaths++),
	});
	const play = (stage: Stage) => stage.pass(outcome.stage.boards.nowMs);
	const control = () => run(quiet(options), programs, () => [], { play });
	return judged(trials, outcome, { fault: "a board that stays dead", control });
}
