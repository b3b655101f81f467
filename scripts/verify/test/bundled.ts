/**
 * Runs files of tests from one bundle, which takes a third less time than with the loader:
 *
 *   node scripts/verify/test/bundled.ts FILE...
 *
 * The lines of a stack trace are those of the bundle. `npx mocha FILE` shows those of the source.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { beside, FOR_NODE, withConstants } from "../../../host/build/for-node.mjs";
import { BUILD, ROOT } from "../../../host/paths.ts";

const folder = join(BUILD, "bundles");
const outfile = join(folder, `${process.pid}.mjs`);
const paths = process.argv.slice(2);
const imports = paths.map((path) => `import ${JSON.stringify(`./${path}`)};`);
const stdin = { contents: imports.join("\n"), resolveDir: ROOT };
// The simulator counts the fields of a node, so it needs them defined from the start, although that is slower.
const definesFields = paths.some((path) => path.startsWith("test/sim/"));
const { outputFiles } = await build({
	...FOR_NODE,
	tsconfigRaw: { compilerOptions: { useDefineForClassFields: definesFields } },
	stdin,
	absWorkingDir: ROOT,
	write: false,
	// The examples import the package by its name.
	alias: { "balsa/core": join(ROOT, "host/exports/core.ts") },
	packages: "external",
	plugins: [beside(folder)],
});
mkdirSync(folder, { recursive: true });
writeFileSync(outfile, withConstants(outputFiles[0].text));
const mocha = join(ROOT, "node_modules/mocha/bin/mocha.js");
const noTimeouts = join(ROOT, "scripts/verify/test/no-timeouts.mjs");
const options = ["--no-config", "--reporter=list", `--require=${noTimeouts}`, "--forbid-pending"];
// Other steps keep all processors busy, so the collector's helper threads would only cost time.
const { status } = spawnSync(process.execPath, ["--single-threaded-gc", mocha, ...options, outfile], {
	stdio: "inherit",
});
rmSync(outfile);
process.exitCode = status ?? 1;
