/** Mistakes of a node that reads its flash again in idle moments, and tells how long the flash lasts. */
import type { Mutant } from "../mutant.ts";

export const SCRUBBING_MUTANTS: readonly Mutant[] = [
	{
		id: "159",
		name: "a new snapshot overwrites the older one although the newest has rotted",
		oracle: "S3",
		why: "if the power fails then, the node has no snapshot",
		edits: [
			{
				in: "SnapshotSlots.slotToOverwrite",
				find: "!newest.whole && this.slots[other].whole ? this.newest : other",
				replace: "other",
			},
		],
	},
	{
		id: "159b",
		name: "a node does not look whether its newest snapshot is whole before it erases the older one",
		oracle: "S3",
		why: "the newest one may have rotted since it was written",
		edits: [
			{
				in: "SnapshotSlots.slotToOverwrite",
				find: "newest.whole = this.streamMatches(this.newest)",
				replace: "newest.whole = true",
			},
		],
	},
	{
		id: "159c",
		name: "a node finds a rotten entry in idle moments and forgets it",
		oracle: "L",
		why: "it asks for the entry when it needs it, and the last other copy may be gone by then",
		edits: [
			{
				in: "Scrubber.lose(first, last)",
				find: "log.faulty.lose(Math.max(first, snapshots.index + 1), last);",
				replace: "",
			},
		],
	},
	{
		id: "159d",
		name: "a damaged sector of the log stops a node although a snapshot covers it",
		oracle: "L",
		why: "the boot gives up at the first record that no longer says which entries it had",
		edits: [
			{
				in: "Recovery.replayAll(tail)",
				find: "damaged === head",
				replace: "damaged > tail",
			},
		],
	},
	{
		id: "159e",
		name: "the flash seems to wear as fast as if all its erases were of this boot",
		oracle: "B",
		why: "sectors are numbered since the format",
		edits: [{ in: "daysOfLogAndSlots", find: "headSequence - hardState.bootHead", replace: "headSequence" }],
	},
	{
		id: "159f",
		name: "a node searches a crowded log for rot",
		oracle: "L",
		why: "the repairs take the room that the first entry of a new leader needs",
		edits: [
			{
				in: "Scrubber.step",
				find: "ring.isCrowded || this.sector > ring.headSequence",
				replace: "this.sector > ring.headSequence",
			},
		],
	},
];
