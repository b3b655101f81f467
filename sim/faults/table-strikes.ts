/** Rot in the tables of a node that keeps its keys on flash. */
import { RUNS_MAX, SNAPSHOTS } from "../../core/lsm/runs.ts";
import { treeEngineOf } from "../../core/store/lsm/engine.ts";
import type { Random } from "../random.ts";
import type { SimulatedNode } from "../world/node.ts";

/** Every block has so many bytes: length, a record with a key of one byte, and checksum. */
const BLOCK_BYTES_MIN = 14;

/**
 * Draws a byte in a table of a node's newest snapshot.
 * @param isFooter true for one of the index or the filter, which the node can do without; false for one of a block
 * @returns its offset in the flash; -1 in half of the calls, and if the node has no such table
 */
export function drawTableByte({ replica }: SimulatedNode, random: Random, isFooter: boolean): number {
	const member = replica?.member;
	const engine = treeEngineOf(member?.machine);
	if (!member || engine === null || !member.journal.snapshots.isWhole) return -1;
	const { runs, tables } = engine.tree;
	const stack = SNAPSHOTS + member.journal.snapshots.newestSlot;
	if (runs.heights[stack] === 0 || random.chance(500)) return -1;
	const run = runs.stacks[stack * RUNS_MAX + random.below(runs.heights[stack])];
	const table = tables.offsetOf(runs.sectorOf(run, random.below(runs.counts[run])));
	if (!isFooter) return table + random.below(BLOCK_BYTES_MIN);
	return table + random.between(tables.dataBytes, tables.flash.sectorSize - 1);
}
