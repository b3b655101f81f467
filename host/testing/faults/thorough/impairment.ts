/**
 * A run in which the hardware of some boards is faulty for a long time. The best that a program can do about it is to
 * leave the work to the others. So a broken rule counts only if the rule holds while those boards do nothing at all.
 */
import type { Board } from "../../board";
import type { Boards } from "../../boards";
import { kindOfFailure, type Outcome, type RunOptions } from "../run";
import type { Stage } from "../stage";
import { endure, LONG_MS_MIN } from "./endure";
import { runTrial, verdictOn } from "./rule-trial";
import { quiet, reasonOf, type Trials, unjudged } from "./trial";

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

function overlaid<Target extends object>(target: Target, fields: Partial<Target>): Target {
	return new Proxy(target, {
		get(_, name) {
			const value = Reflect.get(Object.hasOwn(fields, name) ? fields : target, name);
			return typeof value === "function" ? value.bind(target) : value;
		},
	});
}

/** @returns options whose rule and model take these boards for healthy, and so do not excuse their death */
function disguising(options: RunOptions, ids: readonly number[]): RunOptions {
	const { model, rule } = options;
	const healthy = (board: Board) => (ids.includes(board.id) ? overlaid(board, { isOn: true, isCutOff: false }) : board);
	let view: Boards | undefined;
	const viewOf = (boards: Boards) =>
		(view ??= overlaid(boards, { all: boards.all.map(healthy), clients: boards.clients.map(healthy) }));
	return {
		...options,
		...(model && { model: (boards: Boards, stepMs: number) => model(viewOf(boards), stepMs) }),
		...(rule && { rule: Object.assign((boards: Boards) => rule(viewOf(boards)), { toString: () => String(rule) }) }),
	};
}

/** Which boards a fault has hit, and when. */
interface Hit {
	ids: readonly number[];
	atMs: number;
}

/** Repeats a failed run with those boards dead in place of faulty. @returns true if it fails in the same way */
async function needsBoards(
	trials: Trials,
	passed: Outcome,
	failed: Outcome,
	{ begin }: Impairment,
	{ atMs, ids }: Hit,
) {
	async function play(stage: Stage): Promise<void> {
		await stage.pass(atMs - stage.boards.nowMs);
		const boards = stage.boards.network.boards.filter(({ id }) => ids.includes(id));
		begin(stage, boards);
		for (const board of boards) board.cutPower();
		await stage.pass(failed.stage.boards.nowMs - atMs);
		await endure(stage, passed.stage);
	}
	const without = await runTrial(trials, disguising(quiet(passed.options), ids), { isLong: true, play });
	return kindOfFailure(without) === kindOfFailure(failed);
}

/** @returns the run that fails the test, if one does */
export async function tryImpairment(trials: Trials, passed: Outcome, impairment: Impairment) {
	const { aim, begin, fault, judgesRule, kind, remedy } = impairment;
	const options = judgesRule ? passed.options : unjudged(passed.options);
	const hit: Hit = { ids: [], atMs: 0 };
	async function play(stage: Stage): Promise<void> {
		const boards = await aim(stage);
		Object.assign(hit, { ids: boards.map(({ id }) => id), atMs: stage.boards.nowMs });
		for (const board of boards) impair(board, kind);
		const isOver = begin(stage, boards);
		await (judgesRule ? endure(stage, passed.stage, isOver) : stage.pass(LONG_MS_MIN, isOver));
	}
	const excuse = `. If the program cannot help it, let the rule excuse a board whose impairment is "${kind}"`;
	const trial = { fault, advice: remedy + (judgesRule ? excuse : ""), isLong: true, play };
	const outcome = await runTrial(trials, options, trial);
	const failed = await verdictOn(trials, options, trial, outcome);
	const mayBeExcused = failed?.stage === outcome.stage && judgesRule && hit.ids.length > 0;
	if (!mayBeExcused || !(await needsBoards(trials, passed, outcome, impairment, hit))) return failed;
	// It is no news that a machine needs at least one of its boards.
	if (hit.ids.length < passed.stage.boards.all.length)
		trials.note(
			`the rule is not judged under ${fault} of board ${hit.ids}, because it needs that board: ${reasonOf(outcome)}`,
		);
	return undefined;
}
