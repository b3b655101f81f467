/**
 * Module hooks that add counters to the TypeScript source of some files before its types are removed. So every counted
 * branch is in the source, and none was added by a compiler. They replace tsx, which would compile first.
 *
 * Load this file with `node --import` to count branches in BALSA_COVERAGE_FOLDER and write them to BALSA_COVERAGE_FILE
 * at the end.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { transformSync } from "esbuild";
import { createInstrumenter } from "istanbul-lib-instrument";

const instrumenter = createInstrumenter({ esModules: true, parserPlugins: ["typescript"], compact: false });
/** Files whose paths begin with this are counted. */
const counted = process.env.BALSA_COVERAGE_FOLDER;

/** Relative imports name a TypeScript file without its suffix. */
function resolve(specifier, context, next) {
	// The examples import the package by its name.
	if (specifier === "balsa/core")
		return resolve("../../../host/exports/core", { ...context, parentURL: import.meta.url }, next);
	if (!specifier.startsWith(".") || context.parentURL === undefined) return next(specifier, context);
	const url = new URL(`${specifier}.ts`, context.parentURL);
	return existsSync(url) ? { url: url.href, format: "module", shortCircuit: true } : next(specifier, context);
}

function load(url, context, next) {
	if (!(url.startsWith("file:") && url.endsWith(".ts"))) return next(url, context);
	const path = fileURLToPath(url);
	let source = readFileSync(path, "utf8");
	if (path.startsWith(counted)) source = instrumenter.instrumentSync(source, path);
	const { code } = transformSync(source, { loader: "ts", format: "esm", sourcefile: path, sourcemap: "inline" });
	return { format: "module", source: code, shortCircuit: true };
}

registerHooks({ resolve, load });
process.on("exit", () => writeFileSync(process.env.BALSA_COVERAGE_FILE, JSON.stringify(globalThis.__coverage__ ?? {})));
