/** Runs a project's image in XS, with the pools of its manifest, and says how much memory stays free. */
import { realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { CALM_MS } from "../../../firmware/board/crashes.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { writeFlash } from "../../emulator/flash-file.ts";
import { run } from "../../system/process.ts";
import { writeCompleted } from "../completion/completed.ts";
import { needsOf } from "../completion/needs.ts";
import { boardParameters } from "../emulated/emulator.ts";
import { chipOf } from "../moddable/chips.ts";
import { readManifest } from "../moddable/manifest.ts";
import { targetIn } from "../project.ts";
import { inFolder } from "../toolchain/bytecode.ts";
import type { Report } from "../toolchain/engine.ts";
import { BOARD_MEMORY, type Creation, checkMemory, SLOT_BYTES } from "../toolchain/memory.ts";
import { CORTEX_M } from "../toolchain/processors.ts";
import { adopted, journalOf } from "./adoption.ts";
import { buildChipImage } from "./image.ts";
import { judgeStack, STACK_REPORTS, type Stack } from "./stack.ts";

/** For simulated devices, and for the member that serves a client board. */
const ROOM = { slots: 4096, chunkBytes: 131_072 };
const PERIODS_PER_MINUTE = 4;
const PERIOD_MS = 60_000 / PERIODS_PER_MINUTE;
/** One slot of XS. A program without a leak varies by a few bytes too. */
const LEAK_BYTES_MIN = 16;
/** The emulator takes less than a second for a period. */
const SILENCE_MS = 120_000;
/** What the advice adds to each pool. */
const MORE_BYTES = 10_240;
const LINES_SHOWN = 40;
/** Lines and stack frames that a chip would not print. */
const OF_STAND_INS = /^(chip: |qemu-|the radio starts|\s*$| +at (runJobs|.*\b(emulated|hardware)\/))/;

interface MemoryOptions {
	/** Of simulated time. */
	readonly minutes: number;
	/** For a program that has only the library: how its journal is formatted. */
	readonly journal?: { readonly profile: string; readonly hasKey: boolean };
	readonly report?: Report;
}

export interface Memory extends Stack {
	/** Of simulated time. A client board's run ends when it sleeps. */
	readonly seconds: number;
	/** The least that was free in each of the two pools, and their sum. */
	readonly freeSlotBytes: number;
	readonly freeChunkBytes: number;
	readonly freeBytes: number;
	/** 0 unless the free memory was still shrinking at the end. */
	readonly shrinksBytesPerHour: number;
	/** The pins that the program has switched on. */
	readonly outputs: readonly number[];
}

/**
 * What a program holds only for a moment does not lower the most that is free in a quarter of the run. A leak lowers it from
 * each quarter to the next. The first quarter does not count, because the program is still starting.
 * @param all for each period, the most bytes that were free
 * @returns bytes an hour
 */
export function shrinkage(all: readonly number[], periodMs = PERIOD_MS): number {
	// The firmware frees a timer after CALM_MS, which would hide a small leak.
	const periods = all.length * periodMs >= 2 * CALM_MS ? all.slice(CALM_MS / periodMs) : all;
	const length = Math.floor(periods.length / 4);
	const [second, third, last] = [1, 2, 3].map((at) => Math.max(...periods.slice(at * length, (at + 1) * length)));
	if (!(second - third >= LEAK_BYTES_MIN && third - last >= LEAK_BYTES_MIN)) return 0;
	return Math.ceil(((second - last) * 3_600_000) / (2 * length * periodMs));
}

/** @returns the numbers of each line of this kind that firmware/emulated/chip has printed */
function rowsOf(output: string, kind: string): number[][] {
	return Array.from(output.matchAll(new RegExp(`^chip: ${kind} (.*)`, "gm")), ([, row]) => row.split(" ").map(Number));
}

function memoryOf(output: string, minutes: number): Omit<Memory, keyof Stack> {
	const rows = rowsOf(output, "period");
	const [freeSlotBytes, freeChunkBytes] = [1, 2].map((at) => Math.min(...rows.map((row) => row[at])));
	const hasSlept = rows.length < minutes * PERIODS_PER_MINUTE;
	return {
		seconds: Math.floor(rows[rows.length - 1][0] / 1000),
		freeBytes: freeSlotBytes + freeChunkBytes,
		freeSlotBytes,
		freeChunkBytes,
		shrinksBytesPerHour: hasSlept ? 0 : shrinkage(rows.map((row) => row[3])),
		outputs: rowsOf(output, "pin").flat(),
	};
}

function largerPools({ chunk, heap }: Creation): string {
	const [slots, bytes] = [heap.initial + MORE_BYTES / SLOT_BYTES, chunk.initial + MORE_BYTES];
	return `"creation": { "heap": { "initial": ${slots} }, "chunk": { "initial": ${bytes} } }`;
}

function failureOf(output: string, isTimedOut: boolean, creation: Creation): Refusal {
	const seconds = ((rowsOf(output, "period").length + 1) * PERIOD_MS) / 1000;
	const fromError = output.slice(Math.max(0, output.search(/^(engine:|uncaught|nobody has caught)/m)));
	const lines = fromError.split(/\r?\n/).filter((line) => !OF_STAND_INS.test(line));
	const last = lines.slice(-LINES_SHOWN).join("\n  ");
	if (/^engine: not enough memory/m.test(output))
		return new Refusal(
			"OUT_OF_MEMORY",
			`the program does not fit its chip, whose memory ran out within ${seconds} s. Keep less data and fewer waiting calls. A C6 or S3 also has room for larger pools: for profile A, add ${largerPools(creation)} to manifest.json. The board printed:\n  ${last}`,
		);
	const what = isTimedOut ? "hung" : "failed";
	return new Refusal("CRASHED", `the program ${what} within ${seconds} s. Correct it. The board printed:\n  ${last}`);
}

/** Runs the image, and reports each tenth of its minutes. */
async function outputOf(elf: string, flash: string, { minutes, report }: MemoryOptions) {
	const step = Math.ceil(minutes / 10);
	// The result of `run` has only the end of a long output.
	let output = "";
	let [partLine, periods] = ["", 0];
	const onOutput = (text: string) => {
		const lines = (partLine + text).split("\n");
		output += text;
		partLine = lines.pop() ?? "";
		for (const line of lines)
			if (line.startsWith("chip: period") && ++periods % (step * PERIODS_PER_MINUTE) === 0)
				report?.(`simulated ${periods / PERIODS_PER_MINUTE} of ${minutes} minutes`);
	};
	const options = { timeoutMs: SILENCE_MS, isForSilence: true, onOutput };
	const { isTimedOut } = await run(CORTEX_M.emulator, boardParameters({ elf, flash, exitOnReset: true }), options);
	return { output, isTimedOut };
}

/** A build refuses such pools too. @throws Refusal BAD_MANIFEST */
function checkPools({ chunk, heap }: Creation, chip: string): void {
	try {
		checkMemory({
			...BOARD_MEMORY,
			slots: heap.initial,
			chunkBytes: chunk.initial,
			isLarge: !!chipOf(chip).hasMoreRam,
		});
	} catch (error) {
		throw new Refusal(
			"BAD_MANIFEST",
			`an ${chip} has too little RAM, because ${(error as Error).message}. Choose profile A with its own pools, or a C6`,
		);
	}
}

/**
 * @param path of the project's manifest
 * @returns the figures, and all that the board has printed
 * @throws Refusal OUT_OF_MEMORY, STACK_OVERFLOW, CRASHED, and those of a wrong manifest or program
 */
export function measureMemory(path: string, options: MemoryOptions): Promise<Memory & { output: string }> {
	const { journal, minutes, report = () => {} } = options;
	return inFolder(async (folder) => {
		const target = targetIn(dirname(path));
		// The SDK's modules have stand-ins here.
		const needs = { ...needsOf(path, target?.target), ofSdk: [] };
		const completed = writeCompleted(join(folder, "completed"), needs, target?.chip);
		const { creation, modules } = readManifest(completed, target?.target);
		const kind = /profile-(\w+)\.js$/.exec(modules.get("balsa") ?? "")?.[1];
		const isClient = kind === "client";
		const profile = journal?.profile ?? (isClient ? "A" : kind?.toUpperCase());
		if (profile === undefined)
			throw new Refusal(
				"BAD_MANIFEST",
				`${path} lacks the module balsa: include "./node_modules/balsa/manifest-application.json"`,
			);
		if (target !== undefined) checkPools(creation, target.chip);
		const plan = { minutes, periods: minutes * PERIODS_PER_MINUTE, room: ROOM, ...adopted(isClient) };
		const elf = await buildChipImage({ ...needs, manifest: completed }, target, plan, realpathSync(folder), report);
		const flash = join(folder, "flash");
		writeFlash(flash, journalOf(profile, journal?.hasKey ?? true));
		const { isTimedOut, output } = await outputOf(elf, flash, options);
		if (!/^chip: end/m.test(output)) throw failureOf(output.replace(STACK_REPORTS, ""), isTimedOut, creation);
		return { ...memoryOf(output, minutes), ...judgeStack(output, creation, target?.chip), output };
	});
}
