/** Mistakes with linearizable reads and completions of calls: pitfalls 33 to 42. */
import type { Mutant } from "../mutant.ts";

export const READ_MUTANTS: readonly Mutant[] = [
	{
		id: "33",
		name: "a leader notes a read's index before it commits an entry of its term",
		oracle: "S5",
		why: "a new leader's commit index may lag behind its predecessor's",
		edits: [
			{
				in: "openReadRound",
				find: "reads.unopened === 0 || node.commitIndex < node.termStartIndex",
				replace: "reads.unopened === 0",
			},
			{
				in: "wantsReadRound",
				find: "reads.unopened === 0 || reads.opened !== reads.confirmed || node.commitIndex < node.termStartIndex",
				replace: "reads.unopened === 0 || reads.opened !== reads.confirmed",
			},
		],
	},
	{
		id: "33b",
		name: "as 33, for reads that share a heartbeat's round",
		oracle: "S5",
		why: "two places check whether the term has begun, and the one that decides does not",
		edits: [
			{
				in: "openReadRound",
				find: "reads.unopened === 0 || node.commitIndex < node.termStartIndex",
				replace: "reads.unopened === 0",
			},
		],
	},
	{
		id: "34",
		name: "a round that was open before a read arrived confirms it",
		oracle: "S5",
		why: "responses already under way count as responses to the read",
		edits: [{ in: "sendAppends", find: "node.round++;", replace: "" }],
	},
	{
		id: "34b",
		name: "any response of the term confirms the latest round",
		oracle: "S5",
		why: "the leader does not check which round a response echoes, so a late or repeated one proves too much",
		edits: [
			{ in: "hearPeer(node, place, round)", find: "rounds[place] = round", replace: "rounds[place] = node.round" },
		],
	},
	{
		id: "34c",
		name: "a read waits for the round before its own",
		oracle: "S5",
		why: "the leader notes the round before it opens the next one, so responses to an earlier read count",
		edits: [
			{
				in: "openReadRound",
				find: "reads.round[slot] = node.round",
				replace: "reads.round[slot] = Math.max(1, node.round - 1)",
			},
		],
	},
	{
		id: "35",
		name: "a leader serves a read once its index is applied, before a quorum confirms",
		oracle: "S5",
		why: "a leader that was deposed without knowing it serves old data",
		edits: [
			{
				in: "releaseReads",
				find: "reads.round[slot] > reads.confirmed || (call > 0 && reads.index[slot] > node.appliedIndex)",
				replace: "reads.index[slot] > node.appliedIndex",
			},
		],
	},
	{
		id: "35b",
		name: "a leader serves a read once it is confirmed, before its index is applied",
		oracle: "S5",
		why: "the state machine has not reached what was committed when the read arrived",
		edits: [
			{
				in: "releaseReads",
				find: "reads.round[slot] > reads.confirmed || (call > 0 && reads.index[slot] > node.appliedIndex)",
				replace: "reads.round[slot] > reads.confirmed",
			},
		],
	},
	{
		id: "35c",
		name: "one less than a quorum confirms a read",
		oracle: "S5",
		why: "the leader counts itself twice",
		edits: [{ in: "confirmReads", find: "node.voters", replace: "{ ...node.voters, quorum: node.voters.quorum - 1 }" }],
	},
	{
		id: "36",
		name: "pending reads survive the loss of leadership",
		oracle: "S5",
		why: "the node serves them in a later term with an index of the earlier one",
		edits: [{ in: "becomeFollower", find: "abandonReads(node, NOT_LEADER);", replace: "" }],
	},
	{
		id: "36b",
		name: "pending proposals survive the loss of leadership",
		oracle: "S5",
		why: "the entry of another leader at the same index completes them",
		edits: [{ in: "becomeFollower", find: "node.proposals.abandon(node.completions);", replace: "" }],
	},
	{
		id: "36f",
		name: "a read at a follower waits for as long as the follower hears its leader",
		oracle: "L",
		why: "a leader that sends but does not receive never answers",
		edits: [
			{
				in: "remindLeader",
				find: "waitedMs >= node.configuration.electionMsMax",
				replace: "false",
			},
		],
	},
	{
		id: "36g",
		name: "a read at a leader waits for as long as a quorum answers",
		oracle: "L",
		why: "a leader whose flash hangs applies nothing, but a quorum still answers it",
		edits: [{ in: "checkQuorum", find: "watchReads(node);", replace: "" }],
	},
	{
		id: "36h",
		name: "a leader refuses reads that waited at two checks of its quorum, though it served others between them",
		oracle: "L",
		why: "a busy leader always has reads that wait, so clients of a healthy cluster are refused",
		edits: [
			{ in: "watchReads", find: "isBusy && reads.wasBusy && !reads.hasMoved", replace: "isBusy && reads.wasBusy" },
		],
	},
	{
		id: "37",
		name: "pending reads are dropped without a completion",
		oracle: "L",
		why: "the caller waits forever",
		edits: [{ in: "abandonReads", find: "if (call > 0) node.completions.add(call, reason, 0);", replace: "" }],
	},
	{
		id: "37b",
		name: "pending proposals are dropped without a completion",
		oracle: "L",
		why: "the caller waits forever, and its row in the table of calls is lost",
		edits: [
			{
				in: "Proposals.abandon",
				find: "answers.add(this.take(this.index[this.head]), OUTCOME_UNKNOWN, 0);",
				replace: "this.take(this.index[this.head]);",
			},
		],
	},
	{
		id: "42",
		name: "learners confirm a read",
		oracle: "S5",
		why: "a learner's response does not show which node leads",
		edits: [
			{
				in: "confirmReads",
				find: "node.voters",
				replace: "{ ...node.voters, incoming: new Uint8Array(node.peerKind.length).fill(1) }",
			},
		],
	},
];
