/** Measures the XS memory of the ESP32's whole firmware: on the emulated board, in the pools that its manifest gives. */
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import type { BoardProfile } from "../../../host/build/board-options.ts";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../../host/build/emulated/emulator.ts";
import { KEYED_MEMORY } from "../../../host/build/toolchain/memory.ts";
import type { Processor } from "../../../host/build/toolchain/processors.ts";
import { writeFlash } from "../../../host/emulator/flash-file.ts";
import { ROOT } from "../../../host/paths.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";

const TIMEOUT_MS = 300_000;
/** By profile: its manifest, the program, and what the console must show. */
const BUILDS = Object.freeze({
	M: {
		manifest: "manifest.json",
		name: "budget",
		shown: /running: 1\.1.*key 1, check.*running: 1\.2.*leads term.*and leads"/s,
	},
	F: {
		manifest: "firmware/manifests/manifest-profile-f.json",
		name: "budget-lsm",
		shown: /running: 1\.1.*key 1, check.*longest lines"/s,
	},
});

function standInFor(module: string, natives: string): string {
	if (module !== "natives")
		return `import { SDK } from "../../../firmware/emulated/chip/stand-ins.ts"; export default SDK["${module}"];`;
	const names =
		readFileSync(join(ROOT, "platform/moddable/natives.js"), "utf8").match(/(?<=^export function )\w+/gm) ?? [];
	return `import { native } from "${natives}"; ${names.map((name) => `export const ${name} = native("${name}");`).join("")}`;
}

/** @param natives the module whose function `native` gives the natives of an ESP32 */
export const standIns = (natives = "../../../firmware/emulated/chip/stand-ins"): Plugin => ({
	name: "stand-ins",
	setup(builder) {
		const namespace = "stand-in";
		builder.onResolve({ filter: /\/natives$/ }, () => ({ namespace, path: "natives" }));
		builder.onResolve({ filter: /^(embedded:|mc\/|pins\/|timer$)/ }, ({ path }) => ({ namespace, path }));
		builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
			contents: standInFor(path, natives),
			resolveDir: import.meta.dirname,
		}));
	},
});

/** A bare processor has no slots for the images of an update. */
export const NO_UPDATES: Plugin = {
	name: "no-updates",
	setup({ onLoad, onResolve }) {
		onResolve({ filter: /platform\/native\/(firmware\.ts|update)$/ }, () => ({
			namespace: "no-updates",
			path: "update",
		}));
		onLoad({ filter: /./, namespace: "no-updates" }, () => ({
			contents: "export const NATIVE_FIRMWARE = Object.freeze({ state: () => 0 }); export function limitTrial() {}",
		}));
	},
};

/**
 * @param isInterpreted true for the image of a plain `mcconfig`
 * @returns a line of JSON for each stage, and one for the pools
 * @throws Error if the firmware runs out of memory
 */
export async function measureEsp32(profile: BoardProfile, isInterpreted = false): Promise<string[]> {
	const { manifest, name, shown } = BUILDS[profile];
	const { chunk, heap, stack } = JSON.parse(readFileSync(join(ROOT, manifest), "utf8")).creation;
	const pools = { slots: heap.initial, chunkBytes: chunk.initial };
	const { path } = await buildBoard({
		entry: join(import.meta.dirname, `${name}.firmware.ts`),
		name: `esp32-${name}`,
		memory: { ...KEYED_MEMORY, ...pools, stackSlots: stack },
		plugins: [standIns()],
		isInterpreted,
	});
	const output = await runOnBoard(path, new Uint8Array(profileNamed(profile).partitionBytes));
	if (!shown.test(output)) throw new Error(`the firmware did not get through:\n${output}`);
	return [...(output.match(/^\{.*/gm) ?? []), JSON.stringify({ stage: "the pools", ...pools })];
}

/** Runs a firmware to its end. @returns what it has printed */
export async function runOnBoard(
	elf: string,
	partition: Uint8Array,
	processor?: Processor,
	deterministic = false,
): Promise<string> {
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-budget-"));
	const flash = join(folder.path, "flash");
	writeFlash(flash, partition);
	const board = new EmulatedBoard({ elf, flash, processor, deterministic, exitOnReset: true });
	await board.wait(TIMEOUT_MS);
	return board.output;
}
