/**
 * A stack of runs in bytes, little-endian. A snapshot keeps it in place of the keys.
 *
 *   | erases u32 | runs u8 | level u8, prefix u8, tables u16, checksum u32, sector u16 … | …
 *
 * A run's checksum is the sum of those of its tables, and a table's covers those of its blocks. So a manifest vouches for
 * every record: an old table that is whole in itself does not pass for the one that was written later.
 */
import { atOnce, type Slices } from "../slices";
import { LAST_LEVEL, NO_RUN, RUNS_MAX, type Runs } from "./runs";
import { DAMAGED } from "./tables";
import type { Tree } from "./tree";

const HEAD_BYTES = 5;
const RUN_BYTES = 8;
const TABLES_PER_SLICE = 16;

/** @returns the most bytes of a manifest */
export function manifestBytesMax(sectors: number): number {
	return HEAD_BYTES + RUNS_MAX * RUN_BYTES + 2 * sectors;
}

/** Writes an unsigned integer of so many bytes. @returns the offset after it */
export function writeNumber(target: Uint8Array, offset: number, length: number, number: number): number {
	for (let at = 0; at < length; at++) target[offset + at] = number >>> (8 * at);
	return offset + length;
}

/** @returns the unsigned integer of so many bytes at an offset */
export function readNumber(bytes: Uint8Array, offset: number, length: number): number {
	let number = 0;
	for (let at = offset + length - 1; at >= offset; at--) number = number * 0x100 + bytes[at];
	return number;
}

/** Writes the manifest of a stack. @returns the offset after it */
export function writeManifest(runs: Runs, stack: number, target: Uint8Array, offset: number): number {
	let at = writeNumber(target, writeNumber(target, offset, 4, runs.erases), 1, runs.heights[stack]);
	for (let place = 0; place < runs.heights[stack]; place++) {
		const run = runs.stacks[stack * RUNS_MAX + place];
		target[at] = runs.levels[run];
		target[at + 1] = runs.prefixes[run];
		at = writeNumber(target, at + 2, 2, runs.counts[run]);
		at = writeNumber(target, at, 4, runs.checksums[run]);
		for (let table = 0; table < runs.counts[run]; table++) at = writeNumber(target, at, 2, runs.sectorOf(run, table));
	}
	return at;
}

/**
 * Lets an empty stack hold the runs of a manifest. It reads no table. Runs that the tree does not know yet can only be
 * named before its first erase.
 * @returns false if the bytes are no manifest of this tree; the stack is empty then
 */
export function readManifest(runs: Runs, stack: number, bytes: Uint8Array, offset: number, end: number): boolean {
	const height = bytes[offset + 4];
	runs.erases = Math.max(runs.erases, readNumber(bytes, offset, 4));
	let at = offset + HEAD_BYTES;
	let isSound = height <= RUNS_MAX;
	for (let place = 0; isSound && place < height; place++) {
		const count = readNumber(bytes, at + 2, 2);
		const sectors = at + RUN_BYTES;
		isSound = count > 0 && sectors + 2 * count <= end && bytes[at] <= LAST_LEVEL;
		if (!isSound) break;
		let run = runs.find(readNumber(bytes, sectors, 2));
		if (run === NO_RUN) {
			run = runs.open(0);
			for (let table = 0; isSound && table < count; table++)
				isSound = runs.claim(run, readNumber(bytes, sectors + 2 * table, 2));
			runs.prefixes[run] = bytes[at + 1];
			runs.checksums[run] = readNumber(bytes, at + 4, 4);
		} else runs.hold(run);
		runs.levels[run] = bytes[at];
		runs.splice(stack, place, 0, run);
		at = sectors + 2 * count;
	}
	if (isSound && at === end) return true;
	runs.clear(stack);
	return false;
}

/** Reads all tables of a stack, and makes its runs readable. @returns false if they are not what their manifest says */
export function openRuns(tree: Tree, stack: number): boolean {
	return atOnce(openingRuns(tree, stack));
}

/** As `openRuns`, in slices. */
export function* openingRuns({ merge, runs, tables }: Tree, stack: number): Slices<boolean> {
	const buffer = new Uint8Array(tables.dataBytes);
	let read = 0;
	for (let place = 0; place < runs.heights[stack]; place++) {
		const run = runs.stacks[stack * RUNS_MAX + place];
		let sum = 0;
		for (let table = 0; table < runs.counts[run]; table++) {
			if (++read % TABLES_PER_SLICE === 0) yield read / runs.tablesOf(stack);
			const checksum = tables.check(runs.sectorOf(run, table), buffer);
			if (checksum === DAMAGED) return false;
			sum = (sum + checksum) >>> 0;
		}
		if (sum !== runs.checksums[run]) return false;
		merge.lookup.readFences(run);
	}
	return true;
}
