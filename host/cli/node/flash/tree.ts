/** Describes the LSM tree of a flash, as the snapshot in force names it. Later runs are not durable, so no boot finds them. */
import type { Journal } from "../../../../core/journal/journal.ts";
import type { Limits } from "../../../../core/limits.ts";
import { openRuns } from "../../../../core/lsm/manifest.ts";
import { RUNS_MAX, SNAPSHOTS } from "../../../../core/lsm/runs.ts";
import type { Tree } from "../../../../core/lsm/tree.ts";
import { findTree } from "../../../../core/replica/lsm/replica.ts";

interface RunReport {
	readonly level: number;
	readonly tables: number;
	readonly records: number;
	readonly tombstones: number;
	/** Bytes of its records, in percent of its sectors. */
	readonly fillPercent: number;
}

export interface TreeReport {
	/** False if a table does not match its checksum. Then `runs` is empty. */
	readonly isWhole: boolean;
	/** The newest first. */
	readonly runs: readonly RunReport[];
	readonly sectors: number;
	/** Sectors of those runs, and of runs that only the older snapshot has. */
	readonly usedSectors: number;
	readonly olderSectors: number;
	/** Erases of a sector up to that snapshot, on average. Free sectors are used in turn. */
	readonly erases: number;
}

function runOf({ merge, runs, tables }: Tree, place: number): RunReport {
	const run = runs.stacks[place];
	let [records, tombstones, bytes] = [0, 0, 0];
	for (let isMore = merge.seek(place, 1, false, new Uint8Array(0), 0, 0); isMore; isMore = merge.next()) {
		records++;
		if (merge.top.isTombstone) tombstones++;
		bytes += merge.top.end - merge.top.start;
	}
	const fillPercent = Math.round((100 * bytes) / (runs.counts[run] * tables.flash.sectorSize));
	return { level: runs.levels[run], tables: runs.counts[run], records, tombstones, fillPercent };
}

export function treeOf(journal: Journal, limits: Limits): TreeReport {
	const tree = findTree(journal, limits);
	const stack = SNAPSHOTS + journal.snapshots.newestSlot;
	const isWhole = tree !== null && openRuns(tree, stack);
	const sectors = journal.superblock.treeSectors;
	const usedSectors = tree?.runs.tablesOf(stack) ?? 0;
	return {
		isWhole,
		runs: isWhole
			? Array.from({ length: tree.runs.heights[stack] }, (_, at) => runOf(tree, stack * RUNS_MAX + at))
			: [],
		sectors,
		usedSectors,
		olderSectors: (tree?.runs.used ?? 0) - usedSectors,
		erases: Math.ceil((tree?.runs.erases ?? 0) / sectors),
	};
}
