/** Runs the scenarios and the tests as programs; each is a child process with mocha. */
import { createHash } from "node:crypto";
import {
	cpSync,
	existsSync,
	globSync,
	mkdirSync,
	readdirSync,
	readFileSync,
	rmSync,
	symlinkSync,
	writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { run, type ToolResult } from "../../../host/system/process.ts";
import { type Bundle, bundle, runBundle } from "./bundle.ts";
import { mutate } from "./edit.ts";
import { type Mutant, MutantDrift, ROOT, rowOf } from "./mutant.ts";
import type { Found } from "./results.ts";

/** Folders of `test/core`, in the order in which they run; the folder of the mutant's file comes first. */
const FOLDERS = ["raft", "journal", "lsm", "store", "replica", "client"] as const;
const MOCHA = join(ROOT, "node_modules/mocha/bin/mocha.js");
const SCENARIOS = "test/core/raft/scenario.test.ts";
/** The start of a suite's title, as far as it is plain text. */
const SUITE = /\bdescribe\(["`]([^"`$\\]*)/g;
/** Tests of a folder that take this long will never end: the slowest takes ten seconds on an idle machine. */
const SILENCE_SECONDS = 400;
/** Always the same folder, so that the engine is compiled only once. It holds one mutant at a time. */
const COPY = join(ROOT, "build/translator-mutants");
const COPIED = [
	...["core", "application", "firmware", "host", "platform", "scripts", "sim", "test"],
	// The settings of the tools, and the manifests, which the tests with a real SDK read.
	...readdirSync(ROOT).filter((name) => name.endsWith(".json")),
];
const COPY_MS = 1_800_000;

export interface TestProgram {
	readonly name: string;
	/** Paths from the repository's root. */
	readonly files: readonly string[];
	/** Data that the tests read in addition to their modules, for the fingerprint. */
	readonly extra: string;
	/** If it is given, only tests with this title run. */
	readonly only?: string;
}

function filesIn(folder: string): string[] {
	return globSync(`test/core/${folder}/{,slow/}*.test.ts`, { cwd: ROOT })
		.filter((name) => name !== SCENARIOS)
		.sort();
}

/** The scenarios of test/scenarios. */
export function scenarios(): TestProgram {
	const folder = join(ROOT, "test/scenarios");
	const texts = createHash("sha256");
	for (const name of readdirSync(folder).sort()) texts.update(name).update(readFileSync(join(folder, name)));
	return { name: "scenarios", files: [SCENARIOS], extra: texts.digest("hex") };
}

/** The unit and property tests of the core, beginning with those of the mutant's folder. */
export function unitTests(mutant: Mutant | undefined): TestProgram[] {
	const changed = mutant === undefined ? [] : [...mutate(mutant).keys()];
	const own = FOLDERS.filter((folder) => changed.some((path) => path.startsWith(`core/${folder}/`)));
	return [...new Set([...own, ...FOLDERS])].map((folder) => ({
		name: folder,
		files: filesIn(folder),
		extra: "",
	}));
}

/** @returns the program that runs only the test with a title. It has only the files whose suites begin as the title does */
export function narrowed(program: TestProgram, title: string): TestProgram {
	const mayHave = (file: string) =>
		[...readFileSync(join(ROOT, file), "utf8").matchAll(SUITE)].some(([, start]) => title.startsWith(start));
	const files = program.files.filter(mayHave);
	return { ...program, files: files.length > 0 ? files : program.files, only: title };
}

/** @returns undefined if the program has none of the mutant's files */
export function bundleTests(mutant: Mutant | undefined, program: TestProgram): Promise<Bundle | undefined> {
	// A failed property test is enough, so fast-check does not look for the smallest case.
	const shrinkless = 'import * as fc from "fast-check";\nfc.configureGlobal({ endOnFailure: true });\n';
	const imports = program.files.map((file) => `import "./${file}";`).join("\n");
	const text = program.files.includes(SCENARIOS) ? imports : shrinkless + imports;
	return bundle(mutant, program.name, text, program.extra + (program.only ?? ""));
}

interface Failure {
	readonly fullTitle: string;
	readonly err: { readonly message?: string };
}

/** Runs the tests of a program up to the first one that fails. */
export async function runTests(mutant: Mutant | undefined, program: TestProgram, built: Bundle): Promise<Found> {
	const report = built.path.replace(/\.mjs$/, ".json");
	rmSync(report, { force: true });
	const ended = await runBundle(
		[
			...[MOCHA, "--no-config", "--exit", "--bail", "--timeout=0"],
			...(program.only === undefined ? [] : [`--fgrep=${program.only}`]),
			...["--reporter=json", "--reporter-option", `output=${report}`, built.path],
		],
		SILENCE_SECONDS,
		mutant === undefined ? {} : { BALSA_FIRST_SCENARIOS: `p${String(rowOf(mutant)).padStart(2, "0")}-` },
	);
	return foundBy(program.name, ended, report);
}

/** Runs tests in a copy of the sources, because a bundle cannot hold a mistake of C or of the build. */
export async function runTestsInCopy(mutant: Mutant | undefined, tests: string): Promise<Found> {
	mkdirSync(join(COPY, "build"), { recursive: true });
	for (const path of COPIED) {
		rmSync(join(COPY, path), { recursive: true, force: true });
		cpSync(join(ROOT, path), join(COPY, path), { recursive: true });
	}
	for (const path of ["node_modules", "build/vendor"])
		if (!existsSync(join(COPY, path))) symlinkSync(join(ROOT, path), join(COPY, path));
	for (const [path, text] of mutant === undefined ? [] : mutate(mutant)) writeFileSync(join(COPY, path), text);
	const report = join(COPY, "report.json");
	rmSync(report, { force: true });
	const words = [MOCHA, "--bail", "--reporter=json", "--reporter-option", `output=${report}`, tests];
	const found = foundBy(tests, await run(process.execPath, words, { cwd: COPY, timeoutMs: COPY_MS }), report);
	// The compiler is no test.
	if (mutant !== undefined && found.caught?.includes("gcc failed"))
		throw new MutantDrift(`mutant ${mutant.id} does not compile: ${found.caught}`);
	return found;
}

/** @param report path of mocha's report in JSON */
function foundBy(name: string, ended: ToolResult, report: string): Found {
	if (ended.code === 0) return { caught: null, count: 0 };
	if (ended.isTimedOut) return { caught: `${name}: no end in time`, count: 0 };
	let failures: Failure[] = [];
	try {
		failures = JSON.parse(readFileSync(report, "utf8")).failures;
	} catch {
		// There is no report: the program died before its end.
	}
	if (failures.length === 0) return { caught: `${name}: ${lastLine(ended.output)}`, count: 0 };
	const [{ err, fullTitle }] = failures;
	const caught =
		name === "scenarios"
			? fullTitle.replace("scenarios ", "scenario ")
			: `${fullTitle}: ${(err.message ?? "").split("\n")[0]}`;
	return { caught, count: 0, killer: { program: name, title: fullTitle } };
}

function lastLine(output: string): string {
	const lines = output.split("\n").filter((line) => line.trim() !== "");
	return lines.find((line) => /Error|Failed/.test(line))?.trim() ?? lines.at(-1)?.trim() ?? "it died without a word";
}
