/** Compiles the file of an application, with all that it imports, into a function that a simulated board calls at each boot. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { build, type Plugin } from "esbuild";

/** By name: the modules that the board provides, as namespaces. */
type Provided = Readonly<Record<string, Readonly<Record<string, unknown>>>>;
/** Evaluates the program, and calls its default export as Moddable does. */
export type Program = (provided: Provided, trace: (...texts: unknown[]) => void, globals: object) => Promise<void>;

/** By name of a provided module: the names of its exports. */
type Exported = Readonly<Record<string, readonly string[]>>;

export const BOARD_EXPORTS: Exported = Object.freeze({
	balsa: ["default", "ClusterError"],
	"mc/config": ["default"],
	"pins/digital": ["default"],
	timer: ["default"],
});

function providing(exported: Exported): Plugin {
	const namespace = "board";
	return {
		name: namespace,
		setup(builder) {
			builder.onResolve({ filter: /./ }, ({ path }) =>
				Object.hasOwn(exported, path) ? { namespace, path } : undefined,
			);
			builder.onLoad({ filter: /./, namespace }, ({ path }) => ({
				contents: exported[path]
					.map((name, at) => `const v${at} = $provided[${JSON.stringify(path)}].${name}; export { v${at} as ${name} };`)
					.join("\n"),
			}));
		},
	};
}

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
		plugins: [providing(exported)],
	}).catch((error: Error) => {
		const help = `a simulated board has ${Object.keys(exported).join(", ")}; ${advice}`;
		throw new Error(`${error.message}${error.message.includes("Could not resolve") ? `\n${help}` : ""}`);
	});
	const text = `"use strict"; return (async () => {${outputFiles[0].text}\n})();`;
	return compileFunction(text, ["$provided", "trace", "globalThis"], { filename: path }) as Program;
}
