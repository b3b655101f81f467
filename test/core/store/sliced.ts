/** Lets a store do its commands, ranges and hashes in slices of random length, as a node with a small budget does. */
import assert from "node:assert/strict";
import { treeEngineOf } from "../../../core/store/lsm/engine.ts";
import { Bookmark } from "../../../core/store/range.ts";
import type { Store } from "../../../core/store/store.ts";
import type { Random } from "../../../sim/random.ts";

/** How often something went on in a later turn. */
export class Pauses {
	commands = 0;
	ranges = 0;
	hashes = 0;
	tables = 0;
}

export function sliced(store: Store, random: Random, pauses: Pauses): Store {
	const { view, work } = store;
	const tree = treeEngineOf(store)?.tree;
	const turn = () => {
		work.left = random.between(1, random.chance(500) ? 30 : 600);
	};
	const merge = () => {
		turn();
		tree?.step(true);
		if (tree?.compaction.isWriting) pauses.tables++;
		turn();
	};
	const apply = store.apply.bind(store);
	store.apply = (index, type, bytes, offset, length) => {
		// Some commands are counted first, some in part, and some not at all.
		for (let tries = random.below(20); tree && tries > 0 && !store.admits(type, bytes, offset, length); tries--)
			merge();
		turn();
		let reply = apply(index, type, bytes, offset, length);
		const command = bytes.slice(offset, offset + length);
		for (; store.unfinished !== null; pauses.commands++) {
			assert(work.left <= 0, "a command pauses although the turn has work left");
			// A leader checks other commands meanwhile, and they use the same rows.
			store.check(OTHER, 0, OTHER.length);
			turn();
			reply = store.resume(command, 0, length);
		}
		work.left = Infinity;
		return reply;
	};
	const range = view.range.bind(view);
	const bookmark = new Bookmark(255);
	view.range = (keys, revision, most, flags, target, offset, limit) => {
		turn();
		let at = range(keys, revision, most, flags, target, offset, limit, bookmark);
		for (; bookmark.isSet; pauses.ranges++) {
			merge();
			at = range(keys, revision, most, flags, target, at, limit, bookmark);
		}
		work.left = Infinity;
		return at;
	};
	const stateHash = store.stateHash.bind(store);
	store.stateHash = () => {
		turn();
		let hash = store.hashSlice(true);
		for (; hash < 0; pauses.hashes++) {
			turn();
			hash = store.hashSlice(false);
		}
		work.left = Infinity;
		assert.equal(hash, stateHash());
		return hash;
	};
	return store;
}

/** A transaction of session 1 that deletes the key "z". */
const OTHER = Uint8Array.of(0x84, 8, 1, 1, 0x4a, 0x83, 0, 1, 0, 0x84, 2, 0, 0x41, 0x7a, 0x40);
