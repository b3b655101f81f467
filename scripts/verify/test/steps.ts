/** The checks of `npm test` and of `npm test -- --all`, and which of them run at the same time. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths";

export interface Step {
	/** For `--only` and `--from`. */
	readonly name: string;
	readonly title: string;
	readonly command: readonly string[];
	/** True if another step runs the same tests, so that they are not counted twice. */
	readonly isRepeated?: boolean;
	/**
	 * True if nothing in the step has a limit by the clock. Only such a step may run at idle priority, where a busy machine
	 * can hold it up for any time.
	 */
	readonly isUntimed?: boolean;
}

/** Steps that run one after the other. */
export type Lane = readonly Step[];

/** Its lanes run at the same time. A phase begins when the one before it has ended. */
export interface Phase {
	readonly lanes: readonly Lane[];
	/** It begins when `lanes` have ended. */
	readonly last?: Lane;
	/**
	 * They must not disturb the others. So an untimed step gets only the processor time that the others leave, and any other
	 * step waits until they have ended.
	 */
	readonly background?: readonly Lane[];
}

/** Each file of tests, by its path in test/. */
export const TEST_FILES = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
	.filter((path) => path.endsWith(".test.ts"))
	.sort();

/** @returns the files whose paths begin with one of `starts`, in that order, and with none of `without` */
function files(starts: readonly string[], without: readonly string[] = []): string[] {
	const found = starts.flatMap((start) => TEST_FILES.filter((path) => path.startsWith(start)));
	return [...new Set(found)]
		.filter((path) => !without.some((start) => path.startsWith(start)))
		.map((path) => `test/${path}`);
}

const step = (name: string, title: string, command: readonly string[]): Step => ({ name, title, command });
const untimed = (...given: Parameters<typeof step>): Step => ({ ...step(...given), isUntimed: true });
const tool = (...words: string[]) => ["npx", "--no-install", ...words];
const script = (path: string, ...words: string[]) => ["node", "--import", "tsx", `scripts/${path}.ts`, ...words];
/** With a tenth of the random cases (test/cases.ts). */
const quick = (command: readonly string[]) => ["env", "BALSA_QUICK=1", ...command];
const mocha = (...words: string[]) => tool("mocha", "--config=test/boards/.mocharc.json", "--reporter=list", ...words);
const inTwo = (paths: readonly string[]) => mocha("--forbid-pending", "--parallel", "--jobs=2", ...paths);
const bundled = (paths: readonly string[]) => script("verify/test/bundled", ...paths);

/** The tests in these folders only compute. */
const COMPUTING = ["core/", "sim/"];
/** The step that measures coverage runs these. */
export const COVERED = "core/raft/";
/** These tests keep both processors busy, and some fail if an election begins. So no other boards run beside them. */
const FLOODS = ["boards/attack", "boards/bench", "boards/flood"];
/** They need the git history, and say so if they are skipped. `npm run check:releases` runs more of their tests. */
const WITH_RELEASES = ["release/behaviour/", "release/mixed", "release/takeover/"];
/** `npm run check:riscv` */
const ON_RISCV = "processors/";
/** They begin first, so that none of them runs alone at the end. */
const LONGEST_WITH_BOARDS = [
	"boards/install",
	"boards/images",
	"boards/application",
	"boards/bounds",
	"boards/aged",
	"boards/errors",
	"boards/commands",
	"boards/demo",
];

/** Only `--all` runs these. They compile C, need a browser, etcd or a broker, install the package, or simulate for long. */
const ONLY_WITH_ALL = [
	"core/journal/wear",
	"core/replica/catch-up",
	"core/replica/profile-l",
	"firmware/board/recovery",
	"ops",
	"package",
	"platform/moddable/",
	"platform/qemu/",
	ON_RISCV,
	"host/build/esp32",
	"host/build/translator/",
	"host/emulator/cluster",
	"host/gateway/",
	"host/connect/moves",
	"host/mqtt/bridge",
	"host/testing/long-runs",
	"host/testing/states",
	"scripts/harness/run-on-xs",
	"scripts/verify/sim/command",
	"scripts/verify/sim-xs/runs",
	...["aged", "election", "explore/", "levels", "members", "retries", "run", "services"].map((name) => `sim/${name}`),
	"host/page/",
];

const STATIC: Lane = [
	step("types", "all but the page", tool("tsc", "--noEmit")),
	step("page-types", "the page", tool("tsc", "-p", "host/page/browser")),
	step("board-types", "a program in TypeScript for a board", tool("tsc", "-p", "examples/greenhouse")),
	step("lint", "lint and format", tool("biome", "check", ".")),
	step("unused", "no unused exports, files or dependencies", tool("knip", "--no-progress")),
];
const FIRMWARE = step("firmware", "for the emulated board", [
	"node",
	"--import",
	"tsx",
	"host/build/board-firmware.ts",
]);
/** Beside the other tests, its build can take longer than a test waits for `npm start`. */
const FIRMWARE_F = step("firmware-f", "the same for profile F", [...FIRMWARE.command, "--profile", "F"]);
const FOOTPRINT_ESP32 = step(
	"footprint-esp32",
	"the whole firmware of an ESP32 fits its memory",
	script("measure/footprint", "--esp32"),
);
const WITH_SDK = step(
	"sdk",
	"settings of eight ESP32 targets, and the modules with the Moddable SDK",
	script("build/check-moddable", "--no-applications"),
);

export const QUICK: readonly Phase[] = [
	{ lanes: [STATIC, [FIRMWARE]] },
	{
		lanes: [
			[
				step(
					"host",
					"commands, drivers, the ESP32's firmware, golden files and the public surface",
					quick(inTwo(files([""], [...COMPUTING, "boards/", ...WITH_RELEASES, ...ONLY_WITH_ALL]))),
				),
				step("boards", "five boards serve after their leader's death", mocha(...files(["boards/failover"]))),
			],
		],
		background: [
			[untimed("core", "unit tests and scenarios", quick(bundled(files(["core/"], ONLY_WITH_ALL))))],
			[
				untimed("simulator", "its short tests", quick(bundled(files(["sim/"], ONLY_WITH_ALL)))),
				step("seeds", "30 seeds of the simulator", script("verify/sim", "--seeds", "30")),
				step("xs", "the core's tests inside XS", script("verify/test-xs", "--host")),
				FOOTPRINT_ESP32,
			],
		],
	},
];

const TOOLS: Lane = [
	step("browser", "Chromium, for the page", ["node", "host/build/setup.mjs", "--browser"]),
	step("riscv", "a compiler and an emulator for RISC-V", ["node", "host/build/setup.mjs", "--riscv"]),
	...(process.env["MODDABLE"] ? [WITH_SDK] : []),
];

const ON_THE_HOST: Lane = [
	step(
		"host",
		"drivers, commands, gateway, MQTT, page, golden files and single boards",
		inTwo(files([""], [...COMPUTING, "boards/", ...WITH_RELEASES, ON_RISCV])),
	),
	step("check-riscv", "compact code on RV32IMC agrees with V8", mocha("--forbid-pending", ...files([ON_RISCV]))),
	step("releases", "each release, built from the history, with today's code", mocha(...files(WITH_RELEASES))),
	step("footprint", "a full node of profile M fits the memory of a real board", script("measure/footprint", "--board")),
	step("footprint-sealed", "so does a node with a key", script("measure/footprint", "--board", "--sealed")),
	FOOTPRINT_ESP32,
	step("xs", "the core's tests inside XS, on the host and on a board", script("verify/test-xs")),
];

const WITH_BOARDS: Lane = [
	step(
		"boards",
		"five boards: start, every command and error, demo, power cuts, allocation, members and accidents",
		inTwo(files([...LONGEST_WITH_BOARDS, "boards/"], FLOODS)),
	),
];

const OF_THE_CORE: Lane = [
	untimed("core", "unit and property tests of the core", bundled(files(["core/"], [COVERED]))),
	untimed("raft", "the tests of core/raft, and their branch coverage", script("verify/coverage")),
];

const SWEEPS: Lane = [
	untimed("simulator", "the tests of the simulator", bundled(files(["sim/"]))),
	{
		name: "mutants",
		title: "the scenarios and tests of core/raft notice its mutants, as many as three minutes allow",
		command: script("verify/mutants", "--folder", "core/raft", "--stages", "scenarios,tests", "--budget", "3"),
		isRepeated: true,
	},
	step(
		"seeds",
		"seeds 151 to 300; the simulator's tests have the others",
		script("verify/sim", "--from", "151", "--to", "300"),
	),
	step(
		"seeds-sealed",
		"100 seeds of clusters with a key, in whose network an attacker repeats and forges datagrams",
		script("verify/sim", "--seeds", "100", "--sealed"),
	),
];

export const ALL: readonly Phase[] = [
	{ lanes: [STATIC, [...TOOLS, FIRMWARE, FIRMWARE_F]] },
	{
		lanes: [ON_THE_HOST, WITH_BOARDS],
		last: [step("floods", "five boards: floods, attacks and the benchmark", mocha(...files(FLOODS)))],
		background: [OF_THE_CORE, SWEEPS],
	},
];
