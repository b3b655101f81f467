/**
 * `npm run check -- sim-xs`: runs the simulator inside XS, on this machine, on the emulated board or in the SDK's `xst`. Its
 * traces must equal those of Node.js for every size of the engine's memory. The exit code is 0 only if all are equal.
 */
import { availableParallelism } from "node:os";
import { Option } from "commander";
import { EXIT_NO_SDK, noSdk } from "../../host/build/moddable/build.ts";
import { findSdk } from "../../host/build/moddable/installed.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import type { XsTarget } from "../harness/xs-target.ts";
import { type Comparison, compareRuns, compareShare, type Expected, expectedOf, fitsBoard } from "./sim-xs/compare.ts";
import { findDifference } from "./sim-xs/difference.ts";
import { MEMORY_NAMES, type MemoryName, nodeEngine } from "./sim-xs/engines.ts";
import type { Meter } from "./sim-xs/program.ts";
import { nativesEngine, testInXst, xstEngine } from "./sim-xs/sdk.ts";

interface Options {
	seed?: number;
	seeds?: number;
	from?: number;
	to?: number;
	board?: boolean;
	processor?: XsTarget;
	engine?: string;
	memory?: MemoryName;
	interpreter?: boolean;
	sdk?: boolean;
	jobs: number;
	json?: boolean;
}

const SEED_MAX = 0xffffffff;
const seed = integer(1, SEED_MAX);

const program = npmCommand(
	"check -- sim-xs",
	"Runs seeds of the simulator inside XS and on Node.js; their traces must be the same.",
)
	.option("--seed <n>", "run only this seed", seed)
	.option("--seeds <n>", "run the seeds 1 to n", seed)
	.option("--from <n>", "the first seed", seed)
	.option("--to <n>", "the last seed", seed)
	.option("--board", "run on the emulated board, which counts instructions, instead of this machine")
	.addOption(
		new Option(
			"--processor <name>",
			"as --board, with the instruction set of a chip; `npm run setup -- --NAME` prepares it",
		)
			.choices(["riscv", "xtensa"])
			.conflicts(["board", "engine", "sdk"]),
	)
	.addOption(
		new Option(
			"--memory <name>",
			"the engine's memory, which decides when it collects garbage (default: each)",
		).choices(MEMORY_NAMES),
	)
	.addOption(
		new Option("--engine <path>", "run in this `xst` of the Moddable SDK, and the core's XS tests too").conflicts([
			"board",
			"memory",
		]),
	)
	.addOption(new Option("--interpreter", "run the plain engine, without compact code").conflicts("engine"))
	.addOption(
		new Option("--sdk", "run in the engine of the SDK that $MODDABLE names, translated as for an ESP32").conflicts([
			"engine",
			"board",
			"memory",
			"interpreter",
		]),
	)
	.option("--jobs <n>", "number of engines at the same time", integer(1, 64), availableParallelism())
	.option("--json", "print a line of JSON for each run, and one at the end")
	.parse();

function seedsOf(options: Options): number[] {
	const first = options.seed ?? options.from ?? 1;
	const last = options.seed ?? options.seeds ?? options.to ?? first;
	if (last < first) program.error("--to is below --from", { exitCode: 2 });
	return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

function tell(comparison: Comparison, target: XsTarget, json: boolean): void {
	const { engine, expected, hash, isEqual, meter, seed, told } = comparison;
	if (json) return console.log(JSON.stringify({ seed, engine: engine.name, hash, isEqual, ...meter }));
	const cost = meter === null ? "" : `, ${inWords(meter, target)}`;
	console.log(`seed ${seed} ${engine.name}: ${hash} ${isEqual ? "equal" : "DIFFERENT"}${cost}`);
	if (isEqual) return;
	console.log(`  node: ${expected}`);
	console.log(`  ${engine.name}: ${told}`);
}

function inWords({ chunkBytesPeak, collections, microseconds, slotsPeak }: Meter, target: XsTarget): string {
	// A board's clock counts instructions: one thousand take a microsecond.
	const time = target === "host" ? `${(microseconds / 1e6).toFixed(2)} s` : `${microseconds} thousand instructions`;
	return `${time}, ${collections} collections, at most ${slotsPeak} slots and ${chunkBytesPeak} chunk bytes`;
}

async function explain({ engine, seed, told }: Comparison, say: (line: string) => void): Promise<void> {
	if (!told.startsWith("{")) return say(`${engine.name} did not come to the end of seed ${seed}`);
	const difference = await findDifference(nodeEngine, engine, seed);
	if (difference === null) return say(`seed ${seed}: no step differs when it is done again`);
	const tell = (title: string, lines: readonly string[]) => say([title, ...lines].join("\n  "));
	tell(`seed ${seed}: the last that both did`, difference.common);
	tell("then node", difference.one);
	tell(`then ${engine.name}`, difference.other);
}

/** @returns true if the tests pass */
async function compareInXst(
	path: string,
	{ jobs, json }: Options,
	expected: readonly Expected[],
	told: (comparison: Comparison) => void,
): Promise<boolean> {
	const engine = await xstEngine(path);
	if (engine === undefined)
		return program.error(`${path} is no xst: build it in $MODDABLE/xs/makefiles`, { exitCode: 2 });
	const { output, passed } = await testInXst(path);
	(json ? console.error : console.log)(output.trimEnd());
	// One process for each seed shows progress: xst prints into a pipe only at its end.
	const waiting = expected.values();
	const work = async () => {
		for (const end of waiting) await compareShare(engine, [end], told);
	};
	await Promise.all(Array.from({ length: jobs }, work));
	return passed;
}

async function main(options: Options): Promise<number> {
	const { jobs, json = false, memory, processor: target = options.board ? "board" : "host" } = options;
	const board = target !== "host";
	if (board && memory === "ample") program.error("a board has no ample memory", { exitCode: 2 });
	const sdk = options.sdk ? (findSdk() ?? program.error(noSdk(), { exitCode: EXIT_NO_SDK })) : undefined;
	const all = await expectedOf(seedsOf(options));
	const expected = board ? all.filter(fitsBoard) : all;
	const tooLong = all.length - expected.length;
	if (tooLong > 0 && !json) console.log(`${tooLong} runs left out: they have more calls than a board has room for`);
	const names: readonly MemoryName[] = memory !== undefined ? [memory] : board ? ["scarce"] : MEMORY_NAMES;
	let equal = 0;
	const different: Comparison[] = [];
	const told = (comparison: Comparison) => {
		tell(comparison, target, json);
		if (comparison.isEqual) equal++;
		else different.push(comparison);
	};
	let hasPassed = true;
	if (options.engine !== undefined) hasPassed = await compareInXst(options.engine, options, expected, told);
	else if (sdk !== undefined) await compareShare(nativesEngine(sdk), expected, told);
	else for (const name of names) await compareRuns(target, name, expected, jobs, told, options.interpreter);
	if (different.length > 0) await explain(different[0], json ? console.error : console.log);
	if (json) console.log(JSON.stringify({ seeds: all.length, tooLong, equal, different: different.length }));
	else console.log(`${equal} runs equal those of Node.js, ${different.length} differ`);
	if (!hasPassed) console.error("tests failed in this engine: see above");
	return hasPassed && different.length === 0 && equal > 0 ? 0 : 1;
}

process.exitCode = await main(program.opts<Options>());
