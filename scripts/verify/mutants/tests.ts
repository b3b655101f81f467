/** Runs the scenarios and the unit tests as programs; each is a child process with mocha. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Bundle, bundle, runBundle } from "./bundle";
import { mutate } from "./edit";
import { type Mutant, ROOT, rowOf } from "./mutant";
import type { Found } from "./results";

/** Folders of `test/core`, in the order in which they run; the folder of the mutant's file comes first. */
const FOLDERS = [
	"raft",
	"journal",
	"lsm",
	"store",
	"secure",
	"replica",
	"client",
	"client/recipes",
	"application",
] as const;
const SCENARIOS = "test/core/raft/scenario.test.ts";
/** Tests of a folder that take this long will never end: the slowest takes ten seconds on an idle machine. */
const SILENCE_SECONDS = 400;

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
	return readdirSync(join(ROOT, "test/core", folder))
		.filter((name) => name.endsWith(".test.ts"))
		.map((name) => `test/core/${folder}/${name}`)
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
		name: folder.replace("/", "-"),
		files: filesIn(folder),
		extra: "",
	}));
}

/** @returns undefined if the program has none of the mutant's files */
export function bundleTests(mutant: Mutant | undefined, program: TestProgram): Promise<Bundle | undefined> {
	// A failed property test is enough, so fast-check does not look for the smallest case.
	const shrinkless = 'import fc from "fast-check";\nfc.configureGlobal({ endOnFailure: true });\n';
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
	const mocha = join(ROOT, "node_modules/mocha/bin/mocha.js");
	const ended = await runBundle(
		[
			...[mocha, "--no-config", "--exit", "--bail", "--timeout=0"],
			...(program.only === undefined ? [] : [`--fgrep=${program.only}`]),
			...["--reporter=json", "--reporter-option", `output=${report}`, built.path],
		],
		SILENCE_SECONDS,
		mutant === undefined ? {} : { BALSA_FIRST_SCENARIOS: `p${String(rowOf(mutant)).padStart(2, "0")}-` },
	);
	if (ended.code === 0) return { caught: null, count: 0 };
	if (ended.isTimedOut) return { caught: `${program.name}: no end within ${SILENCE_SECONDS} seconds`, count: 0 };
	let failures: Failure[] = [];
	try {
		failures = JSON.parse(readFileSync(report, "utf8")).failures;
	} catch {
		// There is no report: the program died before its end.
	}
	if (failures.length === 0) return { caught: `${program.name}: ${lastLine(ended.output)}`, count: 0 };
	const [{ err, fullTitle }] = failures;
	const caught =
		program.name === "scenarios"
			? fullTitle.replace("scenarios ", "scenario ")
			: `${fullTitle}: ${(err.message ?? "").split("\n")[0]}`;
	return { caught, count: 0, killer: { program: program.name, title: fullTitle } };
}

function lastLine(output: string): string {
	const lines = output.split("\n").filter((line) => line.trim() !== "");
	return lines.find((line) => /Error|Failed/.test(line))?.trim() ?? lines.at(-1)?.trim() ?? "it died without a word";
}
