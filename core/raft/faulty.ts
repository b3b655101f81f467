/**
 * Faulty entries: log entries that are corrupt on this node's flash, for example from bit rot. The node still knows
 * their indexes and terms, so its log is complete for every comparison: votes, the consistency check, conflicts. Only
 * their content is missing. Until it is repaired (core/replica/effects/repair.ts), the node
 *
 *   votes, follows, and appends new entries      its log says truthfully which entries it had acknowledged
 *   does not stand for election                  a leader must be able to send and apply every entry of its log
 *   applies nothing from the first one on        (`Raft.applicableIndex`)
 *   acknowledges nothing from the first one on   so no new commit relies on a copy that is not there
 *
 * A leader may find such an entry too. It steps down unless it repairs the entry within an election timeout.
 */
import { NOBODY } from "../configuration.ts";
import { EVENT_FAULTY } from "../events.ts";
import { LEADER, PRE_CANDIDATE, STEP_DOWN_FAULTY } from "./data/role.ts";
import { becomeFollower, stepDown } from "./roles.ts";
import type { RaftState } from "./state.ts";

/** Records the index of the first corrupt entry after the snapshot; Infinity if all entries are intact. */
export function noteFaulty(node: RaftState, index: number): void {
	if (index === node.faultyIndex) return;
	const wasIntact = node.faultyIndex === Infinity;
	node.faultyIndex = index;
	if (wasIntact || index === Infinity) node.trace.event(EVENT_FAULTY, wasIntact ? index : 0, node.log.lastIndex, 0);
	if (!wasIntact) return;
	node.faultySinceMs = node.nowMs;
	if (node.role >= PRE_CANDIDATE && node.role !== LEADER) becomeFollower(node, NOBODY);
}

/** Steps down if the repair takes too long. Called with each heartbeat of a leader that has a faulty entry. */
export function judgeFaultyLeader(node: RaftState): void {
	if (node.nowMs - node.faultySinceMs <= node.configuration.electionMsMin) return;
	// Mark: a leader cannot repair an entry
	stepDown(node, STEP_DOWN_FAULTY);
	becomeFollower(node, NOBODY);
}
