/**
 * For an install from a git URL, npm clones the repository, installs all its dependencies, and runs only `prepare`. It
 * also runs that script for `npm pack`, and for `npm ci`, `npm link` and `npx` in a checkout, which
 * must stay fast and need no compiler.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeEntryPoints } from "./entry-points.mjs";

const ROOT = join(import.meta.dirname, "../../..");
const has = (path) => existsSync(join(ROOT, path));

writeEntryPoints(ROOT);
if (has("node_modules/.bin/tsc") && !has("build/package")) await import("./build.mjs");
