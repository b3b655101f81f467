import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as messages from "../../core/raft/data/messages.ts";
import { page, ROOT } from "./references.ts";

/** Without its drawings, whose fences would look like the quotes around a name. */
const TEXT = page("internals/protocol.md").replace(/^```$.*?^```$/gms, "");
const TOKENS = Array.from(TEXT.matchAll(/`([^`]+)`/g), ([, token]) => token);

/** The whole source of core/ and application/, to look up names. */
function source(): string {
	return globSync("{core,application}/**/*.ts", { cwd: ROOT })
		.map((path) => readFileSync(join(ROOT, path), "utf8"))
		.join("\n");
}

describe("docs/internals/protocol.md", () => {
	it("uses only names that the core has", () => {
		const core = source();
		// links.test.ts checks paths, and a command has spaces.
		for (const name of TOKENS.filter((token) => !/[/ ]/.test(token)))
			assert.match(core, new RegExp(`\\b${name}\\b`), `no name ${name}`);
	});

	it("describes every kind of message", () => {
		const names = Object.keys(messages).filter((name) => `${name}_COLUMNS` in messages);
		assert.ok(names.length > 10);
		for (const name of names) assert.ok(TOKENS.includes(name), `the page does not mention ${name}`);
	});
});
