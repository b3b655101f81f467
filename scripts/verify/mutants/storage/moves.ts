/** Mistakes of snapshot slots that move through the log's ring, and of the forecast of wear. */
import type { Mutant } from "../mutant.ts";

export const MOVE_MUTANTS: readonly Mutant[] = [
	{
		id: "200",
		name: "a slot moves onto sectors that the log needs",
		oracle: "S3",
		why: "the next erases destroy acknowledged entries",
		edits: [{ in: "moveSlot", find: "ring.keptSequence + sectors", replace: "Infinity" }],
	},
	{
		id: "200b",
		name: "a slot moves onto sectors that are erased ahead",
		oracle: "S3",
		why: "the log then programs sectors that nobody has erased",
		edits: [{ in: "moveSlot", find: "headSequence + ring.erased + 1", replace: "headSequence + 1" }],
	},
	{
		id: "200c",
		name: "a slot moves before the log has passed the last gap",
		oracle: "L",
		why: "a boot knows one gap, and takes another for a lost sector",
		edits: [{ in: "moveSlot", find: "headSequence < gapEnd(layout, hardState)", replace: "false" }],
	},
	{
		id: "200d",
		name: "a slot counts its new sectors as erased because the old ones were",
		oracle: "S3",
		why: "it programs them over old entries",
		edits: [{ in: "moveSlot", find: "snapshots.forgetErases();", replace: "" }],
	},
	{
		id: "200e",
		name: "a head that is lost in the gap of a move goes unnoticed",
		oracle: "S3",
		why: "the node votes with a log that lacks acknowledged entries",
		edits: [{ in: "SectorRun.find", find: "head < this.hardState.headInGap", replace: "false" }],
	},
	{
		id: "200f",
		name: "slots move at level 1",
		oracle: "L",
		why: "a board that returns to its old image cannot open its flash",
		edits: [{ in: "Snapshots.followLevel", find: "MOVING_SLOTS_LEVEL", replace: "1" }],
	},
	{
		id: "200g",
		name: "a recovery by force writes its snapshot to the home of a slot that has moved",
		oracle: "S3",
		why: "the survivor's log is there, and a power cut leaves neither member whole",
		edits: [
			{
				in: "preparingRecovery",
				find: "formatter.snapshots.layout.moves = journal.snapshots.layout.moves;",
				replace: "",
			},
		],
	},
	{
		id: "200h",
		name: "the forecast leaves out the tree",
		oracle: "B",
		why: "with long values the tree wears first",
		edits: [{ in: "flashDays", find: "tree === null", replace: "true" }],
	},
];
