/** Mistakes with what leases and read indexes rely on: which members count, and since when. */
import type { Mutant } from "../mutant.ts";

export const PROMISE_MUTANTS: readonly Mutant[] = [
	{
		id: "33c",
		name: "a leader uses a lease before it commits an entry of its term",
		oracle: "S5",
		why: "the mistake of 33 for reads that ask no other member",
		edits: [
			{
				in: "holdsLease",
				find: "commitIndex < node.termStartIndex || commitIndex < configuration.index",
				replace: "commitIndex < configuration.index",
			},
		],
	},
	{
		id: "34d",
		name: "a response to any question counts for the current one",
		oracle: "S5",
		why: "a late or repeated response was made before the current calls arrived",
		edits: [
			{
				in: "onReadIndexResponse",
				find: "!isAsked || fields[READ_INDEX_TOKEN] !== followerReads.token",
				replace: "!isAsked",
			},
		],
	},
	{
		id: "34e",
		name: "a leader tells a follower its commit index without asking a quorum",
		oracle: "S5",
		why: "the leader may have been deposed without knowing it, and the follower serves old data",
		edits: [{ in: "onReadIndexRequest", find: "holdsLease(node)", replace: "node.commitIndex >= node.termStartIndex" }],
	},
	{
		id: "34f",
		name: "the answer to a member's question goes to the next member at its place",
		oracle: "S5",
		why: "the next member may have asked a question with the same token",
		edits: [{ in: "freeSlot", find: "node.reads.vacated(slot);", replace: "" }],
	},
	{
		id: "35d",
		name: "a follower serves a read as soon as it hears the index",
		oracle: "S5",
		why: "its state has not reached what was committed when the read arrived",
		edits: [{ in: "releaseFollowerReads", find: "if (index > node.appliedIndex) return;", replace: "" }],
	},
	{
		id: "35e",
		name: "a new leader reports local reads as fresh before it has committed in its term",
		oracle: "S5",
		why: "its commit index may be an old one of its predecessor",
		edits: [{ in: "leaderAgeMs", find: "if (raft.role === LEADER && isBehind) return AGE_UNKNOWN;", replace: "" }],
	},
	{
		id: "37c",
		name: "a follower forgets its reads when its leader is lost",
		oracle: "L",
		why: "no other leader knows the question, so the caller waits forever",
		edits: [
			{
				in: "abandonFollowerReads",
				find: "node.completions.add(followerReads.call[followerReads.head], reason, 0);",
				replace: "",
			},
		],
	},
	{
		id: "39d",
		name: "a lease counts rounds before the last order to campaign",
		oracle: "S5",
		why: "a voter that has answered no later round may still vote by that order",
		edits: [{ in: "holdsLease", find: "if (held <= lease.lastOrder) return false;", replace: "" }],
	},
	{
		id: "40d",
		name: "a leader that was suspended keeps its lease",
		oracle: "S5",
		why: "its clock may have been suspended too",
		edits: [{ in: "heartbeat", find: "node.nowMs > node.heartbeatDeadlineMs + stallMs", replace: "false" }],
	},
	{
		id: "40e",
		name: "followers probe although there are leases",
		oracle: "S5",
		why: "they elect another leader after half of the time that the lease relies on",
		edits: [{ in: "loyalMs", find: "level < PROBES_LEVEL || leaseMs > 0", replace: "level < PROBES_LEVEL" }],
	},
	{
		id: "41c",
		name: "a node that restarts follows orders to campaign at once",
		oracle: "S5",
		why: "it has forgotten which rounds it answered, and so which orders are void",
		edits: [{ in: "Raft.start", find: "this.ignoreTimeoutNowUntilMs = this.noVoteUntilMs;", replace: "" }],
	},
	{
		id: "42b",
		name: "learners count for a lease",
		oracle: "S5",
		why: "a learner makes no promise, and a new leader needs no vote of it",
		edits: [
			{
				in: "heldRound",
				find: "node.voters",
				replace: "{ ...node.voters, incoming: new Uint8Array(node.peerKind.length).fill(1) }",
			},
		],
	},
	{
		id: "42c",
		name: "a lease counts a voter that does not know about leases yet",
		oracle: "S5",
		why: "after a restart it votes at once, as its older configuration says",
		edits: [
			{
				in: "heldRound",
				find: "progress.match[place] >= needed ? progress.round[place] : 0",
				replace: "progress.round[place]",
			},
		],
	},
	{
		id: "42d",
		name: "a lease counts a voter whose log ends with an earlier leader's configuration",
		oracle: "S5",
		why: "if that configuration has no leases, the voter probes and votes soon",
		edits: [
			{ in: "heldRound", find: "Math.max(configuration.index, node.termStartIndex)", replace: "configuration.index" },
		],
	},
	{
		id: "45b",
		name: "a lease holds while the configuration is not committed, whatever voters know it",
		oracle: "S5",
		why: "others may elect by the previous configuration, whose majorities the lease does not count; either guard alone prevents that",
		edits: [
			{
				in: "holdsLease",
				find: "commitIndex < node.termStartIndex || commitIndex < configuration.index",
				replace: "commitIndex < node.termStartIndex",
			},
			{
				in: "heldRound",
				find: "progress.match[place] >= needed ? progress.round[place] : 0",
				replace: "progress.round[place]",
			},
		],
	},
];
