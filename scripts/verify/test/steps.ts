/** The checks of `npm test` and of `npm test -- --all`, and which of them run at the same time. */
import { availableParallelism } from "node:os";
import { below, files, QUICK_FILES } from "./files.ts";
import { SWEEPS } from "./sweeps.ts";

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

/** A process of tests can take a gigabyte, and beyond this number only the longest file counts. */
const CORES = Math.min(availableParallelism(), 8);

const step = (name: string, title: string, command: readonly string[]): Step => ({ name, title, command });
const untimed = (...given: Parameters<typeof step>): Step => ({ ...step(...given), isUntimed: true });
const tool = (name: string, ...words: string[]) => [`node_modules/.bin/${name}`, ...words];
const script = (path: string, ...words: string[]) => ["node", `scripts/${path}.ts`, ...words];
/** With a tenth of the random cases (test/cases.ts). */
const quick = (command: readonly string[]) => ["env", "BALSA_QUICK=1", ...command];
const mocha = (...words: string[]) => tool("mocha", "--config=test/boards/.mocharc.json", "--reporter=list", ...words);
const parallel = (jobs: number, ...words: string[]) => mocha("--parallel", `--jobs=${jobs}`, ...words);
/** No test may skip itself, so one that cannot run everywhere says in its title what it needs. */
const lacking = (needs: string) => ["--forbid-pending", "--invert", `--grep=\\(needs (${needs})\\)`];
const bundled = (paths: readonly string[]) => script("verify/test/bundled", ...paths);

/** The tests in these folders only compute. */
const COMPUTING = ["core/", "application/", "sim/"];
/** The step that measures coverage runs these. */
export const COVERED = "core/raft/";
/** These tests keep both processors busy, and some fail if an election begins. So no other boards run beside them. */
const FLOODS = ["boards/attack", "boards/bench", "boards/flood"];
/** They need the git history, and say so if they are skipped. */
const WITH_RELEASES = below("release", "mixed programs takeover/ update");
/** `npm run check -- riscv` */
const ON_RISCV = "processors/";
/** They begin first, so that none of them runs alone at the end. */
const LONGEST_WITH_BOARDS = below(
	"boards",
	"install images hardware application page bounds aged errors commands demo",
);
const IS_ROOT = process.getuid?.() === 0;

const STATIC: Lane = [
	step("types", "all but the page", tool("tsc", "--noEmit")),
	step("xs-types", "code for boards stays within what XS has", tool("tsc", "-p", "tsconfig-boards.json")),
	step("page-types", "the page", tool("tsc", "-p", "host/page/browser")),
	step("board-types", "a program in TypeScript for a board", tool("tsc", "-p", "examples/greenhouse")),
	step("lint", "lint and format", tool("biome", "check", ".")),
	step("unused", "no unused exports, files or dependencies", tool("knip", "--no-progress")),
];
const FIRMWARE = step("firmware", "for the emulated board", ["node", "host/build/board-firmware.ts"]);
/** Beside the other tests, its build can take longer than a test waits for `npm start`. */
const FIRMWARE_F = step("firmware-f", "the same for profile F", [...FIRMWARE.command, "--profile", "F"]);
const WITH_SDK = step(
	"sdk",
	"settings of eight ESP32 targets, and the modules with the Moddable SDK",
	script("build/check-moddable", "--no-applications"),
);

const QUICK_ON_HOST = step(
	"host",
	"commands, drivers, the ESP32's firmware, golden files and the public surface",
	quick(parallel(CORES, ...lacking("root|git|Linux"), ...QUICK_FILES.host)),
);

export const QUICK: readonly Phase[] = [
	{
		lanes: [
			STATIC,
			[QUICK_ON_HOST],
			[step("boards", "the firmware builds, and five boards outlive their leader", mocha(...QUICK_FILES.boards))],
			[step("core", "unit tests and scenarios", quick(bundled(QUICK_FILES.core)))],
			[
				step("replica", "whole nodes, and their store", quick(bundled(QUICK_FILES.replica))),
				step("simulator", "its short tests", quick(bundled(QUICK_FILES.simulator))),
				step("seeds", "30 seeds of the simulator", script("verify/sim", "--seeds", "30")),
			],
		],
	},
];

const TOOLS: Lane = [
	step("browser", "Chromium, for the page", ["node", "host/build/setup.mjs", "--browser"]),
	step("riscv", "a compiler and an emulator for RISC-V", ["node", "host/build/setup.mjs", "--riscv"]),
	...(process.env["MODDABLE"] ? [WITH_SDK] : []),
];

const IN_ARCHIVE = step(
	"quick",
	"`npm test` in a copy without .git, root or Linux's own tools",
	script("verify/test/archive"),
);
/** It comes before the other tests that need XS on the host, which would otherwise all compile it at the same time. */
const IN_XS = step("xs", "the core's tests inside XS, on the host and on a board", script("verify/test/xs"));
const FOOTPRINTS: Lane = [
	step("footprint", "a full node of profile M fits the memory of a real board", script("measure/footprint", "--board")),
	step("footprint-sealed", "so does a node with a key", script("measure/footprint", "--board", "--sealed")),
	step("footprint-esp32", "the whole firmware of an ESP32 fits its memory", script("measure/footprint", "--esp32")),
];

const onTheHost = (left: typeof files): Lane => [
	step(
		"host",
		`drivers, commands, gateway, MQTT, page, golden files and single boards${IS_ROOT ? "" : ", but no test that needs root"}`,
		parallel(
			CORES,
			...(IS_ROOT ? ["--forbid-pending"] : lacking("root")),
			...left([""], [...COMPUTING, "boards/", ...WITH_RELEASES, ON_RISCV]),
		),
	),
	step(
		"releases",
		"the previous release, built from the history, with today's code",
		parallel(CORES, ...left(WITH_RELEASES)),
	),
];

const withBoards = (left: typeof files): Lane => [
	step(
		"boards",
		"five boards: start, every command and error, demo, power cuts, allocation, members and accidents",
		parallel(CORES, "--forbid-pending", ...left([...LONGEST_WITH_BOARDS, "boards/"], FLOODS)),
	),
	step("check-riscv", "compact code on RV32IMC agrees with V8", mocha("--forbid-pending", ...left([ON_RISCV]))),
];

const computing = (left: typeof files): Lane[] => [
	[untimed("core", "unit and property tests of the core", bundled(left(["core/", "application/"], [COVERED])))],
	[untimed("raft", "the tests of core/raft, and their branch coverage", script("verify/coverage"))],
	[untimed("simulator", "the tests of the simulator", bundled(left(["sim/"])))],
	// Only the mutants have a limit by the clock, and they run the tests of other steps.
	SWEEPS.map((sweep) => (sweep.name === "mutants" ? { ...sweep, isRepeated: true } : { ...sweep, isUntimed: true })),
];

/** @param without paths of the files that the steps leave out */
export function allPhases(without: readonly string[] = []): Phase[] {
	const left: typeof files = (...given) => files(...given).filter((path) => !without.includes(path));
	return [
		{ lanes: [STATIC, [...TOOLS, FIRMWARE]] },
		{ lanes: [[IN_ARCHIVE], [FIRMWARE_F, IN_XS, ...FOOTPRINTS]] },
		{
			lanes: [onTheHost(left), withBoards(left)],
			last: [step("floods", "five boards: floods, attacks and the benchmark", mocha(...left(FLOODS)))],
			background: computing(left),
		},
	];
}
