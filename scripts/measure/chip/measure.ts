/** Runs the code of a flashed image on RV32IMC, and counts what the model of the chips needs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { boardParameters } from "../../../host/build/emulated/emulator.ts";
import { inFolder } from "../../../host/build/toolchain/bytecode.ts";
import { HOST_COMPILER } from "../../../host/build/toolchain/engine.ts";
import { EXTERNAL_MEMORY } from "../../../host/build/toolchain/memory.ts";
import { RISCV } from "../../../host/build/toolchain/processors.ts";
import { ROOT } from "../../../host/paths.ts";
import { must } from "../../../host/system/process.ts";
import { type Cache, CHIP_MODELS, LINE_BYTES, millisecondsOf } from "./model.ts";

/** What a user flashes: the image of `npm run build:esp32` and `balsa esp32 build`, or that of a plain `mcconfig`. */
export const IMAGES = Object.freeze({
	default: { isInterpreted: false },
	mcconfig: { isInterpreted: true },
} as const);

const LOADS = "scripts/measure/chip/loads.firmware.ts";
const TIMEOUT_MS = 900_000;

/** For one operation, over all five nodes. */
interface Modelled {
	readonly load: string;
	readonly instructions: number;
	readonly cache_misses: Readonly<Record<string, number>>;
	readonly modelled_milliseconds: Readonly<Record<string, number>>;
}

export interface Measured {
	/** The line of the benchmark for single entries without a key. */
	readonly entry: { readonly instructions_per_entry: number };
	readonly loads: readonly Modelled[];
}

async function buildPlugin(folder: string): Promise<string> {
	const major = Number(/\d+/.exec(await must(RISCV.emulator, ["--version"]))?.[0]);
	const linking = process.platform === "darwin" ? ["-undefined", "dynamic_lookup"] : [];
	const flags = ["-O2", "-Wall", "-Werror", "-shared", "-fPIC", `-DPLUGIN_VERSION=${major < 9 ? 1 : 2}`, ...linking];
	await must(HOST_COMPILER, [...flags, join(ROOT, "scripts/measure/chip/caches.c"), "-o", join(folder, "caches.so")]);
	return "./caches.so";
}

function modelled(load: string, [instructions, ...misses]: readonly number[]): Modelled {
	const byChip = (figure: (i: number) => number) =>
		Object.fromEntries(CHIP_MODELS.map(({ name }, i) => [name, figure(i)]));
	return {
		load,
		instructions: Math.round(instructions),
		cache_misses: byChip((i) => Math.round(misses[i])),
		modelled_milliseconds: byChip((i) => Math.round(10 * millisecondsOf(CHIP_MODELS[i], instructions, misses[i])) / 10),
	};
}

async function pluginWords(elf: string): Promise<string[]> {
	const symbols = await must(`${RISCV.tools}nm`, [elf]);
	const addressOf = (name: string) => Number.parseInt(`${symbols.match(`(\\w+) \\w ${name}\n`)?.[1]}`, 16);
	const shape = ({ kibibytes, ways }: Cache) => `${(1024 * kibibytes) / LINE_BYTES / ways}:${ways}`;
	return [
		...["out=counted.txt", `mark=${addressOf("board_stopWatchdog")}`],
		`rom=${addressOf("memoryStart")}:${addressOf("romEnd")}`,
		...CHIP_MODELS.flatMap(({ code, data }) => [`code=${shape(code)}`, ...(data ? [`data=${shape(data)}`] : [])]),
	];
}

export function measureDefaultImage(): Promise<Measured> {
	return inFolder(async (folder) => {
		const machine = { processor: RISCV, memory: EXTERNAL_MEMORY };
		const { path: elf } = await buildBoard({ entry: LOADS, name: "chip", folder, ...machine, ...IMAGES.default });
		const plugin = [await buildPlugin(folder), ...(await pluginWords(elf))].join();
		const words = [...boardParameters({ elf, processor: RISCV, deterministic: true }), "-plugin", plugin];
		const printed = await must(RISCV.emulator, words, { cwd: folder, timeoutMs: TIMEOUT_MS });
		const [entry, ...told] = (printed.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
		if (told.at(-1)?.load !== "put") throw new Error(`the processor did not get through:\n${printed}`);
		// A line for each mark, with the costs since the mark before.
		const lines = readFileSync(join(folder, "counted.txt"), "utf8").split("\n");
		const costsOf = (mark: number, count: number) => lines[mark - 1].split(" ").map((sum) => Number(sum) / count);
		return { entry, loads: told.map(({ count, load, marks }) => modelled(load, costsOf(marks, count))) };
	});
}
