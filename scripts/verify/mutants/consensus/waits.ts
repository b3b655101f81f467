/** Mistakes in how soon a follower learns of a commit, and in how soon a dead leader is replaced and found. */
import type { Mutant } from "../mutant.ts";

export const WAIT_MUTANTS: readonly Mutant[] = [
	{
		id: "420",
		name: "a follower takes a read index as committed, whatever entry it has there",
		oracle: "S4",
		why: "its entry may be of an earlier leader, and never committed",
		edits: [
			{
				in: "onReadIndexResponse",
				find: "node.log.agreesAt(index, node.term)",
				replace: "index <= node.log.lastIndex",
			},
		],
	},
	{
		id: "421",
		name: "a leader tells its listeners nothing when it commits",
		oracle: "L",
		why: "a watch at a follower then waits for the next heartbeat",
		edits: [{ in: "advanceCommit", find: "progress.listeners !== 0", replace: "false" }],
	},
	{
		id: "421b",
		name: "a leader never forgets a listener",
		oracle: "B",
		why: "each entry then costs two messages more, long after the watch has ended",
		edits: [{ in: "checkQuorum", find: "forgetListeners(node);", replace: "" }],
	},
	{
		id: "421c",
		name: "a listener does not ask its new leader at once",
		oracle: "L",
		why: "only the old leader knows that it listens",
		edits: [{ in: "hearLeader", find: "node.followerReads.listenAgainMs = 0;", replace: "" }],
	},
	{
		id: "422",
		name: "all followers of a leader draw their timeouts from the first part of the range",
		oracle: "L",
		why: "they then stand together, and split the vote",
		edits: [{ in: "restartElectionTimer", find: "votersAhead(node)", replace: "0" }],
	},
	{
		id: "423",
		name: "a client waits at a dead member for a time that doubles, while the others elect a leader",
		oracle: "L",
		why: "the hints lead back to the dead leader, so the client finds the new one seconds late",
		edits: [{ in: "patienceMs", find: "call.reason === NO_LEADER", replace: "false" }],
	},
	{
		id: "423b",
		name: "a client follows each hint to a silent member at once",
		oracle: "B",
		why: "a leader that is only slow then gets each request four times a second",
		edits: [{ in: "spared", find: "call.silent", replace: "0" }],
	},
];
