/**
 * `npm run check -- riscv` and `npm run check -- xtensa`: on the instruction set of a chip, compact code computes what V8
 * computes. The variable BALSA_PROCESSOR chooses between the two.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { inFolder } from "../../host/build/toolchain/bytecode.ts";
import { EXTERNAL_MEMORY } from "../../host/build/toolchain/memory.ts";
import { XTENSA } from "../../host/build/toolchain/processors.ts";
import { must, run } from "../../host/system/process.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { commandFor, linesOf, PROCESSORS } from "../../scripts/harness/xs-target.ts";
import { type Comparison, compareRuns, expectedOf } from "../../scripts/verify/sim-xs/compare.ts";
import { operatorComparison, randomComparison } from "../host/build/translator/comparisons.ts";
import { assertLines, TRANSLATED } from "../host/build/translator/programs.ts";
import { describeOn } from "../xs-tools.ts";
import { runBench } from "./bench.ts";

const TARGET = process.env["BALSA_PROCESSOR"] === "xtensa" ? "xtensa" : "riscv";
/** Short runs of the simulator. */
const SEEDS = [10, 87, 98];

describeOn(PROCESSORS[TARGET])(`compact code on ${PROCESSORS[TARGET].name} agrees with V8`, () => {
	it("in random programs, whose classes are frozen", async () => {
		const { expected, program } = await randomComparison();
		assertLines(await program.run(TARGET, TRANSLATED), expected);
	});

	it("for each operator and operand", async () => {
		const { expected, program } = await operatorComparison();
		assertLines(await program.run(TARGET, TRANSLATED), expected);
	});

	it("in the benchmark of five nodes", async () => {
		const expected: string[] = [];
		runBench(NODE_CIPHER, Date.now, (line) => expected.push(line));
		const entry = join(import.meta.dirname, "bench.firmware.ts");
		const lines = await linesOf(TARGET, { entry, name: `test-bench-${TARGET}`, memory: EXTERNAL_MEMORY });
		assertLines(lines, expected);
		console.log(`    ${lines[expected.length]}`);
	});

	it("in runs of the simulator with commits, crashes and garbage collections", async () => {
		const comparisons: Comparison[] = [];
		await compareRuns(TARGET, "scarce", await expectedOf(SEEDS), 1, (comparison) => comparisons.push(comparison));
		assert.equal(comparisons.length, SEEDS.length);
		for (const { expected, told } of comparisons) assert.equal(told, expected);
		const counts = comparisons.map(({ meter, told }) => ({ ...meter, ...JSON.parse(told) }));
		assert.ok(counts.some(({ collections, committed, crashes }) => collections > 0 && committed > 0 && crashes > 0));
	});
});

if (TARGET === "xtensa")
	describeOn(XTENSA)("the emulated Xtensa", () => {
		it("traps on an unaligned access, so the check would notice one", () =>
			inFolder(async (folder) => {
				const { drivers, flags, link, tools } = XTENSA;
				const sources = [join(import.meta.dirname, "unaligned.c"), ...drivers.filter((path) => !/main\.c$/.test(path))];
				const elf = join(folder, "unaligned.elf");
				await must(`${tools}gcc`, [...flags, ...link, "-Os", "-nostartfiles", ...sources, "-o", elf]);
				// 9 is LoadStoreAlignmentCause.
				assert.match((await run(...commandFor(TARGET, elf))).output, /^fault: cause 9 /m);
			}));
	});
