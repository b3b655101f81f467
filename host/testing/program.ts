/** Compiles the file of an application, with all that it imports, into a function that a simulated board calls at each boot. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { build } from "esbuild";
import { type Exported, resolving } from "../build/board-modules";

/** By name: the modules that the board provides, as namespaces. */
type Provided = Readonly<Record<string, Readonly<Record<string, unknown>>>>;
/** Evaluates the program, and calls its default export as Moddable does. */
export type Program = (provided: Provided, trace: (...texts: unknown[]) => void, globals: object) => Promise<void>;

/** @param advice for a program that imports a module that is not there */
export async function compileProgram(file: string | URL, exported: Exported, advice: string): Promise<Program> {
	const path = file instanceof URL ? fileURLToPath(file) : resolve(file);
	if (!existsSync(path)) throw new Error(`there is no program ${path}; give the path of the application's main file`);
	const contents = `import * as program from ${JSON.stringify(path)}; const { default: main } = { ...program };
		if (typeof main === "function") await main();`;
	const { outputFiles } = await build({
		stdin: { contents, resolveDir: "/" },
		bundle: true,
		write: false,
		format: "esm",
		logLevel: "silent",
		...resolving(path, exported),
	}).catch((error: Error) => {
		const help = `a simulated board has ${Object.keys(exported).join(", ")}; ${advice}`;
		throw new Error(`${error.message}${error.message.includes("Could not resolve") ? `\n${help}` : ""}`);
	});
	const text = `"use strict"; return (async () => {${outputFiles[0].text}\n})();`;
	return compileFunction(text, ["$provided", "trace", "globalThis"], { filename: path }) as Program;
}
