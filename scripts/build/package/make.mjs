/**
 * Makes the npm package: ES modules with their types, and the `balsa` command. TypeScript leaves imports without a
 * suffix as they are, and Node.js needs it.
 *
 *   node scripts/build/package/make.mjs [FOLDER]     puts balsa-VERSION.tgz there, by default into build/
 */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { loadCommand } from "../../cli/bundle.mjs";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const FOLDER = join(ROOT, "build", "package");
const COMPILER = join(ROOT, "node_modules", ".bin", "tsc");

/** Packs a copy without the repository's dependencies: the bundles of the command contain what they need of them. */
function pack(destination) {
	const npm = (cwd, ...words) => execFileSync("npm", ["pack", "--silent", ...words], { cwd, encoding: "utf8" });
	const [{ files }] = JSON.parse(npm(ROOT, "--dry-run", "--json"));
	const copy = mkdtempSync(join(tmpdir(), "balsa-pack-"));
	for (const { path } of files) cpSync(join(ROOT, path), join(copy, path));
	const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
	for (const name of ["dependencies", "devDependencies", "scripts"]) delete manifest[name];
	writeFileSync(join(copy, "package.json"), JSON.stringify(manifest, null, "\t"));
	console.log(join(destination, npm(copy, "--pack-destination", destination).trim()));
	rmSync(copy, { recursive: true });
}

rmSync(FOLDER, { recursive: true, force: true });
const { status } = spawnSync(COMPILER, ["-p", fileURLToPath(new URL("tsconfig.json", import.meta.url))], {
	stdio: "inherit",
});
if (status !== 0) process.exit(1);
for (const name of readdirSync(FOLDER, { recursive: true, encoding: "utf8" }).filter((file) =>
	/\.(js|ts)$/.test(file),
)) {
	const path = join(FOLDER, name);
	const text = readFileSync(path, "utf8");
	writeFileSync(path, text.replace(/(\b(?:from|import)\s*\(?\s*"\.[^"]*)"/g, '$1.js"'));
}
await loadCommand();
await import("../site.mjs");
pack(resolve(process.argv[2] ?? join(ROOT, "build")));
