/** The ESP32's firmware on Node.js: all of its TypeScript, over natives and modules of the SDK that the caller gives. */
import { basename } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import { FOR_NODE, withConstants } from "../../build/for-node.mjs";
import { ROOT } from "../../paths.ts";

/** By the last part of their names. */
export type Modules = Readonly<Record<string, unknown>>;
/**
 * Evaluates a bundle.
 * @param globals the bundle's `globalThis`
 * @returns the bundle's exports
 */
type Load = (modules: Modules, globals: object) => Record<string, unknown>;

const ENTRIES = Object.freeze({ M: "firmware/main.ts", F: "firmware/main-lsm.ts" });
export type FirmwareName = keyof typeof ENTRIES;
const loaders = new Map<FirmwareName, Load>();

/**
 * Bundles the firmware.
 * @param entry a path from the root of the sources
 * @param others paths of files whose named exports are added
 */
export function compileFirmware(entry: string, others: readonly string[] = [], root = ROOT): Load {
	const exports = [entry, ...others].map((path) => `export * from "./${path}";`);
	const [bundle] = buildSync({
		...FOR_NODE,
		stdin: { contents: `export { default } from "./${entry}"; ${exports.join("")}`, resolveDir: root },
		absWorkingDir: root,
		nodePaths: [root],
		write: false,
		format: "cjs",
		external: ["*/natives", "./crypto", "*/update", "embedded:*", "mc/config", "pins/digital", "timer"],
	}).outputFiles;
	const load = compileFunction(withConstants(bundle.text), ["module", "require", "globalThis"], {
		filename: "esp32-firmware.js",
	});
	return (modules, globals) => {
		const module = { exports: {} };
		load(module, (name: string) => modules[basename(name)], globals);
		return module.exports;
	};
}

export function startFirmware(name: FirmwareName, modules: Modules): void {
	const load = loaders.get(name) ?? compileFirmware(ENTRIES[name]);
	loaders.set(name, load);
	(load(modules, {})["default"] as () => void)();
}
