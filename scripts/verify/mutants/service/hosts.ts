/** Mistakes with the hosts of members and with forced recovery. They are not in the list of pitfalls: numbers from 96 on. */
import type { Mutant } from "../mutant.ts";

export const HOST_MUTANTS: readonly Mutant[] = [
	{
		id: "96",
		name: "a member may have the address 0.0.0.0",
		oracle: "L",
		why: "no other node can send to it, so the member hears nothing",
		edits: [{ in: "unusableAddress", find: "network === 0", replace: "false" }],
	},
	{
		id: "96b",
		name: "a member may have a multicast address",
		oracle: "L",
		why: "every machine that listens there receives the member's datagrams",
		edits: [{ in: "unusableAddress", find: "network >= MULTICAST", replace: "network > RESERVED" }],
	},
	{
		id: "96c",
		name: "two members may have one address",
		oracle: "L",
		why: "one of the two gets no datagram, and the cluster begins without it",
		edits: [
			{
				in: "unusableMembers",
				find: "ids[other] === ids[place] || addresses[other] !== addresses[place] || ports[other] !== ports[place]",
				replace: "ids[other] !== ids[place]",
			},
		],
	},
	{
		id: "96d",
		name: "a node is formatted with more members than it can hold",
		oracle: "L",
		why: "it stops at every start, and its flash is no longer blank",
		edits: [{ in: "formattingNode", find: "configuration.count <= limits.members", replace: "true" }],
	},
	{
		id: "96e",
		name: "a node accepts a configuration with more members than it can hold",
		oracle: "L",
		why: "it stops in the middle of its start, without a named error",
		edits: [{ in: "judgeConfiguration", find: "limits.members", replace: "Infinity" }],
	},
	{
		id: "97",
		name: "a forced recovery keeps the old revisions",
		oracle: "S5",
		why: "a client that saw a revision in the old cluster takes another write for it",
		edits: [{ in: "leaveCluster", find: "store.revision += RECOVERY_STEP;", replace: "" }],
	},
	{
		id: "97b",
		name: "a forced recovery drops entries that the survivor did not see committed",
		oracle: "S3",
		why: "they may have been committed and acknowledged all the same",
		edits: [{ in: "Survivor.applyLog", find: "!journal.isWitness", replace: "journal.isWitness" }],
	},
	{
		id: "97c",
		name: "a forced recovery keeps sessions",
		oracle: "S5",
		why: "their ids are indices of the old cluster, and their clients know a different one",
		edits: [{ in: "leaveCluster", find: "store.sessions.clear();", replace: "" }],
	},
	{
		id: "97d",
		name: "a forced recovery prefers the survivor with the longer log",
		oracle: "S3",
		why: "entries of an earlier term may have been overwritten by those of a later one",
		edits: [{ in: "holdsMore", find: "one.lastTerm > other.lastTerm", replace: "one.lastIndex > other.lastIndex" }],
	},
	{
		id: "97e",
		name: "a forced recovery accepts a witness as survivor",
		oracle: "S3",
		why: "a witness keeps no state, so the new cluster begins with none",
		edits: [
			{
				in: "Survivor.keepsState",
				find: "!this.journal.isWitness && !this.configuration.isBlank()",
				replace: "!this.configuration.isBlank()",
			},
		],
	},
	{
		id: "97f",
		name: "a forced recovery in place overwrites the snapshot that the survivor needs",
		oracle: "S3",
		why: "a power cut leaves neither the old member nor the new one",
		edits: [
			{ in: "preparingRecovery", find: "1 - journal.snapshots.newestSlot", replace: "journal.snapshots.newestSlot" },
		],
	},
	{
		id: "97g",
		name: "a forced recovery starts over after the new member has run",
		oracle: "S3",
		why: "the new member forgets its votes and what it has acknowledged since",
		edits: [{ in: "finishRecovery", find: "formatter.hasLived()", replace: "false" }],
	},
];
