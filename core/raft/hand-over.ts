/**
 * When a leader hands over leadership: because it drains, was removed, or is not the preferred leader.
 *
 * Draining: a node that is about to be stopped refuses leadership, so that its stop interrupts no client. The flag is
 * not durable. An operator clears it, or the node's restart does. The board's jobs follow the same flag
 * (application/job/drain.ts).
 *
 * A drain order comes in a datagram, which may be late or duplicated. So each order has a number, and the node follows
 * it only if it is the latest number plus one. Odd numbers begin draining, even numbers end it. The client first reads
 * the latest number from the node's status. Each boot starts from a different number.
 *
 *   order 1 begins ┊ order 2 ends ┊ a late copy of 1: CONFLICT; of 2: DONE, nothing changes
 */
import { NOBODY } from "../configuration.ts";
import { EVENT_DRAIN } from "../events.ts";
import { CONFLICT, DONE, OUTCOME_UNKNOWN } from "../reasons.ts";
import { NO_CALL } from "./data/proposals.ts";
import { FOLLOWER, LEADER, STEP_DOWN_REMOVED } from "./data/role.ts";
import { becomeFollower, stepDown } from "./roles.ts";
import { chooseTarget, preferred } from "./rules/successors.ts";
import { restartElectionTimer } from "./rules/timers.ts";
import { answerTransfer, transferLeadership } from "./rules/transfer.ts";
import type { RaftState } from "./state.ts";

/** Order numbers are u16. There is an even count of them, so odd numbers still mean "begin" after they wrap around. */
const ORDERS = 0x10000;
/**
 * Distance between the first numbers of two boots, so that an order of one boot is not mistaken for an order of the
 * next.
 */
const ORDERS_A_BOOT = 256;

/**
 * A draining node stands for election after this many election timeouts without a leader: one for the others' first
 * election, one for their second after a split vote, and one to spare. The node may still win too early, because a node
 * of a lower priority waits longer. In that case it hands over to that node at once.
 */
export const VAIN_TIMEOUTS = 3;

/** @returns the order number that a boot starts from */
export function firstDrainOrder(bootEpoch: number): number {
	return (bootEpoch * ORDERS_A_BOOT) % ORDERS;
}

/**
 * Computes the number of the order that begins or ends draining.
 * @param latest order number in the node's status
 * @returns the order number; `latest` if the node is already in the wanted state
 */
export function nextDrainOrder(latest: number, isDraining: boolean): number {
	return (latest % 2 === 1) === isDraining ? latest : (latest + 1) % ORDERS;
}

/**
 * Carries out a drain order.
 * @returns DONE if the order is the next one or a repeat of the latest; else CONFLICT
 */
export function followDrainOrder(node: RaftState, order: number): number {
	if (order === node.drainOrder) return DONE;
	if (order !== (node.drainOrder + 1) % ORDERS) return CONFLICT;
	drain(node, order % 2 === 1);
	return DONE;
}

/**
 * Begins or ends draining. A draining leader keeps leading until another node can take over, and tries to hand over
 * with each heartbeat (tick.ts): service from a node that is about to stop is better than none. For the same reason a
 * draining node stands for election when no other node does (`mayStand`), and then leads until it can hand over.
 */
export function drain(node: RaftState, isDraining: boolean): void {
	if (node.isDraining === isDraining) return;
	node.isDraining = isDraining;
	node.transfer.vainTimeouts = 0;
	node.drainOrder = nextDrainOrder(node.drainOrder, isDraining);
	node.trace.event(EVENT_DRAIN, node.term, isDraining ? 1 : 0, node.role);
	if (node.role === LEADER) {
		if (isDraining) transferLeadership(node, NOBODY, NO_CALL);
	} else if (isDraining && node.role !== FOLLOWER) becomeFollower(node, NOBODY);
	else if (!node.isQuiesced) restartElectionTimer(node);
}

/**
 * Called at the end of each election timeout.
 * @returns true if the node may stand for election: it does not drain, or VAIN_TIMEOUTS have passed without a leader
 */
export function mayStand(node: RaftState): boolean {
	const { leaderHeardMs, transfer } = node;
	if (!node.isDraining) return true;
	if (leaderHeardMs !== transfer.vainSinceMs) transfer.vainTimeouts = 0;
	transfer.vainSinceMs = leaderHeardMs;
	if (++transfer.vainTimeouts < VAIN_TIMEOUTS) return false;
	// Mark: a draining node stands for election
	transfer.vainTimeouts = VAIN_TIMEOUTS;
	return true;
}

/**
 * Ends the leadership of a node that is no longer a voter. Called with each heartbeat, beginning with the heartbeat
 * that announces the commit of the removal. The leader hands over to a voter of the new configuration, so that clients
 * need not wait for an election timeout. If there is no such voter, or if the hand-over fails, the leader steps down
 * all the same (pitfall 54).
 */
export function resign(node: RaftState): void {
	const { change, transfer } = node;
	if (transfer.target !== NOBODY) return;
	if (!change.handsOver && transferLeadership(node, NOBODY, NO_CALL) === DONE) {
		change.handsOver = true;
		return;
	}
	// A removed node may never learn which node leads next, so the transfer's outcome is unknown.
	answerTransfer(node, OUTCOME_UNKNOWN);
	stepDown(node, STEP_DOWN_REMOVED);
	becomeFollower(node, NOBODY);
}

/** A leader hands over to a preferred member once the cluster has been stable for this many times `electionMsMax`. */
const STABLE_TIMEOUTS = 2;
/** Each failed hand-over doubles that wait, at most this many times. */
const DOUBLINGS = 6;

/**
 * Hands over to a preferred member once the cluster has been stable for long enough (rules/successors.ts). Called with
 * each heartbeat of a leader while another voter has a higher priority.
 */
export function considerHandOver(node: RaftState): void {
	const { change, configuration, nowMs, transfer } = node;
	const slots = preferred(node);
	const isSettled = !change.isUnderWay && node.commitIndex >= node.termStartIndex;
	if (!isSettled || slots === 0 || slots !== transfer.preferredPeers) {
		transfer.preferredPeers = slots;
		transfer.stableSinceMs = nowMs;
		return;
	}
	const timeouts = STABLE_TIMEOUTS << Math.min(transfer.failedHandOvers, DOUBLINGS);
	if (nowMs - transfer.stableSinceMs < timeouts * configuration.electionMsMax) return;
	const target = chooseTarget(node, configuration.priorities[node.self] + 1, slots);
	if (target === NOBODY) return;
	transfer.stableSinceMs = nowMs;
	transferLeadership(node, target, NO_CALL);
}
