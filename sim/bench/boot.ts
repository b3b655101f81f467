/**
 * What it costs to read the flash: one node starts from flash that holds a full log or a snapshot, and reads each record
 * once. Then it reads everything again in idle moments, a piece at a time (core/journal/scrubber.ts).
 */
import { PUT, REGISTER } from "../../core/command.ts";
import { Configuration } from "../../core/configuration.ts";
import { WHOLE } from "../../core/journal/scrubber.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { BenchFlash } from "./cluster.ts";
import { BenchNode, formatted } from "./node.ts";

const FLASH_BYTES = 512 * 1024;
const VALUE_BYTES = 4;

export interface Boot {
	readonly name: string;
	/** Puts before the boot, over `keys` keys; each record of the log holds `depth` of them. */
	readonly entries: number;
	readonly depth: number;
	readonly keys: number;
	/** Entries between two snapshots. */
	readonly snapshotEvery: number;
}

const NEVER = 1_000_000;
/** As many keys as the store holds. */
const FULL = PROFILE_M.keys;

export const BOOTS: readonly Boot[] = Object.freeze([
	Object.freeze({ name: "formatted", entries: 0, depth: 1, keys: 1, snapshotEvery: NEVER }),
	Object.freeze({ name: "log, an entry a record", entries: 1024, depth: 1, keys: 64, snapshotEvery: NEVER }),
	Object.freeze({ name: "log, 16 entries a record", entries: 1024, depth: 16, keys: 64, snapshotEvery: NEVER }),
	Object.freeze({ name: `snapshot of ${FULL} keys`, entries: FULL, depth: 16, keys: FULL, snapshotEvery: FULL }),
]);

/** @returns a node that is a majority alone, with the puts on its flash */
function filled({ depth, entries, keys, snapshotEvery }: Omit<Boot, "name">): BenchNode {
	const limits = { ...PROFILE_M, snapshotEvery };
	const node = new BenchNode(formatted(new BenchFlash(FLASH_BYTES), limits, { stallMs: 1 }), limits);
	if (entries === 0) return node;
	node.start().lead();
	node.propose(REGISTER);
	node.settle();
	const [key, value] = [new Uint8Array(2), new Uint8Array(VALUE_BYTES)];
	for (let i = 0; i < entries; i++) {
		key[0] = (i % keys) & 0xff;
		key[1] = (i % keys) >>> 8;
		node.propose(PUT, key, value);
		if ((i + 1) % depth === 0) node.settle();
	}
	return node;
}

/**
 * @param clock in microseconds, or in thousands of instructions on a board that counts them
 * @param unit field name of the measured ticks, and a conversion from ticks to its value
 */
export function measureBoot(
	runtime: string,
	clock: () => number,
	boot: Boot,
	unit: (ticks: number) => { readonly [name: string]: number },
): string {
	const node = filled(boot);
	const start = clock();
	node.start();
	const ticks = clock() - start;
	const { journal, store } = node.member;
	return JSON.stringify({
		bench: "boot",
		runtime,
		shape: boot.name,
		snapshot_index: journal.snapshotIndex,
		snapshot_keys: store.keys.count,
		log_entries: journal.lastIndex - journal.snapshotIndex,
		...unit(ticks),
	});
}

/** A node reads a piece at most once in the shortest election timeout. */
const PIECES_PER_HOUR = 3_600_000 / new Configuration(1).electionMsMin;

/** Measures an idle hour in which a node with two snapshots reads its flash again and again. Parameters as `measureBoot`. */
export function measureScrubbing(
	runtime: string,
	clock: () => number,
	unit: (ticks: number) => { readonly [name: string]: number },
): string {
	const { member } = filled({ entries: 3 * FULL, depth: 1, keys: FULL, snapshotEvery: FULL }).start();
	const { medium, scrubber } = member.journal;
	const { programs } = medium;
	let pieces = 0;
	const start = clock();
	for (; scrubber.passes === 0; pieces++) if (scrubber.step() !== WHOLE) throw new Error("the flash is damaged");
	const ticks = clock() - start;
	return JSON.stringify({
		bench: "an idle hour of reading the flash again",
		runtime,
		flash_bytes_in_use: scrubber.bytes,
		passes: Math.round((10 * PIECES_PER_HOUR) / pieces) / 10,
		flash_bytes_read: Math.round((scrubber.bytes / pieces) * PIECES_PER_HOUR),
		flash_programs: medium.programs - programs,
		...unit((ticks / pieces) * PIECES_PER_HOUR),
	});
}
