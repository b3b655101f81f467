/** Mistakes in `lead` and in the copy of an application (core/application). */
import type { Mutant } from "../mutant";

export const APPLICATION_MUTANTS: readonly Mutant[] = [
	{
		id: "330",
		name: "a board leads although an older key stands in the line",
		oracle: "S5",
		why: "the board of that key leads",
		edits: [{ in: "Campaign.look", find: "found.createRevision >= place", replace: "true" }],
	},
	{
		id: "330b",
		name: "a board leads until it hears that its lease is over",
		oracle: "S5",
		why: "a board that is cut off hears nothing",
		edits: [{ in: "Campaign.turn", find: "!this.isFirst || nowMs >= lease.untilMs", replace: "!this.isFirst" }],
	},
	{
		id: "330c",
		name: "a board relies on its lease from the answer on",
		oracle: "S5",
		why: "the cluster counts from the request",
		edits: [
			{
				in: "Lease.ended",
				find: "this.untilMs = call.sentMs + reliedMs;",
				replace: "this.untilMs = this.runtime.nowMs + reliedMs;",
			},
		],
	},
	{
		id: "330d",
		name: "a board relies on its lease to the last millisecond",
		oracle: "S5",
		why: "an erase delays its turn, and `onStop` with it",
		edits: [{ in: "Lease.ended", find: "this.seconds * 1000 - MARGIN_MS", replace: "this.seconds * 1000" }],
	},
	{
		id: "330e",
		name: "a board leads although its key is gone",
		oracle: "S5",
		why: "the next board leads too",
		edits: [{ in: "Campaign.look", find: "return this.leave();", replace: "return;" }],
	},
	{
		id: "330f",
		name: "a board starts again from a copy that is older than the answer about its lease",
		oracle: "S5",
		why: "its key may have gone during the outage",
		edits: [{ in: "Campaign.turn", find: "store.revision >= lease.revision", replace: "true" }],
	},
	{
		id: "330g",
		name: "a board gives up its lease without `onStop`",
		oracle: "S5",
		why: "the next board starts at once",
		edits: [{ in: "Campaign.close", find: "this.stop();", replace: "this.token = 0;" }],
	},
	{
		id: "330h",
		name: "a board keeps its place although its copy does not follow",
		oracle: "L",
		why: "it never sees that it is first, and no other board can lead",
		edits: [{ in: "Lease.turn", find: "member.machine.revision < this.revision", replace: "false" }],
	},
	{
		id: "331",
		name: "an application reads a store in which a command is half applied",
		oracle: "S5",
		why: "it sees some keys of a transaction",
		edits: [
			{ in: "Copy.look", find: "work.isMidway", replace: "false" },
			{ in: "Copy.finish", find: "turns < TURNS_MAX", replace: "false" },
		],
	},
	{
		id: "331b",
		name: "an application sees the store while a boot replays the log",
		oracle: "S5",
		why: "it acts on values that were replaced long ago",
		edits: [{ in: "Copy.look", find: "applier.isReplaying", replace: "false" }],
	},
];
