/** Mistakes in the budget of a turn, and in a boot that reads only what it needs. */
import type { Mutant } from "../mutant.ts";

export const WORK_MUTANTS: readonly Mutant[] = [
	{
		id: "210",
		name: "a turn applies entries whatever they cost",
		oracle: "B",
		why: "heartbeats and the watchdog wait for the whole log",
		edits: [{ in: "Applier.applyEntries", find: "work.left -= WORK_ENTRY;", replace: "" }],
	},
	{
		id: "210b",
		name: "a read is served in the middle of a command",
		oracle: "S4",
		why: "it sees half of a revision",
		edits: [{ in: "ReadQueue.check", find: "work.isMidway", replace: "false" }],
	},
	{
		id: "210c",
		name: "a search that goes on begins with the first key again",
		oracle: "S4",
		why: "it counts keys twice",
		edits: [
			{
				in: "Bookmark.resume",
				find: "range.bytes = this.key;\nrange.offset = 0;\nrange.length = this.length;",
				replace: "",
			},
		],
	},
	{
		id: "210d",
		name: "a key that is put among tombstones stays in their gap",
		oracle: "S4",
		why: "ranges leave it out",
		edits: [{ in: "Records.write", find: "this.gap.has(bytes, key, keyLength)", replace: "false" }],
	},
	{
		id: "210e",
		name: "the memtable is flushed into the half-written table of a merge",
		oracle: "S4",
		why: "both runs lose keys",
		edits: [{ in: "Tree.write", find: "while (this.compaction.isWriting) this.compaction.step();", replace: "" }],
	},
	{
		id: "210f",
		name: "a boot frees the sectors that it does not read",
		oracle: "L",
		why: "the older snapshot is of no use when the newest one rots",
		edits: [{ in: "Recovery.replay", find: "log.keep(oldest, kept);", replace: "" }],
	},
	{
		id: "210g",
		name: "a boot reads the whole ring",
		oracle: "B",
		why: "the watchdog ends it, on all members after a power cut",
		edits: [{ in: "Recovery.replay", find: "run.before(needed, head - 1)", replace: "run.tail" }],
	},
	{
		id: "210h",
		name: "a boot takes plain records without a look at their entries",
		oracle: "S3",
		why: "it misses a configuration",
		edits: [
			{
				in: "replayPlain",
				find: "count === 1 ? scratch[body] === ENTRY_CONFIGURATION : hasConfiguration(scratch, body, count)",
				replace: "false",
			},
		],
	},
	{
		id: "210i",
		name: "a node takes no snapshot for the sake of its next boot",
		oracle: "B",
		why: "after a power cut it applies its log for a minute",
		edits: [{ in: "Snapshots.isDue", find: "this.journal.slotsMove", replace: "false" }],
	},
	{
		id: "210j",
		name: "a search goes on with its old cursors after the tree has changed",
		oracle: "S4",
		why: "it misses new keys, or reads freed tables",
		edits: [{ in: "Merge.seek", find: "changes === this.changes", replace: "true" }],
	},
	{
		id: "210k",
		name: "a flush continues a run that a snapshot has",
		oracle: "S4",
		why: "a peer gets a snapshot with later changes",
		edits: [{ in: "Tree.continuesNewest", find: "runs.isShared(run)", replace: "false" }],
	},
	{
		id: "210l",
		name: "a search goes on without the records that were put meanwhile",
		oracle: "S4",
		why: "it misses new keys",
		edits: [
			{
				in: "Merge.seek",
				find: "if (hasMemtable && memtable.used !== this.used) this.seekMemtable(bytes, key, length);",
				replace: "",
			},
		],
	},
];
