/** Which nodes may lead, and which of them would lead best. Nothing here changes the node. */
import { NOBODY, ROLE_VOTER } from "../../configuration";
import { REPLICATE } from "../data/progress";
import type { RaftState } from "../state";

/**
 * True if this node may stand for election. Voters may. So may a voter that the latest configuration removes, until
 * that one is committed: it may be the only node whose log is long enough (thesis §4.2.2, figure 4.6). It does not
 * count its own vote then. A witness never stands. Neither does a node that refuses to serve (refusal.ts), or that has
 * a rotten entry (faulty.ts).
 */
export function mayCampaign(node: RaftState): boolean {
	if (node.isWitness || node.refusal.reason !== 0) return false;
	if (node.faultyIndex !== Infinity) return false;
	const { configuration, previous, self } = node;
	const isVoter = configuration.roles[self] === ROLE_VOTER || configuration.outgoingRoles[self] === ROLE_VOTER;
	if (isVoter || configuration.index <= node.commitIndex) return isVoter;
	return previous.roles[self] === ROLE_VOTER || previous.outgoingRoles[self] === ROLE_VOTER;
}

/** True for a member that can lead: a voter that keeps the state, and that a joint configuration does not remove. */
export function mayLead(node: RaftState, slot: number): boolean {
	const configuration = node.configuration;
	return slot >= 0 && slot < configuration.count && configuration.roles[slot] === ROLE_VOTER;
}

/** True for a peer that follows the log and was heard recently. */
function isWellPlaced(node: RaftState, slot: number): boolean {
	const { contactMs, state } = node.progress;
	return state[slot] === REPLICATE && node.nowMs - contactMs[slot] < node.configuration.electionMsMin;
}

/**
 * @param priority the lowest that the successor may have
 * @returns the voter of the highest priority that has all committed entries and was heard recently, or NOBODY. The
 * target of the last failed transfer is the last choice
 */
export function bestPlaced(node: RaftState, priority: number): number {
	const { configuration, progress } = node;
	const { lastFailedTarget } = node.transfer;
	let best = NOBODY;
	for (let i = 1; i <= configuration.count; i++) {
		const slot = (lastFailedTarget + i + configuration.count) % configuration.count;
		if (slot === node.self || !mayLead(node, slot) || !isWellPlaced(node, slot)) continue;
		if (configuration.priorities[slot] < priority || progress.match[slot] < node.commitIndex) continue;
		if (slot === lastFailedTarget && best !== NOBODY) continue;
		if (best === NOBODY || configuration.priorities[slot] > configuration.priorities[best]) best = slot;
	}
	return best;
}

/** @returns a bit by slot: voters of a higher priority than this node that follow the log and were heard recently */
export function preferred(node: RaftState): number {
	const { configuration, self } = node;
	let slots = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (configuration.priorities[slot] <= configuration.priorities[self] || !mayLead(node, slot)) continue;
		if (isWellPlaced(node, slot)) slots |= 1 << slot;
	}
	return slots;
}

/** True while the leader has yet to try a hand-over to a preferred member. The cluster does not quiesce before. */
export function owesHandOver(node: RaftState): boolean {
	if (node.priorityDelayMs === 0 || node.transfer.failedHandOvers > 0) return false;
	const { lastFailedTarget } = node.transfer;
	const tried = lastFailedTarget === NOBODY ? 0 : 1 << lastFailedTarget;
	return (preferred(node) & ~tried) !== 0;
}
