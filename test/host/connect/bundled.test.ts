/** The client imports the paths, and a script may bundle it into a file that lies anywhere. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { ROOT } from "../../../host/paths.ts";
import { suiteFolder } from "../../folders.ts";

describe("a bundle with the paths", () => {
	const folder = suiteFolder();

	it("loads without a package.json above it, and below one without a version", async () => {
		const outfile = join(folder, "script.mjs");
		await build({ entryPoints: [join(ROOT, "host/paths.ts")], bundle: true, platform: "node", format: "esm", outfile });
		const run = () => execFileSync(process.execPath, [outfile], { stdio: "pipe" });
		assert.doesNotThrow(run);
		writeFileSync(join(folder, "package.json"), "{}");
		assert.doesNotThrow(run);
	});
});
