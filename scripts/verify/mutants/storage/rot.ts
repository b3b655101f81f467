/** Mistakes with entries that have rotted on flash (docs/internals/design.md#corrupt-entries). */
import type { Mutant } from "../mutant.ts";

export const ROT_MUTANTS: readonly Mutant[] = [
	{
		id: "124",
		name: "a node cuts its log at a rotten entry",
		oracle: "S3",
		why: "it had acknowledged the entry, and now votes for a node that lacks it",
		edits: [
			{
				in: "Recovery.takeRecord",
				find: "log.faulty.lose(firstIndex, lastIndex);",
				replace: "log.advance(RECORD_RESTART - 1, 0, firstIndex, this.record.term);",
			},
		],
	},
	{
		id: "124b",
		name: "a node with a rotten entry stands for election",
		oracle: "L",
		why: "it wins by the entry's index and term, and can neither apply nor send the entry",
		edits: [{ in: "mayCampaign", find: "if (node.faultyIndex !== Infinity) return false;", replace: "" }],
	},
	{
		id: "124c",
		name: "a follower acknowledges an entry that has rotted",
		oracle: "S3",
		why: "the leader commits it with a copy that is not there",
		edits: [
			{
				in: "acknowledgeAppend",
				find: "index < node.faultyIndex ? index : node.faultyIndex - 1",
				replace: "index",
			},
		],
	},
	{
		id: "124d",
		name: "a rotten entry is applied as if it were empty",
		oracle: "S4",
		why: "the state lacks a command that all other members have applied",
		edits: [
			{ in: "Raft.applicableIndex", find: "this.commitIndex >= this.faultyIndex", replace: "false" },
			{
				in: "Applier.applyEntries",
				find: "if (at === ROTTEN) { end = index - 1; break; }",
				replace: "if (at === ROTTEN) continue;",
			},
		],
	},
	{
		id: "124e",
		name: "a node repairs an entry with another one of the same index",
		oracle: "S4",
		why: "nobody compares terms, and the other member has an entry that was never committed",
		edits: [
			{ in: "Repair.answer", find: "journal.termAt(index) !== term", replace: "false" },
			{ in: "Repair.endOfSame", find: "entryTerm(bytes, at) !== raft.log.termAt(index)", replace: "false" },
		],
	},
	{
		id: "124f",
		name: "a repair does not last",
		oracle: "S3",
		why: "the next boot does not read it: if the other copies rot meanwhile, the entry is lost",
		edits: [
			{
				in: "Recovery.takeRecord",
				find: "if (isWhole) log.faulty.repaired(firstIndex, lastIndex, log.ring.headSequence, at);",
				replace: "",
			},
		],
	},
	{
		id: "124g",
		name: "a leader that cannot repair an entry goes on leading",
		oracle: "L",
		why: "nothing after the entry is applied as long as it leads",
		edits: [
			{
				in: "judgeFaultyLeader",
				find: "node.nowMs - node.faultySinceMs <= node.configuration.electionMsMin",
				replace: "true",
			},
		],
	},
	{
		id: "124h",
		name: "a repaired configuration stays out of force",
		oracle: "S1",
		why: "the node counts votes by the members of an older one",
		edits: [
			{
				in: "Repair.start",
				find: "this.missesConfigurations = this.raft.faultyIndex !== Infinity;",
				replace: "",
			},
		],
	},
	{
		id: "124i",
		name: "an entry is read without its checksum",
		oracle: "S4",
		why: "a leader sends the rotten bytes to others",
		edits: [
			{
				in: "LogReader.loadRecord",
				find: "this.dataCrc !== crc32c(0, medium.scratch, RECORD_HEADER_BYTES, this.length)",
				replace: "false",
			},
		],
	},
	{
		id: "124j",
		name: "a repair replaces the log from its entries on",
		oracle: "S3",
		why: "it is written like an append, which cuts all that follows",
		edits: [
			{
				in: "Log.write(type, count, firstIndex, term)",
				find: "this.faulty.repaired(firstIndex, lastIndex, this.ring.headSequence, at)",
				replace: "this.advance(type, count, firstIndex, term)",
			},
		],
	},
	{
		id: "124k",
		name: "a leader counts its own copy of a rotten entry",
		oracle: "S3",
		why: "it commits the entry with a single copy",
		edits: [{ in: "advanceCommit", find: "own >= node.faultyIndex", replace: "false" }],
	},
];
