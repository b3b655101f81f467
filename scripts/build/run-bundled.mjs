/**
 * Runs a TypeScript program from a bundle:
 *
 *   node scripts/build/run-bundled.mjs PROGRAM.ts [ARGUMENT...]
 *
 * The loader compiles each file alone, so it cannot put the value of an imported constant in its place.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { beside, FOR_NODE } from "../../host/build/for-node.mjs";

const FOLDER = join(import.meta.dirname, "../../build/bundles");

const entryPoints = process.argv.splice(2, 1);
const outfile = join(FOLDER, `${process.pid}.mjs`);
await build({
	entryPoints,
	outfile,
	...FOR_NODE,
	packages: "external",
	plugins: [beside(FOLDER)],
});
process.on("exit", () => rmSync(outfile));
await import(pathToFileURL(outfile).href);
