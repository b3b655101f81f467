/**
 * `npm run check -- pumps`: runs examples/pump on five simulated boards with a key, under random faults. There must never be two pumps,
 * and there must be one within the lease and three election timeouts after a majority can talk again. With `--sick` or
 * `--failing`, it runs those sites of aims.ts instead.
 */
import { npmCommand } from "../../host/terminal/npm-command.ts";
import type { Board } from "../../host/testing/board.ts";
import { Boards } from "../../host/testing/boards.ts";
import { RuleBroken, tryQuietly } from "../../host/testing/faults/try-faults.ts";
import { checkOut } from "../release/builds.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { AIMS } from "./aims.ts";
import { format } from "./run.ts";
import { seedsFrom, sweep } from "./sweep.ts";

const PIN = 4;
/** The manual's bound: a lease of four seconds, and three election timeouts. */
const GOAL_MS = 11_200;
const PLAIN = new URL("./plain-pump.program.js", import.meta.url);
const HOUR_MS = 3_600_000;
const PUMPS = Object.freeze({
	program: new URL("../../examples/pump/main.js", import.meta.url),
	boards: 5,
	rule: (boards: Boards) => boards.high(PIN).length <= 1,
});

/** Lets boards 2 and 4 run the last release. */
function mix(board: Board): void {
	if (board.id % 2 === 0) board.sources = checkOut(LAST_RELEASE.commit);
	format(board, LAST_RELEASE.level);
}

async function timeHour(): Promise<void> {
	const startMs = performance.now();
	const boards = await Boards.start(PUMPS);
	await boards.advance(HOUR_MS);
	const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
	console.log(`a simulated hour of five boards with a key took ${seconds} s; ${boards.high(PIN).length} pump runs`);
}

async function sweepExample(first: number, seeds: number, isLoud: boolean): Promise<void> {
	const goal = (boards: Boards) => boards.high(PIN).length === 1;
	// The lease is a second longer with `onStop`, and in the last release.
	const goalMs = mixed || plain ? GOAL_MS + 1000 : GOAL_MS;
	// Native code must stop a holder that hangs for longer than its lease. The last release does that only for outputs.
	const pauseMs = mixed && plain ? 900 : goalMs;
	const site = { ...PUMPS, ...(plain && { program: PLAIN }), ...(mixed && { wire: mix }), goal, goalMs, pauseMs };
	let failures = 0;
	for (let seed = first; seed < first + seeds;) {
		try {
			const options = { ...site, seed, seeds: first + seeds - seed, thorough: false };
			await tryQuietly({ ...options, ...(isLoud ? { log: console.log } : {}) });
			break;
		} catch (error) {
			if (!(error instanceof RuleBroken)) throw error;
			console.log(error.message);
			failures++;
			seed = error.seed + 1;
		}
	}
	console.log(`${failures} of ${seeds} seeds have failed`);
	process.exitCode = failures === 0 ? 0 : 1;
}

async function sweepSites(aim: "sick" | "failing", first: number, seeds: number, isLoud: boolean): Promise<void> {
	const planOf = (seed: number) => ({ ...AIMS[aim](seed), ...(mixed && { old: [1 + (seed % 3)] }) });
	const { failures, most, sum } = await sweep(planOf, seedsFrom(first, seeds), { isLoud });
	if (aim === "sick")
		console.log(
			`the longest time without a pump was ${most("longestGapMs")} ms, and the slowest of ${sum("writes")} writes took ${most("slowestWriteMs")} ms`,
		);
	console.log(`${failures} of ${seeds} seeds have failed`);
}

const { failing, hour, log, mixed, plain, seed, seeds, sick } = npmCommand(
	"check -- pumps",
	"Runs the pump on five simulated boards under random faults.",
)
	.option("--seeds <count>", "how many seeds", Number, 2000)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--log", "print the faults and the boards' lines")
	.option("--sick", "make a minority slow, lossy, one-way, rebooting or crashing, while the others write")
	.option("--failing", "let the programs of three boards throw and block while they hold a job and a share")
	.option("--plain", "switch a plain pin in onStart and onStop")
	.option("--mixed", "let some boards run the last release")
	.option("--hour", "only measure how long a simulated hour without faults takes")
	.parse()
	.opts<{
		failing?: boolean;
		hour?: boolean;
		log?: boolean;
		mixed?: true;
		plain?: true;
		seed: number;
		seeds: number;
		sick?: boolean;
	}>();
if (hour) await timeHour();
else if (failing || sick) await sweepSites(failing ? "failing" : "sick", seed, seeds, log === true);
else await sweepExample(seed, seeds, log === true);
