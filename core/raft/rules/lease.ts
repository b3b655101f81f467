/**
 * Lease reads (thesis §6.4.1): a leader that a quorum has answered need not ask again for a while, because no node of
 * that quorum votes for another leader meanwhile. Off unless the configuration sets `leaseMs`.
 *
 * Why no other leader can be elected while the lease holds: the lease rests on a round that the leader opened at time s
 * and that a quorum has answered. Each of these voters heard the leader at s or later. It then grants no vote for
 * `electionMsMin` of its own clock (`hearsLeader`), in this term or a later one. A voter that has restarted since acts
 * as if it had just heard a leader (pitfall 41). The lease ends `leaseMs` of the leader's clock after s, not after the
 * responses (pitfall 38). A clock errs by at most `driftPerMille` and shows whole milliseconds. So in true time
 *
 *   lease  ≤ leaseMs / (1 - drift)   and   promise ≥ (electionMsMin - 2) / (1 + drift)
 *
 * and `Configuration.isSound` checks that the lease is not longer than the promise (pitfall 40). Any election needs a
 * voter of the quorum, so it comes after the lease. There are two ways around the promise:
 *
 *   - An election that this leader asked for with a TimeoutNow. From then on there is no lease until the target has
 *     answered a later round. After that, only rounds after the TimeoutNow count for the lease: a voter that answers
 *     one of them knows that the TimeoutNow is void (pitfall 39; rules/transfer.ts). A voter that has restarted forgot
 *     which ones are void, so it follows none for `electionMsMin`.
 *   - A voter that does not know that leases are in force, and restarts or probes (rules/timers.ts). So only responses
 *     of voters that hold the configuration count. They must also hold an entry of this term, or else their log may end
 *     with an earlier leader's configuration without leases.
 *
 * There is no lease while the configuration in force is not committed, because others may elect by the one before it.
 * Once it is committed, a candidate without it is refused by a voter of any quorum, because its log is too short. A
 * candidate that has it needs a quorum of it, and in a joint one a quorum of both halves, as the lease does.
 */
import { NOBODY } from "../../configuration.ts";
import { DONE } from "../../reasons.ts";
import { COUNTER_LEASE_READS } from "../data/counters.ts";
import { quorumValue } from "../data/quorum.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";

/**
 * Completes a read at once if a lease allows it.
 * @returns true if it did
 */
export function servesFromLease(node: RaftState, call: number): boolean {
	const { completions, appliedIndex, limits } = node;
	if (node.commitIndex !== appliedIndex || completions.count >= limits.reads || !holdsLease(node)) return false;
	completions.add(call, DONE, appliedIndex);
	node.counters[COUNTER_LEASE_READS]++;
	return true;
}

/** @returns true if this node may serve a read now without asking other nodes */
export function holdsLease(node: RaftState): boolean {
	const { commitIndex, configuration, lease } = node;
	if (configuration.leaseMs === 0 || node.role !== LEADER || node.transfer.target !== NOBODY) return false;
	if (commitIndex < node.termStartIndex || commitIndex < configuration.index) return false;
	if (lease.targets !== 0 && mayOrderBeObeyed(node)) return false;
	const held = heldRound(node);
	if (held <= lease.lastOrder) return false;
	return node.nowMs - lease.openedSinceMs(held) < configuration.leaseMs;
}

/** @returns true while a voter that was sent a TimeoutNow may still obey it, because it has answered no later round */
function mayOrderBeObeyed(node: RaftState): boolean {
	const { lease, progress, voter } = node;
	for (let slot = 0; slot < node.configuration.count; slot++) {
		const bit = 1 << slot;
		if ((lease.targets & bit) === 0) continue;
		if (progress.round[slot] > lease.lastOrder) lease.targets &= ~bit;
		else if (voter[slot] === 1) return true;
	}
	return false;
}

/** @returns when the leader opened the latest round that a quorum has answered; -Infinity when none is remembered */
export function heldSinceMs(node: RaftState): number {
	return node.lease.openedSinceMs(heldRound(node));
}

/** @returns the latest round that was answered by a quorum of voters that hold the configuration */
function heldRound(node: RaftState): number {
	const { configuration, progress } = node;
	const { answered } = node.lease;
	const needed = Math.max(configuration.index, node.termStartIndex);
	for (let slot = 0; slot < configuration.count; slot++) {
		answered[slot] = progress.match[slot] >= needed ? progress.round[slot] : 0;
	}
	answered[node.self] = node.round;
	return quorumValue(answered, node.voters, 0);
}
