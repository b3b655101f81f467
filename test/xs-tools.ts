/**
 * Tests that run XS, emulated boards or our C code. They need QEMU, compilers and the sources of XS, which `npm run
 * setup` installs. Without them the tests are skipped. `npm test` does the set-up first, and lets no test be skipped.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { CORTEX_M, type Processor, RISCV } from "../host/build/toolchain/processors.ts";
import { XS } from "../host/paths.ts";

const hasTools = ({ emulator, tools }: Processor) =>
	[emulator, `${tools}gcc`, "gcc"].every((tool) => spawnSync(tool, ["--version"]).status === 0);

const isSetUp = existsSync(XS) && hasTools(CORTEX_M);

if (!isSetUp)
	console.log("  Tests of XS, emulated boards and C code are skipped: `npm run setup` installs what they need.");

export const describeXs = isSetUp ? describe : describe.skip;
/** A plain `npm run setup` does not install the tools for the processor of a chip. */
export const describeOn = (processor: Processor) => (isSetUp && hasTools(processor) ? describe : describe.skip);
export const describeRiscv = describeOn(RISCV);
export const itXs = isSetUp ? it : it.skip;
