/**
 * Tests that run XS, emulated boards or our C code. They need QEMU, compilers and the sources of XS, which `npm run
 * setup` installs. Without them the tests are skipped. `npm test` does the set-up first, and lets no test be skipped.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { XS } from "../host/paths";

const TOOLS = ["qemu-system-arm", "arm-none-eabi-gcc", "gcc"];

const isSetUp = existsSync(XS) && TOOLS.every((tool) => spawnSync(tool, ["--version"]).status === 0);

if (!isSetUp)
	console.log("  Tests of XS, emulated boards and C code are skipped: `npm run setup` installs what they need.");

export const describeXs = isSetUp ? describe : describe.skip;
export const itXs = isSetUp ? it : it.skip;
