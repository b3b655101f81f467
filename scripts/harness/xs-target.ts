/** Where a test runs a program in XS: on this machine, on the emulated board, or on the processor of a chip. */
import { type BuildOptions, type BuildResult, buildBoard, buildHost } from "../../host/build/emulated/build.ts";
import { boardParameters } from "../../host/build/emulated/emulator.ts";
import { CORTEX_M, RISCV, XTENSA } from "../../host/build/toolchain/processors.ts";
import { run } from "../../host/system/process.ts";

export const PROCESSORS = Object.freeze({ board: CORTEX_M, riscv: RISCV, xtensa: XTENSA });

export type XsTarget = "host" | keyof typeof PROCESSORS;

export const buildFor = (target: XsTarget, options: BuildOptions): Promise<BuildResult> =>
	target === "host" ? buildHost(options) : buildBoard({ ...options, processor: PROCESSORS[target] });

/** @param path of what `buildFor` has built @returns the command that runs it, and its arguments */
export function commandFor(target: XsTarget, path: string): [string, string[]] {
	if (target === "host") return [path, []];
	const processor = PROCESSORS[target];
	return [processor.emulator, boardParameters({ elf: path, processor, exitOnReset: true, deterministic: true })];
}

/** @returns false for an empty line, and for a warning of the emulator */
export const isProgramLine = (line: string): boolean => line !== "" && !line.startsWith("qemu-system-");

/** Builds a program and runs it. @returns the lines that it prints */
export async function linesOf(target: XsTarget, options: BuildOptions): Promise<string[]> {
	const { path } = await buildFor(target, options);
	const { isTimedOut, output } = await run(...commandFor(target, path));
	if (isTimedOut) throw new Error(`${path} did not end in time. Its last output was:\n${output.slice(-1000)}`);
	return output.split(/\r?\n/).filter(isProgramLine);
}
