/** Mistakes with witnesses (docs/internals/protocol.md#witnesses). They are not in the list of pitfalls. */
import type { Mutant } from "../mutant.ts";

export const WITNESS_MUTANTS: readonly Mutant[] = [
	{
		id: "111",
		name: "a witness campaigns",
		oracle: "S3",
		why: "it has a vote, so it can win, but it lacks the entries that a leader sends",
		edits: [
			{ in: "mayCampaign", find: "if (node.isWitness || node.refusal.reason !== 0) return false;", replace: "" },
			{
				in: "mayCampaign",
				find: "const isVoter = configuration.roles[self] === ROLE_VOTER || configuration.outgoingRoles[self] === ROLE_VOTER;",
				replace: "const isVoter = configuration.isVoter(self);",
			},
		],
	},
	{
		id: "111b",
		name: "a witness does not count in quorums",
		oracle: "L",
		why: "a cluster of two boards and a witness stops when one board is away",
		edits: [{ in: "isVoting", find: "role === ROLE_VOTER || role === ROLE_WITNESS", replace: "role === ROLE_VOTER" }],
	},
	{
		id: "111c",
		name: "a witness serves reads",
		oracle: "S5",
		why: "its store is empty, so it reports every key as missing",
		edits: [{ in: "NodeReads.begin", find: "if (this.raft.isWitness) return NO_STATE;", replace: "" }],
	},
	{
		id: "111d",
		name: "a leader withholds commands from every member that does not vote",
		oracle: "S4",
		why: "a learner becomes a full voter with holes in its log",
		edits: [
			{
				in: "isWitnessPeer(configuration, previous, place)",
				find: "configuration.isWitnessAt(place)",
				replace: "configuration.roles[place] !== ROLE_VOTER",
			},
		],
	},
	{
		id: "111e",
		name: "a full member accepts withheld entries",
		oracle: "S4",
		why: "its state lacks the command, and it cannot send the command to others",
		edits: [{ in: "Log.takesType", find: "type !== ENTRY_WITHHELD", replace: "type >= ENTRY_CONFIGURATION" }],
	},
	{
		id: "111f",
		name: "a witness becomes a full voter",
		oracle: "S4",
		why: "its log and its state lack everything that was withheld from it",
		edits: [
			{
				in: "validateChange",
				find: "if (place !== NOBODY && isWitness(next.roles[row]) !== configuration.isWitnessAt(place)) return BAD_CONFIGURATION;",
				replace: "",
			},
		],
	},
	{
		id: "111g",
		name: "a node accepts a configuration that makes a witness of a full member, or the reverse",
		oracle: "S4",
		why: "the configuration may be lost with its leader, and the next leader adds the board as what it was, with holes",
		edits: [
			{
				in: "decodeConfiguration",
				find: "changesOwnKind(node, draft)",
				replace: "changesOwnKind(node, node.configuration)",
			},
		],
	},
	{
		id: "111h",
		name: "a node accepts a snapshot whether or not it withholds the state",
		oracle: "S4",
		why: "a full member would start with an empty state at an index where there is one",
		edits: [
			{
				in: "Snapshots.takeChunk",
				find: "isStateWithheld(message.bytes, incoming.chunkOffset, incoming.chunkLength) !== raft.isWitness",
				replace: "isStateWithheld(message.bytes, incoming.chunkOffset, 0)",
			},
		],
	},
	{
		id: "111i",
		name: "a leader sends a witness entries that are not durable on its own flash",
		oracle: "L",
		why: "after a power cut the leader has a shorter log than the witness, which refuses it forever",
		edits: [
			{
				in: "lastForWitness(node)",
				find: "persistence.durableIndex",
				replace: "persistence.durableIndex > 0 ? node.log.lastIndex : 0",
			},
		],
	},
	{
		id: "111j",
		name: "a leader that is being removed sends a witness entries that only it holds",
		oracle: "L",
		why: "that leader will not campaign again, and the witness refuses the members that stay",
		edits: [
			{
				in: "lastForWitness",
				find: "if (roles[self] === ROLE_VOTER) return persistence.durableIndex;",
				replace: "if (roles[self] <= ROLE_VOTER) return persistence.durableIndex;",
			},
		],
	},
	{
		id: "111k",
		name: "a configuration may have more witnesses than other voters",
		oracle: "S3",
		why: "a majority of witnesses commits entries that a single board holds, or has not written yet",
		edits: [
			{ in: "Configuration.isHalfSound(roles)", find: "witnesses <= keepers", replace: "witnesses <= roles.length" },
		],
	},
	{
		id: "111l",
		name: "a witness gets a body that was made for another peer",
		oracle: "B",
		why: "peers that need the same entries share a body, so the witness stores commands that it must not have",
		edits: [{ in: "Sender.send", find: "this.areOfOneKind(append, slot)", replace: "true" }],
	},
	{
		id: "111m",
		name: "a witness counts as a copy",
		oracle: "B",
		why: "the status does not warn that a single board holds the committed entries",
		edits: [
			{
				in: "isSingleCopy",
				find: `
					if (configuration.isWitnessAt(place)) witnesses++;
					else if ((place === self ? node.persistence.durableIndex : progress.match[place]) >= commitIndex) copies++;
				`,
				replace: `
					if (configuration.isWitnessAt(place)) witnesses++;
					if ((place === self ? node.persistence.durableIndex : progress.match[place]) >= commitIndex) copies++;
				`,
			},
		],
	},
	{
		id: "111n",
		name: "messages that wait for a removed witness still go out",
		oracle: "S4",
		why: "the removed peer counts as a full member, and gets a body that was made for a witness",
		edits: [{ in: "dropRemovedPeers", find: "node.outbox.dropTo(place);", replace: "" }],
	},
];
