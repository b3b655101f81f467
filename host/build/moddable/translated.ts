/**
 * Writes an application for the Moddable SDK whose chosen functions are natives (decision 33). Its folder has a bundle of
 * the TypeScript, the C of those functions, and copies of our own C. So the SDK needs nothing else of the repository.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { ROOT } from "../../paths";
import { translateToNatives } from "../natives/natives";
import { bundle, NATIVE_MODULES, type NativeModule } from "../toolchain/bundle";
import { bytecodeCompiler } from "../toolchain/bytecode";
import { hotFunctions } from "../translator/hot-functions";
import type { TranslatedProgram } from "../translator/units";

/** Where an application has the runtime and the translator's output. */
export const RUNTIME_FOLDERS = ["platform/moddable/translated", "platform/native/translated"];
/** Natives need more of the engine's stack (slots) and of the machine's (bytes); docs/esp32-budget.md has the figures. */
export const TRANSLATED_STACKS = Object.freeze({ stack: 640, nativeStack: 12 * 1024 });

const DRIVERS = join(ROOT, "platform/moddable/natives");
/** The SDK has modules of its own with names such as `crypto`, so ours have their paths as names. */
const MODULES: readonly NativeModule[] = [
	...NATIVE_MODULES.filter(({ name }) => name !== "board"),
	{ name: "", javascript: `${DRIVERS}.js`, sources: [], replaces: [DRIVERS] },
].map((module) => ({ ...module, name: relative(ROOT, module.javascript).replace(/\.js$/, "") }));

/** Leaves the imports of the SDK's modules as they are. */
const SDK_MODULES: Plugin = {
	name: "sdk-modules",
	setup: ({ onResolve }) => onResolve({ filter: /^[^./]/ }, () => ({ external: true })),
};

export interface Application {
	/** Path of the TypeScript file whose default export is called. */
	readonly entry: string;
	/** Says by its title, "FILE NAME", whether a function is translated. */
	readonly chooses: (title: string) => boolean;
	readonly plugins?: readonly Plugin[];
	/** False runs the top level of the bundle at each start, and freezes nothing. */
	readonly preload?: boolean;
	/** The application's manifest. `modules` and `preload` get what all such applications have. */
	readonly manifest: { readonly modules: object; readonly [field: string]: unknown };
}

/** Replaces all that the folder has. */
export async function writeApplication(folder: string, application: Application): Promise<TranslatedProgram> {
	const { chooses, entry, manifest, plugins = [], preload: isPreloaded = true } = application;
	const bundled = await bundle(entry, isPreloaded, MODULES, [...plugins, SDK_MODULES]);
	const natives = await translateToNatives(bundled, { chooses }, await bytecodeCompiler(false, console.error));
	rmSync(folder, { recursive: true, force: true });
	mkdirSync(folder, { recursive: true });
	const filter = (path: string) => !/(\.ts|random-exits\.c)$/.test(path);
	for (const part of ["platform/moddable", "platform/native"])
		cpSync(join(ROOT, part), join(folder, part), { recursive: true, filter });
	writeFileSync(join(folder, "main.js"), natives.javascript);
	for (const [i, unit] of natives.units.entries()) writeFileSync(join(folder, RUNTIME_FOLDERS[0], `unit-${i}.c`), unit);
	const modules = {
		...Object.fromEntries(bundled.natives.map((name) => [name, `./${name}`])),
		"*": ["./main", "./platform/native/cbor", ...RUNTIME_FOLDERS.map((path) => `./${path}/*`)],
		...manifest.modules,
	};
	const preload = [...(isPreloaded ? ["main"] : []), ...bundled.natives];
	writeFileSync(join(folder, "manifest.json"), JSON.stringify({ ...manifest, modules, preload }, null, "\t"));
	return natives;
}

/** Writes the firmware of ./manifest.json, with the hot functions as natives. */
export function writeFirmware(folder: string): Promise<TranslatedProgram> {
	const [firmware, library] = ["manifest.json", "manifest-library.json"].map((name) =>
		JSON.parse(readFileSync(join(ROOT, name), "utf8")),
	);
	const hot = hotFunctions();
	const manifest = {
		build: { ...library.build, ...firmware.build },
		include: firmware.include.filter((path: string) => path.startsWith("$(MODDABLE)")),
		creation: { ...firmware.creation, ...TRANSLATED_STACKS, main: "main" },
		config: firmware.config,
		defines: firmware.defines,
		platforms: { ...library.platforms, esp32: { ...library.platforms.esp32, modules: {} } },
		modules: { "platform/moddable/*": "./platform/moddable/*" },
	};
	return writeApplication(folder, { entry: "firmware/main.ts", chooses: (title) => hot.has(title), manifest });
}
