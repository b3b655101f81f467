/** Keeps the pages that are written by hand in step with today's commands and figures. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { RELEASES } from "../stored/releases.ts";
import { matchesIn, page, ROOT, rowsOf } from "./references.ts";

const MANUAL = /^(README|(\.github|docs|examples)\/(?!reference\/).*)\.md$/;
const ROUNDED = /(?<=over )\d+,000/g;

/** Asserts that the pattern occurs in the manual, and that each match is one of the names. */
function assertAmong(pattern: RegExp, names: readonly string[]): void {
	const matches = matchesIn(pattern, MANUAL);
	assert.ok(matches.length > 0);
	const unknown = matches.filter(({ text }) => !names.includes(text));
	assert.deepEqual(unknown, []);
}

/** Counts as `wc -w` does. */
function wordsIn(...names: string[]): number {
	return names.flatMap((name) => page(name).match(/\S+/g) ?? []).length;
}

describe("the manual", () => {
	it("has at most 30 pages and 40,000 words", () => {
		const names = readdirSync(join(ROOT, "docs")).filter((name) => name.endsWith(".md"));
		assert.ok(names.length <= 30, `${names.length} pages`);
		assert.ok(wordsIn(...names) <= 40_000, `${wordsIn(...names)} words: leave something out`);
	});

	it("leads a new user to a whole site in at most 15,000 words", () => {
		const steps = page("README.md").match(/(?<=^\d\. .*\()[\w-]+\.md/gm) ?? assert.fail("the index has no steps");
		const words = wordsIn("../README.md", "README.md", ...steps);
		assert.ok(words <= 15_000, `${words} words: leave something out`);
	});

	it("states the rules of outputs once, in at most 200 words", () => {
		const [rules] = page("application.md").split("\n## The three rules\n")[1].split("\n## ");
		const words = rules.match(/\S+/g) ?? [];
		assert.ok(words.length <= 200, `${words.length} words`);
		for (const rule of rules.match(/(?<=^\d\. \*\*)[^*]+/gm) ?? assert.fail("no rules"))
			assert.equal(matchesIn(new RegExp(RegExp.escape(rule), "g"), MANUAL).length, 1, rule);
	});

	it("names only npm scripts that exist", () => {
		const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
		assertAmong(/(?<=npm run )[a-z][\w:-]*/g, Object.keys(scripts));
	});

	it("names only checks that exist", () => {
		const list = execFileSync(process.execPath, [join(ROOT, "scripts/check.mjs")], { encoding: "utf8" });
		assertAmong(/(?<=npm run check -- )[a-z][\w-]*/g, list.match(/(?<=^ {2})\S+/gm) ?? []);
	});

	it("names releases only on the pages about migration and releases", () => {
		const names = RELEASES.flatMap(({ commit, version }) => [commit, version.replaceAll(".", "\\.")]);
		const pattern = new RegExp(String.raw`(?<![\w.])(${names.join("|")})\b`, "g");
		assert.deepEqual(matchesIn(pattern, MANUAL, /^(?!docs\/internals\/(migration|releases)\.md)/), []);
	});

	it("names no cluster level in the guide and the examples", () => {
		const pattern = /\bcluster ?level|\blevels? \d|--level\b/gi;
		const guide = /^(README\.md|docs\/[^/]*\.md|examples\/.*\.(md|json))$/;
		assert.deepEqual(matchesIn(pattern, guide), []);
	});

	it("has the README's figures among its measurements, in the section of their command", () => {
		const [figures] = readFileSync(join(ROOT, "README.md"), "utf8").split("\n## Figures\n")[1].split("\n## ");
		const sections = ["measurements.md", "esp32.md"].flatMap((name) => page(name).split("\n## "));
		const numbersIn = (text: string): string[] => text.match(/\b\d+([.,]\d+)*/g) ?? [];
		const rows = rowsOf(figures);
		assert.ok(rows.length > 0);
		for (const [what, figure, peer, command] of rows) {
			const measured = sections.filter((section) => section.includes(command)).flatMap(numbersIn);
			const exact = `${figure} ${peer}`.replace(ROUNDED, "");
			for (const number of numbersIn(exact)) assert.ok(measured.includes(number), `${what}: ${number}`);
		}
	});

	it("rounds the README's free memory down from what the budget leaves beside the spare path", () => {
		const bytes = (text: string) => Number(text.replace(",", ""));
		const budget = (pattern: RegExp) => bytes(pattern.exec(page("esp32.md"))?.[1] ?? assert.fail(`${pattern}`));
		const [c6, c3] = Array.from(page("../README.md").matchAll(ROUNDED), ([text]) => bytes(text));
		const spare = budget(/spare path\S* takes ([\d,]+)/);
		assert.ok(c6 < budget(/^\| A .*C6.* ([\d,]+) \|$/m) - spare);
		assert.ok(c3 < budget(/^\| A \|.* ([\d,]+) \|$/m) - spare);
	});
});
