/**
 * The manifest: the stored form of a stack of runs, little-endian. A snapshot contains it instead of the keys.
 *
 *   | erases u32 | runs u8 | level u8, prefix u8, tables u16, checksum u32, sector u16 … | …
 *
 * A run's checksum is the sum of the checksums of its tables, and a table's checksum covers those of its blocks. So the
 * manifest protects every record: a stale table is detected even if it is intact in itself.
 */
import { atOnce, type Slices } from "../slices.ts";
import { LAST_LEVEL, NO_RUN, RUNS_MAX, type Runs } from "./runs.ts";
import { DAMAGED } from "./tables.ts";
import type { Tree } from "./tree.ts";

const HEAD_BYTES = 5;
const RUN_BYTES = 8;
const TABLES_PER_SLICE = 16;

/** @returns the most bytes of a manifest */
export function manifestBytesMax(sectors: number): number {
	return HEAD_BYTES + RUNS_MAX * RUN_BYTES + 2 * sectors;
}

/**
 * Writes an unsigned little-endian integer of `length` bytes.
 * @returns the offset after it
 */
export function writeNumber(target: Uint8Array, offset: number, length: number, number: number): number {
	for (let at = 0; at < length; at++) target[offset + at] = number >>> (8 * at);
	return offset + length;
}

/** @returns the unsigned little-endian integer of `length` bytes at an offset */
export function readNumber(bytes: Uint8Array, offset: number, length: number): number {
	let number = 0;
	for (let at = offset + length - 1; at >= offset; at--) number = number * 0x100 + bytes[at];
	return number;
}

/**
 * Writes the manifest of a stack.
 * @returns the offset after it
 */
export function writeManifest(runs: Runs, stack: number, target: Uint8Array, offset: number): number {
	let at = writeNumber(target, writeNumber(target, offset, 4, runs.erases), 1, runs.heights[stack]);
	for (let index = 0; index < runs.heights[stack]; index++) {
		const run = runs.stacks[stack * RUNS_MAX + index];
		target[at] = runs.levels[run];
		target[at + 1] = runs.prefixes[run];
		at = writeNumber(target, at + 2, 2, runs.counts[run]);
		at = writeNumber(target, at, 4, runs.checksums[run]);
		for (let table = 0; table < runs.counts[run]; table++) at = writeNumber(target, at, 2, runs.sectorOf(run, table));
	}
	return at;
}

/**
 * Loads the runs of a manifest into an empty stack, without reading any table. The manifest may name runs that the tree
 * does not know yet only before the tree's first erase.
 * @returns false if the bytes are not a manifest of this tree; the stack is then empty
 */
export function readManifest(runs: Runs, stack: number, bytes: Uint8Array, offset: number, end: number): boolean {
	const height = bytes[offset + 4];
	runs.erases = Math.max(runs.erases, readNumber(bytes, offset, 4));
	let at = offset + HEAD_BYTES;
	let isSound = height <= RUNS_MAX;
	for (let index = 0; isSound && index < height; index++) {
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
		runs.splice(stack, index, 0, run);
		at = sectors + 2 * count;
	}
	if (isSound && at === end) return true;
	runs.clear(stack);
	return false;
}

/**
 * Verifies all tables of a stack, and loads their fences so that the runs can be searched.
 * @returns false if the tables do not match their manifest
 */
export function openRuns(tree: Tree, stack: number): boolean {
	return atOnce(openingRuns(tree, stack));
}

/** As `openRuns`, in slices (core/slices.ts). */
export function* openingRuns({ merge, runs, tables }: Tree, stack: number): Slices<boolean> {
	const buffer = new Uint8Array(tables.dataBytes);
	let read = 0;
	for (let index = 0; index < runs.heights[stack]; index++) {
		const run = runs.stacks[stack * RUNS_MAX + index];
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
