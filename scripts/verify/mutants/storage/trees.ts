/** Mistakes with keys on flash: in the LSM tree, in the store over it, and in its snapshots. */
import type { Mutant } from "../mutant.ts";

export const TREE_MUTANTS: readonly Mutant[] = [
	{
		id: "190",
		name: "a merge drops tombstones above the last run",
		oracle: "S4",
		why: "an older run brings the deleted key back",
		edits: [{ in: "Compaction.step", find: "first + job.inputs === runs.heights[PRESENT]", replace: "true" }],
	},
	{
		id: "190b",
		name: "a merge keeps tombstones in the last run",
		oracle: "B",
		why: "deleted keys fill the flash",
		edits: [{ in: "Compaction.step", find: "top.isTombstone && dropsTombstones", replace: "false" }],
	},
	{
		id: "190c",
		name: "a merged run goes on top of the stack",
		oracle: "S4",
		why: "its old records hide those that were flushed meanwhile",
		edits: [
			{
				in: "Compaction.finish",
				find: "runs.splice(PRESENT, first, job.inputs, isEmpty ? NO_RUN : job.output);",
				replace:
					"runs.splice(PRESENT, first, job.inputs, NO_RUN); if (!isEmpty) runs.splice(PRESENT, 0, 0, job.output);",
			},
		],
	},
	{
		id: "190d",
		name: "a merge goes on although its table did not read back",
		oracle: "S4",
		why: "the keys of that table are lost",
		edits: [
			{ in: "Compaction.step", find: "if (!writer.close(job.output)) return;", replace: "writer.close(job.output);" },
		],
	},
	{
		id: "190e",
		name: "of two records of a key, the older one wins a merge",
		oracle: "S4",
		why: "the key gets an old value back",
		edits: [{ in: "Merge.insert", find: "moving.age < other.age", replace: "moving.age > other.age" }],
	},
	{
		id: "190f",
		name: "a lookup begins with the oldest run",
		oracle: "S4",
		why: "it finds an old value",
		edits: [{ in: "Tree.find(count)", find: "runs.stacks[index]", replace: "runs.stacks[count - 1 - index]" }],
	},
	{
		id: "190g",
		name: "a lookup goes on past a tombstone in the memtable",
		oracle: "S4",
		why: "it finds the deleted key in a run",
		edits: [
			{
				in: "Tree.get",
				find: "memtable.get(bytes, key, keyLength)",
				replace: "memtable.get(bytes, key, keyLength) && !memtable.isTombstone",
			},
		],
	},
	{
		id: "190h",
		name: "a lookup asks the filter of another table",
		oracle: "S4",
		why: "a filter must have no false negative",
		edits: [{ in: "RunCursor.get", find: "this.runs.sectorOf(run, table)", replace: "this.runs.sectorOf(run, 0)" }],
	},
	{
		id: "190i",
		name: "a rotten filter is believed",
		oracle: "S4",
		why: "a bit that has fallen hides a key",
		edits: [
			{
				in: "Tables.mayHave",
				find: "!this.load(sector, offset, LINE_BYTES) || probe(this.index, 0, LINE_BITS, hashed, PROBES, false)",
				replace: "(this.load(sector, offset, LINE_BYTES), probe(this.index, 0, LINE_BITS, hashed, PROBES, false))",
			},
		],
	},
	{
		id: "190j",
		name: "a block's checksum is not checked",
		oracle: "S4",
		why: "rotten keys and values are served",
		edits: [
			{
				in: "Tables.readBlock",
				find: "crc32c((this.seed ^ flashOffset) >>> 0, target, at, length) === CRC32C_RESIDUE",
				replace: "true",
			},
		],
	},
	{
		id: "190k",
		name: "a checksum does not depend on its place",
		oracle: "S4",
		why: "a misdirected table passes for the right one",
		edits: [
			{ in: "Tables.seedOf", find: "this.seed ^ flashOffset", replace: "this.seed" },
			{ in: "Tables.readBlock", find: "this.seed ^ flashOffset", replace: "this.seed" },
			{ in: "Tables.load", find: "this.seed ^ flashOffset", replace: "this.seed" },
			{ in: "Tables.check", find: "seed ^ flashOffset", replace: "seed" },
		],
	},
	{
		id: "190l",
		name: "a start does not compare a run with its manifest",
		oracle: "S4",
		why: "an earlier table in the same sector is whole in itself",
		edits: [{ in: "openingRuns", find: "sum !== runs.checksums[run]", replace: "false" }],
	},
	{
		id: "190m",
		name: "equal fences decide without the keys",
		oracle: "S4",
		why: "a key below a table's first one is looked for in that table",
		edits: [
			{
				in: "RunCursor.tableOf",
				find: "this.enter(middle, 0);\norder = compare(this.bytes, this.key, this.keyLength, bytes, key, keyLength);",
				replace: "",
			},
		],
	},
	{
		id: "190n",
		name: "a seek trusts the fences for a key without the run's prefix",
		oracle: "B",
		why: "it reads on through a run that lies before the key",
		edits: [
			{
				in: "RunCursor.seek",
				find: "keyLength < prefix || compare(this.bytes, this.key, prefix, bytes, key, prefix) !== 0",
				replace: "false",
			},
		],
	},
	{
		id: "190o",
		name: "a separator in an index is one byte too short",
		oracle: "S4",
		why: "a lookup skips the block that has its key",
		edits: [
			{
				in: "TableWriter.addSeparator",
				find: "commonBytes(this.lastKey, 0, this.lastKeyLength, bytes, key, keyLength) + 1",
				replace: "commonBytes(this.lastKey, 0, this.lastKeyLength, bytes, key, keyLength)",
			},
		],
	},
	{
		id: "190p",
		name: "a run is freed although a snapshot holds it",
		oracle: "S3",
		why: "its sectors are erased, and the next start needs them",
		edits: [{ in: "Runs.release", find: "--this.holders[run] > 0", replace: "(this.holders[run] = 0) > 0" }],
	},
	{
		id: "190q",
		name: "a snapshot does not flush the memtable",
		oracle: "S3",
		why: "the log is freed, and the newest keys were only in RAM",
		edits: [{ in: "TreeStorage.beginSnapshot", find: "tree.flush();", replace: "" }],
	},
	{
		id: "190r",
		name: "a start forgets the runs of the older snapshot",
		oracle: "S3",
		why: "they are overwritten, and the node has no second snapshot",
		edits: [{ in: "findTree", find: "older.whole = holds(1 - snapshots.newestSlot);", replace: "older.whole = true;" }],
	},
	{
		id: "190s",
		name: "an incoming snapshot frees the runs of the one in force",
		oracle: "S3",
		why: "after a power cut the node has neither",
		edits: [
			{ in: "TreeIntake.begin", find: "SNAPSHOTS + snapshots.writing", replace: "SNAPSHOTS + snapshots.newestSlot" },
		],
	},
	{
		id: "190t",
		name: "a peer gets the keys of the present state, not those of the snapshot",
		oracle: "S4",
		why: "they belong to a later index",
		edits: [{ in: "SnapshotStream.seek", find: "SNAPSHOTS + this.journal.snapshots.newestSlot", replace: "0" }],
	},
	{
		id: "190u",
		name: "a peer gets tombstones",
		oracle: "S4",
		why: "the stream differs from an arena's",
		edits: [
			{ in: "SnapshotStream.read", find: "top.isTombstone ? 0 : top.end - top.start", replace: "top.end - top.start" },
		],
	},
	{
		id: "190v",
		name: "a read of an earlier revision misses keys that were deleted since",
		oracle: "S5",
		why: "only the history still has them",
		edits: [{ in: "TreeEngine.next", find: "order > 0", replace: "order !== 0" }],
	},
	{
		id: "190w",
		name: "a deletion of a range goes on with cursors that a flush has moved",
		oracle: "S4",
		why: "it skips keys, or deletes others",
		edits: [{ in: "Records.next", find: "this.flushes !== tree.flushes", replace: "false" }],
	},
	{
		id: "190x",
		name: "the hint of a lease stays at its first key",
		oracle: "S4",
		why: "a lower key outlives its lease",
		edits: [
			{
				in: "Totals.add",
				find: "keys > 0 && compare(bytes, key, keyLength, leases, hint, leases[hint - 1]) >= 0",
				replace: "keys > 0",
			},
		],
	},
	{
		id: "190y",
		name: "a start does not check the tables of its snapshot",
		oracle: "S3",
		why: "the node votes and leads with a state that it cannot read",
		edits: [
			{
				in: "LsmReplica.openState",
				find: "isWhole ? new Store(limits, new TreeEngine(limits, tree)) : null",
				replace: "new Store(limits, new TreeEngine(limits, tree))",
			},
		],
	},
	{
		id: "190z",
		name: "the tree erases in a turn in which the journal has erased",
		oracle: "B",
		why: "the turn takes two stalls of the flash",
		edits: [{ in: "Member.upkeep", find: "this.journalErases() === erases", replace: "true" }],
	},
	{
		id: "191",
		name: "a turn searches a range however many blocks it has read",
		oracle: "B",
		why: "leases that end together wake the watchdog of every member",
		edits: [{ in: "Records.begin", find: "this.mayPause = mayPause;", replace: "" }],
	},
	{
		id: "191b",
		name: "a merge leaves the leases out of its filters",
		oracle: "S4",
		why: "keys outlive their lease",
		edits: [{ in: "Compaction.step", find: "top.lease", replace: "0" }],
	},
	{
		id: "191c",
		name: "a search for the keys of a lease believes a record that a skipped table hides",
		oracle: "S4",
		why: "the end of a lease deletes a key that has left it",
		edits: [{ in: "Tree.isHidden", find: "age - 1", replace: "0" }],
	},
	{
		id: "191d",
		name: "a search for the keys of a lease reads all tables",
		oracle: "B",
		why: "the end of a lease with two keys takes longer than a stall",
		edits: [{ in: "Merge.seek", find: "leaseHash(lease, bytes)", replace: "-1" }],
	},
	{
		id: "191e",
		name: "an entry waits for an incoming snapshot whose sender is silent",
		oracle: "L",
		why: "the node never applies another entry",
		edits: [{ in: "TreeStorage.isBlocked", find: "isReceivingSnapshot(this.member.raft)", replace: "true" }],
	},
	{
		id: "191f",
		name: "an incoming snapshot leaves the leases out of its filters",
		oracle: "S4",
		why: "keys outlive their lease on the member that has caught up",
		edits: [
			{
				in: "TreeIntake.takeKey",
				find: "writer.isOpen && writer.write(bytes, start, end, key, keyLength, numbers[LEASE])",
				replace: "writer.isOpen && writer.write(bytes, start, end, key, keyLength, 0)",
			},
		],
	},
	{
		id: "191g",
		name: "the leader proposes the end of a lease while another is under way",
		oracle: "B",
		why: "a boot must apply them all",
		edits: [
			{
				in: "TreeLeaseEnds.upkeep",
				find: "Math.max(this.lastIndex, raft.termStartIndex)",
				replace: "raft.termStartIndex",
			},
		],
	},
	{
		id: "191h",
		name: "a follower stores the end of a lease while it has others to apply",
		oracle: "B",
		why: "its boot must apply them all",
		edits: [
			{
				in: "TreeLeaseEnds.screen",
				find: "raft.appliedIndex < Math.min(fields[APPEND_COMMIT_INDEX], previous)",
				replace: "false",
			},
		],
	},
	{
		id: "191i",
		name: "the end of a large lease asks for no snapshot",
		oracle: "B",
		why: "a boot has no time for it and for the writes before it",
		edits: [{ in: "TreeLeaseEnds.awaitsSnapshot", find: "applier.replayWork > room", replace: "false" }],
	},
	{
		id: "191j",
		name: "the end of a lease waits for a snapshot however long that takes",
		oracle: "L",
		why: "leases never end while a snapshot is held back",
		edits: [{ in: "TreeLeaseEnds.awaitsSnapshot", find: "raft.nowMs < this.waitsUntilMs", replace: "true" }],
	},
	{
		id: "191k",
		name: "a queued expiry outlives its leader's term",
		oracle: "S4",
		why: "it ends a lease that a later leader has kept alive",
		edits: [{ in: "TreeLeaseEnds.dropIfDeposed", find: "this.count > 0", replace: "false" }],
	},
];
