/**
 * For an install from a git URL, npm clones the repository, installs all its dependencies, and runs only `prepare`. It
 * also runs that script for `npm ci`, `npm link` and `npx` in a checkout, which must stay fast and need no compiler.
 */
import { existsSync } from "node:fs";

const has = (path) => existsSync(new URL(`../../../${path}`, import.meta.url));

if (has("node_modules/.bin/tsc") && !has("build/package")) await import("./build.mjs");
