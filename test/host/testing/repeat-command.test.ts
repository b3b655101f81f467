import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../folders.ts";

const MODULE = new URL("../../../host/testing/faults/try-faults.ts", import.meta.url);

describe("the command that repeats a failed run", () => {
	it("has only the options that choose the code, under `node --test`", () => {
		using folder = temporaryFolder();
		const test = `import { RuleBroken } from "${MODULE}"; console.log(new RuleBroken(7, [], "broken").message);`;
		writeFileSync(join(folder.path, "main.test.mjs"), test);
		const env = { ...process.env, npm_lifecycle_event: "" };
		const words = ["--test", "--import", "node:fs", "main.test.mjs"];
		const { stdout } = spawnSync(process.execPath, words, { cwd: folder.path, env, encoding: "utf8" });
		assert.match(stdout, /BALSA_SEED=7 node --import=node:fs main\.test\.mjs$/m);
	});
});
