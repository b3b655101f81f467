/** Follows a program's imports through its own modules and its drivers, to find what it takes from elsewhere. */
import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { buildSync } from "esbuild";
import { readModule } from "../../system/text-file.ts";
import type { Drivers } from "../drivers.ts";
import { withoutNatives } from "../moddable/native-syntax.ts";
import { isPlainProgram } from "../project.ts";

/** Stands for the options `radio` and `machine` among the names of modules. */
export const NOT_PLAIN = "$radioOrMachine";
/** The module of the global `device`. */
export const PROVIDER = "embedded:provider/builtin";
const DEVICE = "$globalOfEcma419";
/** esbuild replaces only a global, so a variable of the same name does not count. */
const DEFINE = Object.freeze({ device: DEVICE, "globalThis.device": DEVICE });
/** The ways to load a module whose name is computed. */
const COMPUTED = /\b(importNow|(Shared)?Worker|Compartment)\b|\bimport\((?!"[^"]*"\))/;

/** @param all the names that a computed import may reach */
function namesIn(path: string, all: Iterable<string>): string[] {
	if (path.endsWith(".json")) return [];
	const stdin = { contents: withoutNatives(readModule(path)), loader: path.endsWith(".ts") ? "ts" : "js" } as const;
	try {
		const options = { format: "esm", metafile: true, write: false, logLevel: "silent" } as const;
		const { metafile, outputFiles } = buildSync({ ...options, stdin, define: DEFINE, minifyWhitespace: true });
		const [{ text }] = outputFiles;
		return [
			...Object.values(metafile.outputs)[0].imports.map((each) => each.path),
			...(text.includes(DEVICE) ? [PROVIDER] : []),
			...(isPlainProgram(text) ? [] : [NOT_PLAIN]),
			...(COMPUTED.test(text) ? all : []),
		];
	} catch {
		// The compiler that comes next reports the syntax error.
		return [];
	}
}

/** A test also finds a file that no manifest names. */
function fileOf(stem: string): string | undefined {
	return ["", ".js", ".ts"]
		.map((suffix) => stem + suffix)
		.find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
}

/**
 * @param main the path of the program's main module
 * @returns the names of the modules that it imports and its manifest lacks, with PROVIDER for `device`, and NOT_PLAIN
 */
export function usesOf(main: string, { modules, preload, unsimulated }: Drivers): Set<string> {
	const files = new Set([main, ...preload.flatMap((name) => modules.get(name) ?? [])]);
	const uses = new Set<string>();
	// The loop also visits the files that it adds.
	for (const importer of files)
		for (const name of namesIn(importer, modules.keys())) {
			const folder = dirname(name.startsWith(".") ? importer : main);
			const file = modules.get(name.replace(/^\.\/|\.m?js$/g, "")) ?? fileOf(resolve(folder, name));
			if (file !== undefined) files.add(file);
			else if (name === PROVIDER || !unsimulated.has(name)) uses.add(name);
		}
	return uses;
}
