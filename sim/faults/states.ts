/** What a node is doing, for the table of faults by states. */

import { ENTRY_HEADER_BYTES } from "../../core/entry.ts";
import { SNAPSHOT } from "../../core/raft/data/progress.ts";
import { STORAGE_RESERVE_BYTES } from "../../core/raft/data/proposals.ts";

import { CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { isReceivingSnapshot } from "../../core/raft/rules/snapshot.ts";
import type { SimulatedNode } from "../world/node.ts";

/** A node may be in several at once. */
export const STATES = Object.freeze([
	"follower",
	"pre-candidate",
	"candidate",
	"leader elect",
	"leader",
	"writing",
	"catching up",
	"reading",
	"taking a snapshot",
	"sending a snapshot",
	"receiving a snapshot",
	"log full",
	"recovering",
] as const);

export type StateName = (typeof STATES)[number];

const BY_ROLE: { readonly [role: number]: StateName } = Object.freeze({
	[FOLLOWER]: "follower",
	[PRE_CANDIDATE]: "pre-candidate",
	[CANDIDATE]: "candidate",
	[LEADER]: "leader",
});

/**
 * Calls `visit` for each state that a node is in. A node is recovering from the moment it has power until its first
 * turn, and for as long as its flash does not let it run.
 * @param commandBytes the longest command: a log without room for it is full
 */
export function visitStates(node: SimulatedNode, commandBytes: number, visit: (state: StateName) => void): void {
	const member = node.replica?.member ?? null;
	if (member === null || !node.hasTurned) return visit("recovering");
	const { raft, snapshots } = member;
	const { log, persistence, reads } = raft;
	const isElect = raft.role === LEADER && raft.commitIndex < raft.termStartIndex;
	visit(isElect ? "leader elect" : BY_ROLE[raft.role]);
	if (persistence.isDirty || persistence.durableIndex < log.lastIndex) visit("writing");
	if (raft.appliedIndex < raft.commitIndex) visit("catching up");
	if (reads.count > 0) visit("reading");
	if (snapshots.writing) visit("taking a snapshot");
	if (isSendingSnapshot(raft)) visit("sending a snapshot");
	if (isReceivingSnapshot(raft)) visit("receiving a snapshot");
	if (raft.storageBytes - ENTRY_HEADER_BYTES - commandBytes < STORAGE_RESERVE_BYTES) visit("log full");
}

/** A peer that answered none of this many rounds no longer counts as receiving a snapshot. */
const SILENT_ROUNDS = 16;

/** True while a leader sends its snapshot to a peer that still answers. */
export function isSendingSnapshot({ progress, role, round, slots }: Raft): boolean {
	for (let slot = 0; role === LEADER && slot < slots.count; slot++)
		if (progress.state[slot] === SNAPSHOT && progress.round[slot] + SILENT_ROUNDS >= round) return true;
	return false;
}

/** The last chunk of a snapshot is being stored and installed. */
export function isInstalling(node: SimulatedNode): boolean {
	const incoming = node.replica?.member?.raft.incoming;
	return incoming?.chunkPending === true && incoming.offset + incoming.chunkLength >= incoming.size;
}
