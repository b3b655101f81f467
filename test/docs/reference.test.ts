import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { entries } from "../../scripts/build/reference/api";
import { flashStatuses, reasons } from "../../scripts/build/reference/errors";
import { membersOf } from "../../scripts/build/reference/members";
import { FOLDER, referencePages } from "../../scripts/build/reference/pages";
import { moduleLines } from "../release/surface/modules";
import { ROOT } from "./references";

describe("the generated reference", () => {
	it("is up to date", () => {
		const pages = referencePages();
		assert.deepEqual(readdirSync(FOLDER).sort(), [...pages.keys()].sort(), "run `npm run reference`");
		for (const [name, text] of pages)
			assert.ok(readFileSync(join(FOLDER, name), "utf8") === text, `${name} is stale: run \`npm run reference\``);
	});

	it("says for each reason and each state of a flash what happened, and what to do", () => {
		const codes = [...reasons(), ...flashStatuses()];
		assert.ok(codes.length > 60, `${codes.length} codes`);
		const lacking = codes.filter(({ advice, meaning }) => !advice || !meaning).map(({ name }) => name);
		assert.deepEqual(lacking, []);
	});

	it("has every export that the compiler finds in a public module", () => {
		const known = new Set(
			entries().flatMap(({ exports, name }) => Array.from(exports.keys(), (key) => `${name} ${key}`)),
		);
		const exported = moduleLines().flatMap((line) => /^export (\S+ \S+)/.exec(line)?.[1] ?? []);
		assert.ok(exported.length > 300, `${exported.length} exports`);
		assert.deepEqual(
			exported.filter((name) => !known.has(name)),
			[],
		);
	});

	it("has a link in the index of the manual for each page", () => {
		const index = readFileSync(join(ROOT, "docs/README.md"), "utf8");
		for (const name of readdirSync(FOLDER)) assert.ok(index.includes(`](reference/${name})`), name);
	});

	it("has a docstring for each method of the modules for boards and their tests", () => {
		const declarations = entries().flatMap(({ exports, file }) => (file === "api.md" ? [...exports.values()] : []));
		const methods = declarations.flatMap(membersOf).filter(({ isMethod, name }) => isMethod && name !== "constructor");
		const lacking = methods.filter(({ docstring }) => docstring === "").map(({ name }) => name);
		assert.deepEqual(lacking, []);
	});
});
