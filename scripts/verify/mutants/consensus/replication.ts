/** Mistakes of the follower in replication, and in the order of writes: pitfalls 15 to 18 and 24 to 27. */
import type { Mutant } from "../mutant.ts";

export const REPLICATION_MUTANTS: readonly Mutant[] = [
	{
		id: "15",
		name: "every append cuts the log at its previous index",
		oracle: "S3",
		why: "the follower does not compare old entries with new ones, so a delayed append cuts later entries",
		edits: [
			{
				in: "onAppendRequest",
				find: "matchIndex = skipKnownAndTruncate(node, message);",
				replace: `
					const previous = message.fields[APPEND_PREVIOUS_INDEX];
					if (previous < node.log.baseIndex) matchIndex = skipKnownAndTruncate(node, message);
					else truncateFrom(node, previous + 1, message.sender);
				`,
			},
		],
	},
	{
		id: "15b",
		name: "as 15, and nothing asserts that the cut entries were not committed",
		oracle: "S3",
		why: "the same mistake by a developer who did not think of the assertion",
		edits: [
			{
				in: "onAppendRequest",
				find: "matchIndex = skipKnownAndTruncate(node, message);",
				replace: `
					const previous = message.fields[APPEND_PREVIOUS_INDEX];
					if (previous < node.log.baseIndex) matchIndex = skipKnownAndTruncate(node, message);
					else {
						node.log.truncate(previous + 1);
						node.persistence.truncated(previous + 1);
					}
				`,
			},
		],
	},
	{
		id: "15c",
		name: "an append that ends before the log does cuts the rest",
		oracle: "S3",
		why: "the follower takes entries that the leader did not send for entries that the leader lacks",
		edits: [
			{
				in: "onAppendRequest",
				find: "matchIndex = skipKnownAndTruncate(node, message);",
				replace: `
					matchIndex = skipKnownAndTruncate(node, message);
					if (message.length === 0 && matchIndex >= node.log.baseIndex && matchIndex < node.log.lastIndex) {
						node.log.truncate(matchIndex + 1);
						node.persistence.truncated(matchIndex + 1);
					}
				`,
			},
		],
	},
	{
		id: "16",
		name: "new entries overwrite old ones in place, and the tail behind them stays",
		oracle: "S2",
		why: "the journal keeps the entries behind the replaced ones, and a restart finds them",
		edits: [
			{
				in: "Log.advance(type, count, firstIndex, lastTerm)",
				find: "this.lastIndex = firstIndex + count - 1;",
				replace: `
					const last = firstIndex + count - 1;
					this.lastIndex = type === RECORD_ENTRIES && last < this.lastIndex ? this.lastIndex : last;
				`,
			},
		],
	},
	{
		id: "17",
		name: "a follower commits up to its own last entry",
		oracle: "S4",
		why: "the leader has not confirmed the tail beyond what it sent; the limit is min(leaderCommit, index of the last new entry)",
		edits: [
			{ in: "onAppendRequest(node)", find: "commitIndex > matchIndex", replace: "commitIndex > node.log.lastIndex" },
			{ in: "onAppendRequest(node)", find: "commitIndex = matchIndex", replace: "commitIndex = node.log.lastIndex" },
		],
	},
	{
		id: "17b",
		name: "a follower acknowledges all that it has, not what was sent",
		oracle: "S3",
		why: "the leader counts a tail that it has never seen",
		edits: [
			{
				in: "onAppendRequest",
				find: "acknowledgeAppend(node, sender, round, matchIndex)",
				replace: "acknowledgeAppend(node, sender, round, node.log.lastIndex)",
			},
		],
	},
	{
		id: "18",
		name: "a follower takes a heartbeat's commit index before it knows that the logs agree",
		oracle: "S4",
		why: "it commits its own entries at those indices, whatever leader wrote them",
		edits: [
			{
				in: "onAppendRequest(node, message)",
				find: "if (!hearLeader(node, sender, round)) return;",
				replace: `
					if (!hearLeader(node, sender, round)) return;
					const told = Math.min(message.fields[APPEND_COMMIT_INDEX], node.log.lastIndex);
					if (message.length === 0 && told > node.commitIndex) node.commitIndex = told;
				`,
			},
		],
	},
	{
		id: "18b",
		name: "as 18, and beyond the log's end",
		oracle: "S4",
		why: "the follower takes the commit index of every append, even where it has no entry yet",
		edits: [
			{
				in: "onAppendRequest(node, message)",
				find: "if (!hearLeader(node, sender, round)) return;",
				replace: `
					if (!hearLeader(node, sender, round)) return;
					node.commitIndex = Math.max(node.commitIndex, message.fields[APPEND_COMMIT_INDEX]);
				`,
			},
		],
	},
	{
		id: "24",
		name: "a finished write is matched by its index alone",
		oracle: "S3",
		why: "entries that replaced the written ones count as durable",
		edits: [
			{ in: "Persistence.persisted", find: "if (kept > this.writtenIndex) kept = this.writtenIndex;", replace: "" },
		],
	},
	{
		id: "24b",
		name: "as 24, and nothing asserts that the log did not change",
		oracle: "S3",
		why: "the same mistake by a developer who did not think of the assertion",
		edits: [
			{ in: "Persistence.persisted", find: "if (kept > this.writtenIndex) kept = this.writtenIndex;", replace: "" },
			{
				in: "Persistence.persisted",
				find: 'assert(kept < log.lastIndex || term === log.lastTerm || kept < lastIndex, "the log changed under a write");',
				replace: "",
			},
		],
	},
	{
		id: "24c",
		name: "cutting the log keeps the index up to which it was written",
		oracle: "S3",
		why: "entries that replace the cut ones count as written",
		edits: [{ in: "truncateFrom", find: "node.persistence.truncated(index);", replace: "" }],
	},
	{
		id: "26",
		name: "a follower acknowledges entries before they are durable",
		oracle: "S3",
		why: "the response waits for the write of the term, but not for that of the entries",
		edits: [
			{ in: "acknowledgeAppend", find: "node.persistence.afterIndex(index)", replace: "node.persistence.afterTerm()" },
		],
	},
	{
		id: "26b",
		name: "a follower acknowledges entries whose write is under way",
		oracle: "S3",
		why: "it takes entries that were handed to the disk for durable ones",
		edits: [
			{
				in: "Persistence.afterIndex",
				find: "index > this.writtenIndex || this.hardStateSequence === next ? next : next - 1",
				replace: "index > this.writtenIndex || this.hardStateSequence === next ? next : this.afterTerm()",
			},
		],
	},
	{
		id: "27",
		name: "a response for durable entries does not wait for the term",
		oracle: "S3",
		why: "the acknowledgement leaves before its term is durable",
		edits: [{ in: "Persistence.afterIndex", find: "this.afterTerm()", replace: "0" }],
	},
	{
		id: "27b",
		name: "a write with entries leaves term and vote out",
		oracle: "S1",
		why: "after a crash the flash has the entries, but not the term and the vote that came before them",
		edits: [
			{ in: "Writer.write", find: "write.hardState", replace: "write.hardState && write.firstIndex > write.lastIndex" },
		],
	},
	{
		id: "27c",
		name: "a snapshot is installed before the node's term is durable",
		oracle: "S1",
		why: "after a power cut the log is newer than the term, and the vote of that term is forgotten",
		edits: [{ in: "Snapshots.install", find: "!writer.write()", replace: "(writer.write(), false)" }],
	},
];
