/** For each program of programs.js and slow-programs.js: the test that its author would write. */
import type { Board, Boards, FaultOptions } from "../../../host/exports/testing";

type Test = Omit<FaultOptions, "program">;

const OUTPUT = 4;
const BUTTON = 0;

const running = (boards: Boards) => boards.high(OUTPUT).length;
const rule = (boards: Boards) => running(boards) <= 1;
const JOB: Test = { rule, goal: (boards) => running(boards) === 1 };

/** Presses the buttons of some boards at once. */
function workload(boards: Boards, random: (bound: number) => number): void {
	for (const board of boards.all) if (random(3) === 0) for (const level of [0, 1]) board.setPin(BUTTON, level);
}

function stored(boards: Boards, key: string): string | undefined {
	return boards.all[0].cluster.get(key);
}

/** The count is at least the additions that were reported, and at most those that were begun. */
const COUNTER: Test = {
	workload,
	atEnd(boards) {
		const { begun = 0, done = 0 } = boards.notes;
		const count = Number(stored(boards, "count") ?? 0);
		return count >= done && count <= begun;
	},
};

const SLOW: Readonly<Record<string, Test>> = {
	"leaves a burner on that lights after two minutes": { rule },
	"does not cancel a start that is delayed by half an hour": { rule },
	"counts a minimum pause of ten minutes, and then never stops": { rule },
	"compares ticks, which wrap after 25 days": JOB,
	"subtracts unsigned ticks, which wrap after 50 days": JOB,
	"sets a timer for a month": JOB,
	"goes by a clock that it never sets": JOB,
	"takes tomorrow for the day of the month plus one": JOB,
	"has a buffer for a day of readings": JOB,
	"keeps every reading": JOB,
	"starts another repeating timer at each check": JOB,
	"writes a value that has not changed": JOB,
	"stores each total under a new key": JOB,
};

export const TESTS: Readonly<Record<string, Test>> = {
	"ignores onStop": JOB,
	"keeps its flag in onStop": JOB,
	"leaves its timer running in onStop": JOB,
	"awaits a write before it switches off": JOB,
	"blocks in onStop": JOB,
	"blocks a callback past the lease": { rule, workload },
	"switches on after an await, although it has stopped meanwhile": { rule },
	"takes a stale get for a lock": JOB,
	"takes an ephemeral key for a lock": { rule },
	"reads and then writes without a transaction": COUNTER,
	"counts twice after OUTCOME_UNKNOWN": COUNTER,
	"reports a write that it has not awaited": COUNTER,
	"puts its default over the setting at each boot": {
		workload: (boards, random) => boards.notes["done"] ?? workload(boards, random),
		atEnd: (boards) => !boards.notes["done"] || stored(boards, "mode") === "chosen",
	},
	"gives up after a failed write": {
		atEnd: (boards) => boards.all.every(({ id }) => boards.notes[id] > boards.nowMs - 12_000),
	},
	"misspells a name in onStop": JOB,
	...SLOW,
};

/** @returns the options of `tryFaults` for one program, with or without its mistake */
export function optionsOf(name: string, hasBug: boolean): FaultOptions {
	const choice = (board: Board, boards: Boards) => ({
		name,
		hasBug,
		note: (what: string) => (boards.notes[what] = (boards.notes[what] ?? 0) + 1),
		seconds: () => Date.UTC(2026, 0, 1) / 1000 + boards.nowMs / 1000,
		beat: () => (boards.notes[board.id] = boards.nowMs),
	});
	const program = new URL(name in SLOW ? "./slow-programs.js" : "./programs.js", import.meta.url);
	return { ...TESTS[name], program, strict: true, modules: { choice } };
}
