/** Mistakes in elections: pitfalls 1 to 14. */
import type { Mutant } from "../mutant.ts";

export const ELECTION_MUTANTS: readonly Mutant[] = [
	{
		id: "1",
		name: "a granted vote is sent before it is durable",
		oracle: "S1",
		why: "the response no longer names the write that it waits for, so a crash between the two forgets the vote",
		edits: [{ in: "respondToVote", find: "node.persistence.afterTerm()", replace: "0" }],
	},
	{
		id: "1b",
		name: "a candidate's own vote counts before it is durable",
		oracle: "S1",
		why: "the candidate asks the others at once and gives itself a vote that a crash takes back",
		edits: [
			{ in: "requestVote", find: "node.persistence.afterTerm()", replace: "0" },
			{ in: "startElection", find: "node.votes = 0", replace: "node.votes = 1 << node.self" },
		],
	},
	{
		id: "1c",
		name: "as 1b, and nothing asserts that a leader's term is durable",
		oracle: "S1",
		why: "the same mistake by a developer who did not think of the assertion",
		edits: [
			{ in: "requestVote", find: "node.persistence.afterTerm()", replace: "0" },
			{ in: "startElection", find: "node.votes = 0", replace: "node.votes = 1 << node.self" },
			{
				in: "becomeLeader",
				find: 'assert(node.persistence.afterTerm() === 0, "a leader whose term is not durable");',
				replace: "",
			},
		],
	},
	{
		id: "1d",
		name: "the vote is written only together with a new term",
		oracle: "S1",
		why: "the node answers with a vote in a term that it entered before, and a crash forgets the vote",
		edits: [
			{ in: "Writer.write", find: "write.hardState", replace: "write.hardState && write.term !== this.journal.term" },
		],
	},
	{
		id: "2",
		name: "stepping down in a term clears its vote",
		oracle: "S1",
		why: "a node that led or campaigned in the term votes in it a second time",
		edits: [
			{ in: "becomeFollower", find: "node.role = FOLLOWER;", replace: "node.role = FOLLOWER; node.votedFor = NOBODY;" },
		],
	},
	{
		id: "3",
		name: "a restart forgets the vote",
		oracle: "S1",
		why: "the node takes its term from the flash, but not its vote in that term",
		edits: [{ in: "Member.recover", find: "this.votedSlot()", replace: "NOBODY" }],
	},
	{
		id: "3b",
		name: "a restart takes the term from the log, and the vote of another term",
		oracle: "S1",
		why: "the term of the log and the vote of the hard state do not belong together",
		edits: [{ in: "Member.recover", find: "journal.term", replace: "journal.lastTerm" }],
	},
	{
		id: "4",
		name: "up to date means the longer log",
		oracle: "S3",
		why: "a long log of an old term wins over a short one that holds committed entries",
		edits: [
			{
				in: "Log.isUpToDate",
				find: "lastTerm > this.rankTerm || (lastTerm === this.rankTerm && lastIndex >= this.rankIndex)",
				replace: "lastIndex >= this.lastIndex",
			},
		],
	},
	{
		id: "4b",
		name: "up to date means beyond the voter's commit index",
		oracle: "S3",
		why: "the voter compares the candidate's log with its own commit index, which lags behind",
		edits: [
			{
				in: "onPreVoteRequest",
				find: "node.log.isUpToDate(fields[PRE_VOTE_LAST_INDEX], fields[PRE_VOTE_LAST_TERM])",
				replace: "fields[PRE_VOTE_LAST_INDEX] >= node.commitIndex",
			},
			{
				in: "onVoteRequest",
				find: "node.log.isUpToDate(fields[VOTE_LAST_INDEX], fields[VOTE_LAST_TERM])",
				replace: "fields[VOTE_LAST_INDEX] >= node.commitIndex",
			},
		],
	},
	{
		id: "5",
		name: "votes are counted by message",
		oracle: "S1",
		why: "a datagram that arrives twice is two votes: each response sets one more bit, whatever node sent it",
		edits: [{ in: "countVote", find: "node.votes |= 1 << place", replace: "node.votes = node.votes * 2 + 1" }],
	},
	{
		id: "5b",
		name: "half of the voters are a majority",
		oracle: "S1",
		why: "an even number of voters has two halves, and each can elect a leader",
		edits: [
			{
				in: "Voters.take",
				find: "this.quorum = Math.floor(entered / 2) + 1",
				replace: "this.quorum = Math.ceil(entered / 2)",
			},
		],
	},
	{
		id: "6",
		name: "late responses to an earlier probe count as pre-votes",
		oracle: "S1",
		why: "the candidate does not check which round the response echoes",
		edits: [
			{
				in: "onPreVoteResponse",
				find: "node.role !== PRE_CANDIDATE || fields[PRE_VOTE_RESPONSE_ROUND] !== node.preVoteRound",
				replace: "node.role !== PRE_CANDIDATE",
			},
		],
	},
	{
		id: "7",
		name: "a pre-candidate keeps its old leader",
		oracle: "L",
		why: "a node that probes still believes in the leader that it has lost",
		edits: [{ in: "startPreVote", find: "node.leader = NOBODY;", replace: "" }],
	},
	{
		id: "8",
		name: "a refused pre-vote does not tell the higher term",
		oracle: "L",
		why: "the refusal does not tell the voter's term, so a node with a good log and a low term never catches up",
		edits: [{ in: "respondToPreVote", find: "node.term", replace: "0" }],
	},
	{
		id: "9",
		name: "a leader of an older term gets no response",
		oracle: "L",
		why: "the follower drops its append in silence, and the leader never learns that its term is over",
		edits: [{ in: "answerStale", find: "kind !== APPEND_REQUEST && kind !== SNAPSHOT_REQUEST", replace: "true" }],
	},
	{
		id: "10",
		name: "a vote request deposes a leader that the voter hears",
		oracle: "L",
		why: "the voter enters the term of an impatient candidate although the leader is alive",
		edits: [{ in: "receive", find: "kind === VOTE_REQUEST && hearsLeader(node)", replace: "false" }],
	},
	{
		id: "10b",
		name: "a node grants a pre-vote although it hears a leader",
		oracle: "L",
		why: "the probe asks only about the log, so a node that hears badly starts elections",
		edits: [{ in: "onPreVoteRequest", find: "!hearsLeader(node)", replace: "true" }],
	},
	{
		id: "14",
		name: "check-quorum never begins a new window",
		oracle: "L",
		why: "a response to the first round counts forever, so a leader that is cut off keeps leading",
		edits: [{ in: "watchQuorum", find: "node.quorumRound = node.round", replace: "node.quorumRound = 1" }],
	},
	{
		id: "14b",
		name: "check-quorum counts learners",
		oracle: "L",
		why: "a leader that hears only learners does not step down",
		edits: [
			{
				in: "checkQuorum",
				find: "node.voters",
				replace: "{ ...node.voters, incoming: new Uint8Array(node.peerKind.length).fill(1) }",
			},
		],
	},
];
