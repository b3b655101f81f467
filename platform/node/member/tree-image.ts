/**
 * Moves a state between an arena and the LSM tree of a flash image. A host has the memory for an arena with all keys of
 * profile F, so restoring and recovering work on one. Both ways use the stream that members send to each other.
 */
import { assert } from "../../../core/assert.ts";
import { Configuration } from "../../../core/configuration.ts";
import { type Identity, identitySeed } from "../../../core/journal/identity.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { planLayout } from "../../../core/journal/medium/layout.ts";
import { SNAPSHOT_DAMAGED } from "../../../core/journal/status.ts";
import { DATAGRAM_BYTES, type Limits } from "../../../core/limits.ts";
import { openRuns } from "../../../core/lsm/manifest.ts";
import { SNAPSHOTS } from "../../../core/lsm/runs.ts";
import { Tree } from "../../../core/lsm/tree.ts";
import type { Flash } from "../../../core/ports.ts";
import { findTree } from "../../../core/replica/lsm/replica.ts";
import { SnapshotStream } from "../../../core/replica/lsm/stream.ts";
import { loadingSurvivor, Survivor } from "../../../core/replica/recover.ts";
import { readConfiguration } from "../../../core/replica/snapshot/load.ts";
import { SnapshotReader } from "../../../core/replica/snapshot/reader.ts";
import { atOnce } from "../../../core/slices.ts";
import { STATE_INTEGERS } from "../../../core/state-machine.ts";
import { TreeEngine } from "../../../core/store/lsm/engine.ts";
import { Store } from "../../../core/store/store.ts";

/** @returns an empty store that gives the same replies as one of these limits, but has its keys in RAM */
export function arenaFor({ treeSectors: _, memtableBytes: __, ...limits }: Limits): Store {
	return new Store(limits);
}

/**
 * Writes the keys of an arena to the tree of a blank flash.
 * @param identity of the member that the flash is formatted for
 * @returns the same state, whose snapshot names the tree's runs
 */
export function copyToTree(arena: Store, flash: Flash, limits: Limits, identity: Identity): Store {
	const tree = new Tree(flash, planLayout(flash, limits).tree * flash.sectorSize, limits, identitySeed(identity), 0);
	const store = new Store(limits, new TreeEngine(limits, tree));
	const integers = new Float64Array(STATE_INTEGERS);
	const items = new Uint8Array(arena.stateBytesMax() + DATAGRAM_BYTES);
	arena.beginWriting(integers);
	let end = 0;
	while (!arena.isWritten) end = arena.writeItems(items, end, items.length);
	const isRead = store.beginReading(true, integers, arena.appliedIndex) && store.readItems(items, 0, end, true) === end;
	assert(isRead, "the tree does not take the arena's state");
	store.appliedIndex = arena.appliedIndex;
	tree.flush();
	// Otherwise each member would begin with the merges that are due.
	while (tree.step(true));
	assert(store.stateHash() === arena.stateHash(), "the tree has another state than the arena");
	return store;
}

/**
 * Reads what a journal of any profile holds into an arena.
 * @returns SNAPSHOT_DAMAGED if a table of its snapshot has rotted
 */
export function survivorOf(journal: Journal, limits: Limits): Survivor | number {
	const arena = arenaFor(limits);
	if (limits.treeSectors === undefined || journal.isWitness) return atOnce(loadingSurvivor(journal, limits, arena));
	const tree = findTree(journal, limits);
	if (tree === null || !openRuns(tree, SNAPSHOTS + journal.snapshots.newestSlot)) return SNAPSHOT_DAMAGED;
	const stream = new SnapshotStream(journal, tree, 1, limits.keyBytes);
	stream.open(new Uint8Array(DATAGRAM_BYTES));
	const bytes = new Uint8Array(stream.size);
	const reader = new SnapshotReader(arena, limits);
	reader.begin(true);
	if (
		stream.read(0, 0, bytes, 0, bytes.length) !== bytes.length ||
		reader.take(bytes, 0, bytes.length, true) !== bytes.length
	)
		return SNAPSHOT_DAMAGED;
	const configuration = new Configuration(limits.members);
	readConfiguration(reader, configuration);
	const survivor = new Survivor(journal, arena, configuration, reader.first);
	atOnce(survivor.applyLog(limits));
	return survivor;
}
