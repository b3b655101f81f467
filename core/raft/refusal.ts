/**
 * What a node does when other nodes differ from it in something that all members must share. Members with different
 * limits would reach different states from the same log. Members that were formatted with different initial members are
 * two clusters with one id. Such nodes accept nothing from each other but HELLO (core/wire/frame.ts), which reveals the
 * difference.
 *
 * If at least as many nodes differ from a node as agree with it, itself included, that node is probably the
 * misconfigured one. It then refuses to lead and to serve clients. A leader that a majority answers does not refuse,
 * because it knows that a majority agrees with it. The same holds for a node that hears a leader.
 *
 * A node whose state differs from that of most members (core/replica/peers/state-comparison.ts) also refuses to lead
 * and to serve, but it still follows and votes.
 */

import { NOBODY } from "../configuration.ts";
import { EVENT_DIFFERS, EVENT_REFUSAL } from "../events.ts";
import { STATE_DIFFERS } from "../reasons.ts";
import { isQuorum } from "./data/quorum.ts";
import { FOLLOWER, LEADER, STEP_DOWN_DIFFERS } from "./data/role.ts";
import { becomeFollower, stepDown } from "./roles.ts";
import { abandonFollowerReads } from "./rules/follower-reads.ts";
import type { RaftState } from "./state.ts";

/**
 * Records whether another node has the same limits and initial members, as its HELLO reports.
 * @param difference OTHER_LIMITS or OTHER_MEMBERS; 0 if both are the same
 */
export function noteShared(node: RaftState, id: number, difference: number): void {
	const { refusal } = node;
	if (refusal.note(id, difference) && difference !== 0) node.trace.event(EVENT_DIFFERS, id, difference, 0);
	const differing = refusal.countNodes(true);
	const agreeing = refusal.countNodes(false);
	const isOdd = differing > agreeing && !isInMajority(node);
	setRefusal(node, isOdd ? refusal.firstDifference() : refusal.ofState, differing, agreeing);
}

/**
 * Notes the result of a comparison of states.
 * @param others a bit by slot: members whose state differs from this node's
 * @param agreeing how many members have the same state, without this node
 * @param isOdd true if this node's state differs from that of most members
 */
export function noteStates(node: RaftState, others: number, agreeing: number, isOdd: boolean): void {
	const { refusal, slots, trace } = node;
	let differing = 0;
	for (let slot = 0; slot < slots.count; slot++) {
		const bit = 1 << slot;
		if ((others & bit) === 0) continue;
		differing++;
		if ((refusal.otherStates & bit) === 0) trace.event(EVENT_DIFFERS, slots.ids[slot], STATE_DIFFERS, 0);
	}
	refusal.otherStates = others;
	refusal.ofState = isOdd ? STATE_DIFFERS : 0;
	setRefusal(node, refusal.ofState, differing, agreeing);
}

/** Sets the reason for which the node refuses to serve, or 0 if it serves. The two counts are only for the trace. */
function setRefusal(node: RaftState, reason: number, differing: number, agreeing: number): void {
	const { refusal } = node;
	if (refusal.reason === reason) return;
	refusal.reason = reason;
	node.trace.event(EVENT_REFUSAL, reason, differing, agreeing);
	if (reason === 0) return;
	abandonFollowerReads(node, reason);
	if (node.role === FOLLOWER) return;
	if (node.role === LEADER) stepDown(node, STEP_DOWN_DIFFERS);
	becomeFollower(node, NOBODY);
}

/**
 * True if this node certainly belongs to a majority that agrees on limits and initial members, and is not alone in that
 * majority. Nodes that differ ignore each other's messages, so hearing a majority proves it.
 */
function isInMajority(node: RaftState): boolean {
	const { electionMsMax, electionMsMin } = node.configuration;
	if (node.role !== LEADER) return node.leader !== NOBODY && node.nowMs - node.leaderHeardMs < electionMsMax;
	const own = 1 << node.self;
	let heard = own;
	for (let slot = 0; slot < node.configuration.count; slot++) {
		const isHeard = node.progress.round[slot] > 0 && node.nowMs - node.progress.contactMs[slot] < electionMsMin;
		if (isHeard) heard |= 1 << slot;
	}
	return heard !== own && isQuorum(heard, node.voters);
}
