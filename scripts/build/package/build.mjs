/**
 * Builds what the npm package has besides sources: ES modules with their types, the `balsa` command and its page. npm
 * runs this program before it packs, so it prints nothing on stdout.
 */
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { beside, FOR_NODE, withConstants } from "../../../host/build/for-node.mjs";
import { takeLock } from "../../../host/build/setup/lock.mjs";
import { loadCommand } from "../../../host/cli/bundle.mjs";

const ROOT = join(import.meta.dirname, "../../..");
const FOLDER = join(ROOT, "build", "package");

// Another process may still be packing these files.
takeLock(`${FOLDER}-lock`, "build of the package");
rmSync(FOLDER, { recursive: true, force: true });
const compiler = join(ROOT, "node_modules", ".bin", "tsc");
const { status } = spawnSync(compiler, ["-p", join(import.meta.dirname, "tsconfig.json")], { stdio: ["ignore", 2, 2] });
if (status !== 0) process.exit(1);
// These copies import declarations in place of sources, so the options of a user's compiler do not apply to Balsa's code.
for (const path of ["alerts", "balsa", "page", "recipes"].map((name) => `firmware/application/types/${name}.d.ts`))
	cpSync(join(ROOT, path), join(FOLDER, path));
// The declarations import each other, and a user's compiler looks for x.d.ts under the name x.js.
for (const name of readdirSync(FOLDER, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"))) {
	const path = join(FOLDER, name);
	const text = readFileSync(path, "utf8");
	writeFileSync(path, text.replace(/(\b(?:from|import)\s*\(?\s*"\.[^"]*?)(?:\.ts)?"/g, '$1.js"'));
}
// `connect` loads find.ts on demand. It gets a bundle with its libraries, because a project does not install those.
const FIND = join(FOLDER, "host/exports/find.js");
await build({
	...FOR_NODE,
	entryPoints: [join(ROOT, "host/connect/find.ts")],
	outfile: FIND,
	banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
	plugins: [beside(dirname(FIND))],
});
const findApart = {
	name: "find",
	setup: (builder) => builder.onResolve({ filter: /^\.\/find\.ts$/ }, () => ({ path: "./find.js", external: true })),
};
// `balsa/testing` contains its libraries, so that it needs only esbuild.
const ofTesting = {
	name: "testing",
	setup: (builder) =>
		builder.onResolve({ filter: /^@(noble\/|babel\/parser$)/ }, ({ path }) => ({
			path: fileURLToPath(import.meta.resolve(path)),
		})),
};
// The entries share their modules, so a class is the same from each of them.
const { outputFiles } = await build({
	...FOR_NODE,
	entryPoints: [
		"alerts",
		"application",
		"application-recipes",
		"client",
		"core",
		"machine",
		"node",
		"page",
		"testing",
	].map((name) => `host/exports/${name}.ts`),
	absWorkingDir: ROOT,
	outbase: ROOT,
	outdir: FOLDER,
	splitting: true,
	packages: "external",
	write: false,
	plugins: [findApart, ofTesting],
});
for (const { path, text } of outputFiles) writeFileSync(path, withConstants(text));
await loadCommand();
await import("../../../host/build/site.mjs");
