import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { firstSeedOf } from "../../../scripts/verify/source-hash.ts";
import { temporaryFolder } from "../../folders.ts";

const SOURCE = { "host/a.ts": "a", "examples/pump/main.js": "b" };

/** @returns the seed of these files, in a new folder */
function versionOf(files: Record<string, string>, paths = ["host", "examples"]): number {
	using root = temporaryFolder();
	for (const [path, text] of Object.entries(files)) {
		mkdirSync(dirname(join(root.path, path)), { recursive: true });
		writeFileSync(join(root.path, path), text);
	}
	return firstSeedOf(paths, root.path);
}

describe("the hash of the source", () => {
	it("gives another seed when a file is changed, added or renamed", () => {
		const versions = [
			SOURCE,
			{ ...SOURCE, "host/a.ts": "A" },
			{ ...SOURCE, "host/build/c.c": "" },
			{ "host/b.ts": "a", "examples/pump/main.js": "b" },
		].map((files) => versionOf(files));
		assert.equal(new Set(versions).size, 4);
	});

	it("ignores docs, other folders, and what builds and editors leave", () => {
		const left = ["README.md", ".a.ts.swp", "a.ts~", "a.ts.orig", "build/x.js", "cluster.key", "node_modules/x.js"];
		const more = Object.fromEntries(left.map((name) => [`examples/pump/${name}`, "x"]));
		assert.deepEqual(versionOf({ ...SOURCE, ...more, "sim/a.ts": "x" }), versionOf(SOURCE));
	});

	it("does not depend on how the files are named to it", () => {
		assert.deepEqual(versionOf(SOURCE, ["examples/", "host/a.ts", "host"]), versionOf(SOURCE));
	});

	it("refuses a path that does not exist", () => {
		assert.throws(() => versionOf(SOURCE, ["hots"]), /ENOENT/);
	});
});
