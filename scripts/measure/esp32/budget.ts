/** Measures the XS memory of the ESP32's whole firmware: on the emulated board, in the pools that manifest.json gives. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { buildBoard } from "../../build/firmware/build";
import { EmulatedBoard } from "../../build/firmware/emulator";
import { KEYED_MEMORY } from "../../build/firmware/memory";
import { ROOT } from "../../build/firmware/paths";

const TIMEOUT_MS = 300_000;
const { creation } = JSON.parse(readFileSync(join(ROOT, "manifest.json"), "utf8"));
const POOLS = { slots: creation.heap.initial, chunkBytes: creation.chunk.initial };

function standInFor(module: string): string {
	if (module !== "natives") return `import { SDK } from "./stand-ins"; export default SDK["${module}"];`;
	const names =
		readFileSync(join(ROOT, "platform/moddable/natives.js"), "utf8").match(/(?<=^export function )\w+/gm) ?? [];
	return `import { native } from "./stand-ins"; ${names.map((name) => `export const ${name} = native("${name}");`).join("")}`;
}

const STAND_INS: Plugin = {
	name: "stand-ins",
	setup(builder) {
		const namespace = "stand-in";
		builder.onResolve({ filter: /\/natives$/ }, () => ({ namespace, path: "natives" }));
		builder.onResolve({ filter: /^(embedded:|mc\/|pins\/|timer$)/ }, ({ path }) => ({ namespace, path }));
		builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
			contents: standInFor(path),
			resolveDir: import.meta.dirname,
		}));
	},
};

/** @returns a line of JSON for each stage, and one for the pools @throws Error if the firmware runs out of memory */
export async function measureEsp32(): Promise<string[]> {
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, "budget.firmware.ts"),
		name: "esp32-budget",
		memory: { ...KEYED_MEMORY, ...POOLS, stackSlots: creation.stack, isEsp32: true },
		plugins: [STAND_INS],
	});
	const board = new EmulatedBoard({ elf: path, exitOnReset: true });
	await board.wait(TIMEOUT_MS);
	if (!/running: 1\.1.*key 1, check.*running: 1\.2.*leads term.*and leads"/s.test(board.output))
		throw new Error(`the firmware did not get through:\n${board.output}`);
	return [...(board.output.match(/^\{.*/gm) ?? []), JSON.stringify({ stage: "the pools", ...POOLS })];
}
