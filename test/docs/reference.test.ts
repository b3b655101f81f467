import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { entries } from "../../scripts/build/reference/api.ts";
import { flashStatuses, reasons } from "../../scripts/build/reference/errors.ts";
import { membersOf } from "../../scripts/build/reference/members.ts";
import { FOLDER, referencePages } from "../../scripts/build/reference/pages.ts";
import { moduleLines } from "../release/surface/modules.ts";
import { ROOT } from "./references.ts";

const MODDABLE_PAGE = "api-moddable.md";

/** Internal names with which a page explains something. The reader needs none of them in a program. */
const ONLY_MENTIONED = [
	// Commands of the store, and messages on the wire.
	..."COMPARE_AND_PUT DELETE DELETE_RANGE GRANT PUT PUT_LEASED REGISTER RESULT REVOKE TRANSACTION".split(" "),
	..."HELLO OPERATION_WATCH READ_RESPONSE RECORD_JOBS RECORD_PROBLEMS RESPONSE".split(" "),
	// Defaults, and what is reported under that name.
	..."FOREIGN_IDENTITY NO_KEY PAGE_BROKEN PAGE_END RESETS SECRET_BYTES SECTOR_BYTES TIMEOUT_MS WORK_PER_TURN".split(
		" ",
	),
	// Classes whose instances the reader is given.
	..."Endpoints Question View".split(" "),
];

/** @returns the names of the classes, functions and constants that Balsa's modules share with each other */
function declaredNames(): Set<string> {
	const paths = globSync("{core,application,platform/node}/**/*.ts", { cwd: ROOT });
	const sources = paths.map((path) => readFileSync(join(ROOT, path), "utf8"));
	return new Set(sources.join("\n").match(/(?<=^export (class|const|(async )?function\*?) )\w+/gm));
}

/** @returns the words in a page's prose that are spelled like a class, a function or a constant, and that it does not describe */
function namesIn(file: string, text: string): string[] {
	const prose = text.replace(/```.*?```/gs, "");
	const quoted = prose.match(/(?<=`)(?=\w*[a-z])\w*[A-Z]\w*(?=[`.(])/g) ?? [];
	// On the main page, capitals are the codes of errors and problems, which are strings.
	const capitals = file === "api.md" ? [] : (prose.match(/\b[A-Z][A-Z\d_]{2,}\b/g) ?? []);
	const isDescribed = (name: string) => RegExp(`# .(\\w+\\.)?${name}\\b|\\b${name}(\\?\\(|\\??: | = )`).test(text);
	return [...quoted.filter((name) => !isDescribed(name)), ...capitals.filter((name) => name !== "NAME")];
}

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

	it("tells the reader to use no class, function or constant that is not exported", () => {
		const declared = declaredNames();
		const lacking = [...referencePages()].flatMap(([file, text]) => {
			if (!file.startsWith("api")) return [];
			// A program for Node.js cannot import the modules for Moddable.
			const reachable = entries().filter((entry) => file === MODDABLE_PAGE || entry.file !== MODDABLE_PAGE);
			const exported = new Set(["Cluster", ...reachable.flatMap(({ exports }) => [...exports.keys()])]);
			const names = [...new Set(namesIn(file, text))].filter((name) => declared.has(name) && !exported.has(name));
			return names.filter((name) => !ONLY_MENTIONED.includes(name)).map((name) => `${file}: ${name}`);
		});
		assert.deepEqual(lacking, [], "export these names, reword their docstrings, or list them in ONLY_MENTIONED");
	});

	it("has a docstring for each method of the modules for boards and their tests", () => {
		const declarations = entries().flatMap(({ exports, file }) => (file === "api.md" ? [...exports.values()] : []));
		const methods = declarations.flatMap(membersOf).filter(({ isMethod, name }) => isMethod && name !== "constructor");
		const lacking = methods.filter(({ docstring }) => docstring === "").map(({ name }) => name);
		assert.deepEqual(lacking, []);
	});
});
