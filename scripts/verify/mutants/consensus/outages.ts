/** Mistakes that interrupt the service although enough nodes are alive. */
import type { Mutant } from "../mutant.ts";

export const OUTAGE_MUTANTS: readonly Mutant[] = [
	{
		id: "92",
		name: "a leader judges a change by the members that join, not by those that stay",
		oracle: "L",
		why: "two of three are alive and one of them is removed: no node leads until the dead one is back (etcd-io/etcd#3543)",
		edits: [
			{ in: "changeConfiguration", find: "if (voters > 0 && isOutOfReach(node)) return QUORUM_AT_RISK;", replace: "" },
			{ in: "changeConfiguration", find: "voters > 0 && !selfSuffices(node)", replace: "false" },
		],
	},
	{
		id: "92b",
		name: "a leader accepts a change when it heard the voters recently",
		oracle: "L",
		why: "they may have died since",
		edits: [{ in: "changeConfiguration", find: "voters > 0 && !selfSuffices(node)", replace: "false" }],
	},
	{
		id: "92c",
		name: "a leader asks only the new half of a joint configuration",
		oracle: "L",
		why: "both halves must commit the joint configuration",
		edits: [
			{
				in: "isQuorumOf",
				find: "!configuration.isJoint() || isMajorityOf(votes, configuration.outgoingRoles, configuration.count)",
				replace: "true",
			},
		],
	},
	{
		id: "92d",
		name: "a leader that leaves counts itself among the voters",
		oracle: "L",
		why: "it does not count in the majority that commits its removal",
		edits: [
			{
				in: "isHeard(node)",
				find: "isQuorumOf(heard, draft)",
				replace:
					"isQuorumOf(draft.slotOf(node.configuration.ids[node.self]) === NOBODY ? heard | (heard + 1) : heard, draft)",
			},
		],
	},
	{
		id: "92e",
		name: "a leader refuses a change while any member is silent",
		oracle: "L",
		why: "removing the dead member is the change that heals (etcd-io/etcd#15710)",
		edits: [
			{
				in: "isOutOfReach",
				find: "if (isHeard(node, ANY_ROUND)) return false;",
				replace: `
					let isMissing = false;
					for (let place = 0; place < node.peerKind.length; place++) {
						const isSilent = node.nowMs - node.progress.contactMs[place] >= node.configuration.electionMsMin;
						if (node.peerKind[place] !== NO_PEER && isSilent) isMissing = true;
					}
					if (!isMissing) return false;
				`,
			},
		],
	},
	{
		id: "92f",
		name: "a quiet leader takes silent members for dead ones",
		oracle: "L",
		why: "an idle cluster could change no voter",
		edits: [{ in: "changeConfiguration", find: "wakeGroup(node);", replace: "" }],
	},
	{
		id: "92g",
		name: "a leader that has just woken takes silent members for dead ones",
		oracle: "L",
		why: "any request wakes it, for example a list of members just before the change",
		edits: [{ in: "wakeGroup", find: "node.progress.wake(node.nowMs);", replace: "" }],
	},
	{
		id: "92h",
		name: "a response to an earlier question shows that a voter is alive",
		oracle: "L",
		why: "the voter sent it before it died",
		edits: [{ in: "askVoters", find: "node.change.votersRound = node.round", replace: "node.change.votersRound = 1" }],
	},
	{
		id: "92i",
		name: "a leader judges a change that raises the level when it is asked for, not when it appends it",
		oracle: "L",
		why: "voters may die between the two, which can be a whole election timeout apart",
		edits: [
			{
				in: "judgeVoters",
				find: "isHeard(node, change.votersRound)",
				replace: "change.isRaise || isHeard(node, change.votersRound)",
			},
		],
	},
	{
		id: "92j",
		name: "a change waits for the voters forever",
		oracle: "L",
		why: "the call never completes, and the leader accepts no other change, not even the one that heals",
		edits: [
			{
				in: "judgeVoters",
				find: "node.nowMs - change.askedMs < node.configuration.electionMsMin",
				replace: "true",
			},
		],
	},
	{
		id: "93",
		name: "a draining node never campaigns",
		oracle: "L",
		why: "when all nodes drain and the leader dies, no node leads (cockroachdb/cockroach#55624)",
		edits: [{ in: "mayStand", find: "++transfer.vainTimeouts < VAIN_TIMEOUTS", replace: "true" }],
	},
	{
		id: "93b",
		name: "a draining node campaigns as soon as any other",
		oracle: "L",
		why: "it leads although another node could, and stopping it interrupts the service",
		edits: [
			{
				in: "mayStand",
				find: "if (++transfer.vainTimeouts < VAIN_TIMEOUTS) return false;",
				replace: "transfer.vainTimeouts = VAIN_TIMEOUTS;",
			},
		],
	},
	{
		id: "93c",
		name: "a draining node counts silences that a leader ended",
		oracle: "L",
		why: "three short silences in a year are no reason to campaign",
		edits: [
			{ in: "mayStand", find: "if (leaderHeardMs !== transfer.vainSinceMs) transfer.vainTimeouts = 0;", replace: "" },
		],
	},
	{
		id: "94",
		name: "a leader adds a member at the address of another",
		oracle: "L",
		why: "datagrams for it reach the other member, so it never catches up (etcd-io/etcd#1580)",
		edits: [
			{
				in: "validateChange",
				find: "if (takesAddress(configuration, place, next, row)) return ADDRESS_TAKEN;",
				replace: "",
			},
		],
	},
	{
		id: "120",
		name: "a leader without room for its no-op waits for room",
		oracle: "L",
		why: "after dozens of elections without a snapshot only a commit can free room, and no leader ever commits again",
		edits: [{ in: "makeRoomForTerm", find: "adoptLast(node);", replace: "return;" }],
	},
	{
		id: "120b",
		name: "a boot leaves a log without a free sector as it is",
		oracle: "L",
		why: "as 120, on flash: each boot that writes opens a sector",
		edits: [{ in: "openingJournal", find: "log.room >= 0 || log.ring.freeSectors > 0", replace: "true" }],
	},
	{
		id: "120c",
		name: "a node campaigns although a snapshot is about to give it room",
		oracle: "L",
		why: "it leads without serving, while another node could serve at once",
		edits: [{ in: "awaitsRoom", find: "node.commitIndex === node.snapshot.index", replace: "true" }],
	},
	{
		id: "120f",
		name: "a leader without room commits what a quorum holds, adopted or not",
		oracle: "S3",
		why: "figure 8 of the Raft paper: a node with an entry of a later term can still win",
		edits: [{ in: "makeRoomForTerm", find: "isQuorum(node.adopters, voters)", replace: "true" }],
	},
	{
		id: "120g",
		name: "an adopted log is ranked by its length",
		oracle: "S3",
		why: "old entries behind the adopted log then outrank committed entries of the adopted term",
		edits: [{ in: "requestPreVote", find: "node.log.rankIndex", replace: "node.log.lastIndex" }],
	},
	{
		id: "120h",
		name: "a node forgets its adopted term for an entry that is not committed",
		oracle: "S3",
		why: "a later leader may truncate that entry, and then the node's rank falls",
		edits: [{ in: "raft/endAdoption", find: "log.termAt(appliedIndex)", replace: "log.lastTerm" }],
	},
	{
		id: "120d",
		name: "a boot erases the sectors that it packed before it settles the note of that",
		oracle: "S3",
		why: "the note was cut off and fades, and then nothing says where the entries are",
		edits: [{ in: "finishPacking", find: "hardState.settle();", replace: "" }],
	},
	{
		id: "120e",
		name: "a packed sector has no repairs of earlier entries",
		oracle: "L",
		why: "the node asks for the same entries at each boot, and cannot lead until it has them",
		edits: [{ in: "beginPacking", find: "copyRepairs(journal, sector, bytes, packed);", replace: "" }],
	},
	{
		id: "122",
		name: "a snapshot is written before its sectors are erased",
		oracle: "L",
		why: "it finds no room after the first sector, and the node stops",
		edits: [
			{
				in: "Snapshots.begin",
				find: "!this.journal.reserveSnapshot(bytesMax)",
				replace: "false",
			},
		],
	},
	{
		id: "122b",
		name: "a follower with little room counts only the bytes of entries",
		oracle: "L",
		why: "on flash each term begins another record, so the log overflows and the node stops",
		edits: [{ in: "onAppendRequest", find: "previousTerm === node.term", replace: "true" }],
	},
	{
		id: "74m",
		name: "a resting leader lets a watch wait",
		oracle: "L",
		why: "it cannot tell its age, so the client does not know whether it would hear of a change",
		edits: [{ in: "isIdle", find: "if (node.quiescence.watches > 0) return false;", replace: "" }],
	},
	{
		id: "130i",
		name: "a cluster with leases quiesces",
		oracle: "L",
		why: "nobody counts the time while the leader sleeps, so the lease of a holder that died never ends",
		edits: [{ in: "isIdle", find: "if (node.quiescence.leases.count > 0) return false;", replace: "" }],
	},
];
