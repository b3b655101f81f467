/** Mistakes with levels, the versions that members speak. They are not in the list of pitfalls: numbers from 80 on. */
import type { Mutant } from "../mutant.ts";

export const LEVEL_MUTANTS: readonly Mutant[] = [
	{
		id: "80",
		name: "a leader raises the level without asking the members",
		oracle: "L",
		why: "members with an older build stop, all at once, perhaps a majority",
		edits: [
			{
				in: "advanceDraft",
				find: "change.isRaise ? judgeLevels(node, change.draft.level) : DONE",
				replace: "DONE",
			},
		],
	},
	{
		id: "80b",
		name: "a member that does not answer counts as speaking the new level",
		oracle: "L",
		why: "a member that is away may come back with its old build",
		edits: [
			{
				in: "judgeLevels",
				find: `
					if (!levels.hasAnswered(place)) isMissing = true;
					else if (levels.lacks(place, level)) return LEVEL_NOT_SPOKEN;
				`,
				replace: "if (levels.lacks(place, level)) return LEVEL_NOT_SPOKEN;",
			},
		],
	},
	{
		id: "80c",
		name: "an unasked or earlier answer counts for a raise of the level",
		oracle: "L",
		why: "the node may have restarted with an older build since",
		edits: [
			{
				in: "Levels.said",
				find: "if (question !== this.question && (question > 0 || this.isAsking)) return;",
				replace: "",
			},
			{
				in: "Levels.said",
				find: "if (question > 0) this.answered |= 1 << place;",
				replace: "this.answered |= 1 << place;",
			},
		],
	},
	{
		id: "80d",
		name: "a leader lowers the level",
		oracle: "S4",
		why: "entries of the higher level are still there, and a build of the lower one cannot read them",
		edits: [{ in: "validateChange", find: "if (next.level < configuration.level) return LEVEL_LOWERED;", replace: "" }],
	},
	{
		id: "80e",
		name: "a leader proposes every entry type of its build, at any level",
		oracle: "L",
		why: "members with an older build stop where the entry is committed",
		edits: [
			{
				in: "hasEntries",
				find: "type < entryLevels.length && entryLevels[type] <= node.configuration.level",
				replace: "type < entryLevels.length",
			},
		],
	},
	{
		id: "80f",
		name: "a replica skips a committed entry of an unknown type",
		oracle: "S4",
		why: "replicas of two builds differ from there on, unnoticed",
		edits: [
			{
				in: "Store.apply",
				find: 'assert(type === ENTRY_NO_OP || type === ENTRY_CONFIGURATION, "a committed entry of an unknown type");',
				replace: "",
			},
		],
	},
	{
		id: "80g",
		name: "a replica skips a committed command that it does not know",
		oracle: "S4",
		why: "replicas of two builds differ from there on, unnoticed",
		edits: [
			{
				in: "Store.open",
				find: 'assert(operation > 0 && bytes[offset] === OPENING && this.hasOpenings, "a committed command is not understood");',
				replace: "if (operation === 0) return this.replyWith(BAD_REQUEST);",
			},
		],
	},
	{
		id: "80h",
		name: "an older build starts on the data of a newer one",
		oracle: "S4",
		why: "it takes part without knowing all rules",
		edits: [
			{ in: "judgeJournal", find: "if (status !== READY) found = status;", replace: "" },
			{
				in: "applyMembers",
				find: 'assert(speaks(node.build, next.level), "a configuration is of a level that this build does not speak");',
				replace: "",
			},
		],
	},
	{
		id: "80i",
		name: "a snapshot of an unsupported level replaces the node's own",
		oracle: "L",
		why: "the node cannot start again, not even with its old state",
		edits: [
			{
				in: "Snapshots.install",
				find: 'assert(!isNewer, "a snapshot is of a level that this build does not speak");',
				replace: "",
			},
		],
	},
	{
		id: "80j",
		name: "a leader does not ask a member that joins with a raise of the level",
		oracle: "L",
		why: "it does not know which levels the member speaks",
		edits: [
			{
				in: "validateChange",
				find: "comes || !speaks(node.build, next.level)",
				replace: "!speaks(node.build, next.level)",
			},
		],
	},
	{
		id: "80k",
		name: "a raise of the level waits forever for answers",
		oracle: "L",
		why: "the call never completes, and the leader accepts no other change",
		edits: [{ in: "askLevels", find: "place < node.slots.count && !isLate", replace: "place < node.slots.count" }],
	},
	{
		id: "80l",
		name: "a raise of the level asks voters and forgets learners",
		oracle: "L",
		why: "a learner with an older build stops, although it was to become a voter",
		edits: [
			{
				in: "judgeLevels",
				find: "node.peerKind[place] === NO_PEER",
				replace: "node.peerKind[place] === NO_PEER || node.voter[place] === 0",
			},
		],
	},
	{
		id: "80m",
		name: "a board on trial answers the question about levels",
		oracle: "L",
		why: "the level rises, and the image to which the board returns stops",
		edits: [{ in: "Member.receive", find: "kind === LEVELS && this.isOnTrial", replace: "false" }],
	},
	{
		id: "80n",
		name: "a leader on trial raises the level",
		oracle: "L",
		why: "the image to which it returns stops",
		edits: [{ in: "Member.maintain", find: "!this.isOnTrial", replace: "true" }],
	},
	{
		id: "80o",
		name: "a leader drafts its own raise before all members have answered",
		oracle: "L",
		why: "the waiting draft holds up the removal of the dead member",
		edits: [{ in: "Members.raise", find: "judgeLevels(raft, base) === DONE", replace: "true" }],
	},
	{
		id: "80p",
		name: "a cluster raises itself to the highest level of its build",
		oracle: "L",
		why: "no board can return to the previous release",
		edits: [{ in: "Members.raise", find: "build.base ?? 0", replace: "build.highest" }],
	},
	{
		id: "80q",
		name: "a cluster quiesces below the base level",
		oracle: "L",
		why: "its raise waits for the next client",
		edits: [{ in: "isIdle", find: "configuration.level < (node.build.base ?? 0)", replace: "false" }],
	},
];
