/** The engines that can run a simulation: this process, and XS on this machine or on an emulated processor. */
import { once } from "node:events";
import { mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import type { BuildOptions } from "../../../host/build/emulated/build.ts";
import { type EngineMemory, WIDE_MEMORY } from "../../../host/build/toolchain/memory.ts";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { run } from "../../../host/system/process.ts";
import { buildFor, commandFor, isProgramLine, type XsTarget } from "../../harness/xs-target.ts";
import { METER, type Meter, perform, type Request } from "./program.ts";

/** Called for each run as it ends, with its line, and its cost if that is known. */
export type Told = (line: string, meter: Meter | null) => void;

export interface Engine {
	readonly name: string;
	/**
	 * @returns all lines
	 * @throws EngineEnded if the engine ends before it has answered
	 */
	ask(request: Request, told?: Told): Promise<string[]>;
}

/** Thrown when an engine stopped in the middle, because it ran out of memory or something was thrown. */
export class EngineEnded extends Error {
	override readonly name = "EngineEnded";
}

/**
 * Pools of several sizes, so that garbage is collected at different moments. `scarce` is only a little more than a run
 * needs, so it collects again and again. With `ample`, most runs end before the first collection. The check at the end
 * needs the whole history, so `scarce` grows with the number of calls.
 */
export const MEMORY_NAMES = Object.freeze(["scarce", "ample"] as const);
export type MemoryName = (typeof MEMORY_NAMES)[number];
const AMPLE = memory(4_000_000, 256_000_000);
const SCARCE = Object.freeze([
	{ callsMax: 300, memory: memory(80_000, 5_000_000) },
	{ callsMax: 2_000, memory: memory(180_000, 6_000_000) },
	{ callsMax: Infinity, memory: memory(1_200_000, 20_000_000) },
]);
/** A board has 16 MiB in addition to its RAM; more does not fit there. */
export const BOARD_CALLS_MAX = 2_000;

function memory(slots: number, chunkBytes: number): EngineMemory {
	return { ...WIDE_MEMORY, slots, chunkBytes, isExternal: true };
}

/** @returns the pools for a run with this many calls */
export function memoryOf(name: MemoryName, calls: number): EngineMemory {
	return SCARCE.find(({ callsMax }) => name === "scarce" && calls <= callsMax)?.memory ?? AMPLE;
}

const TIMEOUT_MS = 3_600_000;

export const nodeEngine: Engine = {
	name: "node",
	async ask(request, told = () => {}) {
		const lines: string[] = [];
		perform(request, (line) => {
			lines.push(line);
			if (request.kind === "runs") told(line, null);
		});
		return lines;
	},
};

let programs = 0;
/** Builds run one after the other, because they share the folder of objects. */
let building: Promise<unknown> = Promise.resolve();

export function xsEngine(
	target: XsTarget,
	memoryName: MemoryName,
	memory: EngineMemory,
	isInterpreted = false,
): Engine {
	return {
		name: `xs-${target} ${memoryName}${isInterpreted ? ", interpreter" : ""}`,
		async ask(request, told = () => {}) {
			mkdirSync(BUILD, { recursive: true });
			using folder = mkdtempDisposableSync(join(BUILD, "sim-xs-"));
			const built = building.then(() => build(target, { isInterpreted, memory }, request, folder.path));
			building = built.catch(() => {});
			const path = await built;
			return await answerOf(target, path, told);
		},
	};
}

/** Creates a program that answers this request, because XS has no command line. */
async function build(
	target: XsTarget,
	given: Partial<BuildOptions>,
	request: Request,
	folder: string,
): Promise<string> {
	const entry = join(folder, "entry.ts");
	const specifier = `./${relative(folder, join(ROOT, "scripts/verify/sim-xs/firmware"))}`;
	writeFileSync(
		entry,
		`import { answer } from ${JSON.stringify(specifier)};\nexport default () => answer(${JSON.stringify(request)});\n`,
	);
	const name = `sim-xs-${process.pid}-${programs++}`;
	const { path } = await buildFor(target, { ...given, entry, name, preload: false });
	return path;
}

async function answerOf(target: XsTarget, path: string, told: Told): Promise<string[]> {
	const lines: string[] = [];
	const take = (line: string) => {
		if (!isProgramLine(line)) return;
		if (line.startsWith(METER)) return told(lines[lines.length - 1], JSON.parse(line.slice(METER.length)) as Meter);
		lines.push(line);
	};
	const input = new PassThrough();
	const closed = once(createInterface({ input, crlfDelay: Infinity }).on("line", take), "close");
	try {
		const onOutput = (text: string) => input.write(text);
		const { code } = await run(...commandFor(target, path), { timeoutMs: TIMEOUT_MS, onOutput });
		input.end();
		await closed;
		if (code !== 0) throw new EngineEnded(`ended with ${code ?? "a signal"}: ${lines.slice(-20).join("\n")}`);
		return lines;
	} finally {
		rmSync(path, { force: true });
	}
}
