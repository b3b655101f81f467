/**
 * RequestVote and the pre-vote before it, at the voter and at the candidate: Raft §5.2, figure 2 "RequestVote RPC";
 * thesis §9.6 for pre-votes.
 */
import { NOBODY } from "../../configuration.ts";
import {
	type Message,
	PRE_VOTE_LAST_INDEX,
	PRE_VOTE_LAST_TERM,
	PRE_VOTE_RESPONSE_GRANTED,
	PRE_VOTE_RESPONSE_ROUND,
	PRE_VOTE_ROUND,
	TERM,
	VOTE_LAST_INDEX,
	VOTE_LAST_TERM,
	VOTE_RESPONSE_GRANTED,
} from "../data/messages.ts";
import { isQuorum } from "../data/quorum.ts";
import { CANDIDATE, PRE_CANDIDATE } from "../data/role.ts";
import { countVote, grantVote, startElection } from "../roles.ts";
import { mayVoteWith } from "../rules/credibility.ts";
import { wakeGroup } from "../rules/quiescence.ts";
import { respondToPreVote, respondToVote } from "../rules/send.ts";
import { hearsLeader } from "../rules/timers.ts";
import type { RaftState } from "../state.ts";

/** Answers whether this node would grant a real vote. Its term and vote stay as they are. */
export function onPreVoteRequest(node: RaftState, message: Message): void {
	const fields = message.fields;
	wakeGroup(node);
	const granted =
		!node.isBlank &&
		mayVoteWith(node, message.sender) &&
		fields[TERM] > node.term &&
		!hearsLeader(node) &&
		node.log.isUpToDate(fields[PRE_VOTE_LAST_INDEX], fields[PRE_VOTE_LAST_TERM]);
	respondToPreVote(node, message.sender, fields[PRE_VOTE_ROUND], granted ? 1 : 0);
}

/** Counts a response to the current pre-vote, and to no earlier one (pitfall 6). */
export function onPreVoteResponse(node: RaftState, message: Message): void {
	const fields = message.fields;
	if (node.role !== PRE_CANDIDATE || fields[PRE_VOTE_RESPONSE_ROUND] !== node.preVoteRound) {
		// Mark: a response to an earlier pre-vote arrives
		return;
	}
	if (fields[PRE_VOTE_RESPONSE_GRANTED] === 0) {
		// Mark: a pre-vote is refused
		return;
	}
	node.votes |= 1 << message.sender;
	if (isQuorum(node.votes, node.voters)) startElection(node, 0);
}

/**
 * Grants or refuses a vote.
 * @param ordered true if the leader that this node hears asked the candidate to stand. Otherwise the node refuses while
 * it hears a leader, even one of an earlier term, because that leader may hold a lease
 */
export function onVoteRequest(node: RaftState, message: Message, ordered: boolean): void {
	const fields = message.fields;
	const sender = message.sender;
	const granted =
		!node.isBlank &&
		mayVoteWith(node, sender) &&
		(node.votedFor === NOBODY || node.votedFor === sender) &&
		node.leader === NOBODY &&
		(ordered || !hearsLeader(node)) &&
		node.log.isUpToDate(fields[VOTE_LAST_INDEX], fields[VOTE_LAST_TERM]);
	if (granted) grantVote(node, sender);
	respondToVote(node, sender, granted ? 1 : 0);
}

export function onVoteResponse(node: RaftState, message: Message): void {
	if (node.role !== CANDIDATE || message.fields[VOTE_RESPONSE_GRANTED] === 0) {
		// Mark: a vote is refused, or arrives late
		return;
	}
	if (!mayVoteWith(node, message.sender)) return;
	countVote(node, message.sender);
}
