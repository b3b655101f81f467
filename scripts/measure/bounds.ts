/** Ages a flash on the host, and lets an emulated processor with the image of an ESP32 count its boot and its turns. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildBoard } from "../../host/build/emulated/build.ts";
import { EmulatedBoard } from "../../host/build/emulated/emulator.ts";
import { WIDE_MEMORY } from "../../host/build/toolchain/memory.ts";
import type { Processor } from "../../host/build/toolchain/processors.ts";
import { writeFlash } from "../../host/emulator/flash-file.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { type WorstCase, worstFlashes } from "../../sim/bench/aging.ts";
import type { Bounds } from "../../sim/bench/bounds.ts";
import { IMAGES } from "./chip/measure.ts";

const BOARD_TIMEOUT_MS = 900_000;

export interface Counter {
	readonly elf: string;
	readonly processor: Processor;
}

/** @returns the program for `countBounds` */
export async function buildBounds(image: keyof typeof IMAGES, processor: Processor): Promise<Counter> {
	const entry = "scripts/measure/firmware/bounds.firmware.ts";
	const { path } = await buildBoard({
		entry,
		name: `bounds-${image}`,
		memory: WIDE_MEMORY,
		processor,
		...IMAGES[image],
	});
	return { elf: path, processor };
}

/** Each image counts the same flashes, and to age one takes seconds. */
const aged = new Map<WorstCase, Buffer>();

/** @returns instructions */
export async function countBounds(counter: Counter, worst: WorstCase): Promise<Bounds> {
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-bounds-"));
	const flash = join(folder.path, "flash");
	const bytes = aged.get(worst) ?? Buffer.concat(worstFlashes(worst, NODE_CIPHER));
	aged.set(worst, bytes);
	writeFlash(flash, bytes);
	const board = new EmulatedBoard({ ...counter, flash, deterministic: true, exitOnReset: true });
	const code = await board.wait(BOARD_TIMEOUT_MS);
	const line = board.output.split("\n").find((text) => text.startsWith("{"));
	if (code !== 0 || line === undefined) throw new Error(`the board ended with ${code}:\n${board.output}`);
	return JSON.parse(line);
}
