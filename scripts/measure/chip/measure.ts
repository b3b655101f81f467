/** Runs the code of a flashed image on RV32IMC, and counts what the model of the chips needs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, type BuildResult, buildBoard } from "../../../host/build/emulated/build.ts";
import { boardParameters } from "../../../host/build/emulated/emulator.ts";
import type { Natives } from "../../../host/build/natives/natives.ts";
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
	/** Those of the instructions that are in the compiler's library, which computes with doubles. */
	readonly doubles: number;
	readonly cache_misses: Readonly<Record<string, number>>;
	readonly modelled_milliseconds: Readonly<Record<string, number>>;
}

/** What a part of the code costs an operation. The misses are those of the first chip. */
export interface Share {
	readonly symbol: string;
	instructions: number;
	misses: number;
}

/** Each list has all the costs, with the largest first. */
export interface Profile {
	readonly load: string;
	/** By function or table of C. */
	readonly symbols: readonly Share[];
	/** By function of the compact code, with the C that it calls. */
	readonly functions: readonly Share[];
}

export interface Measured {
	/** The line of the benchmark for single entries without a key. */
	readonly entry: { readonly instructions_per_entry: number };
	/** A put comes first. */
	readonly loads: readonly Modelled[];
	readonly profiles: readonly Profile[];
}

interface Named {
	readonly address: number;
	readonly name: string;
}

async function buildPlugin(folder: string): Promise<string> {
	const major = Number(/\d+/.exec(await must(RISCV.emulator, ["--version"]))?.[0]);
	const linking = process.platform === "darwin" ? ["-undefined", "dynamic_lookup"] : [];
	const flags = ["-O2", "-Wall", "-Werror", "-shared", "-fPIC", `-DPLUGIN_VERSION=${major < 9 ? 1 : 2}`, ...linking];
	await must(HOST_COMPILER, [...flags, join(ROOT, "scripts/measure/chip/caches.c"), "-o", join(folder, "caches.so")]);
	return "./caches.so";
}

/** @returns them from the highest address down */
async function symbolsOf(elf: string): Promise<Named[]> {
	const lines = (await must(`${RISCV.tools}nm`, ["-n", "-r", elf])).matchAll(/^(\w+) \w (\S+)$/gm);
	return Array.from(lines, ([, address, name]) => ({ address: Number.parseInt(address, 16), name }));
}

function modelled(load: string, [instructions, doubles, ...misses]: readonly number[]): Modelled {
	const byChip = (figure: (i: number) => number) =>
		Object.fromEntries(CHIP_MODELS.map(({ name }, i) => [name, figure(i)]));
	return {
		load,
		instructions: Math.round(instructions),
		doubles: Math.round(doubles),
		cache_misses: byChip((i) => Math.round(misses[i])),
		modelled_milliseconds: byChip((i) => Math.round(10 * millisecondsOf(CHIP_MODELS[i], instructions, misses[i])) / 10),
	};
}

/** @returns them from the highest offset down */
const functionsOf = (natives: Natives | undefined): Named[] =>
	natives?.translated.map((name, row) => ({ name, address: natives.offsets[row] })).reverse() ?? [];

/** @param names from the highest address down */
function nameAt(names: readonly Named[], address: number): string {
	let low = 0;
	for (let high = names.length; low < high;) {
		const middle = (low + high) >> 1;
		if (names[middle].address <= address) high = middle;
		else low = middle + 1;
	}
	return names[low]?.name ?? "";
}

/** @param lines of the plugin: address, instructions and misses @param count of operations */
function sharesOf(lines: Iterable<readonly string[]>, names: readonly Named[], count: number): Share[] {
	const shares = new Map<string, Share>();
	for (const [, address, instructions, misses] of lines) {
		const symbol = nameAt(names, Number(address));
		const share = shares.get(symbol) ?? { symbol, instructions: 0, misses: 0 };
		share.instructions += Number(instructions);
		share.misses += Number(misses);
		shares.set(symbol, share);
	}
	const each = (sum: number) => Math.round(sum / count);
	return [...shares.values()]
		.sort((one, other) => other.instructions - one.instructions)
		.map(({ instructions, misses, symbol }) => ({ symbol, instructions: each(instructions), misses: each(misses) }));
}

function pluginWords(symbols: readonly Named[]): string[] {
	const at = (wanted: string) => symbols.findIndex(({ name }) => name === wanted);
	const addressOf = (name: string) => symbols[at(name)].address;
	const shape = ({ kibibytes, ways }: Cache) => `${(1024 * kibibytes) / LINE_BYTES / ways}:${ways}`;
	const compact = at("compactCode");
	return [
		...["out=counted.txt", `mark=${addressOf("board_stopWatchdog")}`],
		`rom=${addressOf("memoryStart")}:${addressOf("romEnd")}`,
		compact < 0 ? "compact=0:0" : `compact=${symbols[compact].address}:${symbols[compact - 1].address}`,
		...CHIP_MODELS.flatMap(({ code, data }) => [`code=${shape(code)}`, ...(data ? [`data=${shape(data)}`] : [])]),
	];
}

/** Runs an image under the plugin. Its marks count from 1, and each has the costs since the mark before. */
export async function runProfiled({ natives, path: elf }: BuildResult, folder: string, flash?: string) {
	const [symbols, functions] = [await symbolsOf(elf), functionsOf(natives)];
	const plugin = [await buildPlugin(folder), ...pluginWords(symbols)].join();
	const words = [...boardParameters({ elf, flash, processor: RISCV, deterministic: true }), "-plugin", plugin];
	const printed = await must(RISCV.emulator, words, { cwd: folder, timeoutMs: TIMEOUT_MS });
	// The tallies of each mark, and then its sums.
	const parts = readFileSync(join(folder, "counted.txt"), "utf8").split(/^mark (.*)$/m);
	return {
		printed,
		sumsOf: (mark: number, count: number) => parts[2 * mark - 1].split(" ").map((sum) => Number(sum) / count),
		profileOf(load: string, marks: readonly number[], count: number): Profile {
			const tallies = marks.map((mark) => parts[2 * mark - 2]).join("");
			return {
				load,
				symbols: sharesOf(tallies.matchAll(/^at (\d+) (\d+) (\d+)$/gm), symbols, count),
				functions: sharesOf(tallies.matchAll(/^for (\d+) (\d+) (\d+)$/gm), functions, count),
			};
		},
	};
}

export function measureImage(image: Partial<BuildOptions>): Promise<Measured> {
	return inFolder(async (folder) => {
		const machine = { processor: RISCV, memory: EXTERNAL_MEMORY };
		const built = await buildBoard({ entry: LOADS, name: "chip", folder, ...machine, ...image });
		const { printed, profileOf, sumsOf } = await runProfiled(built, folder);
		const [entry, ...told] = (printed.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
		told.reverse().sort((one, other) => Number(other.load === "put") - Number(one.load === "put"));
		if (told[0]?.load !== "put") throw new Error(`the processor did not get through:\n${printed}`);
		const loads = told.map(({ count, load, marks }) => modelled(load, sumsOf(marks, count)));
		return { entry, loads, profiles: told.map(({ count, load, marks }) => profileOf(load, [marks], count)) };
	});
}
