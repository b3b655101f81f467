/** The steps of `npm test` and of `npm test -- --all`. A test's folder decides which step runs it. */
import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { ROOT } from "../../../host/paths.ts";
import { firstSeedOf, SIMULATED_BOARDS, SIMULATOR } from "../source-hash.ts";

export interface Step {
	/** For `--only`. */
	readonly name: string;
	readonly title: string;
	readonly command: readonly string[];
	/** True if another step runs the same tests, so that they are not counted twice. */
	readonly isRepeated?: boolean;
}

/** Its steps run at the same time. A stage begins when the one before it has ended. */
export type Stage = readonly Step[];

/** A process of tests can take a gigabyte, and beyond this number only the longest file counts. */
const JOBS = Math.min(availableParallelism(), 8);
const FIRST_SEED = firstSeedOf(SIMULATOR);
const FIRST_SITE = firstSeedOf([...SIMULATED_BOARDS, "host", "test/site"]);
/** The step that measures coverage runs this folder. */
export const COVERED = "core/raft";

const step = (name: string, title: string, command: readonly string[]): Step => ({ name, title, command });
const tool = (name: string, ...words: string[]) => [`node_modules/.bin/${name}`, ...words];
const node = (line: string) => ["node", ...line.split(" ")];

/** @param folders patterns below test/ @returns the files of tests in and below them */
export function testsIn(folders: readonly string[], without: readonly string[] = []): string[] {
	const patterns = (all: readonly string[]) => all.map((folder) => `test/${folder}/**/*.test.ts`);
	return globSync(patterns(folders), { cwd: ROOT, exclude: patterns(without) }).sort();
}

/** No test may skip itself, so one that needs more says so in its title. @param lacking such as "root|git" */
function mocha(jobs: number, files: readonly string[], lacking = process.getuid?.() === 0 ? "" : "root"): string[] {
	const filter = lacking === "" ? [] : ["--invert", `--grep=\\(needs (${lacking})\\)`];
	const workers = jobs > 1 ? ["--parallel", `--jobs=${jobs}`] : [];
	return tool("mocha", "--reporter=list", "--forbid-pending", ...workers, ...filter, ...files);
}

/** @param skipped seeds of the other steps, because an option changes only a part of what a seed draws */
function seeds(name: string, skipped: number, count: number, what: string, ...options: string[]): Step {
	const from = FIRST_SEED + skipped;
	const command = [...node(`scripts/verify/sim.ts --from ${from} --seeds ${count}`), ...options];
	return step(name, `${count} seeds from ${from}: ${what}`, command);
}

export const QUICK: readonly Stage[] = [
	[
		step("tests", "the core, the application layer, and the main paths of the other parts", [
			// With a tenth of the random cases (test/cases.ts).
			...["env", "BALSA_QUICK=1"],
			...mocha(JOBS, [...testsIn(["**/quick"]), ...testsIn(["core", "application"], ["**/slow"])], "root|git|Linux"),
		]),
	],
	[step("seeds", "30 seeds of the simulator", node("scripts/verify/sim.ts --seeds 30"))],
];

const STATIC: Stage = [
	step("types", "all but the page", tool("tsc", "--noEmit")),
	step("xs-types", "code for boards stays within what XS has", tool("tsc", "-p", "tsconfig-boards.json")),
	step("page-types", "the page", tool("tsc", "-p", "host/page/browser")),
	step("board-types", "a program in TypeScript for a board", tool("tsc", "-p", "examples/greenhouse")),
	step("lint", "lint and format", tool("biome", "check", ".")),
	step("unused", "no unused exports, files or dependencies", tool("knip", "--no-progress")),
];

const WITH_SDK = step(
	"sdk",
	"settings of eight ESP32 targets, and the modules with the Moddable SDK",
	node("scripts/build/check-moddable.ts --no-applications"),
);

const MUTANTS = step(
	"mutants",
	"the scenarios and tests of core/raft notice its mutants, as many as one minute allows",
	node(
		`scripts/verify/mutants.ts --folder core/raft --stages scenarios,tests --budget 1 --sample ${firstSeedOf([...SIMULATOR, "test/core", "test/scenarios"])}`,
	),
);

export const ALL: readonly Stage[] = [
	STATIC,
	// These two compile the engine for the board and for the host, which the tests would otherwise all do at the same time.
	[
		step("firmware", "for the emulated board", node("host/build/board-firmware.ts")),
		step("xs", "the core's tests inside XS, on the host and on a board", node("scripts/verify/test/xs.ts")),
		step("raft", "the tests of core/raft, and their branch coverage", node(`scripts/verify/coverage.ts ${COVERED}`)),
		...(process.env["MODDABLE"] ? [WITH_SDK] : []),
	],
	[
		{
			...step("quick", "`npm test` without .git, root or Linux's own tools", node("scripts/verify/test/archive.ts")),
			isRepeated: true,
		},
		step("firmware-f", "the firmware for profile F", node("host/build/board-firmware.ts --profile F")),
		step("footprint", "a full node of profile M fits a real board", node("scripts/measure/footprint.ts --board")),
		step("footprint-sealed", "so does a node with a key", node("scripts/measure/footprint.ts --board --sealed")),
		step("footprint-esp32", "the whole firmware of an ESP32 fits", node("scripts/measure/footprint.ts --esp32")),
	],
	// Many of these tests wait for real timers, so more of them run than there are processors.
	[
		step("boards", "the tests on emulated boards", mocha(JOBS, testsIn(["boards"], ["boards/alone"]))),
		step("tests", "all other tests", mocha(JOBS, testsIn(["."], ["boards", COVERED]))),
	],
	[step("alone", "the tests on emulated boards that need a quiet machine", mocha(1, testsIn(["boards/alone"])))],
	[seeds("seeds", 0, 1200, "clusters under faults")],
	[seeds("seeds-engines", 1200, 500, "some members keep their keys on flash", "--engines")],
	[seeds("seeds-hints", 1700, 150, "with all rules that move the leadership", "--hints")],
	[seeds("seeds-sealed", 1850, 150, "clusters with a key, and an attacker", "--sealed")],
	[
		step(
			"sites",
			`120 seeds from ${FIRST_SITE}: whole sites keep their promises`,
			node(`test/site/main.ts --seed ${FIRST_SITE} --seeds 120`),
		),
	],
	[{ ...MUTANTS, isRepeated: true }],
];
