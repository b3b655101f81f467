/**
 * Watches a run without faults, to learn when the outputs are on and what the inputs do. Runs are deterministic, so
 * further runs can then strike at an exact moment, such as the end of a dose that comes only once.
 */
import { Board } from "../../board.ts";
import type { Outcome } from "../run.ts";
import type { Stage } from "../stage.ts";
import { runTrial } from "./rule-trial.ts";
import { cycleMsOf, quiet, type Trials } from "./trial.ts";

/** Boards that take turns have each had one by then. */
const SURVEY_MS_MIN = 300_000;
/** A board that has begun some work has told the others by then. */
const BEGUN_MS = 1000;

/** A time in which one board does one piece of work. */
export interface Stint {
	readonly id: number;
	/** For the timeline, such as "pin 4 is 1". */
	readonly work: string;
	readonly isHolder: boolean;
	readonly firstMs: number;
	lastMs: number;
	hasEnded: boolean;
}

/** The first time at which a member's output is on. */
export interface Start {
	readonly id: number;
	readonly pin: number;
	readonly atMs: number;
}

/** An analog input, with the boards that have read it, and their readings as shares of its range. */
export interface Analog {
	readonly pin: number;
	readonly ids: Set<number>;
	readonly least: number;
	readonly most: number;
}

export interface Survey {
	/** The run itself, in which the rule is judged. */
	readonly outcome: Outcome;
	readonly starts: readonly Start[];
	readonly analogs: readonly Analog[];
	/** The digital inputs that the test has changed. */
	readonly digitals: ReadonlySet<number>;
	/** For each piece of work, its longest stint. A holder's comes first, and then one whose end is known. */
	readonly stints: readonly Stint[];
	/** When the most work has first gone on for `BEGUN_MS`, or else its last moment. */
	readonly busiestMs: number;
}

/** A pin that is high from its first write on may be on as well. A job counts only in a program without outputs. */
function workOf({ boards, states }: Stage, board: Board): string[] {
	const pins = [...boards.usage.outputs.keys()];
	if (pins.length === 0) return [...board.jobs.keys()].slice(0, 1).map(() => "it holds a job");
	const active = states.activePins(board);
	return pins.filter((pin) => active.includes(pin) || board.pin(pin)).map((pin) => `pin ${pin} is ${board.pin(pin)}`);
}

function byRank(one: Stint, other: Stint): number {
	const lengthOf = ({ firstMs, lastMs }: Stint) => lastMs - firstMs;
	return +one.isHolder - +other.isHolder || +one.hasEnded - +other.hasEnded || lengthOf(one) - lengthOf(other);
}

function watchInputs(board: Board, analogs: Map<number, Analog>, digitals: Set<number>): void {
	const wiring = Board.wiringOf(board);
	const [measure, setPin] = [wiring.measure.bind(wiring), wiring.setPin.bind(wiring)];
	wiring.measure = (pin, fullScaleVolts) => {
		const share = measure(pin, fullScaleVolts);
		const { ids = new Set<number>(), least = 1, most = 0 } = analogs.get(pin) ?? {};
		analogs.set(pin, { pin, ids: ids.add(board.id), least: Math.min(least, share), most: Math.max(most, share) });
		return share;
	};
	wiring.setPin = (pin, level) => {
		if (wiring.level(pin, Boolean(level)) !== Number(Boolean(level))) digitals.add(pin);
		setPin(pin, level);
	};
}

function noteStarts({ boards, states }: Stage, starts: Start[]): void {
	for (const board of boards.all)
		for (const pin of states.activePins(board))
			if (!starts.some((one) => one.id === board.id && one.pin === pin))
				starts.push({ id: board.id, pin, atMs: boards.nowMs });
}

export async function survey(trials: Trials, { options, stage: first }: Outcome): Promise<Survey> {
	const all: Stint[] = [];
	const awaited = new Set(
		[...first.boards.usage.outputs].flatMap(([pin, one]) => (one.hasChanged ? `pin ${pin} is 1` : [])),
	);
	const busiest = { count: 0, atMs: 0, untilMs: 0 };
	const [starts, analogs, digitals] = [[] as Start[], new Map<number, Analog>(), new Set<number>()];
	let current: Stint[] = [];
	function look(stage: Stage): boolean {
		const { nowMs } = stage.boards;
		const before = current;
		current = stage.boards.all.flatMap((board) =>
			workOf(stage, board).map((work) => {
				const known = before.find((one) => one.id === board.id && one.work === work);
				if (known) return Object.assign(known, { lastMs: nowMs });
				all.push({ id: board.id, work, isHolder: board.jobs.size > 0, firstMs: nowMs, lastMs: nowMs, hasEnded: false });
				return all[all.length - 1];
			}),
		);
		for (const stint of before.filter((one) => !current.includes(one))) {
			stint.hasEnded = true;
			awaited.delete(stint.work);
		}
		const count = stage.boards.all.flatMap((board) => stage.states.activePins(board)).length;
		if (count > busiest.count) Object.assign(busiest, { count, untilMs: nowMs + BEGUN_MS });
		if (count < busiest.count) busiest.untilMs = 0;
		if (nowMs <= busiest.untilMs) busiest.atMs = nowMs;
		noteStarts(stage, starts);
		return awaited.size === 0 && nowMs > SURVEY_MS_MIN;
	}
	function play(stage: Stage): Promise<void> {
		for (const board of stage.boards.network.boards) watchInputs(board, analogs, digitals);
		return stage.pass(Math.max(cycleMsOf(first), SURVEY_MS_MIN), () => look(stage));
	}
	const outcome = await runTrial(trials, quiet(options), { play });
	const stints = [...new Map(all.sort(byRank).map((one) => [one.work, one])).values()];
	return { outcome, stints, busiestMs: busiest.atMs, starts, analogs: [...analogs.values()], digitals };
}
