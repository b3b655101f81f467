/**
 * Makes the npm package of `npm pack`, but without the dependencies that its bundles contain. `npm pack` itself would
 * take several times as long as tar.
 *
 *   node scripts/build/package/make.mjs [FOLDER]     puts balsa-VERSION.tgz there, by default into build/
 *
 * `balsa new` also runs it in an installed package, which is built already.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { NOT_BUNDLED } from "../../../host/cli/bundle.mjs";
import { writeEntryPoints } from "./entry-points.mjs";

const ROOT = join(import.meta.dirname, "../../..");

/** @param {string[]} patterns the field `files` of package.json */
function filesOf(patterns) {
	const matches = (some) => globSync(some, { cwd: ROOT }).filter((path) => statSync(join(ROOT, path)).isFile());
	const left = new Set(matches(patterns.filter((each) => each.startsWith("!")).map((each) => each.slice(1))));
	return matches(["LICENSE", ...patterns.filter((each) => !each.startsWith("!"))]).filter((path) => !left.has(path));
}

if (existsSync(join(import.meta.dirname, "build.mjs"))) await import("./build.mjs");
const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const archive = resolve(process.argv[2] ?? join(ROOT, "build"), `balsa-${manifest.version}.tgz`);
using work = mkdtempDisposableSync(join(tmpdir(), "balsa-pack-"));
const copy = join(work.path, "package");
for (const path of filesOf(manifest.files)) cpSync(join(ROOT, path), join(copy, path));
writeEntryPoints(copy);
manifest.optionalDependencies ??= Object.fromEntries(NOT_BUNDLED.map((name) => [name, manifest.dependencies[name]]));
for (const name of ["dependencies", "devDependencies", "scripts"]) delete manifest[name];
writeFileSync(join(copy, "package.json"), JSON.stringify(manifest, null, "\t"));
// The tar of macOS would add a hidden file for each one that has attributes.
const env = { ...process.env, COPYFILE_DISABLE: "1" };
execFileSync("tar", ["--numeric-owner", "-czf", "balsa.tgz", "package"], { cwd: work.path, env });
cpSync(join(work.path, "balsa.tgz"), archive);
console.log(archive);
