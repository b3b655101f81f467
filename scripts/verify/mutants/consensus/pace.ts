/** Mistakes of a leader with a member that is behind. */
import type { Mutant } from "../mutant.ts";

export const PACE_MUTANTS: readonly Mutant[] = [
	{
		id: "234",
		name: "a leader takes its snapshots while a member catches up",
		oracle: "L",
		why: "each one restarts the transfer, or frees the log after it",
		edits: [{ in: "holdsSnapshot", find: "node.role !== LEADER", replace: "true" }],
	},
	{
		id: "234b",
		name: "a leader does not slow its writers for a member that is behind",
		oracle: "L",
		why: "the member is no faster than the leader, so it never gains",
		edits: [{ in: "paceWriters", find: "!slowsWriters(node, slot)", replace: "true" }],
	},
	{
		id: "234c",
		name: "a leader slows its writers for a member that has died",
		oracle: "L",
		why: "the loss of one board must not cost the clients anything",
		edits: [{ in: "isGaining", find: "answers(node, slot)", replace: "true" }],
	},
	{
		id: "234d",
		name: "a leader helps a member however often it fails",
		oracle: "L",
		why: "one broken board slows the cluster forever",
		edits: [{ in: "observeGain", find: "startsOver || getsStuck", replace: "false" }],
	},
	{
		id: "234e",
		name: "a leader keeps its log full for as long as a member crawls",
		oracle: "L",
		why: "no client can write meanwhile",
		edits: [{ in: "paceWriters", find: "isLogFull(node)", replace: "false" }],
	},
	{
		id: "234f",
		name: "the end of a lease waits behind the writers that a leader slows",
		oracle: "L",
		why: "they take every entry that is admitted",
		edits: [{ in: "LeaseClock.propose", find: "this.raft.admitNextProposal();", replace: "" }],
	},
	{
		id: "234g",
		name: "a leader does not ask whether a peer waits for the hash of a snapshot",
		oracle: "L",
		why: "the next snapshot comes before the hash, so no chunk ever leaves",
		edits: [{ in: "sendHeartbeat", find: "awaitsHash(node, slot)", replace: "false" }],
	},
	{
		id: "234h",
		name: "a follower stores entries however many it has to apply",
		oracle: "L",
		why: "after a boot or an election it serves nobody until it has applied a whole log",
		edits: [{ in: "onAppendRequest", find: "defersEntries(node, message.length)", replace: "false" }],
	},
	{
		id: "234i",
		name: "a follower that asks for entries again acknowledges those of an earlier term",
		oracle: "S3",
		why: "they may differ from the leader's, which then counts a copy that does not exist",
		edits: [{ in: "resumeAppends", find: "log.lastTerm === node.term", replace: "true" }],
	},
];
