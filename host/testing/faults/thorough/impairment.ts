/**
 * A run in which the hardware of some boards is faulty for a long time. The best that a program can do about it is to
 * leave the work to the others. So a broken rule counts only if the rule holds while those boards do nothing at all.
 */
import type { Board } from "../../board.ts";
import { kindOfFailure, type Outcome } from "../run.ts";
import type { Stage } from "../stage.ts";
import { endure, LONG_MS_MIN } from "./endure.ts";
import { runTrial, tryRule } from "./rule-trial.ts";
import { quiet, reasonOf, type Trials, unjudged } from "./trial.ts";

export interface Impairment {
	readonly kind: NonNullable<Board["impairment"]>;
	/** For messages, such as "a brown-out at pin 4". */
	readonly fault: string;
	/** What a program can do about the fault. */
	readonly remedy: string;
	/** False if no program can keep a rule under this fault. Only a crash counts then. */
	readonly judgesRule: boolean;
	/** Lets time pass until the fault is due. @returns the boards that it hits */
	aim(stage: Stage): Promise<readonly Board[]>;
	/** Starts the fault, and records it. @returns a function that is called every 100 ms, and can end the fault */
	begin(stage: Stage, boards: readonly Board[]): (() => boolean) | undefined;
}

export function impair(board: Board, impairment: Board["impairment"]): void {
	Object.assign(board, { impairment });
}

/** @returns among these boards, the one whose fault matters most: a job's holder, or else one with an output that is on */
export function busiestOf({ boards, states }: Stage, ids: readonly number[]): Board {
	const rank = (board: Board) => 2 * Number(board.jobs.size > 0) + Number(states.isWorking(board));
	const chosen = boards.network.boards.filter(({ id }) => ids.includes(id));
	return chosen.reduce((best, board) => (rank(board) > rank(best) ? board : best));
}

function impairedIn({ stage }: Outcome): number[] {
	return stage.boards.network.boards.flatMap(({ id, impairment }) => (impairment ? id : []));
}

/**
 * Repeats a failed run with a single fault: from a time on, its impaired boards stay members but do no work.
 * @returns true if it fails in the same way
 */
async function needsBoards(trials: Trials, passed: Outcome, failed: Outcome, atMs: number): Promise<boolean> {
	async function play(stage: Stage): Promise<void> {
		await stage.pass(atMs - stage.boards.nowMs);
		for (const board of stage.boards.network.boards.filter(({ id }) => impairedIn(failed).includes(id))) {
			board.dropProgram();
			board.powerOn();
		}
		await stage.pass(failed.stage.boards.nowMs - stage.boards.nowMs);
		await endure(stage, passed.stage);
	}
	return kindOfFailure(await runTrial(trials, quiet(passed.options), { isLong: true, play })) === kindOfFailure(failed);
}

/** @returns the run that fails the test, if one does */
export async function tryImpairment(trials: Trials, passed: Outcome, impairment: Impairment) {
	const { aim, begin, fault, judgesRule, kind, remedy } = impairment;
	const options = judgesRule ? passed.options : unjudged(passed.options);
	let atMs = 0;
	async function play(stage: Stage): Promise<void> {
		const boards = await aim(stage);
		atMs = stage.boards.nowMs;
		for (const board of boards) impair(board, kind);
		const isOver = begin(stage, boards);
		await (judgesRule ? endure(stage, passed.stage, isOver) : stage.pass(LONG_MS_MIN, isOver));
	}
	const excuse = `. If the program cannot help it, let the rule excuse a board whose impairment is "${kind}"`;
	const advice = remedy + (judgesRule ? excuse : "");
	const failed = await tryRule(trials, options, { fault, advice, isLong: true, play });
	const ids = failed ? impairedIn(failed) : [];
	if (!failed || !judgesRule || ids.length === 0) return failed;
	if (!(await needsBoards(trials, passed, failed, atMs))) return failed;
	// It is no news that a machine needs at least one of its boards.
	if (ids.length < passed.stage.boards.all.length)
		trials.note(
			`the rule is not judged under ${fault} of board ${ids}, because it needs that board: ${reasonOf(failed)}`,
		);
	return undefined;
}
