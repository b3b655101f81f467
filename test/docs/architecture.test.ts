import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { page, ROOT, rowsOf } from "./references.ts";

const [, RULES] = page("internals/architecture.md").split("## Where a rule of the paper stands");

/** @returns whether a source declares a function or a method of this name, rather than calls it */
function declares(source: string, name: string): boolean {
	return new RegExp(`^(export )?function ${name}\\(|^\\t(private )?${name}\\([^;]*\\{$`, "m").test(source);
}

describe("docs/internals/architecture.md", () => {
	it("names for each rule of the paper a file that exists and a function that it declares", () => {
		const rows = rowsOf(RULES);
		assert.ok(rows.length > 0);
		for (const [rule, , where] of rows) {
			const [, path, name] = /^`([^`]+)` `(\w+)`$/.exec(where) ?? assert.fail(`"${rule}" names no function: ${where}`);
			assert.ok(existsSync(join(ROOT, path)), `"${rule}": there is no ${path}`);
			assert.ok(declares(readFileSync(join(ROOT, path), "utf8"), name), `"${rule}": ${path} declares no ${name}`);
		}
	});
});
