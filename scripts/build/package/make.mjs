/**
 * Makes what `npm pack` puts into the package: ES modules with their types, and the `balsa` command. TypeScript leaves
 * imports without a suffix as they are, and Node.js needs it.
 */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { commandBundle } from "../../cli/bundle.mjs";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const FOLDER = join(ROOT, "build", "package");
const COMPILER = join(ROOT, "node_modules", ".bin", "tsc");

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
await commandBundle();
await import("../site.mjs");
