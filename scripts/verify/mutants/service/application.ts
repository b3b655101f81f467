/** Mistakes in `lead`, in the recipes and in the copy of an application (core/application). */
import type { Mutant } from "../mutant";

export const APPLICATION_MUTANTS: readonly Mutant[] = [
	{
		id: "330",
		name: "a board leads although an older key stands in the line",
		oracle: "S5",
		why: "the board of that key leads",
		edits: [{ in: "Campaign.usedAhead", find: "other.createRevision < position", replace: "false" }],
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
				find: "this.untilMs = this.renewsUntilMs = call.sentMs + this.reliedMs;",
				replace: "this.untilMs = this.renewsUntilMs = this.runtime.nowMs + this.reliedMs;",
			},
		],
	},
	{
		id: "330d",
		name: "a board relies on its lease to the last millisecond",
		oracle: "S5",
		why: "an erase delays its turn, and `onStop` with it",
		edits: [{ in: "Lease.reliedMs", find: "this.seconds * 1000 - MARGIN_MS", replace: "this.seconds * 1000" }],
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
		edits: [{ in: "Campaign.turn", find: "view.reach(lease.revision)", replace: "true" }],
	},
	{
		id: "330g",
		name: "a board gives up its lease without `onStop`",
		oracle: "S5",
		why: "the next board starts at once",
		edits: [{ in: "Campaign.beginStop", find: "options.onStop?.()", replace: "0" }],
	},
	{
		id: "330h",
		name: "a board keeps its place although its copy does not follow",
		oracle: "L",
		why: "it never sees that it is first, and no other board can lead",
		edits: [{ in: "Copy.keepsUp", find: "this.applied >= revision", replace: "true" }],
	},
	{
		id: "330i",
		name: "a board renews a lease on which it can no longer rely",
		oracle: "L",
		why: "it has stopped its job, and no other board can start",
		edits: [{ in: "Lease.givesWay", find: "term <= this.term", replace: "false" }],
	},
	{
		id: "330j",
		name: "a board revokes its lease while `onStop` is under way",
		oracle: "S5",
		why: "the next board starts beside it",
		edits: [{ in: "Campaign.start", find: "this.lease.beginJob();", replace: "" }],
	},
	{
		id: "330k",
		name: "two campaigns of one board share a key",
		oracle: "S5",
		why: "both lead",
		edits: [{ in: "Lease.hold", find: "!isTaken(one)", replace: "true" }],
	},
	{
		id: "330l",
		name: "a board revokes the leases in the note of another journal",
		oracle: "S5",
		why: "their ids may be those of another board's leases",
		edits: [{ in: "notedLeases", find: "owner === ownerOf(journal)", replace: "true" }],
	},
	{
		id: "331",
		name: "an application reads a store in which a command is half applied",
		oracle: "S5",
		why: "it sees some keys of a transaction",
		edits: [
			{ in: "committedOf", find: "work.isMidway", replace: "false" },
			{ in: "Copy.finish", find: "turns < TURNS_MAX", replace: "false" },
		],
	},
	{
		id: "331b",
		name: "an application sees the store while a boot replays the log",
		oracle: "S5",
		why: "it acts on values that were replaced long ago",
		edits: [{ in: "Copy.look", find: "this.host.node?.member?.applier.isReplaying", replace: "false" }],
	},
	{
		id: "332",
		name: "a write does not depend on its receipt",
		oracle: "S5",
		why: "a push whose answer was lost happens again after its item is finished",
		edits: [
			{
				in: "Receipts.write",
				find: "draft.expect(key, TARGET_MOD_REVISION, receipt?.modRevision ?? 0)",
				replace: "draft",
			},
		],
	},
	{
		id: "332b",
		name: "a refusal ends a write that is in doubt",
		oracle: "S5",
		why: "an earlier attempt may have been applied",
		edits: [{ in: "Receipts.send", find: "wait.isInDoubt && !error.isPassing", replace: "false" }],
	},
	{
		id: "332c",
		name: "a missing receipt counts as proof that a write has not happened",
		oracle: "S5",
		why: "the write is applied twice",
		edits: [{ in: "Receipts.reread", find: "throw wait.error(OUTCOME_UNKNOWN);", replace: ";" }],
	},
	{
		id: "332d",
		name: "a writer does not give way to a ticket",
		oracle: "L",
		why: "a board with a slow link never gets its write through",
		edits: [{ in: "Tickets.giveWay", find: "keys.length === 0", replace: "true" }],
	},
	{
		id: "333",
		name: "a board finishes an item without its claim",
		oracle: "S5",
		why: "another board finishes it too",
		edits: [{ in: "Claim", find: "draft.expect(claim, TARGET_VALUE, mark)", replace: "draft" }],
	},
	{
		id: "333b",
		name: "a push may replace another item",
		oracle: "S5",
		why: "boards that push at once choose the same key",
		edits: [
			{
				in: "application/recipes/Queue",
				find: "if (isWide) draft.expectNoNewKey(prefix, endOf(prefix), revision); else draft.expect(key, TARGET_MOD_REVISION, 0);",
				replace: "if (isWide) draft.expectNoNewKey(prefix, endOf(prefix), revision);",
			},
		],
	},
	{
		id: "333c",
		name: "a board delivers an item whose lease has ended",
		oracle: "S5",
		why: "another board has the item by now",
		edits: [
			{
				in: "Taker.claim",
				find: "claim.isOver || clocks.hasExpired(note, runtime.nowMs)",
				replace: "clocks.hasExpired(note, runtime.nowMs)",
			},
		],
	},
	{
		id: "333d",
		name: "a board claims an item that is gone",
		oracle: "S5",
		why: "its copy was behind, and the work is done twice",
		edits: [
			{
				in: "Claim",
				find: "draft.expect(item.key, TARGET_MOD_REVISION, item.modRevision);",
				replace: "",
			},
		],
	},
	{
		id: "333e",
		name: "an item of unknown age is delivered",
		oracle: "S5",
		why: "the boards may have been off for days",
		edits: [
			{ in: "Clocks.hasExpired", find: 'clock === ""', replace: "!this.reports.some((one) => one.clock === clock)" },
		],
	},
	{
		id: "334",
		name: "a board saves a state that may be wrong for `lastKnown`",
		oracle: "S4",
		why: "its next boot would begin with that state",
		edits: [{ in: "SavedKeys.save", find: "comparison.isInDoubt()", replace: "false" }],
	},
];
