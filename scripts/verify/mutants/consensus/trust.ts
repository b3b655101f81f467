/** Mistakes with forged or differing messages. They are not in the list of pitfalls: numbers from 95 on. */
import type { Mutant } from "../mutant.ts";

export const TRUST_MUTANTS: readonly Mutant[] = [
	{
		id: "95",
		name: "a node believes any term, however high",
		oracle: "L",
		why: "one datagram brings all members to the last term, and no node ever leads again",
		edits: [{ in: "Claims.isTermNear", find: "term - base <= FAR_TERMS", replace: "true" }],
	},
	{
		id: "95b",
		name: "the bound of terms moves with each term that a node believes",
		oracle: "L",
		why: "small steps add up: four million datagrams reach the last term",
		edits: [{ in: "isNear(node)", find: "log.lastTerm", replace: "node.term" }],
	},
	{
		id: "95c",
		name: "a node believes any index, however high",
		oracle: "L",
		why: "a read waits for an index that no node reaches, and a snapshot takes the log to its end",
		edits: [{ in: "Claims.isIndexNear", find: "FAR_INDEXES", replace: "Infinity" }],
	},
	{
		id: "95d",
		name: "a follower believes any round of its leader, however high",
		oracle: "L",
		why: "it follows no later order of that leader, and repeats no read that the leader forgot",
		edits: [
			{
				in: "isFarRoundCredible",
				find: "if (node.claims.isRoundNear(node.term, round)) return true;",
				replace: "return true;",
			},
		],
	},
	{
		id: "95e",
		name: "a second leader of a term replaces the first",
		oracle: "S2",
		why: "one datagram makes a follower take entries of a node that was never elected",
		edits: [{ in: "mayFollow", find: "return false;", replace: "" }],
	},
	{
		id: "95f",
		name: "an entry that contradicts a committed one stops the node",
		oracle: "L",
		why: "any datagram may claim so, and the node stops again after each restart",
		edits: [{ in: "skipKnownAndTruncate", find: "index < node.commitIndex", replace: "false" }],
	},
	{
		id: "95g",
		name: "a follower cuts its log before it checks the new entries",
		oracle: "S3",
		why: "it loses acknowledged entries to malformed bytes",
		edits: [
			{
				in: "skipKnownAndTruncate",
				find: "if (!areWellFormed(node, message, offset, index)) return MALFORMED;",
				replace: "",
			},
		],
	},
	{
		id: "95h",
		name: "a response to a round that was never opened shows that a member is alive",
		oracle: "L",
		why: "a dead member seems alive while its old datagrams are sent again",
		edits: [
			{
				in: "hearPeer(node, place, round)",
				find: "if (round > node.round) return false;",
				replace: `
					if (round > node.round) node.progress.contactMs[place] = node.nowMs;
					if (round > node.round) return true;
				`,
			},
		],
	},
	{
		id: "95i",
		name: "a forged snapshot of a later index keeps out a true one",
		oracle: "L",
		why: "a follower that needs a snapshot gets none in that term",
		edits: [
			{
				in: "onSnapshotRequest",
				find: "incoming.leaderTerm === node.term && isReceivingSnapshot(node)",
				replace: "incoming.leaderTerm === node.term && incoming.sender !== NOBODY",
			},
		],
	},
	{
		id: "95j",
		name: "a leader sends one chunk for each response of a turn",
		oracle: "B",
		why: "many responses in one turn fill the outbox, which stops the leader",
		edits: [{ in: "sendSnapshotChunk", find: "outbox.find(SNAPSHOT_REQUEST, place, after)", replace: "NO_SEND" }],
	},
	{
		id: "95k",
		name: "a node installs a snapshot without checking its contents",
		oracle: "L",
		why: "contents that are not the announced ones stop the node",
		edits: [
			{
				in: "understood",
				find: "reader.position !== size || reader.hash !== hash || reader.index !== index || reader.term !== term",
				replace: "false",
			},
		],
	},
	{
		id: "95l",
		name: "members of a configuration get places without a check of their number",
		oracle: "L",
		why: "a configuration that no leader would append stops the node",
		edits: [{ in: "takeConfigurations", find: "!hasSlotsFor(node, node.change.draft)", replace: "false" }],
	},
	{
		id: "95m",
		name: "a node remembers only two configurations when both are cut",
		oracle: "L",
		why: "two forged configurations stay in force after the log lost them",
		edits: [{ in: "cutConfiguration", find: "node.previous.index >= index", replace: "false" }],
	},
	{
		id: "105",
		name: "the tag of a datagram does not cover the limits",
		oracle: "S4",
		why: "etcdadm#383: members with other limits reach other states by one log",
		edits: [{ in: "Frame.setShared", find: "shared.setUint32(0, limits)", replace: "shared.setUint32(0, 0)" }],
	},
	{
		id: "105b",
		name: "the tag of a datagram does not cover the first members",
		oracle: "S1",
		why: "openraft#1557: nodes that were given different first members are two clusters, and hear each other",
		edits: [{ in: "Frame.setShared", find: "shared.setUint32(4, first)", replace: "shared.setUint32(4, 0)" }],
	},
	{
		id: "105c",
		name: "any message may carry the tag of HELLO",
		oracle: "S4",
		why: "a node that differs is heard again if it sets a flag",
		edits: [
			{
				in: "Member.receiveOther",
				find: "frame.drop(DROP_KIND);",
				replace: "return frame.helloSlot;",
			},
		],
	},
	{
		id: "105d",
		name: "a node that differs from the others keeps serving",
		oracle: "S5",
		why: "it answers clients with data that the cluster does not have",
		edits: [{ in: "noteShared", find: "refusal.firstDifference()", replace: "0" }],
	},
	{
		id: "105e",
		name: "a node starts on data that was written with other limits",
		oracle: "S4",
		why: "it applies entries to another result than the members that applied them before",
		edits: [{ in: "judgeSnapshot", find: "head.limits !== limitsFingerprint(limits)", replace: "false" }],
	},
];
