/** Which members of a run keep their keys on flash, in an LSM tree. The others have an arena, in the same cluster. */
import { SNAPSHOT_HEADER_BYTES, snapshotBytesMax } from "../../core/journal/medium/layout.ts";
import type { Limits } from "../../core/limits.ts";
import { RECORD_HEAD_BYTES_MAX } from "../../core/lsm/cursor.ts";
import { tableRoomBytes } from "../../core/lsm/tables.ts";
import { treeSectorsMin } from "../../core/lsm/tree.ts";
import { pairBytes } from "../../core/store/capacity.ts";
import { Random } from "../random.ts";

/** The limits in which a node with a tree differs from its cluster. */
export type TreeLimits = Required<Pick<Limits, "treeSectors" | "memtableBytes">>;

/** More keys than a command of a run reaches: the model of the store knows no such limit. */
export const COMMAND_KEYS = 1024;
const TREE_PERMILLE = 600;

/** @returns the tree of the board with an id, or null for an arena. Most memtables are so small that they flush often */
export function drawTree(seed: number, id: number, limits: Limits, sectorBytes: number): TreeLimits | null {
	const random = new Random((seed ^ 0x6a09e667) + 0x10001 * id);
	if (!random.chance(TREE_PERMILLE)) return null;
	const least = RECORD_HEAD_BYTES_MAX + pairBytes(limits.keyBytes, limits.valueBytes) + 2;
	const most = random.chance(700) ? least + 100 : tableRoomBytes(sectorBytes);
	return {
		// A board with other limits has one more key.
		treeSectors:
			treeSectorsMin(limits, limits.liveBytes + least, sectorBytes) + random.below(random.chance(600) ? 2 : 40),
		memtableBytes: random.between(least, most),
	};
}

/** @returns bytes that a node with a tree needs more than one with an arena, for a log of the same length */
export function treeFlashBytes(limits: Limits, tree: TreeLimits | null, sectorBytes: number): number {
	if (tree === null) return 0;
	const slot = (of: Limits) => Math.ceil((SNAPSHOT_HEADER_BYTES + snapshotBytesMax(of)) / sectorBytes);
	return (tree.treeSectors + 2 * (slot({ ...limits, ...tree }) - slot(limits))) * sectorBytes;
}
