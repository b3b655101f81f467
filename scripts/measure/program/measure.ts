/**
 * Measures what a program's calls cost on RV32IMC, in the default image with profile A and a key. The board is the only
 * voter, so a write includes the leader's work, but no replication.
 */
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { type BuildResult, buildBoard } from "../../../host/build/emulated/build.ts";
import { KEYED_MEMORY } from "../../../host/build/toolchain/memory.ts";
import { RISCV } from "../../../host/build/toolchain/processors.ts";
import { ROOT } from "../../../host/paths.ts";
import { NO_UPDATES, runOnBoard, standIns } from "../esp32/budget.ts";
import { imageOf, namesOf, PUMPS, poolsOf } from "../esp32/pump.ts";
import type { Row } from "./meter.ts";
import type { Suite } from "./program.firmware.ts";

export const SUITES: readonly Suite[] = [
	...(["calls", "store", "keys", "machine", "recipes", "queue", "outputs", "page", "alerts", "events"] as const),
	...(["chargers", "door", "greenhouse", "pump", "sump", "well", "old-well"] as const),
];

/** The pool of a C6, and room for the scenario and for the reports that it makes in place of other boards. */
const SLOTS = 6400 + 1024;
const COLLECTION = join(ROOT, "platform/qemu/bare/collection");
const MODULES: readonly (readonly [RegExp, string])[] = [
	[/^balsa\/alerts$/, "firmware/application/alerts.js"],
	[/^balsa\/page$/, "firmware/application/page-module.js"],
	[/^balsa\/recipes$/, "firmware/application/recipes.js"],
	[/^timer$/, "scripts/measure/program/timer.ts"],
	[/^embedded:io\/|\/natives$/, "scripts/measure/program/devices.ts"],
];

const RESOLVING: Plugin = {
	name: "program",
	setup({ onResolve }) {
		onResolve({ filter: /^entities$/ }, ({ resolveDir }) => ({ path: join(resolveDir, "entities.json") }));
		for (const [filter, path] of MODULES)
			onResolve({ filter }, ({ importer }) => (importer.endsWith(path) ? undefined : { path: join(ROOT, path) }));
	},
};

/** One image has all suites. */
export function buildProgram(): Promise<BuildResult> {
	return buildBoard({
		entry: join(import.meta.dirname, "program.firmware.ts"),
		name: "program",
		memory: { ...KEYED_MEMORY, ...poolsOf("A", "esp32/esp32c6"), slots: SLOTS, names: 256, isLarge: true },
		processor: RISCV,
		// As on a chip, the program stays with the interpreter.
		chooses: (title) => /^(core|application|firmware|platform)\/|\/devices\.ts /.test(title),
		modules: [
			{ name: "collection", javascript: `${COLLECTION}.js`, sources: [`${COLLECTION}.c`], replaces: [COLLECTION] },
		],
		plugins: [RESOLVING, standIns(), namesOf("firmware/application/profile-a", PUMPS[0]), NO_UPDATES],
	});
}

function flashOf(suite: Suite): Uint8Array {
	const members = suite === "alerts" || suite === "events" ? 5 : 1;
	return Buffer.concat([imageOf("A", members), Buffer.from(suite.padEnd(4096))]);
}

function rowsOf(output: string): Row[] {
	if (!output.includes("the suite is done") || output.includes("has thrown"))
		throw new Error(`the program did not get through:\n${output}`);
	return (output.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
}

export async function measureSuite({ path }: BuildResult, suite: Suite): Promise<Row[]> {
	return rowsOf(await runOnBoard(path, flashOf(suite), RISCV, true));
}
