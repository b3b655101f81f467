/**
 * Runs a TypeScript program from a bundle:
 *
 *   node scripts/build/run-bundled.mjs PROGRAM.ts [ARGUMENT...]
 *
 * The loader compiles each file alone, so it cannot put the value of an imported constant in its place.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { beside, FOR_NODE, withConstants } from "../../host/build/for-node.mjs";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build/bundles");

const entryPoints = process.argv.splice(2, 1).map((path) => resolve(path));
const outfile = join(FOLDER, `${process.pid}.mjs`);
const { outputFiles } = await build({
	entryPoints,
	absWorkingDir: ROOT,
	write: false,
	...FOR_NODE,
	packages: "external",
	// Only a bundler can follow the imports of that file.
	alias: { "jsonc-parser/lib/esm/main.js": "jsonc-parser" },
	plugins: [beside(FOLDER)],
});
mkdirSync(FOLDER, { recursive: true });
writeFileSync(outfile, withConstants(outputFiles[0].text));
process.on("exit", () => rmSync(outfile));
await import(pathToFileURL(outfile).href);
