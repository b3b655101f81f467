/** Mistakes with nodes that may have forgotten a promise (docs/internals/design.md#amnesia). */
import type { Mutant } from "../mutant.ts";

export const AMNESIA_MUTANTS: readonly Mutant[] = [
	{
		id: "126",
		name: "a node runs on without its hard state",
		oracle: "S1",
		why: "it may vote twice in one term",
		edits: [
			{
				in: "HardState.recover",
				find: "if (a.sequence === 0 && b.sequence === 0) return HARD_STATE_DAMAGED;",
				replace: "",
			},
		],
	},
	{
		id: "126b",
		name: "a node that has forgotten a promise returns in the same incarnation",
		oracle: "S1",
		why: "the others count its old votes and acknowledgements, and it gives new ones",
		edits: [
			{ in: "Amnesia.format", find: "this.remains.nextIncarnation", replace: "this.remains.superblock.incarnation" },
		],
	},
	{
		id: "126c",
		name: "a forgetful node formats its flash before a leader has committed its next incarnation",
		oracle: "S3",
		why: "without a majority, its flash may be the last copy of an acknowledged entry",
		edits: [
			{
				in: "Amnesia.heard",
				find: "this.ask(id, OPERATION_MEMBERS, this.datagram, 0);",
				replace: "this.isReplaced = true;",
			},
		],
	},
	{
		id: "126d",
		name: "a forgetful node takes the incarnation of the board that has replaced it",
		oracle: "S1",
		why: "two boards run as one member",
		edits: [{ in: "Amnesia.judge", find: "remains.hasAsked", replace: "true" }],
	},
	{
		id: "126e",
		name: "a forgetful node erases its superblocks first",
		oracle: "L",
		why: "after a power cut it does not know who it is, and stays down",
		edits: [{ in: "formatting", find: "(flags & RETURNED) === 0 ? 0 : SUPERBLOCK_SECTORS", replace: "0" }],
	},
	{
		id: "126f",
		name: "no boot completes a format that was cut off at its last step",
		oracle: "L",
		why: "the old identity is gone, the new one is not whole, and the node stays down",
		edits: [{ in: "Replica.boot", find: "completeFormat(ports.flash, limits)", replace: "false" }],
	},
	{
		id: "126g",
		name: "the learner never gets the vote of its earlier incarnation",
		oracle: "L",
		why: "the cluster has a voter less for each node that forgets something",
		edits: [
			{
				in: "Members.succeed",
				find: "raft.changeConfiguration(asked, configuration.index, NO_CALL);",
				replace: "",
			},
		],
	},
	{
		id: "126h",
		name: "a new leader does not give the learner the vote of its earlier incarnation",
		oracle: "L",
		why: "only the leader that added the learner knows what it was",
		edits: [
			{
				in: "Members.succeed",
				find: "later === NOBODY || configuration.isJoint()",
				replace: "later === NOBODY || configuration.isJoint() || configuration.index < this.raft.termStartIndex",
			},
		],
	},
	{
		id: "126i",
		name: "a forgetful node hears only questions for its own incarnation",
		oracle: "L",
		why: "the leader may ask its endpoint for the next one alone",
		edits: [{ in: "Bystander.receive", find: "this.isForNextIncarnation(inbox, length)", replace: "false" }],
	},
	{
		id: "177",
		name: "a forgetful node asks only the first member that greets it",
		oracle: "L",
		why: "if that is always a follower, the node never returns",
		edits: [{ in: "Amnesia.heard", find: "id === this.leader", replace: "false" }],
	},
];
