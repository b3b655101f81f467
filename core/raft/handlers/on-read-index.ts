/**
 * READ_INDEX_REQUEST at the leader, and READ_INDEX_RESPONSE at the follower that asked (thesis §6.4).
 */
import { COUNTER_LEASE_READS } from "../data/counters.ts";
import { type Message, READ_INDEX_RESPONSE_INDEX, READ_INDEX_TOKEN } from "../data/messages.ts";
import { LEADER } from "../data/role.ts";
import { doubt } from "../rules/credibility.ts";
import { askIndex, releaseFollowerReads } from "../rules/follower-reads.ts";
import { holdsLease } from "../rules/lease.ts";
import { wakeGroup } from "../rules/quiescence.ts";
import { respondToReadIndex } from "../rules/send.ts";
import type { RaftState } from "../state.ts";

/**
 * Handles a follower's request for a read index. While an earlier request of that follower waits, the leader drops the
 * new one, and the follower asks again.
 */
export function onReadIndexRequest(node: RaftState, message: Message): void {
	if (node.role !== LEADER) return;
	const token = message.fields[READ_INDEX_TOKEN];
	wakeGroup(node);
	if (holdsLease(node)) {
		node.counters[COUNTER_LEASE_READS]++;
		respondToReadIndex(node, message.sender, token, node.commitIndex);
		return;
	}
	if (node.reads.addRemote(message.sender, token)) node.appendsDue = true;
}

export function onReadIndexResponse(node: RaftState, message: Message): void {
	const { followerReads } = node;
	const { fields, sender } = message;
	const index = fields[READ_INDEX_RESPONSE_INDEX];
	if (!node.claims.isIndexNear(sender, index, node.log.lastIndex)) {
		doubt(node, message);
		return;
	}
	const isAsked = followerReads.asked > 0 && sender === node.leader;
	if (!isAsked || fields[READ_INDEX_TOKEN] !== followerReads.token) return;
	// Under a lease, no append comes with the response. An entry of the leader's term proves that the logs agree up to
	// it.
	if (index > node.commitIndex && node.log.agreesAt(index, node.term)) node.commitIndex = index;
	followerReads.answered(index);
	releaseFollowerReads(node);
	if (followerReads.unasked > 0) askIndex(node);
}
