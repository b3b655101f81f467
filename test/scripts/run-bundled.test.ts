import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { ROOT } from "../../host/paths";
import { scripts } from "../../package.json";

describe("an npm script that runs from a bundle", () => {
	for (const name of ["bench", "retries"] as const)
		it(`loads all its imports: ${name}`, () => {
			const words = scripts[name].split("node ").at(-1)!.split(" ");
			const help = execFileSync(process.execPath, [...words, "--help"], { cwd: ROOT, encoding: "utf8" });
			assert.match(help, new RegExp(`npm run ${name}`));
		}).timeout(60_000);
});
