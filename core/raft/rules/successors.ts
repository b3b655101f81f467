/** Which nodes may lead, and which of them would lead best. */
import { NOBODY, ROLE_VOTER } from "../../configuration.ts";
import { REPLICATE } from "../data/progress.ts";
import type { RaftState } from "../state.ts";

/**
 * True if this node may stand for election. Voters may. So may a voter that the latest configuration removes, until
 * that one is committed: it may be the only node whose log is long enough (thesis §4.2.2, figure 4.6). It does not
 * count its own vote then. A witness never stands. Neither does a node that refuses to serve (refusal.ts), or that has
 * a corrupt entry (faulty.ts).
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
function isResponsive(node: RaftState, slot: number): boolean {
	const { contactMs, state } = node.progress;
	return state[slot] === REPLICATE && node.nowMs - contactMs[slot] < node.configuration.electionMsMin;
}

/**
 * Chooses the target of a leadership transfer: the voter of the highest priority that has all committed entries and was
 * heard recently. The target of the last failed transfer is the last choice.
 * @param priority the lowest priority that the target may have
 * @param among a bit by slot for the members that come into question
 * @returns its slot, or NOBODY
 */
export function chooseTarget(node: RaftState, priority: number, among = -1): number {
	const { configuration, progress } = node;
	const { lastFailedTarget } = node.transfer;
	let best = NOBODY;
	for (let i = 1; i <= configuration.count; i++) {
		const slot = (lastFailedTarget + i + configuration.count) % configuration.count;
		if ((among & (1 << slot)) === 0) continue;
		if (slot === node.self || !mayLead(node, slot) || !isResponsive(node, slot)) continue;
		if (configuration.priorities[slot] < priority || progress.match[slot] < node.commitIndex) continue;
		if (slot === lastFailedTarget && best !== NOBODY) continue;
		if (best === NOBODY || rankOf(node, slot) > rankOf(node, best)) best = slot;
	}
	return best;
}

/** Of two members with the same priority, one that holds no job is the better leader. */
function rankOf({ configuration, transfer }: RaftState, slot: number): number {
	return 2 * configuration.priorities[slot] - ((transfer.holders >> slot) & 1);
}

/** @returns a bit by slot: voters of a higher priority than this node that follow the log and were heard recently */
export function preferred(node: RaftState): number {
	const { configuration, self } = node;
	let slots = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (configuration.priorities[slot] <= configuration.priorities[self] || !mayLead(node, slot)) continue;
		if (isResponsive(node, slot)) slots |= 1 << slot;
	}
	return slots & ~node.transfer.offline;
}

/** True while the leader has yet to try a hand-over to a preferred member. The cluster does not quiesce until then. */
export function owesHandOver(node: RaftState): boolean {
	if (node.priorityDelayMs === 0 || node.transfer.failedHandOvers > 0) return false;
	const { lastFailedTarget } = node.transfer;
	const tried = lastFailedTarget === NOBODY ? 0 : 1 << lastFailedTarget;
	return (preferred(node) & ~tried) !== 0;
}

// Election priority, for preferred leaders. A member of a lower priority than others waits longer before it stands for
// election. If it leads all the same, it hands over once the cluster has been stable for a while. Both are only
// preferences: no vote, TimeoutNow or commit depends on a priority, so any voter that is left can lead.
//
// Stable means that the set of preferred members that are ready to lead has not changed. So a member that comes and
// goes is not made leader again and again. A preferred member may also be heard by the leader but not by the others. It
// then stands for election as asked, cannot win, and there is no leader for an election timeout. Each time this happens
// in a row, the leader waits twice as long before the next hand-over.

/** How much longer a member waits for each step of priority below the highest, in heartbeats. */
const PRIORITY_STEP_HEARTBEATS = 4;

/**
 * @returns milliseconds that are added to the node's election timeouts; above 0 if other members are preferred as
 * leaders
 */
export function priorityDelayOf(node: RaftState): number {
	const { configuration, self } = node;
	const { priorities, roles } = configuration;
	let highest = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (roles[slot] === ROLE_VOTER && priorities[slot] > highest) highest = priorities[slot];
	}
	const steps = Math.max(0, highest - priorities[self]);
	return steps * PRIORITY_STEP_HEARTBEATS * configuration.heartbeatMs;
}

/**
 * Records that the target of a transfer has stood for election. The hand-over counts as failed until a leader of a
 * higher priority is heard.
 */
export function noteHandOver(node: RaftState): void {
	const { configuration, self, transfer } = node;
	if (configuration.priorities[transfer.target] > configuration.priorities[self]) transfer.failedHandOvers++;
}

/** Resets the backoff of hand-overs if the new leader has a higher priority than this node. */
export function noteLeader(node: RaftState): void {
	const { priorities } = node.configuration;
	if (priorities[node.leader] > priorities[node.self]) node.transfer.failedHandOvers = 0;
}
