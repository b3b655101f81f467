/** The checks of `npm test`, and which of them may run at the same time. */

export interface Step {
	/** For `--only` and `--from`. */
	readonly name: string;
	readonly title: string;
	readonly command: readonly string[];
	/** True if another step runs the same tests, so that they are not counted twice. */
	readonly isRepeated?: boolean;
}

/** A phase begins when the one before it has ended. */
export interface Phase {
	/** They run one after the other. */
	readonly steps: readonly Step[];
	/**
	 * They run one after the other too, and get only the processor time that `steps` leave. So they must not depend on
	 * the clock: no sockets, no timers, no emulated boards.
	 */
	readonly background?: readonly Step[];
}

const tool = (...words: string[]) => ["npx", "--no-install", ...words];
const script = (path: string, ...words: string[]) => ["node", "--import", "tsx", `scripts/${path}.ts`, ...words];
const without = (...patterns: string[]) => patterns.flatMap((pattern) => ["--ignore", pattern]);
// Two processes: more would disturb the tests that start emulated boards.
const mocha = (...words: string[]) => tool("mocha", "--parallel", "--jobs", "2", "--forbid-pending", ...words);
const withBoards = (...words: string[]) => tool("mocha", "--config", "test/boards/.mocharc.json", ...words);

/** The tests in these folders only compute. */
const COMPUTING = ["test/core", "test/sim"];
/** These tests compare speeds, or fail if an election begins. So nothing runs beside them. */
const TIMED = ["attack", "bench", "flood"].map((name) => `test/boards/${name}.test.ts`);

const WITH_SDK: Step = {
	name: "sdk",
	title: "settings of eight ESP32 targets, and the modules with the Moddable SDK",
	command: script("build/check-moddable", "--no-applications"),
};

const FIRST: readonly Step[] = [
	{ name: "types", title: "all but the page", command: tool("tsc", "--noEmit") },
	{ name: "page-types", title: "the page", command: tool("tsc", "-p", "site/view") },
	{ name: "lint", title: "lint and format", command: tool("biome", "check", ".") },
	{ name: "unused", title: "no unused exports, files or dependencies", command: tool("knip", "--no-progress") },
	{ name: "browser", title: "Chromium, for the page", command: ["node", "scripts/build/setup.mjs", "--browser"] },
	{ name: "riscv", title: "a compiler for RISC-V", command: ["node", "scripts/build/setup/programs.mjs", "riscv"] },
	...(process.env["MODDABLE"] ? [WITH_SDK] : []),
	{ name: "firmware", title: "for the emulated board", command: script("build/board-firmware") },
];

const IN_REAL_TIME: readonly Step[] = [
	{
		name: "host",
		title: "drivers, commands, gateway, page and single boards; no test is skipped",
		command: mocha(...without(...COMPUTING.map((folder) => `${folder}/**`))),
	},
	{
		name: "footprint",
		title: "a full node of profile M fits the memory of a real board",
		command: script("measure/footprint", "--board"),
	},
	{
		name: "footprint-sealed",
		title: "so does a node with a key",
		command: script("measure/footprint", "--board", "--sealed"),
	},
	{
		name: "footprint-esp32",
		title: "so does the whole firmware of an ESP32",
		command: script("measure/footprint", "--esp32"),
	},
	{ name: "xs", title: "the core's tests inside XS", command: script("verify/test-xs") },
	{
		name: "boards",
		title: "five boards: start, every command and error, demo, power cuts, allocation, members and accidents",
		command: withBoards(...without(...TIMED), "test/boards/*.test.ts"),
	},
];

const IN_BACKGROUND: readonly Step[] = [
	{
		name: "core",
		title: "unit and property tests of the core and the simulator",
		command: mocha(...without("test/core/raft/**"), ...COMPUTING),
	},
	{ name: "raft", title: "the tests of core/raft, and their branch coverage", command: script("verify/coverage") },
	{
		name: "mutants",
		title: "the scenarios and tests of core/raft notice each of its mutants",
		command: script("verify/mutants", "--folder", "core/raft", "--stages", "scenarios,tests"),
		isRepeated: true,
	},
];

const LAST: readonly Step[] = [
	{ name: "seeds", title: "300 seeds of the simulator", command: script("verify/sim", "--seeds", "300") },
	{
		name: "seeds-sealed",
		title: "100 seeds of clusters with a key, in whose network an attacker repeats and forges datagrams",
		command: script("verify/sim", "--seeds", "100", "--sealed"),
	},
	{ name: "floods", title: "five boards: floods, attacks and the benchmark", command: withBoards(...TIMED) },
];

export const PHASES: readonly Phase[] = [
	{ steps: FIRST },
	{ steps: IN_REAL_TIME, background: IN_BACKGROUND },
	{ steps: LAST },
];
