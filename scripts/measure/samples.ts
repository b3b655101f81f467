/** Runs a firmware on the emulated board until it exits, and samples every 97,000 instructions which line runs. */
import { buildBoard, type Choice } from "../../host/build/emulated/build";
import { EmulatedBoard } from "../../host/build/emulated/emulator";
import { WIDE_MEMORY } from "../../host/build/toolchain/memory";
import type { BytecodeFunction, Program } from "../../host/build/translator/listing";

const TIMEOUT_MS = 600_000;

/** The first line of a function begins in the code that declares it, but its time is that of the function. */
function functionAt({ functions, originOf }: Program, offset: number) {
	const line = originOf(offset);
	const declared = [...functions].reverse().find(({ start }) => originOf(start) === line);
	return declared ?? functions.find(({ instructions }) => instructions.has(offset));
}

/**
 * @param translates the functions that run as C; by default none
 * @returns the samples by FILE:LINE, by function and in total, and the firmware's own output and exit code
 */
export async function sample(entry: string, translates: Choice = "none") {
	const options = { entry, name: "profile", memory: WIDE_MEMORY, translates };
	const { path, program } = await buildBoard({ ...options, interpreter: "profiled-run" });
	const board = new EmulatedBoard({ elf: path, deterministic: true, exitOnReset: true });
	const code = await board.wait(TIMEOUT_MS);
	const places = new Map<string, number>();
	const functions = new Map<BytecodeFunction, number>();
	let total = 0;
	for (const [, count, place, offset] of board.output.matchAll(/^profile (\d+) (\S+) (\d+)$/gm)) {
		const sampled = functionAt(program, Number(offset));
		if (sampled !== undefined) functions.set(sampled, (functions.get(sampled) ?? 0) + Number(count));
		places.set(place, (places.get(place) ?? 0) + Number(count));
		total += Number(count);
	}
	return { code, output: board.output.replace(/^(profile|opcode|qemu).*\n/gm, ""), places, functions, total, program };
}
