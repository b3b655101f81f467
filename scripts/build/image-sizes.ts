/**
 * Bounds the images of the projects without ESP-IDF, by the part that grows: what XS preloads, and the compact code. The
 * rest is taken from the linked images of docs/internals/chip-memory.md, so growth of Balsa's C goes unnoticed.
 */
import { readFileSync } from "node:fs";
import type { Build } from "../../host/build/moddable/build";
import { findLink } from "../../host/build/moddable/findings";

/** The rest has room for the C of manifest-io.json, and in the large slot for TLS and the page. */
const SMALL_SLOT = { layout: "--flash 4", bytes: 1_835_008, restBytes: 1_060_000 };
const LARGE_SLOT = { layout: "one slot", bytes: 3_080_192, restBytes: 1_340_000 };
/** The projects whose default image fits the slots of `--flash 4`. */
const IN_SMALL_SLOTS = ["new-javascript", "new-typescript", "chargers", "door", "greenhouse", "pump"];
/** A user's program may fill its small slot. So these, which stand for such programs, may hardly grow since 0.7.0. */
const RELEASED_BYTES: Readonly<Record<string, number>> = { door: 743_202, pump: 691_973 };
const GROWTH_MAX = 8192;

export interface Measured {
	readonly project: string;
	readonly isPlain: boolean;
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

/** @returns a line about each bound of the image, and whether the image keeps it */
export function judgeSize({ bytes, isPlain, project }: Measured): { line: string; isKept: boolean }[] {
	const slot = !isPlain && IN_SMALL_SLOTS.includes(project) ? SMALL_SLOT : LARGE_SLOT;
	const left = slot.bytes - slot.restBytes - bytes;
	const fit = { line: `about ${left} bytes are left with ${slot.layout}`, isKept: left >= 0 };
	if (isPlain || !(project in RELEASED_BYTES)) return [fit];
	const growth = bytes - RELEASED_BYTES[project];
	return [
		fit,
		{ line: `${growth} bytes more than with 0.7.0, of at most ${GROWTH_MAX}`, isKept: growth <= GROWTH_MAX },
	];
}
