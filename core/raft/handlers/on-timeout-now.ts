/**
 * TimeoutNow (thesis §3.10): the leader asks this node to stand for election at once.
 */
import { type Message, TERM_MAX, TIMEOUT_NOW_SEQUENCE } from "../data/messages.ts";
import { LEADER } from "../data/role.ts";
import { startElection } from "../roles.ts";
import { ignore } from "../rules/credibility.ts";
import { sendTimeoutNow } from "../rules/send.ts";
import { mayCampaign, mayLead } from "../rules/successors.ts";
import { giveUp, isAhead } from "../rules/transfer.ts";
import type { RaftState } from "../state.ts";

/**
 * The target stands for election at once, without a pre-vote, because the leader itself asks for it. The TimeoutNow is
 * void if the target has answered a round at or after its sequence, or does not know the leader's rounds. A draining
 * target sends it back, so that the leader does not wait in vain.
 */
export function onTimeoutNow(node: RaftState, message: Message): void {
	const sequence = message.fields[TIMEOUT_NOW_SEQUENCE];
	const isInForce = message.sender === node.leader && isAhead(sequence, node.answeredRound);
	const { target, sequence: ordered } = node.transfer;
	if (node.role === LEADER && message.sender === target && sequence === ordered) {
		giveUp(node);
		return;
	}
	if (isInForce && node.isDraining) {
		// Send nothing while the term is not durable: the leader repeats its TimeoutNow.
		if (node.persistence.afterTerm() === 0) sendTimeoutNow(node, message.sender, sequence);
		return;
	}
	const mayObey =
		node.nowMs >= node.ignoreTimeoutNowUntilMs && node.role !== LEADER && mayCampaign(node) && node.term < TERM_MAX;
	if (!isInForce || !mayObey || !mayLead(node, node.self)) {
		ignore(node, message);
		return;
	}
	startElection(node, sequence);
}
