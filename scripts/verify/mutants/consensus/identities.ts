/** Mistakes with the identity of nodes: their incarnations, the places that others give them, and their right to vote. */
import type { Mutant } from "../mutant.ts";

export const IDENTITY_MUTANTS: readonly Mutant[] = [
	{
		id: "3c",
		name: "a vote for a member that has left is free again",
		oracle: "S1",
		why: "the node gave its vote in this term, and the vote may have been counted",
		edits: [{ in: "freeSlot", find: "node.votedFor = node.self", replace: "node.votedFor = NOBODY" }],
	},
	{
		id: "44b",
		name: "two incarnations of one node vote",
		oracle: "S1",
		why: "a replaced node counts twice, and the flash of its first incarnation is gone",
		edits: [
			{
				in: "Configuration.isHalfSound",
				find: "if (this.ids[other] === this.ids[place] && isVoting(roles[other])) return false;",
				replace: "",
			},
		],
	},
	{
		id: "54e",
		name: "a removed member never campaigns again",
		oracle: "L",
		why: "until the removal is committed, it may be the only one whose log is long enough (thesis figure 4.6)",
		edits: [{ in: "mayCampaign", find: "configuration.index <= node.commitIndex", replace: "true" }],
	},
	{
		id: "55b",
		name: "a removed node asks for votes forever",
		oracle: "L",
		why: "it knows that it is no member, and disturbs the members",
		edits: [{ in: "mayCampaign", find: "isVoter || configuration.index <= node.commitIndex", replace: "isVoter" }],
	},
	{
		id: "67c",
		name: "a blank node votes",
		oracle: "S1",
		why: "its flash was formatted again, and it may have voted in an earlier incarnation",
		edits: [
			{ in: "onPreVoteRequest", find: "!node.isBlank", replace: "true" },
			{ in: "onVoteRequest", find: "!node.isBlank", replace: "true" },
		],
	},
	{
		id: "67d",
		name: "members hear an incarnation that is over",
		oracle: "L",
		why: "a replaced board raises the members' terms and gets their votes",
		edits: [
			{
				in: "admitUnknownPeer",
				find: "if (member !== NOBODY && configuration.incarnations[member] > incarnation) return NOBODY;",
				replace: "",
			},
		],
	},
	{
		id: "67e",
		name: "an incarnation that is over comes back as a member",
		oracle: "S1",
		why: "its flash was wiped, or the old board still holds votes that would count again",
		edits: [
			{
				in: "validateChange",
				find: "other !== NOBODY && configuration.incarnations[other] > next.incarnations[row]",
				replace: "false",
			},
		],
	},
];
