/**
 * `npm run bench`: prints the figures of docs/measurements.md and docs/internals/benchmarks.md. It counts instructions on
 * an emulated RV32IMC, so they are the same in every run.
 */
import { spawnSync } from "node:child_process";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../host/build/emulated/emulator.ts";
import { WIDE_MEMORY } from "../../host/build/toolchain/memory.ts";
import { CORTEX_M, type Processor, RISCV } from "../../host/build/toolchain/processors.ts";
import { ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { WORST_CASES } from "../../sim/bench/aging.ts";
import { SHAPES } from "../../sim/bench/run.ts";
import { measureWear, WEAR_LOADS } from "../../sim/bench/wear.ts";
import { buildBounds, countBounds } from "./bounds.ts";
import { IMAGES } from "./chip/measure.ts";
import { startBoards, startProcesses } from "./cluster/balsa-subjects.ts";
import { compareClusters } from "./cluster/compare.ts";
import { startEtcd } from "./cluster/etcd-subject.ts";
import { buildProgram, measureSuite, SUITES } from "./program/measure.ts";
import { measureReadingsWear } from "./readings-wear.ts";

const BOARD_TIMEOUT_MS = 600_000;

const print = (line: object) => console.log(JSON.stringify(line));

/** Installs the tools for RV32IMC. Where that fails, the set-up says why, and the emulated board's Cortex-M counts. */
function countingProcessor(): Processor {
	const { status } = spawnSync("node", ["host/build/setup.mjs", "--riscv"], { cwd: ROOT, stdio: ["ignore", 2, 2] });
	return status === 0 ? RISCV : CORTEX_M;
}

async function printEntries(processor: Processor): Promise<void> {
	for (const [image, how] of Object.entries(IMAGES)) {
		const entry = "scripts/measure/firmware/bench.firmware.ts";
		const { path } = await buildBoard({ entry, name: "bench", memory: WIDE_MEMORY, processor, ...how });
		const board = new EmulatedBoard({ elf: path, processor, deterministic: true, exitOnReset: true });
		const code = await board.wait(BOARD_TIMEOUT_MS);
		const lines = board.output.match(/^\{.*/gm) ?? [];
		if (code !== 0 || lines.length !== SHAPES.length) throw new Error(`the board ended with ${code}:\n${board.output}`);
		for (const line of lines) print({ ...JSON.parse(line), image, processor: processor.name });
	}
}

async function printBounds(processor: Processor): Promise<void> {
	for (const image of ["default", "mcconfig"] as const) {
		const counter = await buildBounds(image, processor);
		for (const worst of WORST_CASES)
			print({ bench: "bounds", image, processor: processor.name, ...worst, ...(await countBounds(counter, worst)) });
	}
}

async function printProgram(): Promise<void> {
	const image = await buildProgram();
	for (const suite of SUITES)
		for (const row of await measureSuite(image, suite)) print({ bench: "program", suite, ...row });
}

async function printClusters(members: number, rounds: number): Promise<void> {
	const plan = { rounds, milliseconds: 1000 };
	await compareClusters([() => startProcesses(members), () => startEtcd(members)], plan, console.log);
	await compareClusters([startBoards], plan, console.log);
}

async function printWear(): Promise<void> {
	for (const load of WEAR_LOADS) console.log(measureWear(load));
	for await (const line of measureReadingsWear()) console.log(line);
}

type Choice = "bounds" | "cluster" | "program" | "wear";

const command = npmCommand(
	"bench",
	"Prints what an entry costs five nodes, as a line of JSON for each image and size of a batch. Messages are UDP datagrams between nodes, wire bytes are their payload, and body bytes are the payload without frame and tag. An option chooses another benchmark.",
)
	.option("--bounds", "count the worst boots and turns on aged flash; takes some minutes")
	.option("--cluster", "print tables of what a client feels: with processes beside those of etcd, and with five boards")
	.option("--members <n>", "with --cluster: number of processes of each kind", integer(3, 7), 5)
	.option("--rounds <n>", "with --cluster: runs of each load, of which the best counts", integer(1, 100), 5)
	.option(
		"--program",
		"measure each call and recipe, the page and the idle examples: instructions, longest turn and stack",
	)
	.option("--wear", "count the erases of each sector, and print how many years a flash lasts; takes some minutes");
const options = command.parse().opts<Partial<Record<Choice, true>> & { members: number; rounds: number }>();

if (options.cluster) await printClusters(options.members, options.rounds);
else if (options.wear) await printWear();
else if (options.bounds) await printBounds(countingProcessor());
else if (!options.program) await printEntries(countingProcessor());
else if (countingProcessor() !== RISCV) command.error("error: this benchmark needs the tools for RV32IMC");
else await printProgram();
