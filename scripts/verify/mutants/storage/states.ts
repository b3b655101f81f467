/** Mistakes with states that are compared (docs/internals/design.md#comparing-states). They are no rows of the list. */
import type { Mutant } from "../mutant.ts";

export const STATE_MUTANTS: readonly Mutant[] = [
	{
		id: "121",
		name: "states are never compared",
		oracle: "S4",
		why: "a state that went wrong is served until it is written over",
		edits: [{ in: "StateComparison.lead", find: "raft.nowMs < this.dueMs", replace: "raft.nowMs >= 0" }],
	},
	{
		id: "121b",
		name: "the hash of a state leaves out keys and values",
		oracle: "S4",
		why: "what changed in memory by itself is never seen",
		edits: [
			{
				in: "Arena.hash",
				find: "hash(numbers, keys.bytes, keys.offsets[slot], keys.pairLengths[slot])",
				replace: "hash(numbers, keys.bytes, keys.offsets[slot], 0)",
			},
		],
	},
	{
		id: "121c",
		name: "the hash in a question counts like one in an answer",
		oracle: "B",
		why: "old datagrams make a node take its right state for wrong",
		edits: [
			{
				in: "StateComparison.asked(place, index, hash)",
				find: "this.begin();",
				replace: "this.begin(); this.hashes[place] = hash;",
			},
		],
	},
	{
		id: "121d",
		name: "hashes are compared whatever entry they belong to",
		oracle: "B",
		why: "right states are taken for different while entries come",
		edits: [{ in: "StateComparison.answered", find: "index !== this.applier.markIndex", replace: "index === 0" }],
	},
	{
		id: "121e",
		name: "a node whose state differs keeps serving",
		oracle: "S5",
		why: "clients are told what most members do not hold",
		edits: [{ in: "noteStates", find: "isOdd ? STATE_DIFFERS : 0", replace: "0" }],
	},
	{
		id: "121f",
		name: "a node whose flash holds the wrong state never gets the right one",
		oracle: "L",
		why: "it stands back until a person replaces it",
		edits: [{ in: "StateComparison.upkeep", find: "raft.incoming.replacesState", replace: "false" }],
	},
	{
		id: "121g",
		name: "a snapshot that replaces a state takes the commit index back",
		oracle: "S3",
		why: "the node forgets that entries behind the snapshot are committed",
		edits: [
			{
				in: "onSnapshotInstalled",
				find: "if (index > node.commitIndex) node.commitIndex = index;",
				replace: "node.commitIndex = index;",
			},
		],
	},
	{
		id: "121h",
		name: "a snapshot of the last entry is taken for as wrong as the state in memory",
		oracle: "L",
		why: "the node waits for another state than the one that it has on flash, and stands back until somebody writes",
		edits: [
			{
				in: "StateComparison.rebuild",
				find: "raft.snapshot.index > markIndex",
				replace: "raft.snapshot.index >= markIndex",
			},
		],
	},
	{
		id: "121i",
		name: "a node never doubts a state that most members share",
		oracle: "L",
		why: "if the memory of most is wrong alike, the right node waits forever for a state that equals its own flash",
		edits: [{ in: "StateComparison.mustRebuild", find: "nowMs - differsMs > periodMs / 2", replace: "false" }],
	},
	{
		id: "121j",
		name: "a leader gives away the state in its memory without a look at its flash",
		oracle: "S4",
		why: "if the memory of most is wrong alike, the wrong state replaces the last right one",
		edits: [{ in: "StateComparison.lead", find: "this.isRebuilt || !this.rebuild()", replace: "true" }],
	},
	{
		id: "121k",
		name: "a node judges its state with every question",
		oracle: "B",
		why: "members that never agree ask each other without end",
		edits: [{ in: "StateComparison.asked", find: "this.isJudged", replace: "false" }],
	},
	{
		id: "121l",
		name: "a former leader's questions count like a leader's heartbeats",
		oracle: "L",
		why: "the only voter that is left refuses to serve forever",
		edits: [
			{
				in: "StateComparison.endVainRefusal",
				find: "raft.nowMs < this.dueMs || raft.nowMs - raft.leaderHeardMs < this.periodMs",
				replace: "raft.nowMs - Math.max(raft.leaderHeardMs, this.markedMs) < this.periodMs",
			},
		],
	},
	{
		id: "121m",
		name: "a node refuses to serve although another member has come to its state",
		oracle: "L",
		why: "two states are left, and the cluster needs the node",
		edits: [{ in: "StateComparison.judge", find: "agreeing <= this.agreeing", replace: "true" }],
	},
];
