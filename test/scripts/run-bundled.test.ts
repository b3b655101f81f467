import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { ROOT } from "../../host/paths.ts";

/** By the words after `npm run`: the program. */
const BUNDLED = { bench: "scripts/measure/bench.ts", "check -- retries": "scripts/verify/retries.ts" };

describe("a program that runs from a bundle", () => {
	for (const [name, path] of Object.entries(BUNDLED))
		it(`loads all its imports: ${name}`, () => {
			const words = ["scripts/build/run-bundled.mjs", path, "--help"];
			const help = execFileSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
			assert.match(help, new RegExp(`npm run ${name}`));
		}).timeout(60_000);
});
