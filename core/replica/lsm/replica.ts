/**
 * A node that keeps its keys on flash if its limits have `treeSectors`, as profile F has. With other limits it is a plain
 * `Replica`. A bundle that uses only that class has none of this code.
 */
import type { Journal } from "../../journal/journal.ts";
import { Layout } from "../../journal/medium/layout.ts";
import { DATAGRAM_BYTES, type Limits } from "../../limits.ts";
import { openingRuns } from "../../lsm/manifest.ts";
import { SNAPSHOTS } from "../../lsm/runs.ts";
import { Tree } from "../../lsm/tree.ts";
import { between, type Slices } from "../../slices.ts";
import type { StateMachine } from "../../state-machine.ts";
import { TreeEngine, treeEngineOf } from "../../store/lsm/engine.ts";
import { findLastItem, holdRuns } from "../../store/lsm/last-item.ts";
import { Store } from "../../store/store.ts";
import type { Storage } from "../effects/storage.ts";
import type { Member } from "../member.ts";
import { Replica } from "../replica.ts";
import { TreeStorage } from "./storage.ts";
import { readSlotEnd } from "./stream.ts";

/**
 * Each boot starts allocating this many sectors further on, a prime, so that frequent restarts wear all sectors evenly.
 */
const BOOT_STRIDE = 97;

/**
 * Creates the LSM tree of a journal, and reserves the runs that its two snapshot slots refer to. It writes nothing, and
 * reads no table.
 * @returns null if the manifest of the newest snapshot does not fit this tree
 */
export function findTree(journal: Journal, limits: Limits): Tree | null {
	const { medium, snapshots, superblock } = journal;
	const layout = new Layout(medium.chip, superblock.snapshotSectors, superblock.treeSectors);
	const tree = new Tree(
		medium.chip,
		layout.tree * layout.sectorSize,
		limits,
		medium.seed,
		journal.bootEpoch * BOOT_STRIDE,
	);
	const window = new Uint8Array(DATAGRAM_BYTES);
	const holds = (slot: number): boolean => {
		const end = readSlotEnd(journal, slot, window);
		const start = findLastItem(window, 0, end);
		return start < 0 || holdRuns(tree.runs, SNAPSHOTS + slot, window, start, end);
	};
	if (!holds(snapshots.newestSlot)) return null;
	const older = snapshots.slots[1 - snapshots.newestSlot];
	if (older.whole) older.whole = holds(1 - snapshots.newestSlot);
	return tree;
}

export class LsmReplica extends Replica {
	/**
	 * Verifies all tables of the newest snapshot. If one is corrupt, the node has lost its state, as with a corrupt slot.
	 */
	protected override *openState(journal: Journal, limits: Limits): Slices<StateMachine | null> {
		if (limits.treeSectors === undefined) return yield* super.openState(journal, limits);
		// A witness keeps no key, so it needs no tree.
		if (journal.isWitness) return new Store(limits);
		yield 0;
		const tree = findTree(journal, limits);
		if (tree === null) return null;
		yield 0;
		const isWhole = yield* between(0, 1, openingRuns(tree, SNAPSHOTS + journal.snapshots.newestSlot));
		return isWhole ? new Store(limits, new TreeEngine(limits, tree)) : null;
	}

	protected override storageOf(member: Member): Storage {
		const engine = treeEngineOf(member.machine);
		return engine === null ? super.storageOf(member) : new TreeStorage(member, engine);
	}
}
