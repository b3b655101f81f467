/** Mistakes of the leader in replication: pitfalls 19 to 23, 25, 28 to 32 and 56. */
import type { Mutant } from "../mutant.ts";

export const LEADER_MUTANTS: readonly Mutant[] = [
	{
		id: "19",
		name: "a leader commits entries of earlier terms by counting copies",
		oracle: "S3",
		why: "figure 8 of the paper: a majority holds the entry, and the next leader overwrites it",
		edits: [
			{
				in: "advanceCommit",
				find: "index === node.commitIndex || index < node.termStartIndex",
				replace: "index === node.commitIndex",
			},
		],
	},
	{
		id: "19b",
		name: "a leader commits the last entry of an earlier term by counting copies",
		oracle: "S3",
		why: "off by one: the leader takes the entry before its first one for an entry of its term",
		edits: [{ in: "advanceCommit", find: "index < node.termStartIndex", replace: "index < node.termStartIndex - 1" }],
	},
	{
		id: "20",
		name: "a late refusal moves next to what the peer has",
		oracle: "B",
		why: "the refusal is older than the peer's latest acknowledgement",
		edits: [
			{
				in: "onConflict",
				find: "progress.state[place] === SNAPSHOT || hintIndex < match",
				replace: "progress.state[place] === SNAPSHOT",
			},
			{ in: "onConflict", find: "Math.max(match, found)", replace: "found" },
		],
	},
	{
		id: "20b",
		name: "as 20, and nothing asserts that next is above match",
		oracle: "B",
		why: "the same mistake by a developer who did not think of the assertion",
		edits: [
			{
				in: "onConflict",
				find: "progress.state[place] === SNAPSHOT || hintIndex < match",
				replace: "progress.state[place] === SNAPSHOT",
			},
			{ in: "onConflict", find: "Math.max(match, found)", replace: "found" },
			{
				in: "Progress.enterProbe",
				find: 'assert(next > this.match[place], "the next entry is one that the peer has");',
				replace: "",
			},
		],
	},
	{
		id: "21",
		name: "an acknowledgement may lower match",
		oracle: "S3",
		why: "a late response takes back what a later one has proven",
		edits: [{ in: "onAccepted", find: "index > progress.match[place]", replace: "index !== progress.match[place]" }],
	},
	{
		id: "22",
		name: "next moves only when match grows",
		oracle: "B",
		why: "the leader sends the entries in flight again with every turn until the peer acknowledges them",
		edits: [{ in: "Progress.sent", find: "this.next[place] = lastIndex + 1;", replace: "" }],
	},
	{
		id: "22b",
		name: "a leader ignores a response that adds nothing to match",
		oracle: "B",
		why: "a peer that has all entries it was probed with never leaves the probe state",
		edits: [
			{
				in: "onAccepted(node, place, index)",
				find: "const progress = node.progress;",
				replace: "const progress = node.progress; if (index <= progress.match[place]) return;",
			},
		],
	},
	{
		id: "23",
		name: "a response to an append of an earlier term counts",
		oracle: "S3",
		why: "it describes a log that has been cut since",
		edits: [
			{
				in: "receive",
				find: "term < node.term && kind !== PRE_VOTE_RESPONSE",
				replace: "term < node.term && kind !== PRE_VOTE_RESPONSE && kind !== APPEND_RESPONSE",
			},
		],
	},
	{
		id: "23b",
		name: "a vote of an earlier term counts",
		oracle: "S1",
		why: "the voter gave it to an earlier candidacy of the same node",
		edits: [
			{
				in: "receive",
				find: "term < node.term && kind !== PRE_VOTE_RESPONSE",
				replace: "term < node.term && kind !== PRE_VOTE_RESPONSE && kind !== VOTE_RESPONSE",
			},
		],
	},
	{
		id: "25",
		name: "the leader counts its own copy before it is durable",
		oracle: "S3",
		why: "if the leader crashes, the majority that committed the entry lacks one copy",
		edits: [{ in: "advanceCommit", find: "node.persistence.durableIndex", replace: "node.log.lastIndex" }],
	},
	{
		id: "25b",
		name: "a single voter commits what is not durable",
		oracle: "S3",
		why: "the only copy counts as a majority before it is written",
		edits: [
			{
				in: "advanceCommit",
				find: "node.persistence.durableIndex",
				replace: "node.voters.quorum === 1 ? node.log.lastIndex : node.persistence.durableIndex",
			},
		],
	},
	{
		id: "28",
		name: "a window stays full when all its appends are lost",
		oracle: "L",
		why: "only a response frees the window, and none arrives",
		edits: [
			{
				in: "sendHeartbeat",
				find: "progress.state[place] === REPLICATE && progress.inFlight(place) > 0 && !moved",
				replace: "false",
			},
		],
	},
	{
		id: "29",
		name: "a follower refuses entries before its snapshot",
		oracle: "L",
		why: "the previous entry is committed here, but the follower has dropped its term and reports a conflict",
		edits: [
			{
				in: "Log.agreesAt",
				find: "index < this.baseIndex || this.terms.termAt(index) === term",
				replace: "index >= this.baseIndex && this.terms.termAt(index) === term",
			},
		],
	},
	{
		id: "30",
		name: "an append without entries carries no commit index",
		oracle: "L",
		why: "when an append is lost with its commit index, an idle group never hears that index again",
		edits: [
			{
				in: "sendAppend(node, place, first, last)",
				find: "node.commitIndex",
				replace: "first > last ? 0 : node.commitIndex",
			},
		],
	},
	{
		id: "31",
		name: "a probe ends only if it brought entries",
		oracle: "L",
		why: "an idle group has no entries to send, and the peer stays paused",
		edits: [
			{
				in: "onAccepted",
				find: "index >= progress.next[place] - 1",
				replace: "index >= progress.next[place] - 1 && progress.moved[place] === 1",
			},
		],
	},
	{
		id: "32",
		name: "the leader uses a hint without looking at its own term there",
		oracle: "B",
		why: "two logs that diverged long ago need one probe for each entry instead of one for each term",
		edits: [
			{
				in: "onConflict",
				find: "hintIndex < log.baseIndex ? hintIndex : log.conflictHint(hintIndex, hintTerm)",
				replace: "Math.min(hintIndex, log.lastIndex)",
			},
		],
	},
	{
		id: "32b",
		name: "a follower hints at the previous entry, whatever its term",
		oracle: "B",
		why: "the leader goes back one entry with each refusal",
		edits: [
			{
				in: "refuseConflict",
				find: "log.conflictHint(previousIndex, previousTerm)",
				replace: "Math.max(log.baseIndex, Math.min(previousIndex - 1, log.lastIndex))",
			},
		],
	},
	{
		id: "56",
		name: "a learner counts in a commit",
		oracle: "S3",
		why: "no majority of voters holds the committed entry",
		edits: [
			{
				in: "advanceCommit",
				find: "node.voters",
				replace: "{ ...node.voters, incoming: new Uint8Array(node.peerKind.length).fill(1) }",
			},
		],
	},
];
