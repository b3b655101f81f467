/** Mistakes with snapshots that another member sends in the leader's place. */
import type { Mutant } from "../mutant.ts";

export const HELPER_MUTANTS: readonly Mutant[] = [
	{
		id: "158",
		name: "a node takes chunks of a snapshot although it no longer follows the leader that offered it",
		oracle: "S4",
		why: "it may lead by now, and the snapshot replaces its log",
		edits: [
			{
				in: "isFromLeader",
				find: "role === FOLLOWER && incoming.sender === leader && incoming.leaderTerm === term",
				replace: "true",
			},
		],
	},
	{
		id: "158b",
		name: "a follower asks the same member again after a snapshot came damaged",
		oracle: "L",
		why: "the bytes have rotted there, so the snapshot is never right",
		edits: [{ in: "askHelper", find: "incoming.hash === incoming.refusedHash", replace: "false" }],
	},
	{
		id: "158c",
		name: "a follower waits for a member that has died while it sent a snapshot",
		oracle: "L",
		why: "only heartbeats bring chunks then",
		edits: [{ in: "hasHelper", find: "!isSilent", replace: "true" }],
	},
	{
		id: "158h",
		name: "a follower takes the rest of a snapshot although it has the entries by now",
		oracle: "S4",
		why: "they came in late appends, and the snapshot takes the state back",
		edits: [{ in: "onHelpersChunk", find: "!isNeeded(node, message.fields)", replace: "false" }],
	},
	{
		id: "158g",
		name: "a member sends its snapshot before its term is durable",
		oracle: "S1",
		why: "a message must not say a term that its sender can forget",
		edits: [{ in: "sendSnapshotChunk", find: "node.persistence.afterTerm()", replace: "0" }],
	},
	{
		id: "158e",
		name: "only a leader's snapshot repairs a log",
		oracle: "L",
		why: "no node can lead if the longest log lacks an entry that is left in snapshots alone",
		edits: [{ in: "considerOffer", find: "hearsLeader(node)", replace: "true" }],
	},
	{
		id: "158i",
		name: "a node waits for the rest of a dead leader's snapshot",
		oracle: "L",
		why: "it takes no other member's, and no node can lead if it has the longest log",
		edits: [{ in: "considerOffer", find: "hearsLeader(node)", replace: "(hearsLeader(node) || isFromLeader(node))" }],
	},
	{
		id: "158f",
		name: "a node that follows a leader takes any member's snapshot",
		oracle: "S4",
		why: "the leader's entries arrive meanwhile, and the snapshot takes the state back",
		edits: [
			{
				in: "considerOffer",
				find: "hearsLeader(node) || !repairsLog(node, fields[SNAPSHOT_INDEX])",
				replace: "false",
			},
		],
	},
];
