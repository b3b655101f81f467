/** For each program of this folder: the test that its author would write. */
import type { Board, Boards, FaultOptions } from "../../../host/exports/testing.ts";

type Test = Omit<FaultOptions, "program">;

const OUTPUT = 4;
const BUTTON = 0;
const CLOSER = 5;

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

/** @returns a rule for the time for which the output was off, each time that it comes on again */
function rests(isAllowed: (restMs: number) => boolean): Test {
	return {
		key: false,
		rule(boards) {
			const { notes, nowMs } = boards;
			const [isOn, { isOn: wasOn, onMs }] = [running(boards) > 0, notes];
			Object.assign(notes, { isOn, onMs: isOn ? nowMs : onMs });
			return !isOn || wasOn || onMs === undefined || isAllowed(nowMs - onMs);
		},
	};
}

/** Most of these have no cluster key, because their runs are long and simulate faster without one. */
const SITE: Readonly<Record<string, Test>> = {
	"restarts a compressor without its rest after an outage": rests((restMs) => restMs > 115_000),
	"skips the purge of a burner that the store calls lit": rests((restMs) => restMs < 10_000 || restMs > 115_000),
	"leaves the closing of a valve to the next holder": {
		key: false,
		// Water spills while the valve is open and no board controls it. A board without power cannot be blamed.
		model(boards, stepMs) {
			const { all, notes } = boards;
			if (running(boards) > 0) notes["spillMs"] = 0;
			else if (boards.high(CLOSER).length > 0) notes["spillMs"] = undefined;
			else if (notes["spillMs"] !== undefined && all.every(({ isOn }) => isOn)) notes["spillMs"] += stepMs;
		},
		rule: ({ notes }) => (notes["spillMs"] ?? 0) < 7000,
	},
	"heats on every board that has lost the others": { key: false, rule: (boards) => running(boards) <= 2 },
	"starts all motors at once after a power cut": {
		rule({ all, notes, nowMs }) {
			for (const board of all) notes[board.id] = board.pin(OUTPUT) ? (notes[board.id] ?? nowMs) : undefined;
			return all.filter(({ id }) => notes[id] > nowMs - 500).length <= 1;
		},
	},
};

export const SITE_NAMES = Object.keys(SITE);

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
	...SITE,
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
	const program = new URL(`./${name in SITE ? "site-" : name in SLOW ? "slow-" : ""}programs.js`, import.meta.url);
	return { ...TESTS[name], program, thorough: false, modules: { choice } };
}
