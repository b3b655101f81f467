/**
 * A test build that speaks the level above ours. It has a type of entry that our build does not know and that
 * changes nothing. A node of our build that meets such an entry must stop.
 */
import { ENTRY_NO_OP } from "../../core/entry";
import { BUILD, type Build } from "../../core/raft/data/levels";
import type { Replica } from "../../core/replica/replica";

export const NEXT_LEVEL = BUILD.highest + 1;
/** The entry type that only the next level knows. */
export const NEXT_ENTRY = 4;

export const NEXT_BUILD: Build = Object.freeze({
	lowest: 1,
	highest: NEXT_LEVEL,
	entryLevels: Object.freeze([...BUILD.entryLevels, NEXT_LEVEL]),
});

/** Lets the node's store apply entries of the next level. */
export function teachNextLevel(replica: Replica): void {
	const store = replica.member?.store;
	if (store === undefined) return;
	const apply = store.apply.bind(store);
	store.apply = (index, type, bytes, offset, length) =>
		type === NEXT_ENTRY ? apply(index, ENTRY_NO_OP, bytes, offset, 0) : apply(index, type, bytes, offset, length);
}
