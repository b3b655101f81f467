/** One suite of ordinary JavaScript on V8 and on XS. With $MODDABLE, it also runs in the SDK's own engine. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { namedSdk } from "../../sdk.ts";
import { inImage, inSdk, inTest } from "./engines.ts";

const LINES = readFileSync(join(import.meta.dirname, "cases.txt"), "utf8").match(/^[^#\n].*/gm) ?? [];
const SAME = LINES.filter((line) => !line.startsWith("!"));
const DIFFERENT = LINES.filter((line) => line.startsWith("!")).map((line) => line.slice(2));
const ALL = [...SAME, ...DIFFERENT];
const SDK = namedSdk();

describe("ordinary JavaScript in a preloaded program", () => {
	let folder = "";
	let tested: Awaited<ReturnType<typeof inTest>>;
	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "balsa-language-"));
		tested = await inTest(folder, ALL);
		assert.equal(tested.results.length, ALL.length);
	});
	after(() => rmSync(folder, { recursive: true }));

	function assertSame(results: readonly string[]): void {
		const byCase = (all: readonly string[]) => SAME.map((code, at) => `${code} gives ${all[at]}`);
		assert.deepEqual(byCase(results), byCase(tested.results));
	}

	it("gets a note in a test exactly where a chip differs", () =>
		assert.deepEqual(
			ALL.filter((_, at) => tested.notes.includes(`main.js:${at + 2}: `)),
			DIFFERENT,
		));

	it("gives the test's results in the image", async () => assertSame(await inImage(folder, SAME)));

	if (SDK !== undefined)
		it("gives the test's results in the SDK's engine, except where the test has a note", () => {
			const results = inSdk(SDK, ALL);
			assertSame(results);
			assert.equal(results.length, ALL.length - 1);
			assert.deepEqual(
				ALL.filter((_, at) => results[at] !== tested.results[at]),
				DIFFERENT,
			);
		});
});
