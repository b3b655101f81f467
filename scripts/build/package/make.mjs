/**
 * Makes the npm package of `npm pack`, but without the dependencies that its bundles contain.
 *
 *   node scripts/build/package/make.mjs [FOLDER]     puts balsa-VERSION.tgz there, by default into build/
 *
 * `balsa new` also runs it in an installed package, which is built already.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { NOT_BUNDLED } from "../../../host/cli/bundle.mjs";
import { writeEntryPoints } from "./entry-points.mjs";

const ROOT = join(import.meta.dirname, "../../..");

function pack(cwd, ...words) {
	return execFileSync("npm", ["pack", "--silent", "--ignore-scripts", ...words], { cwd, encoding: "utf8" });
}

if (existsSync(join(import.meta.dirname, "build.mjs"))) await import("./build.mjs");
const destination = resolve(process.argv[2] ?? join(ROOT, "build"));
const [{ files }] = JSON.parse(pack(ROOT, "--dry-run", "--json"));
const copy = mkdtempSync(join(tmpdir(), "balsa-pack-"));
for (const { path } of files) cpSync(join(ROOT, path), join(copy, path));
writeEntryPoints(copy);
const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
manifest.optionalDependencies ??= Object.fromEntries(NOT_BUNDLED.map((name) => [name, manifest.dependencies[name]]));
for (const name of ["dependencies", "devDependencies", "scripts"]) delete manifest[name];
writeFileSync(join(copy, "package.json"), JSON.stringify(manifest, null, "\t"));
console.log(join(destination, pack(copy, "--pack-destination", destination).trim()));
rmSync(copy, { recursive: true });
