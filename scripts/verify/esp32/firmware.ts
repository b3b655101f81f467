/** The ESP32's firmware on Node.js: all of its TypeScript, over natives and modules of the SDK that the caller gives. */
import { basename } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import type { BoardProfile } from "../../build/board-firmware";
import { ROOT } from "../../build/firmware/paths";

const ENTRIES = Object.freeze({ M: "firmware/main.ts", F: "firmware/main-lsm.ts" });
const loaders = new Map<BoardProfile, ReturnType<typeof compileFunction>>();

function compile(profile: BoardProfile) {
	const [bundle] = buildSync({
		entryPoints: [ENTRIES[profile]],
		absWorkingDir: ROOT,
		bundle: true,
		write: false,
		format: "cjs",
		packages: "external",
		external: ["*/natives", "./crypto", "*/update"],
	}).outputFiles;
	return compileFunction(bundle.text, ["module", "require", "globalThis"], { filename: "esp32-firmware.js" });
}

/** @param modules by the last part of their names */
export function startFirmware(profile: BoardProfile, modules: Readonly<Record<string, unknown>>): void {
	const load = loaders.get(profile) ?? compile(profile);
	loaders.set(profile, load);
	const module = { exports: { default: () => {} } };
	load(module, (name: string) => modules[basename(name)], {});
	module.exports.default();
}
