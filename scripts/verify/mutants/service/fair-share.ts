/** The conditions of core/application/recipes/fair/campaign.ts. */
import type { Mutant } from "../mutant";

export const FAIR_SHARE_MUTANTS: readonly Mutant[] = [
	{
		id: "350",
		name: "a claim falls before the load has confirmed",
		oracle: "S5",
		why: "another board would rise while the load is still high",
		edits: [{ in: "FairCampaign.claim", find: "this.load.used", replace: "this.amount" }],
	},
	{
		id: "350b",
		name: "a load that is still rising may confirm",
		oracle: "S5",
		why: "it may go on rising for its following time",
		edits: [{ in: "Load.settle", find: "this.measuredMs < this.risesUntilMs", replace: "false" }],
	},
	{
		id: "350c",
		name: "a late confirmation has no consequence",
		oracle: "S5",
		why: "a load that ignores its limit would stay on",
		edits: [{ in: "Load.confirmByMs", find: "this.isFalling", replace: "false" }],
	},
	{
		id: "350d",
		name: "a board raises by a copy that lacks its last write",
		oracle: "S5",
		why: "that write may have lowered its claim",
		edits: [{ in: "FairCampaign.adjust", find: "this.seenRevision >= this.place.writtenRevision", replace: "true" }],
	},
	{
		id: "350e",
		name: "a board raises although the claims do not fit",
		oracle: "S5",
		why: "the others may not have lowered yet",
		edits: [{ in: "FairCampaign.review", find: "unclaimed >= 0", replace: "true" }],
	},
	{
		id: "350f",
		name: "the safe amount of a board without a key is given away",
		oracle: "S5",
		why: "that board may be cut off, and use it",
		edits: [{ in: "Division.left", find: "Object.entries(safe)", replace: "[]" }],
	},
	{
		id: "350g",
		name: "a board keeps its amount without a lease",
		oracle: "S5",
		why: "the others get that amount when the lease ends",
		edits: [
			{
				in: "FairCampaign.adjust",
				find: "this.lowerTo(fair, nowMs);",
				replace: "if (nowMs < this.trustedUntilMs) this.lowerTo(fair, nowMs);",
			},
		],
	},
	{
		id: "350h",
		name: "the lease leaves no time to follow",
		oracle: "S5",
		why: "the load is still falling when the others rise",
		edits: [{ in: "Lease.begin", find: "this.followSeconds ?? 0", replace: "0" }],
	},
	{
		id: "350i",
		name: "a boot revokes the lease of a fair share",
		oracle: "S5",
		why: "a load without an output is still falling",
		edits: [{ in: "Lease.ended", find: "!one.followSeconds", replace: "true" }],
	},
	{
		id: "350j",
		name: "an older waiter of share does not count",
		oracle: "S5",
		why: "it uses its amount",
		edits: [{ in: "Division.constructor", find: "entry.createRevision < position", replace: "false" }],
	},
	{
		id: "350k",
		name: "a board relies on a renewal that its copy has not reached",
		oracle: "S5",
		why: "the copy may lack a lower total",
		edits: [{ in: "FairCampaign.decide", find: "view.reach(lease.revision)", replace: "true" }],
	},
	{
		id: "350l",
		name: "a board that has missed a total takes its fair amount",
		oracle: "S5",
		why: "the others have divided another total",
		edits: [{ in: "FairCampaign.review", find: "!isOneStep", replace: "false" }],
	},
	{
		id: "350m",
		name: "a board revokes its lease while its load is falling",
		oracle: "S5",
		why: "its claim ends with the lease",
		edits: [{ in: "FairCampaign.decide", find: "load.used > this.safeAmount", replace: "false" }],
	},
];
