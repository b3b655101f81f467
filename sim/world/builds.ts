/** The builds that simulated nodes run besides ours. */
import { ENTRY_NO_OP } from "../../core/entry.ts";
import { BUILD, type Build, FIRST_LEVEL } from "../../core/raft/data/levels.ts";
import type { Replica } from "../../core/replica/replica.ts";

/** Our build without its raise. A cluster that runs it stays at a low level, as one with a dead member does. */
export const STAYING_BUILD: Build = Object.freeze({ ...BUILD, base: FIRST_LEVEL });

export const NEXT_LEVEL = BUILD.highest + 1;
/** The entry type that only the next level knows. */
export const NEXT_ENTRY = 4;

/**
 * The next release. It speaks the level above ours, which has a type of entry that changes nothing. A node of our build
 * that meets such an entry must stop.
 */
export const NEXT_BUILD: Build = Object.freeze({
	lowest: 1,
	highest: NEXT_LEVEL,
	base: BUILD.highest,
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
