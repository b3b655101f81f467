import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../../host/paths";
import { TRANSLATOR_MUTANTS } from "../../../../scripts/verify/translator/mutants";

describe("a mutant of the translator", () => {
	it("replaces a text that stands exactly once in its file", () => {
		const lost = TRANSLATOR_MUTANTS.filter(
			({ from, path }) => readFileSync(join(ROOT, path), "utf8").split(from).length !== 2,
		);
		assert.deepEqual(lost, []);
	});
});
