/**
 * What the responses of peers prove: which entries are committed (Raft §5.3, §5.4.2), and that this node still leads.
 */
import { quorumValue } from "./data/quorum.ts";
import { advanceChange, advanceDraft } from "./rules/change.ts";
import { notifyListeners } from "./rules/listeners.ts";
import { confirmReads } from "./rules/read-index.ts";
import type { RaftState } from "./state.ts";

/**
 * Moves the commit index up to what a quorum of voters holds. The leader's own copy counts once it is durable
 * (pitfall 25). Counting commits only entries of the leader's own term; earlier entries are committed with them (Raft
 * §5.4.2, figure 8; pitfall 19).
 */
export function advanceCommit(node: RaftState): void {
	const { progress } = node;
	const { match } = progress;
	let own = node.persistence.durableIndex;
	if (own >= node.faultyIndex) own = node.faultyIndex - 1;
	match[node.self] = own;
	const index = quorumValue(match, node.voters, node.commitIndex);
	if (index === node.commitIndex || index < node.termStartIndex) return;
	// Until the first commit of the term, learners were sent only committed entries (`lastToSend`). Send them the rest.
	if (node.commitIndex < node.termStartIndex) node.appendsDue = true;
	node.commitIndex = index;
	if (progress.listeners !== 0) notifyListeners(node, progress.listeners);
	if (node.change.isUnderWay) advanceChange(node);
	if (node.reads.unopened > 0) node.appendsDue = true;
}

/**
 * Records that a peer has responded in this term. That proves that the peer follows this leader, even if it refused an
 * append.
 * @returns false if the response names a round that the leader never opened: the caller must ignore it
 */
export function hearPeer(node: RaftState, slot: number, round: number): boolean {
	const rounds = node.progress.round;
	if (round <= rounds[slot]) {
		// Mark: a response to an earlier round arrives
		node.progress.contactMs[slot] = node.nowMs;
		return true;
	}
	if (round > node.round) return false;
	node.progress.contactMs[slot] = node.nowMs;
	rounds[slot] = round;
	if (node.reads.count > 0) confirmReads(node);
	// `advanceDraft` may append a configuration, which may reassign the slot of a removed node. The caller still uses
	// `slot`, so do this only for members, which keep their slots.
	if (node.change.isWaiting && node.configuration.ids[slot] !== 0) advanceDraft(node);
	return true;
}
