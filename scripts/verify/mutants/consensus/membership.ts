/** Mistakes with changes of members: pitfalls 11 to 13 and 43 to 57. */
import type { Mutant } from "../mutant.ts";

export const MEMBERSHIP_MUTANTS: readonly Mutant[] = [
	{
		id: "11",
		name: "a candidate that is leaving does not count its own vote",
		oracle: "L",
		why: "its vote counts in the outgoing half, which may need it for a majority",
		edits: [
			{
				in: "startPreVote",
				find: "1 << node.self",
				replace: "node.configuration.roles[node.self] === 1 ? 1 << node.self : 0",
			},
			{
				in: "countOwnVote",
				find: "countVote(node, node.self)",
				replace: "countVote(node, node.configuration.roles[node.self] === 1 ? node.self : 31)",
			},
		],
	},
	{
		id: "12",
		name: "a learner gives no vote",
		oracle: "L",
		why: "a candidate that knows the learner as a voter waits forever for its vote",
		edits: [{ in: "onVoteRequest", find: "!node.isBlank", replace: "node.voter[node.self] === 1" }],
	},
	{
		id: "13",
		name: "a candidate uses the configuration that it knows to be committed",
		oracle: "S1",
		why: "the latest configuration in its log counts, because a leader may have committed entries by it",
		edits: [
			{
				in: "startPreVote",
				find: "node.role = PRE_CANDIDATE;",
				replace: `
					node.voters.take(node.configuration.index <= node.commitIndex ? node.configuration : node.previous);
					node.role = PRE_CANDIDATE;
				`,
			},
		],
	},
	{
		id: "43",
		name: "a leader accepts a change before it commits an entry of its term",
		oracle: "S1",
		why: "an earlier leader's change may still win, and majorities of the two configurations need not overlap",
		edits: [
			{ in: "changeConfiguration", find: "if (node.commitIndex < node.termStartIndex) return NOT_READY;", replace: "" },
		],
	},
	{
		id: "44",
		name: "two changes are under way",
		oracle: "S1",
		why: "majorities of the first and the third configuration need not overlap",
		edits: [
			{
				in: "changeConfiguration",
				find: "if (node.commitIndex < node.configuration.index || node.configuration.isJoint()) return CHANGE_UNDER_WAY;",
				replace: "if (node.configuration.isJoint()) return CHANGE_UNDER_WAY; node.change.call = 0;",
			},
		],
	},
	{
		id: "45",
		name: "a configuration takes effect one step late",
		oracle: "S1",
		why: "the old configuration commits entries while others elect by the new one, and the entries are lost",
		edits: [
			{
				in: "refreshMembership",
				find: "node.voters.take(configuration)",
				replace: "node.voters.take(configuration.index > node.commitIndex ? node.previous : configuration)",
			},
		],
	},
	{
		id: "46",
		name: "a configuration stays in force after it is cut from the log",
		oracle: "S1",
		why: "no other node uses it",
		edits: [
			{
				in: "cutConfiguration",
				find: "node.configuration.index < index",
				replace: "true",
			},
		],
	},
	{
		id: "47",
		name: "a node always goes back to the first configuration",
		oracle: "S1",
		why: "the second configuration was committed, and cutting the third one forgets it",
		edits: [
			{
				in: "activateConfiguration",
				find: "node.previous.copyFrom(node.configuration);",
				replace: "if (node.configuration.index === 0) node.previous.copyFrom(node.configuration);",
			},
		],
	},
	{
		id: "48",
		name: "a snapshot holds the configuration at the end of the log",
		oracle: "S1",
		why: "a node that loads the snapshot uses a configuration that may never be committed",
		edits: [
			{
				in: "Snapshots.begin",
				find: "this.writing = true;",
				replace: "this.writing = true; this.encode(this.member.raft.configuration);",
			},
		],
	},
	{
		id: "49",
		name: "a later configuration stays in force when a snapshot replaces its log",
		oracle: "S1",
		why: "its log contradicts committed entries",
		edits: [
			{
				in: "replaceConfiguration",
				find: "keepsLog && node.configuration.index > index",
				replace: "(keepsLog || index > 0) && node.configuration.index > index",
			},
		],
	},
	{
		id: "50",
		name: "a restart uses the configuration of the snapshot",
		oracle: "S1",
		why: "the one in the log is in force since it was appended",
		edits: [
			{
				in: "recoverConfiguration",
				find: "takeConfiguration(node, node.log.lastIndex, bytes, offset, length)",
				replace: "true",
			},
		],
	},
	{
		id: "51",
		name: "a new leader stays in a joint configuration",
		oracle: "L",
		why: "it waits for a change of its own, and refuses every new one",
		edits: [
			{
				in: "takeOverChange",
				find: "configuration.isJoint() || previous.index !== configuration.index",
				replace: "configuration.isJoint() && previous.index > configuration.index",
			},
		],
	},
	{
		id: "52",
		name: "a leader leaves a joint configuration before it is committed",
		oracle: "S1",
		why: "a majority of the new half decides alone, while others may still elect by the old half",
		edits: [
			{
				in: "advanceChange",
				find: "if (node.commitIndex < configuration.index || node.commitIndex < node.termStartIndex) return;",
				replace: "",
			},
		],
	},
	{
		id: "53",
		name: "a joint configuration decides by a majority of all",
		oracle: "S1",
		why: "a majority of all voters may be no majority of either half",
		edits: [
			{
				in: "Voters.take",
				find: "isVoting(configuration.roles[place])",
				replace: "(isVoting(configuration.roles[place]) || isVoting(configuration.outgoingRoles[place]))",
			},
			{
				in: "Voters.take",
				find: "configuration.isJoint() ? Math.floor(left / 2) + 1 : 0",
				replace: "0",
			},
		],
	},
	{
		id: "54",
		name: "a removed leader leads forever",
		oracle: "L",
		why: "a node that is no member serves clients, and no change can depose it",
		edits: [{ in: "advanceChange", find: "configuration.roles[node.self] === ROLE_VOTER", replace: "true" }],
	},
	{
		id: "54b",
		name: "a removed leader steps down as soon as the change is in its log",
		oracle: "L",
		why: "no other node knows the change, and its call never completes",
		edits: [
			{
				in: "appendDraft",
				find: "activateConfiguration(node, draft); node.appendsDue = true;",
				replace: `
					activateConfiguration(node, draft);
					node.appendsDue = true;
					if (draft.slotOf(node.slots.ids[node.self]) === NOBODY) becomeFollower(node, NOBODY);
				`,
			},
		],
	},
	{
		id: "54c",
		name: "a removed leader leaves without handing over",
		oracle: "L",
		why: "the cluster has no leader for an election timeout, although a handover avoids that",
		edits: [
			{
				in: "resign",
				find: "!change.handsOver && transferLeadership(node, NOBODY, NO_CALL) === DONE",
				replace: "change.handsOver",
			},
		],
	},
	{
		id: "54d",
		name: "a removed leader tries to hand over until another member leads",
		oracle: "L",
		why: "while its orders are lost, a node that is no member leads and serves no client",
		edits: [
			{
				in: "resign",
				find: "!change.handsOver && transferLeadership(node, NOBODY, NO_CALL) === DONE",
				replace: "transferLeadership(node, NOBODY, NO_CALL) === DONE",
			},
		],
	},
	{
		id: "55",
		name: "a leader sends nothing more to a removed member",
		oracle: "L",
		why: "the member never learns of its removal and keeps asking for votes",
		edits: [
			{
				in: "setPeers",
				find: "isMemberAt(configuration, place) || isMemberAt(previous, place)",
				replace: "isMemberAt(configuration, place) || (isMemberAt(previous, place) && place > 31)",
			},
		],
	},
	{
		id: "56b",
		name: "a learner becomes a voter however far behind it is",
		oracle: "L",
		why: "every commit may have to wait for it to catch up",
		edits: [
			{
				in: "validateChange",
				find: "place === NOBODY || !isCaughtUp(node, place)",
				replace: "place === NOBODY && !isCaughtUp(node, place)",
			},
		],
	},
	{
		id: "56c",
		name: "a learner is sent the entries of a leader that has committed nothing in its term",
		oracle: "L",
		why: "if that leader is lost, the learner refuses its vote to a node that has its promotion, and never stands itself",
		edits: [{ in: "lastToSend", find: "node.voter[slot] === 0", replace: "false" }],
	},
	{
		id: "57",
		name: "a change completes as done although the leader does not see its end",
		oracle: "S5",
		why: "the next leader may cut it from the log",
		edits: [{ in: "abandonChange", find: "OUTCOME_UNKNOWN", replace: "DONE" }],
	},
	{
		id: "57b",
		name: "a leader accepts a change whatever configuration its caller has seen",
		oracle: "S5",
		why: "when two callers change the same configuration, the second undoes the first and is told that it succeeded",
		edits: [
			{
				in: "changeConfiguration",
				find: "if (expectedIndex !== node.configuration.index) return CONFLICT;",
				replace: "",
			},
		],
	},
];
