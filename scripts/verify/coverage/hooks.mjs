/**
 * A module hook that adds counters to the TypeScript source of some files before its types are removed. So every counted
 * branch is in the source, and none was added by a compiler.
 *
 * Load this file with `node --import` to count branches in BALSA_COVERAGE_FOLDER and write them to BALSA_COVERAGE_FILE
 * at the end.
 */
import { writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { createInstrumenter } from "istanbul-lib-instrument";

const instrumenter = createInstrumenter({ esModules: true, parserPlugins: ["typescript"], compact: false });
/** Files whose URLs begin with this are counted. */
const counted = pathToFileURL(process.env.BALSA_COVERAGE_FOLDER).href;

function load(url, context, next) {
	const loaded = next(url, context);
	if (!url.startsWith(counted)) return loaded;
	return { ...loaded, source: instrumenter.instrumentSync(String(loaded.source), fileURLToPath(url)) };
}

registerHooks({ load });
process.on("exit", () => writeFileSync(process.env.BALSA_COVERAGE_FILE, JSON.stringify(globalThis.__coverage__ ?? {})));
