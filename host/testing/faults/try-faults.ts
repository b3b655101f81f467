/** Runs an application under faults, once for each seed, and reports the faults that a failure needs. */
import { relative } from "node:path";
import { checkOptions, checkRange } from "../../../application/runtime/data.ts";
import { Random } from "../../../sim/random.ts";
import { quoted } from "../../terminal/help.ts";
import { BOARDS_OPTIONS, isExpected, type Programs, programsOf, STRICT_ADVICE } from "../boards.ts";
import { mayOnlyAssert } from "../conditions.ts";
import type { Costs } from "./calm.ts";
import { DAY_MS, duration } from "./duration.ts";
import { type FaultReport, reportText, Totals } from "./report.ts";
import {
	type Extras,
	failsWithoutFaults,
	isBroken,
	notesIfNeedless,
	type Outcome,
	planOf,
	type RunOptions,
	run,
	shrunk,
} from "./run.ts";
import { EXTRA_MS, messageOf } from "./stage.ts";
import { Thorough } from "./thorough/thorough.ts";

const SEEDS = 20;
/** Half a minute later, the day, the month and the year change. */
const YEARS_END = "2026-12-31T23:59:30Z";
/** The same time of day and day of the week, in the middle of a month. */
const DAYS_END = "2026-01-15T23:59:30Z";
/** The options of Node.js that decide which code a test runs. */
const CHOOSES_CODE = /^--(import|require|conditions|env-file(-if-exists)?|test-(name|skip)-pattern)=/;
const UNMEASURED: Costs = { store: { keys: 0, bytes: 0, keysPerHour: 0, bytesPerHour: 0 }, flashYears: Number.NaN };

/** The options of `tryFaults`, which include those of `Boards.start`. */
export interface FaultOptions extends RunOptions {
	/** The number of runs, with consecutive seeds from `seed` on. By default 20, or 1 if `seed` is given. */
	readonly seeds?: number;
}

/**
 * The error of `tryFaults`. Its message lists the faults that led to the failure, and the command that repeats the run.
 */
export class RuleBroken extends Error {
	override readonly name = "RuleBroken";
	/** The seed of the run that failed. */
	readonly seed: number;

	/** @internal */
	constructor(seed: number, story: readonly string[], cause: unknown) {
		const again = `Repeat it with the options seed: ${seed}, log: console.log, or with: BALSA_SEED=${seed} ${command()}`;
		super([`seed ${seed}: ${messageOf(cause)}`, ...story, again].join("\n"), { cause });
		this.seed = seed;
	}
}

/** @returns the command that has started this test */
function command(): string {
	if (process.env["npm_lifecycle_event"] === "test") return "npm test";
	const [file = "", ...words] = process.argv.slice(1);
	const typed = (word: string) => (/^[\w./=:-]+$/.test(word) ? word : quoted(word));
	// `node --test` gives a test's process all of its options, also those that nobody has typed.
	const options = process.execArgv.filter((word) => !process.env["NODE_TEST_CONTEXT"] || CHOOSES_CODE.test(word));
	return ["node", ...options, relative(".", file), ...words].map(typed).join(" ");
}

type Start = Pick<RunOptions, "date" | "ticks">;

/**
 * Some seeds begin shortly before a rollover that a board reaches only after weeks, unless the test has chosen its start.
 * @returns that start, and a similar one without the rollover
 */
function lateStarts({ date, seed = 1, ticks }: RunOptions): [Start, Start] | undefined {
	if (seed % 6 === 4 && date === undefined) return [{ date: YEARS_END }, { date: DAYS_END }];
	const wrap = [0, 0, 2 ** 31, 2 ** 32, 0, 2 ** 31][seed % 6];
	if (wrap === 0 || ticks !== undefined) return undefined;
	const late = wrap - new Random(seed).between(8000, 30_000);
	return [{ ticks: late }, { ticks: late - DAY_MS }];
}

/** Runs one seed. If it misses its goal only because its tour has made it longer, a run without that tour decides. */
async function runSeed(options: RunOptions, programs: Programs, extras: Extras): Promise<Outcome> {
	const toured = await run(options, programs, planOf(options, extras));
	if (!toured.failure || isBroken(toured) || !toured.stage.hasToured) return toured;
	if (!(await failsWithoutFaults(toured, programs))) return toured;
	const plain = await run({ ...options, log() {} }, programs, planOf(options, { ...extras, tours: undefined }));
	if (plain.failure) return plain;
	const [reason] = messageOf(toured.failure.error).split("\n");
	const note = `seed ${options.seed} fails if faults go on in its extra time, perhaps only because the test is not meant for that time: ${reason}`;
	// Later runs would end in the same way.
	if (extras.tours) extras.tours.leftMs = 0;
	return { ...plain, notes: [...plain.notes, note] };
}

/** Tries one seed, with its late start if it has one. */
async function trySeed(options: RunOptions, programs: Programs, extras: Extras): Promise<Outcome> {
	const from = (start: Partial<RunOptions> = {}) => runSeed({ ...options, ...start }, programs, extras);
	const [start, similar] = lateStarts(options) ?? [];
	const late = await from(start);
	if (!late.failure || start === undefined) return late;
	const plain = await from({ log() {} });
	if (plain.failure) return plain;
	if (start.date && isBroken(late)) return late;
	// A goal may count on the usual time of day, and a program on ticks that begin at 0, as they do on a chip.
	return (await from({ ...similar, log() {} })).failure ? plain : late;
}

function storyOf({ failure, notes, options, stage }: Outcome, given: RunOptions): string[] {
	const { date, ticks = 0 } = options;
	const origin = stage.boards.originOf(failure?.error);
	return [
		...(messageOf(failure?.error).includes(origin) ? [] : [origin.slice(1)]),
		...(date === given.date
			? []
			: [`  This run starts at ${date}. If the test needs another time, give the option date.`]),
		...(options.ticks === given.ticks
			? []
			: [`  Time.ticks wraps soon after each boot, as it does after ${duration(ticks)}. Use Time.delta.`]),
		...stage.timeline.lines,
		...notes.map((note) => `note: ${note}`),
	];
}

/** @returns the first seed and the number of seeds. The variable BALSA_SEED comes before the options */
function seedsOf({ seed, seeds }: FaultOptions): [number, number] {
	const chosen = process.env["BALSA_SEED"];
	if (!chosen) return [seed ?? 1, seeds ?? (seed === undefined ? SEEDS : 1)];
	checkRange(Number(chosen), "BALSA_SEED", 0, Number.MAX_SAFE_INTEGER);
	return [Number(chosen), 1];
}

/**
 * Tests a program under random faults, with one run for each seed. The faults isolate, slow down and restart the board
 * that holds a job, hit boards in the middle of a write, cut the power, split the network and change addresses. The
 * clocks of the boards drift. Runs go on until the program's slow timers have fired, and until each state of its outputs
 * has met the loss of its board, an outage of the router and a power cut of the whole site. The first run measures what
 * the program uses up, and the runs of the option `thorough` follow it. The environment variable `BALSA_SEED` selects a
 * single seed.
 * @returns what was exercised, and what the program costs. The same report is printed on standard error
 * @throws `RuleBroken` for the first seed in which `rule`, `goal` or `atEnd` does not hold, the program throws, or a
 * warning comes
 * @example
 * import { tryFaults } from "balsa/testing";
 *
 * const { flashYears } = await tryFaults({
 * 	program: new URL("./main.js", import.meta.url),
 * 	seeds: 1,
 * 	faults: 2,
 * 	thorough: false, // A quick test, with fewer faults.
 * 	rule: (boards) => boards.high(4).length <= 1, // Never two pumps.
 * 	goal: (boards) => boards.high(4).length === 1, // One pump, soon after each fault.
 * });
 * assert.ok(flashYears > 20);
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a test of node:test in TypeScript may return only a promise of void
export async function tryFaults(options: FaultOptions): Promise<FaultReport & void> {
	const report = await tryQuietly(options);
	console.error(reportText(report));
	return report as never;
}

function check(options: FaultOptions): void {
	checkOptions(options, {
		...BOARDS_OPTIONS,
		...{ seeds: "number", faults: "number", goalMs: "number", pauseMs: "number", extraMs: "number" },
		...{ goal: "function", workload: "function", atEnd: "function", thorough: "any" },
	});
	if (![undefined, false, true, "all"].includes(options.thorough))
		throw new TypeError('the option thorough must be of type boolean, or "all"');
	checkRange(options.faults ?? 0, "faults", 0, 1e6);
	for (const name of ["goalMs", "pauseMs", "extraMs"] as const) checkRange(options[name] ?? 0, name, 0, 1e9);
}

/** A run may call `atEnd` only once. So all runs share it, and `undefined` fails it once it has held in any of them. */
function completed(options: FaultOptions): FaultOptions {
	const { atEnd, strict = true } = options;
	return {
		...options,
		strict,
		...(atEnd && { atEnd: mayOnlyAssert("atEnd", atEnd) }),
	};
}

/**
 * `tryFaults` without the printed report.
 * @param shrinks false saves time if nobody reads the timeline of a failure
 */
export async function tryQuietly(given: FaultOptions, shrinks = true): Promise<FaultReport> {
	check(given);
	const options = completed(given);
	const isThorough = options.thorough !== false;
	const [first, seeds] = seedsOf(options);
	checkRange(seeds, "seeds", 1, 1e9);
	const programs = await programsOf(options, isThorough);
	const totals = new Totals();
	const warn = (seed: number, text: string) => {
		if (isExpected(text, options)) return;
		if (options.strict) throw new RuleBroken(seed, [STRICT_ADVICE], new Error(text));
		totals.warn(text);
	};
	const note = (text: string) => void (isExpected(text, options) || totals.note(text));
	const tried = { deaths: 0, writes: 0, settings: 0, devices: 0, hangs: 0, survivors: 0, brownOuts: 0, inputs: 0 };
	let seed = first;
	const thorough = isThorough ? new Thorough({ programs, tried, note, warn: (text) => warn(seed, text) }) : null;
	const halfMs = (options.extraMs ?? EXTRA_MS) / 2;
	const tours = { slowestMs: 0, leftMs: halfMs };
	let costs = UNMEASURED;
	// Later seeds only leave out steps at their end, so a failure also repeats when its seed runs alone.
	for (let spentMs = 0; seed < first + seeds; seed++) {
		const outcome = await trySeed({ ...options, seed }, programs, {
			followsTimers: spentMs < halfMs,
			tours,
			onCosts: seed === first && options.extraMs !== 0 ? (measured = costs) => (costs = measured) : undefined,
		});
		if (outcome.failure) {
			const smallest = shrinks ? await shrunk(outcome, programs) : outcome;
			const notes = [...smallest.notes, ...(await notesIfNeedless(outcome, programs))];
			throw new RuleBroken(seed, storyOf({ ...smallest, notes }, options), smallest.failure?.error);
		}
		const { boards, effortMs, states, touredMs } = outcome.stage;
		spentMs += effortMs - touredMs;
		tours.leftMs -= touredMs;
		tours.slowestMs = Math.max(tours.slowestMs, states.slowestMs);
		totals.add(boards, outcome.notes);
		for (const text of outcome.warnings) warn(seed, text);
		const failed = await thorough?.follow(outcome, seed === first);
		if (failed) throw new RuleBroken(seed, storyOf(failed, options), failed.failure?.error);
	}
	thorough?.conclude();
	for (const text of totals.conclusions()) warn(first, text);
	return { ...totals.report(costs), ...(thorough && { thorough: tried }) };
}
