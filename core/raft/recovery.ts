/**
 * Restores a node from its journal. Call these functions in this order, before `Raft.start`. Leave out what was never
 * written.
 */
import { assert } from "../assert.ts";
import type { Configuration } from "../configuration.ts";
import { LEADER } from "./data/role.ts";
import { replaceConfiguration, takeConfiguration } from "./rules/membership.ts";
import type { RaftState } from "./state.ts";

/** Restores the verified snapshot: all entries up to `index` are committed and applied. */
export function recoverSnapshot(node: RaftState, index: number, term: number, size: number, hash: number): void {
	node.snapshot.set(index, term, size, hash);
	node.commitIndex = index;
	node.appliedIndex = index;
	node.log.reset(index, term);
}

/**
 * Restores where the journal's log begins: after `index`, which may be before the snapshot's index.
 * @param term of the entry at `index`
 */
export function recoverLog(node: RaftState, index: number, term: number): void {
	assert(index <= node.snapshot.index, "the log begins after the snapshot");
	node.log.reset(index, term);
}

/** Restores the next entry of the journal, which is of `term`. */
export function recoverEntry(node: RaftState, term: number): void {
	recoverEntries(node, node.log.lastIndex + 1, term);
}

/** Restores the next entries of the journal up to `index`, which are all of `term`. */
export function recoverEntries(node: RaftState, index: number, term: number): void {
	const { log, snapshot } = node;
	if (index > log.lastIndex) log.appendStored(index, term, snapshot.index);
}

/**
 * Restores a configuration that the log holds after the snapshot, from the payload of the last restored entry. The
 * configuration is in force, committed or not (pitfall 50).
 */
export function recoverConfiguration(node: RaftState, bytes: Uint8Array, offset: number, length: number): void {
	const read = takeConfiguration(node, node.log.lastIndex, bytes, offset, length);
	assert(read, "a configuration in the journal is not understood");
}

/**
 * Restores the hard state. Restore the log first, because its configurations decide which node has which slot.
 * @param votedFor slot of the candidate, or NOBODY
 */
export function recoverHardState(node: RaftState, term: number, votedFor: number, adoptedTerm = 0): void {
	node.term = term;
	node.votedFor = votedFor;
	node.log.adoptedTerm = adoptedTerm;
	// A lost snapshot covered only committed entries. No follower could take this log without committing them first.
	const { freedIndex } = node.log.terms;
	if (freedIndex > node.commitIndex) recoverCommit(node, freedIndex);
}

/**
 * Restores what an earlier boot knew: the entries of the log up to `index` are committed. Unlike the functions above, it
 * is called after the start. A leader needs no such help, because it commits its whole log.
 */
export function recoverCommit(node: RaftState, index: number): void {
	if (node.role !== LEADER && index > node.commitIndex && index <= node.log.lastIndex) node.commitIndex = index;
}

// Used after the start, when a repair has restored entries that were unreadable at boot.

/** Goes back to the configuration of the snapshot. */
export function rewindConfiguration(node: RaftState, snapshot: Configuration): void {
	replaceConfiguration(node, snapshot, node.snapshot.index, false);
}

/** Brings the next configuration of the log into force again, if this node can use it. */
export function replayConfiguration(
	node: RaftState,
	index: number,
	bytes: Uint8Array,
	offset: number,
	length: number,
): void {
	takeConfiguration(node, index, bytes, offset, length);
}
