import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { ROOT } from "../../host/paths.ts";

describe("npm run bench", () => {
	it("loads all its imports from a bundle", () => {
		const words = ["scripts/build/run-bundled.mjs", "scripts/measure/bench.ts", "--help"];
		assert.match(execFileSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" }), /npm run bench/);
	}).timeout(60_000);
});
