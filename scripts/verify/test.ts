/**
 * `npm test`: runs every check of the project, one after the other. It prints one line for each, and a last line with
 * the number of tests. It stops at the first step that fails, and prints that step's output.
 */
import { spawn } from "node:child_process";

interface Step {
	readonly title: string;
	readonly command: readonly string[];
	/** True if another step runs the same tests, so that they are not counted twice. */
	readonly isRepeated?: boolean;
}

const WITH_SDK: Step = {
	title: "settings of eight ESP32 targets, and the link with the Moddable SDK",
	command: ["node", "--import", "tsx", "scripts/build/check-moddable.ts", "--no-applications"],
};

const STEPS: readonly Step[] = [
	{ title: "types", command: ["npx", "--no-install", "tsc", "--noEmit"] },
	{ title: "types of the page", command: ["npx", "--no-install", "tsc", "-p", "site/view"] },
	{ title: "lint and format", command: ["npx", "--no-install", "biome", "check", "."] },
	{ title: "no unused exports, files or dependencies", command: ["npx", "--no-install", "knip", "--no-progress"] },
	{ title: "a compiler for RISC-V", command: ["node", "scripts/build/setup/programs.mjs", "riscv"] },
	...(process.env["MODDABLE"] ? [WITH_SDK] : []),
	{ title: "firmware for the emulated board", command: ["node", "--import", "tsx", "scripts/build/board-firmware.ts"] },
	{
		title: "unit, property and single-board tests, none of them skipped",
		// Two processes: more would disturb the tests that start emulated boards.
		command: ["npx", "--no-install", "mocha", "--parallel", "--jobs", "2", "--forbid-pending"],
	},
	{
		title: "branch coverage of core/raft by its own tests",
		command: ["node", "--import", "tsx", "scripts/verify/coverage.ts"],
		isRepeated: true,
	},
	{
		title: "mutants of core/raft: its scenarios and tests notice each of them",
		command: [
			"node",
			"--import",
			"tsx",
			"scripts/verify/mutants.ts",
			"--folder",
			"core/raft",
			"--stages",
			"scenarios,tests",
		],
		isRepeated: true,
	},
	{
		title: "300 seeds of the simulator",
		command: ["node", "--import", "tsx", "scripts/verify/sim.ts", "--seeds", "300"],
	},
	{
		title: "100 seeds of clusters with a key, in whose network an attacker repeats and forges datagrams",
		command: ["node", "--import", "tsx", "scripts/verify/sim.ts", "--seeds", "100", "--sealed"],
	},
	{
		title: "a full node of profile M fits the memory of a real board",
		command: ["node", "--import", "tsx", "scripts/measure/footprint.ts", "--board"],
	},
	{
		title: "and so does one with a key",
		command: ["node", "--import", "tsx", "scripts/measure/footprint.ts", "--board", "--sealed"],
	},
	{
		title: "and so does the whole firmware of an ESP32",
		command: ["node", "--import", "tsx", "scripts/measure/footprint.ts", "--esp32"],
	},
	{ title: "the core's tests inside XS", command: ["node", "--import", "tsx", "scripts/verify/test-xs.ts"] },
	{
		title:
			"five boards: start, every command and error, demo, power cuts, allocation, members, floods, attacks and accidents",
		command: ["npx", "--no-install", "mocha", "--config", "test/boards/.mocharc.json", "test/boards/*.test.ts"],
	},
];

interface Outcome {
	readonly code: number;
	readonly output: string;
}

function run(step: Step): Promise<Outcome> {
	return new Promise((resolve, reject) => {
		const child = spawn(step.command[0], step.command.slice(1), { stdio: ["ignore", "pipe", "pipe"] });
		let output = "";
		const take = (piece: Buffer) => {
			output += piece.toString();
			if (process.env["BALSA_VERBOSE"]) process.stdout.write(piece);
		};
		child.stdout.on("data", take);
		child.stderr.on("data", take);
		child.on("error", reject);
		child.on("close", (code) => resolve({ code: code ?? 1, output }));
	});
}

/** Adds up the numbers that the runners print: mocha's "12 passing", and the others' "12 passed, 0 failed". */
function count(output: string): { passed: number; failed: number } {
	let passed = 0;
	let failed = 0;
	for (const match of output.matchAll(/^\s*(\d+) (passing|failing)\b/gm)) {
		if (match[2] === "passing") passed += Number(match[1]);
		else failed += Number(match[1]);
	}
	for (const match of output.matchAll(/^(?:\S+: )?(\d+) passed, (\d+) failed/gm)) {
		passed += Number(match[1]);
		failed += Number(match[2]);
	}
	return { passed, failed };
}

async function main(): Promise<number> {
	let passed = 0;
	let failed = 0;
	for (const step of STEPS) {
		process.stdout.write(`${step.title} … `);
		const started = Date.now();
		const outcome = await run(step);
		const counted = step.isRepeated ? { passed: 0, failed: 0 } : count(outcome.output);
		passed += counted.passed;
		failed += counted.failed;
		const seconds = ((Date.now() - started) / 1000).toFixed(1);
		const tests = counted.passed > 0 ? `, ${counted.passed} passed` : "";
		console.log(`${outcome.code === 0 ? "ok" : "FAILED"} (${seconds} s${tests})`);
		if (outcome.code !== 0) {
			console.log(outcome.output);
			console.log(`"${step.command.join(" ")}" ended with ${outcome.code}`);
			failed = Math.max(failed, 1);
			break;
		}
	}
	console.log(`${passed} passed, ${failed} failed`);
	return failed === 0 ? 0 : 1;
}

process.exitCode = await main();
