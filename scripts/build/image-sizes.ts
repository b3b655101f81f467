/**
 * Bounds the images of the projects without ESP-IDF, by the part that grows: what XS preloads, and the compact code. The
 * rest is taken from the linked images of docs/internals/chip-memory.md, so growth of Balsa's C goes unnoticed.
 */
import { readFileSync } from "node:fs";
import type { Build } from "../../host/build/moddable/build.ts";
import { findLink } from "../../host/build/moddable/findings.ts";

/** For other tools, the rests are 36,000 and 73,000 more than with ESP-IDF 6.0.1. The large one has TLS and the page. */
const SMALL_SLOT = { layout: "--flash 4", bytes: 1_835_008, restBytes: 1_060_000 };
const LARGE_SLOT = { layout: "one slot", bytes: 3_080_192, restBytes: 1_380_000 };
/** The C of all the SDK's classes for hardware, with the drivers of ESP-IDF. It was measured with the SDK 8.2.3. */
const IO_BYTES = 95_000;
/** The projects whose default image fits the slots of `--flash 4`. */
const IN_SMALL_SLOTS = ["new-javascript", "new-typescript", "door", "pump"];

export interface Measured {
	readonly project: string;
	readonly isPlain: boolean;
	/** True if it has such a class beside `Digital`. */
	readonly hasIo: boolean;
	/** Of all that is preloaded, and of the compact code. */
	readonly bytes: number;
}

/** @returns the flash that the output of XS's linker takes for slots, keys, texts and preloaded bytecode */
export function linkedBytes({ linked }: Build): number {
	const text = readFileSync(linked, "utf8");
	const { keys, slotBytes } = findLink(text);
	const literals = [...new Set(text.match(/"(?:[^"\\\n]|\\.)*"/g))];
	return literals.reduce((sum, each) => sum + each.replace(/\\x../g, " ").length - 1, slotBytes + 4 * keys);
}

/** @returns a line about the image's smallest slot, and whether the image fits that slot */
export function judgeSize({ bytes, hasIo, isPlain, project }: Measured): { line: string; fits: boolean } {
	const slot = !isPlain && IN_SMALL_SLOTS.includes(project) ? SMALL_SLOT : LARGE_SLOT;
	const left = slot.bytes - slot.restBytes - (hasIo ? IO_BYTES : 0) - bytes;
	return { line: `about ${left} bytes are left with ${slot.layout}`, fits: left >= 0 };
}
