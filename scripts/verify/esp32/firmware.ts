/** The ESP32's firmware on Node.js: all of its TypeScript, over natives and modules of the SDK that the caller gives. */
import { basename } from "node:path";
import { compileFunction } from "node:vm";
import { buildSync } from "esbuild";
import { ROOT } from "../../build/firmware/paths";

const [bundle] = buildSync({
	entryPoints: ["firmware/main.ts"],
	absWorkingDir: ROOT,
	bundle: true,
	write: false,
	format: "cjs",
	packages: "external",
	external: ["*/natives", "./crypto", "*/update"],
}).outputFiles;

const load = compileFunction(bundle.text, ["module", "require", "globalThis"], { filename: "esp32-firmware.js" });

/** @param modules by the last part of their names */
export function startFirmware(modules: Readonly<Record<string, unknown>>): void {
	const module = { exports: { default: () => {} } };
	load(module, (name: string) => modules[basename(name)], {});
	module.exports.default();
}
