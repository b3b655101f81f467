/**
 * Watches a run without faults, to learn when the outputs are on. Runs are deterministic, so further runs can then strike
 * at an exact moment, such as the end of a dose that comes only once.
 */
import type { Board } from "../../board";
import { type Outcome, run } from "../run";
import type { Stage } from "../stage";
import { CYCLE_MS_MIN, cycleMsOf, quiet, type Trials, unjudged } from "./trial";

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

export interface Survey {
	/** For each piece of work, its longest stint. A holder's comes first, and then one whose end is known. */
	readonly stints: readonly Stint[];
	/** The first time at which the most work goes on. */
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

export async function survey({ programs }: Trials, { options, stage: first }: Outcome): Promise<Survey> {
	const all: Stint[] = [];
	const awaited = new Set(
		[...first.boards.usage.outputs].flatMap(([pin, one]) => (one.hasChanged ? `pin ${pin} is 1` : [])),
	);
	const busiest = { count: 0, atMs: 0 };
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
		if (count > busiest.count) Object.assign(busiest, { count, atMs: nowMs });
		return awaited.size === 0 && nowMs > CYCLE_MS_MIN;
	}
	const play = (stage: Stage) => stage.pass(cycleMsOf(first), () => look(stage));
	await run(quiet(unjudged(options)), programs, () => [], { play });
	return { stints: [...new Map(all.sort(byRank).map((one) => [one.work, one])).values()], busiestMs: busiest.atMs };
}
