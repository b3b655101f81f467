/** Runs a firmware on the emulated board until it exits, and samples every 97,000 instructions which line runs. */
import { buildBoard } from "../build/firmware/build";
import { EmulatedBoard } from "../build/firmware/emulator";
import { WIDE_MEMORY } from "../build/firmware/memory";

const TIMEOUT_MS = 600_000;

/** @returns the samples by FILE:LINE and in total, and the firmware's own output and exit code */
export async function sample(entry: string) {
	const { path } = await buildBoard({ entry, name: "profile", memory: WIDE_MEMORY, interpreter: "profiled-run" });
	const board = new EmulatedBoard({ elf: path, deterministic: true });
	const code = await board.wait(TIMEOUT_MS);
	const places = new Map<string, number>();
	let total = 0;
	for (const [, samples, place] of board.output.matchAll(/^profile (\d+) (\S+)$/gm)) {
		places.set(place, (places.get(place) ?? 0) + Number(samples));
		total += Number(samples);
	}
	return { code, output: board.output.replace(/^(profile|opcode|qemu).*\n/gm, ""), places, total };
}
