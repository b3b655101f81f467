/** Mistakes with snapshots and storage: pitfalls 58 to 67. */
import type { Mutant } from "../mutant.ts";

export const STORAGE_MUTANTS: readonly Mutant[] = [
	{
		id: "58",
		name: "a snapshot cuts the log behind it",
		oracle: "S3",
		why: "the follower drops acknowledged entries after the snapshot, although they agree with it",
		edits: [
			{ in: "isNeeded", find: "index > commitIndex && !isKnown", replace: "index > commitIndex" },
			{
				in: "Log.continuesAfter",
				find: "index <= this.lastIndex && this.agreesAt(index, term)",
				replace: "false",
			},
			{
				in: "Journal.finishSnapshot",
				find: "if (!continues) log.restart(index, term);",
				replace: "log.restart(index, term);",
			},
		],
	},
	{
		id: "58b",
		name: "a follower takes a snapshot that is older than its state",
		oracle: "S3",
		why: "it does not compare a late chunk with its commit index",
		edits: [
			{
				in: "isNeeded",
				find: "index > commitIndex && !isKnown",
				replace: "index <= commitIndex || !isKnown",
			},
		],
	},
	{
		id: "59",
		name: "a follower keeps its log although the entry at the snapshot's index differs",
		oracle: "L",
		why: "the entries behind it contradict the leader, which offers its own again and again",
		edits: [
			{ in: "Log.continuesAfter", find: "this.agreesAt(index, term)", replace: "true" },
			{ in: "Journal.finishSnapshot", find: "this.termAt(index) === term", replace: "true" },
		],
	},
	{
		id: "60",
		name: "a leader sends no snapshot to a peer whose next entry is the log's base",
		oracle: "L",
		why: "off by one: the append must name the entry before it, and that entry is gone",
		edits: [
			{ in: "sendEntries", find: "next <= log.baseIndex", replace: "next < log.baseIndex" },
			{ in: "sendEmptyAppend", find: "next <= node.log.baseIndex", replace: "next < node.log.baseIndex" },
		],
	},
	{
		id: "61",
		name: "only the response to the snapshot ends a peer's snapshot state",
		oracle: "L",
		why: "when that response is lost, no other response of the peer ends the state",
		edits: [
			{
				in: "onAccepted(node, place, index)",
				find: "progress.match[place] >= node.log.baseIndex",
				replace: "index === progress.snapshotIndex[place] && progress.moved[place] === 1",
			},
		],
	},
	{
		id: "61b",
		name: "a leader does not repeat a lost chunk",
		oracle: "L",
		why: "it waits for the response to a chunk that never arrived",
		edits: [{ in: "sendHeartbeat", find: "sendChunk(node, place);", replace: "" }],
	},
	{
		id: "62",
		name: "loading a snapshot sets the term to the snapshot's",
		oracle: "S1",
		why: "the node votes again in terms in which it has already voted",
		edits: [
			{
				in: "onSnapshotInstalled",
				find: "node.counters[COUNTER_SNAPSHOTS_INSTALLED]++;",
				replace: "node.counters[COUNTER_SNAPSHOTS_INSTALLED]++; node.term = node.incoming.term;",
			},
		],
	},
	{
		id: "62b",
		name: "a restart sets the term to the snapshot's",
		oracle: "S1",
		why: "the snapshot's term replaces that of the hard state",
		edits: [
			{
				in: "recoverHardState",
				find: "node.term = term",
				replace: "node.term = node.snapshot.term > 0 ? node.snapshot.term : term",
			},
		],
	},
	{
		id: "63",
		name: "a follower mixes chunks of two snapshots",
		oracle: "S4",
		why: "it accepts a chunk for the snapshot under way, whatever snapshot the chunk names",
		edits: [{ in: "onSnapshotRequest", find: "!isIncoming(incoming, fields)", replace: "incoming.sender === NOBODY" }],
	},
	{
		id: "63b",
		name: "as 63, and no checksum covers the whole",
		oracle: "S4",
		why: "the same mistake by a developer who did not think of the checksum",
		edits: [
			{ in: "onSnapshotRequest", find: "!isIncoming(incoming, fields)", replace: "incoming.sender === NOBODY" },
			{ in: "SlotIntake.finish", find: "this.hash === hash", replace: "true" },
			{
				in: "readingAll",
				find: 'assert(reader.hash === journal.snapshotHash, "the snapshot\'s content has another hash than its name");',
				replace: "",
			},
		],
	},
	{
		id: "63c",
		name: "a follower appends a chunk whatever its offset",
		oracle: "S4",
		why: "it appends a repeated chunk a second time",
		edits: [{ in: "onSnapshotRequest", find: "offset !== incoming.offset", replace: "false" }],
	},
	{
		id: "63d",
		name: "a lost chunk restarts the transfer",
		oracle: "B",
		why: "the follower starts from zero whenever another chunk than the expected one arrives",
		edits: [
			{
				in: "onSnapshotRequest",
				find: "if (!(isSameRound && hasHelper(node))) requestNextChunk(node);",
				replace: "node.incoming.offset = 0; requestNextChunk(node);",
			},
		],
	},
	{
		id: "64",
		name: "a torn end of the log is taken for a clean one",
		oracle: "S3",
		why: "the journal programs the next record over what a power cut left behind",
		edits: [{ in: "Log.seal", find: "this.room = -1;", replace: "" }],
	},
	{
		id: "64b",
		name: "the next record goes behind the torn one",
		oracle: "S3",
		why: "the next recovery ends at the torn record, and acknowledged entries stand behind it",
		edits: [
			{
				in: "Log.seal",
				find: "this.room = -1;",
				replace: `
					let blank = this.headOffset;
					while (blank < this.sectorSize && !this.medium.isBlank(this.headStart + blank, this.sectorSize - blank))
						blank += TRAILER_BYTES;
					this.follow(blank, this.chain);
				`,
			},
			{
				in: "Recovery.judgeTail",
				find: "if (this.somethingWhole(sectorStart, log.seedAt(0), at + TRAILER_BYTES)) return RECORD_DAMAGED;",
				replace: "",
			},
		],
	},
	{
		id: "65",
		name: "a damaged header in the middle is taken for a torn end",
		oracle: "S3",
		why: "recovery cuts the acknowledged entries behind it",
		edits: [
			{
				in: "Recovery.judgeTail",
				find: "this.somethingWhole(sectorStart, log.seedAt(0), at + TRAILER_BYTES)",
				replace: "false",
			},
		],
	},
	{
		id: "65b",
		name: "damaged entries behind a whole trailer are taken for a torn end",
		oracle: "S3",
		why: "the trailer shows that the record was whole, so it may have been acknowledged",
		edits: [
			{
				in: "Recovery.replayRecord",
				find: "const taken = this.takeRecord(at, isWhole);",
				replace: "if (!isWhole) return TORN; const taken = this.takeRecord(at, isWhole);",
			},
		],
	},
	{
		id: "66",
		name: "the journal repeats a program that reads back wrong, and acknowledges it",
		oracle: "S3",
		why: "it does not read back the second attempt",
		edits: [
			{
				in: "Log.write",
				find: "if (!this.program(body)) return this.writeElsewhere(type, count, firstIndex, term, bytes, offset, length);",
				replace:
					"if (!this.program(body)) this.medium.flash.program(this.headStart + this.headOffset, this.stage, 0, length & -16);",
			},
		],
	},
	{
		id: "66b",
		name: "the journal counts a program that reads back wrong, and acknowledges it",
		oracle: "S3",
		why: "the node knows the error and goes on",
		edits: [
			{
				in: "Medium.failReadBack",
				find: "assert(false, FLASH_WORN_TEXT);",
				replace: "",
			},
		],
	},
	{
		id: "67",
		name: "a node that lost its hard state begins at term 0",
		oracle: "S1",
		why: "it keeps its id but forgets its votes, so it votes again",
		edits: [
			{
				in: "HardState.recover",
				find: "if (a.sequence === 0 && b.sequence === 0) return HARD_STATE_DAMAGED;",
				replace: "if (a.sequence === 0 && b.sequence === 0) return READY;",
			},
		],
	},
	{
		id: "67b",
		name: "a node that may have forgotten a vote votes",
		oracle: "S1",
		why: "garbage behind the newest copy shows that a newer one was lost, and the node takes it for a torn write",
		edits: [{ in: "HardState.recover", find: "!this.isBlank(b, next)", replace: "false" }],
	},
	{
		id: "175",
		name: "a record that crosses a block of the disk is written at once with its trailer",
		oracle: "L",
		why: "the trailer's block may reach the disk alone, and a torn record looks acknowledged",
		edits: [{ in: "Log.program", find: "(flashOffset % atomicBytes) + total <= atomicBytes", replace: "true" }],
	},
];
