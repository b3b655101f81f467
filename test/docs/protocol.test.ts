import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as events from "../../core/events";
import * as messages from "../../core/raft/data/messages";
import { MUTANTS } from "../../scripts/verify/mutants/catalogue";
import { Scenario } from "../core/raft/scenario";
import { page, ROOT, rowsOf, SCENARIOS } from "./references";

const TEXT = page("protocol.md");
const TOKENS = Array.from(TEXT.matchAll(/`([^`]+)`/g), ([, token]) => token);

/** The whole source of the core, to look up names. */
function source(): string {
	const folder = join(ROOT, "core");
	const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
	return names
		.filter((name) => name.endsWith(".ts"))
		.map((name) => readFileSync(join(folder, name), "utf8"))
		.join("\n");
}

/** @returns the events in all nodes' traces of a scenario */
function eventsOf(name: string): ReadonlySet<number> {
	const scenario = new Scenario();
	scenario.run(readFileSync(join(ROOT, "test/scenarios", `${name}.txt`), "utf8"));
	return scenario.events;
}

describe("docs/protocol.md", () => {
	it("names only files, scenarios and names of the core that exist", () => {
		const core = source();
		for (const token of TOKENS) {
			if (token.includes("/")) assert.ok(existsSync(join(ROOT, token)), `no file ${token}`);
			else if (token.includes("-")) assert.ok(SCENARIOS.has(token), `no scenario ${token}`);
			else if (!SCENARIOS.has(token))
				for (const name of token.split(".")) assert.match(core, new RegExp(`\\b${name}\\b`), `no name ${name}`);
		}
		for (const [, path] of TEXT.matchAll(/\]\(([^)#]+)\)/g)) assert.ok(existsSync(join(ROOT, "docs", path)), path);
	});

	it("describes every kind of message", () => {
		const names = Object.keys(messages).filter((name) => `${name}_COLUMNS` in messages);
		assert.ok(names.length > 10);
		for (const name of names) assert.ok(TOKENS.includes(name), `the page does not mention ${name}`);
	});

	it("names only pitfalls that have a scenario", () => {
		for (const [, row] of TEXT.matchAll(/\bp(\d\d)\b(?!-)/g)) {
			assert.ok(
				Array.from(SCENARIOS).some((name) => name.startsWith(`p${row}-`)),
				`no scenario p${row}`,
			);
		}
	});

	it("names only mutants of the catalogue", () => {
		const ids = new Set(MUTANTS.map(({ id }) => id));
		for (const [, list] of TEXT.matchAll(/\b[Mm]utants? (\d+[a-z]?(?:(?:, | and )\d+[a-z]?)*)/g)) {
			for (const id of list.split(/, | and /)) {
				assert.ok(ids.has(id), `no mutant ${id}`);
			}
		}
	});

	it("lists every event of the trace with its number and a scenario that shows it", () => {
		const rows = rowsOf(TEXT.split("## What the trace tells")[1]);
		const said = rows.map(([number, name]) => [name, Number(number)]);
		const there = Object.entries(events).map(([name, number]) => [`\`${name}\``, number]);
		assert.deepEqual(
			said,
			there.sort((a, b) => Number(a[1]) - Number(b[1])),
		);
		for (const [number, name, , where] of rows) {
			// Events outside consensus have a test of whole replicas instead of a scenario.
			if (where.includes("/")) continue;
			const told = eventsOf(where.replaceAll("`", ""));
			assert.ok(told.has(Number(number)), `${name} does not occur in ${where}`);
		}
	});
});
