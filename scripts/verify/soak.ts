/**
 * `npm run check -- soak`: five boards serve clients for hours, while boards lose power, the network fails, clocks step and flash
 * is slow, torn or damaged. Then every acknowledged write must be there, and all states must be equal. The boards must
 * allocate nothing, as in the first minute.
 */
import { appendFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { InvalidArgumentError } from "commander";
import { PROFILE_M } from "../../core/limits.ts";
import { expect, pause } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Random } from "../../sim/random.ts";
import { expectNothingAllocated } from "../harness/allocation.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { FlashDamage } from "../harness/boards/flash-damage.ts";
import { plural, runProgram, type Say, seconds } from "../harness/boards/program.ts";
import { Watchers } from "../harness/boards/watchers.ts";
import { Writers } from "../harness/boards/writers.ts";
import { Chaos } from "./chaos.ts";
import { readVersion } from "./sim/evidence.ts";

interface Options {
	readonly hours: number;
	/** Decides which faults happen, and where; the boards' own timing varies. */
	readonly seed: number;
	/** Milliseconds that each writer waits after a write. */
	readonly pause: number;
	readonly evidence?: boolean;
}

const EVIDENCE = join(import.meta.dirname, "../../build/evidence/soak.jsonl");
const HOUR_MS = 3_600_000;
const WRITERS = 4;
const FAULT_MS_MIN = 1000;
const FAULT_MS_MAX = 8000;
const REPORT_EACH_MS = 60_000;
const SLOW_ERASE_MS = 400;
/** Entries for which the boards must allocate nothing, before and after all faults. */
const CALM_ENTRIES = 2 * PROFILE_M.snapshotEvery;
const SEED_MAX = 0xffffffff;

function hours(text: string): number {
	const value = /^\d+(\.\d+)?$/.test(text) ? Number(text) : 0;
	if (value === 0) throw new InvalidArgumentError("It must be a number of hours above 0.");
	return value;
}

/** Faults of one board, besides the power cuts and the bad network of `Chaos`: each begins, lasts, and ends. */
const FAULTS: {
	readonly [name: string]: (boards: Boards, id: number, wait: () => Promise<void>) => Promise<void>;
} = {
	"cut off": async ({ cluster }, id, wait) => {
		await cluster.request({ command: "net", action: "isolate", id });
		await wait();
		await cluster.request({ command: "net", action: "heal" });
	},
	"clock behind": async ({ cluster }, id, wait) => {
		await cluster.request({ command: "node", action: "freeze", id });
		await wait();
		await cluster.request({ command: "node", action: "resume", id });
	},
	"clock ahead": async ({ cluster }, id, wait) => {
		await cluster.request({ command: "node", action: "pause", id });
		await wait();
		await cluster.request({ command: "node", action: "resume", id });
	},
	"slow flash": async ({ cluster }, id, wait) => {
		await cluster.request({ command: "node", action: "erase-time", id, milliseconds: SLOW_ERASE_MS });
		await wait();
		await cluster.request({ command: "node", action: "erase-time", id, milliseconds: 0 });
	},
};

/** Lets faults happen until the time is over. @returns how often each did */
async function disturb(boards: Boards, writers: Writers, endMs: number, seed: number, lookAt: () => void) {
	const random = new Random(seed);
	const chaos = new Chaos(boards, seed);
	const tearing = new Chaos(boards, seed, true);
	const flashes = new FlashDamage(boards, writers, random);
	const names = [...Object.keys(FAULTS), "torn program", "damaged flash"];
	const faults: { [name: string]: number } = {};
	const wait = () => pause(random.between(FAULT_MS_MIN, FAULT_MS_MAX));
	while (performance.now() < endMs) {
		const name = random.chance(500) ? "power cut" : names[random.below(names.length)];
		faults[name] = (faults[name] ?? 0) + 1;
		if (name === "power cut") await chaos.round(true);
		else {
			await chaos.end();
			if (name === "torn program") await tearing.round(false).then(() => tearing.end());
			else if (name === "damaged flash") await flashes.round(faults[name]);
			else await FAULTS[name](boards, MEMBERS[random.below(MEMBERS.length)], wait);
		}
		lookAt();
	}
	await chaos.end();
	return faults;
}

/** @returns bytes of each board's heap that are in use, garbage included @throws Unmet if a board allocates while it works */
async function calmHeaps(boards: Boards): Promise<number[]> {
	return (await expectNothingAllocated(boards, CALM_ENTRIES)).boards.map(({ heapUsedBytes }) => heapUsedBytes);
}

/** @throws Unmet if a write is lost or was applied twice, states differ, a watch missed an event, or a board allocates */
export async function soak(boards: Boards, { hours, pause: pauseMs, seed }: Options, say: Say) {
	const startMs = performance.now();
	const firstHeapBytes = await calmHeaps(boards);
	const writers = await Writers.open(boards, "soak", WRITERS);
	const watchers = await Promise.all(MEMBERS.map((id) => Watchers.open(boards, id, ["soak0/0"])));
	writers.start(pauseMs);
	let toldMs = startMs;
	const faults = await disturb(boards, writers, startMs + hours * HOUR_MS, seed, () => {
		writers.check();
		expect(boards.consoles.crashes.length === 0, "no board to crash", boards.consoles.crashes.join());
		if (performance.now() - toldMs < REPORT_EACH_MS) return;
		toldMs = performance.now();
		const minutes = Math.round((toldMs - startMs) / 60_000);
		say(
			`${plural(minutes, "minute")}: ${plural(writers.acknowledged, "write")}, ${plural(boards.consoles.elections, "election")}`,
		);
	});
	await writers.progress();
	await writers.stop();
	await writers.readBack();
	for (const watcher of watchers) await watcher.close();
	const { acknowledged, slowestMs } = writers;
	const [unknown, reads] = [writers.sum((writer) => writer.unknown), writers.sum((writer) => writer.reads)];
	await writers.close();
	const lastHeapBytes = await calmHeaps(boards);
	return {
		seed,
		pauseMs,
		faults,
		acknowledged,
		unknown,
		reads,
		events: watchers.reduce((sum, { events }) => sum + events, 0),
		elections: boards.consoles.elections,
		snapshotsInstalled: boards.consoles.snapshotsInstalled,
		slowestWriteMs: slowestMs,
		firstHeapBytes,
		lastHeapBytes,
		milliseconds: Math.round(performance.now() - startMs),
	};
}

if (import.meta.main) {
	const command = npmCommand(
		"check -- soak",
		"Runs five boards for hours under load and faults, and checks that nothing is lost.",
	)
		.requiredOption("--hours <h>", "how long, for example 2 or 0.1", hours)
		.option("--pause <ms>", "how long each of the four writers waits after a write", integer(0, 1000), 0)
		.option("--evidence", "append the report to build/evidence/soak.jsonl")
		.option("--seed <n>", "decides the faults", integer(0, SEED_MAX), Math.floor(Math.random() * SEED_MAX));
	await runProgram<Options>(command, async (options, say) => {
		say(`${options.hours} hours, seed ${options.seed}`);
		const version = options.evidence ? readVersion() : undefined;
		const report = await withBoards("soak", (boards) => soak(boards, options, say));
		const faults = Object.entries(report.faults).map(([name, count]) => `${count} × ${name}`);
		say(
			`No write was lost, and none happened twice: ${report.acknowledged} writes acknowledged, ${report.unknown} with an unknown outcome, ${report.reads} reads, ${report.events} events told.`,
		);
		say(
			`Faults: ${faults.join(", ")}. ${plural(report.elections, "election")}, ${report.snapshotsInstalled} snapshots installed, the slowest write ${seconds(report.slowestWriteMs)}.`,
		);
		say(`All states are equal. For ${CALM_ENTRIES} entries before and after, no board allocated anything.`);
		say(
			`Bytes of the heaps, garbage included: ${report.firstHeapBytes.join(" ")} before, ${report.lastHeapBytes.join(" ")} after.`,
		);
		if (version !== undefined) {
			mkdirSync(dirname(EVIDENCE), { recursive: true });
			appendFileSync(EVIDENCE, `${JSON.stringify({ ...version, ...report })}\n`);
		}
		return report;
	});
}
