/** Runs the code of a flashed image on the emulated board, and counts what the model of the chips needs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, buildBoard } from "../../../host/build/emulated/build";
import { boardParameters } from "../../../host/build/emulated/emulator";
import { inFolder } from "../../../host/build/toolchain/bytecode";
import { HOST_COMPILER } from "../../../host/build/toolchain/engine";
import { EXTERNAL_MEMORY } from "../../../host/build/toolchain/memory";
import { ROOT } from "../../../host/paths";
import { must } from "../../../host/system/process";
import { type Cache, CHIP_MODELS, LINE_BYTES, millisecondsOf } from "./model";

/** What she flashes: the image of `npm run build:esp32` and `balsa esp32 build`, or that of a plain `mcconfig`. */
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
	/** Of those instructions. A chip needs a call of its library for each, which the model leaves out. */
	readonly doubles: number;
	readonly cache_misses: Readonly<Record<string, number>>;
	readonly modelled_milliseconds: Readonly<Record<string, number>>;
}

export interface Measured {
	/** The line of the benchmark for single entries without a key. */
	readonly entry: { readonly instructions_per_entry: number };
	readonly loads: readonly Modelled[];
	/** Of a put on the first chip, with the dearest symbol first. */
	readonly profile: readonly { symbol: string; instructions: number; misses: number }[];
}

interface Named {
	readonly address: number;
	readonly name: string;
}

async function buildPlugin(folder: string): Promise<string> {
	const major = Number(/\d+/.exec(await must("qemu-system-arm", ["--version"]))?.[0]);
	const linking = process.platform === "darwin" ? ["-undefined", "dynamic_lookup"] : [];
	const flags = ["-O2", "-Wall", "-Werror", "-shared", "-fPIC", `-DPLUGIN_VERSION=${major < 9 ? 1 : 2}`, ...linking];
	await must(HOST_COMPILER, [...flags, join(ROOT, "scripts/measure/chip/caches.c"), "-o", join(folder, "caches.so")]);
	return "./caches.so";
}

/** @returns them from the highest address down */
async function symbolsOf(elf: string): Promise<Named[]> {
	const lines = (await must("arm-none-eabi-nm", ["-n", "-r", elf])).matchAll(/^(\w+) \w (\S+)$/gm);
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

function profileOf(counted: string, symbols: readonly Named[], puts: number): Measured["profile"] {
	const profile = new Map<string, [number, number]>();
	for (const [, address, instructions, misses] of counted.matchAll(/^line (\d+) (\d+) (\d+)$/gm)) {
		const name = symbols.find((symbol) => symbol.address < Number(address) + LINE_BYTES / 2)?.name ?? "";
		const [before, missed] = profile.get(name) ?? [0, 0];
		profile.set(name, [before + Number(instructions), missed + Number(misses)]);
	}
	const time = ([instructions, misses]: number[]) => millisecondsOf(CHIP_MODELS[0], instructions, misses);
	const each = (sum: number) => Math.round(sum / puts);
	return [...profile]
		.sort(([, one], [, other]) => time(other) - time(one))
		.map(([symbol, [instructions, misses]]) => ({ symbol, instructions: each(instructions), misses: each(misses) }));
}

export async function measureImage(image: Partial<BuildOptions>): Promise<Measured> {
	return inFolder(async (folder) => {
		const { path: elf } = await buildBoard({ entry: LOADS, name: "chip", folder, memory: EXTERNAL_MEMORY, ...image });
		const symbols = await symbolsOf(elf);
		const shape = ({ kibibytes, ways }: Cache) => `${(1024 * kibibytes) / LINE_BYTES / ways}:${ways}`;
		const plugin = [
			...[await buildPlugin(folder), "out=counted.txt"],
			`mark=${symbols.find(({ name }) => name === "board_stopWatchdog")?.address}`,
			...CHIP_MODELS.flatMap(({ code, data }) => [`code=${shape(code)}`, ...(data ? [`data=${shape(data)}`] : [])]),
		];
		const words = [...boardParameters({ elf, deterministic: true, exitOnReset: true }), "-plugin", plugin.join()];
		const printed = await must("qemu-system-arm", words, { cwd: folder, timeoutMs: TIMEOUT_MS });
		const counted = readFileSync(join(folder, "counted.txt"), "utf8");
		const rows = counted.split("\n").map((line) => line.split(" ").map(Number));
		const told = [...(printed.match(/^\{.*/gm) ?? [])].reverse().map((line) => JSON.parse(line));
		const entry = told.pop();
		const loads = told.map(({ count, load, marks }) => {
			const between = rows[marks - 1].map((sum, column) => (sum - rows[marks - 2][column]) / count);
			return modelled(load, between);
		});
		if (loads[0]?.load !== "put") throw new Error(`the board did not get through:\n${printed}`);
		return { entry, loads, profile: profileOf(counted, symbols, told[0].count) };
	});
}
