import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { ROOT } from "../../host/paths.ts";

function npmRun(script: string, ...words: string[]) {
	const options = { cwd: ROOT, encoding: "utf8" } as const;
	const { status, stderr, stdout } = spawnSync("npm", ["run", "--silent", script, "--", ...words], options);
	return { status, stderr, stdout };
}

describe("npm run check", () => {
	it("lists each check once with a summary", () => {
		const { status, stdout } = npmRun("check");
		const names: string[] = stdout.match(/(?<=^ {2})\S+(?= +\S)/gm) ?? [];
		assert.equal(status, 0);
		assert.ok(names.includes("soak"));
		assert.deepEqual(names, [...new Set(names)]);
	});

	it("passes options on as they are, and has the output and the exit code of the check", () => {
		const ran = npmRun("check", "fuzz", "--two $words");
		assert.match(ran.stderr, /unknown option '--two \$words'/);
		assert.equal(ran.status, 2);
	});

	it("refuses an unknown name, and says where the names are", () => {
		const { status, stderr } = npmRun("check", "sock");
		assert.equal(status, 2);
		assert.match(stderr, /no check "sock".*`npm run check` lists/);
	});
});
