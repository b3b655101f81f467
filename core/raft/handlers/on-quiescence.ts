/**
 * QUIET_REQUEST at the follower, and QUIET_RESPONSE at the leader: a cluster that has nothing to do stops its
 * heartbeats (rules/quiescence.ts).
 */
import { EVENT_QUIET } from "../../events.ts";
import { FAR_ROUNDS } from "../data/claims.ts";
import { type Message, QUIET_REQUEST_INDEX, QUIET_REQUEST_ROUND, QUIET_RESPONSE_ROUND } from "../data/messages.ts";
import { FOLLOWER, LEADER } from "../data/role.ts";
import { hasAppliedAll, quiesce } from "../rules/quiescence.ts";
import { respondToQuiescence } from "../rules/send.ts";
import type { RaftState } from "../state.ts";

/** The follower quiesces if its log ends where the leader thinks it does, and if it has answered no later round. */
export function onQuietRequest(node: RaftState, message: Message): void {
	const fields = message.fields;
	const round = fields[QUIET_REQUEST_ROUND];
	if (node.role !== FOLLOWER || message.sender !== node.leader || round < node.answeredRound) return;
	if (round - node.answeredRound > FAR_ROUNDS) return;
	if (fields[QUIET_REQUEST_INDEX] !== node.log.lastIndex || !hasAppliedAll(node)) return;
	if (node.followerReads.count > 0 || node.persistence.afterTerm() > 0) return;
	if (!node.isQuiesced) node.trace.event(EVENT_QUIET, node.term, 1, node.leader);
	node.isQuiesced = true;
	// The heartbeat of this round may arrive after this request. It must start no timer.
	node.answeredRound = round;
	node.electionTimeoutMs = node.probeTimeoutMs = Infinity;
	node.electionDeadlineMs = node.probeDeadlineMs = Infinity;
	respondToQuiescence(node, message.sender, round);
}

export function onQuietResponse(node: RaftState, message: Message): void {
	const quiet = node.quiescence;
	if (node.role !== LEADER || node.isQuiesced || quiet.askedRound !== message.fields[QUIET_RESPONSE_ROUND]) return;
	quiet.resting |= 1 << message.sender;
	quiesce(node);
}
