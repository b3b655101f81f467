/**
 * Mistakes that a power cut in the middle of a flash operation reveals: docs/internals/design.md#half-written-cells,
 * and pitfalls 58 to 67.
 */
import type { Mutant } from "../mutant.ts";

/** In `Log.write`. */
export const RECORD_AND_TRAILER =
	"return medium.tryProgram(flashOffset, stage, 0, body) && medium.tryProgram(flashOffset + body, stage, body, TRAILER_BYTES);";

export const CUT_MUTANTS: readonly Mutant[] = [
	{
		id: "114",
		name: "the journal takes a log sector that reads as blank for erased",
		oracle: "S3",
		why: "its erase may have been cut off, and bytes that are programmed there fade",
		edits: [
			{
				in: "Ring.eraseNext",
				find: "this.medium.erase(this.placeOf(this.headSequence + 1 + this.erased), REGION_LOG);",
				replace:
					"const flashOffset = this.placeOf(this.headSequence + 1 + this.erased); if (!this.medium.isBlank(flashOffset, this.medium.sectorSize)) this.medium.erase(flashOffset, REGION_LOG);",
			},
		],
	},
	{
		id: "114b",
		name: "the journal takes a hard state sector that reads as blank for erased",
		oracle: "S3",
		why: "as 114: a vote that is stored there fades",
		edits: [
			{
				in: "HardState.erase",
				find: "this.medium.erase(copy.start + (run % 2) * this.medium.sectorSize, REGION_HARD_STATE);",
				replace: `
					const flashOffset = copy.start + (run % 2) * this.medium.sectorSize;
					if (!this.medium.isBlank(flashOffset, this.medium.sectorSize)) this.medium.erase(flashOffset, REGION_HARD_STATE);
				`,
			},
		],
	},
	{
		id: "114c",
		name: "the journal takes a snapshot sector that reads as blank for erased",
		oracle: "S3",
		why: "as 114: a snapshot that is stored there fades, after the log that it covers was dropped",
		edits: [
			{
				in: "SnapshotSlots.prepare",
				find: "this.erased[this.writing * this.sectors + number] === 1",
				replace:
					"this.medium.isBlank(this.offsetOf(this.writing) + number * this.medium.sectorSize, this.medium.sectorSize)",
			},
		],
	},
	{
		id: "114d",
		name: "format takes a sector that reads as blank for erased",
		oracle: "S3",
		why: "a format that was cut off in an erase begins again and writes to that sector",
		edits: [
			{
				in: "Superblock.saveCopy",
				find: "medium.erase(copy * medium.sectorSize, REGION_FORMAT);",
				replace:
					"if (!medium.isBlank(copy * medium.sectorSize, medium.sectorSize)) medium.erase(copy * medium.sectorSize, REGION_FORMAT);",
			},
		],
	},
	{
		id: "114e",
		name: "a boot continues behind the last record where the flash reads as blank",
		oracle: "S3",
		why: "a program may have been cut off there without a visible trace, and bytes programmed over it fade",
		edits: [
			{
				in: "Log.seal",
				find: "this.room = -1;",
				replace: `
					const rest = this.sectorSize - this.headOffset;
					if (!this.medium.isBlank(this.flashOffsetAt(this.headOffset), rest)) this.room = -1;
				`,
			},
		],
	},
	{
		id: "114f",
		name: "a boot takes the hard state's next slot where the flash reads as blank",
		oracle: "S3",
		why: "as 114e: the write that was cut off there shows through",
		edits: [
			{
				in: "HardState.skipDoubtful",
				find: "if (this.a.sequence <= this.b.sequence) this.sequence++;",
				replace: "",
			},
		],
	},
	{
		id: "114n",
		name: "a boot leaves a gap behind a hard state that only copy A has",
		oracle: "S1",
		why: "both writes were cut off and read as blank; a later boot writes its vote before the second, which then shows through",
		edits: [{ in: "HardState.skipDoubtful", find: "this.a.sequence <= this.b.sequence", replace: "true" }],
	},
	{
		id: "114o",
		name: "a boot looks for torn slots of the hard state only up to the first blank one",
		oracle: "S1",
		why: "a slot before a torn one has faded, and the torn one is programmed a second time",
		edits: [
			{
				in: "HardState.skipDoubtful",
				find: "if (this.isBlank(this.a, next)) continue;",
				replace: "if (this.isBlank(this.a, next)) break;",
			},
		],
	},
	{
		id: "114g",
		name: "recovery accepts a record without a trailer",
		oracle: "S3",
		why: "its program may have been cut off: the node acknowledges the record, and then it fades",
		edits: [
			{
				in: "Recovery.replayRecord",
				find: "if (isEnd && isWhole) return TORN; if (isEnd) return TORN;",
				replace: "if (isEnd && !isWhole) return TORN;",
			},
		],
	},
	{
		id: "114h",
		name: "a boot does not store where it found the end of the log",
		oracle: "S3",
		why: "the node acknowledges a record whose trailer was cut off, and drops it when the trailer reads as blank",
		edits: [
			{
				in: "openingJournal",
				find: "hardState.setLogEnd(log.ring.headSequence, log.headOffset, log.chain);",
				replace: "",
			},
		],
	},
	{
		id: "114i",
		name: "recovery ends the log at a sector that was opened and holds nothing",
		oracle: "S3",
		why: "its header may have been cut off: when it fades, a sector seems to be lost",
		edits: [
			{
				in: "Recovery.replay",
				find: "status === READY ? this.isHeadEmpty() : this.unreadable === head",
				replace: "status !== READY && this.unreadable === head",
			},
		],
	},
	{
		id: "114j",
		name: "a snapshot counts although its header may have been cut off",
		oracle: "S3",
		why: "the older snapshot is erased for the next one, and then the header fades",
		edits: [{ in: "SnapshotSlots.preferSettled", find: "newest.settled", replace: "newest.whole || newest.settled" }],
	},
	{
		id: "114l",
		name: "an incarnation begins although its format may have been cut off",
		oracle: "S1",
		why: "the superblock fades, and with it the identity of a node that has voted",
		edits: [
			{
				in: "openingJournal",
				find: "if (!superblock.isSettled && hardState.bootEpoch === 0) return SUPERBLOCK_DAMAGED;",
				replace: "",
			},
		],
	},
	{
		id: "114m",
		name: "a snapshot that one boot left out counts for the next",
		oracle: "S4",
		why: "the unit behind its header reads as blank once and as programmed later, so the node's state goes back and forth",
		edits: [
			{ in: "SnapshotSlots.recover(known, next)", find: "found.sequence < next", replace: "found.sequence < known" },
		],
	},
	{
		id: "114k",
		name: "the node reads a slot of the hard state again after its checksum was right",
		oracle: "S1",
		why: "cells that have not settled may give other bytes the second time",
		edits: [
			{
				in: "HardState.scan(copy)",
				find: "if (sequence >= this.sequence) this.take(view);",
				replace: `
					if (sequence >= this.sequence) {
						this.medium.load(copy.start + (sequence % (2 * this.slots)) * SLOT_BYTES, SLOT_BYTES);
						this.take(view);
					}
				`,
			},
		],
	},
	{
		id: "58c",
		name: "the log is freed when a snapshot begins",
		oracle: "S3",
		why: "its sectors are erased while the snapshot is not whole, and then the power fails",
		edits: [
			{
				in: "Journal.beginSnapshot",
				find: "this.snapshots.begin(index, term);",
				replace: "this.snapshots.begin(index, term); this.log.free(index, index);",
			},
		],
	},
	{
		id: "63e",
		name: "a new snapshot overwrites the newest one",
		oracle: "S3",
		why: "the log no longer has the entries of the snapshot that is erased",
		edits: [
			{
				in: "SnapshotSlots.slotToOverwrite",
				find: "!newest.whole && this.slots[other].whole ? this.newest : other",
				replace: "this.newest",
			},
		],
	},
	{
		id: "63f",
		name: "a snapshot's header and its confirmation are one program",
		oracle: "S3",
		why: "the confirmation may be there although cells of the header still fade",
		edits: [
			{
				in: "SnapshotSlots.writeHeader",
				find: "this.program(0, 0, HEADER_BYTES);",
				replace: "this.program(0, 0, SNAPSHOT_HEADER_BYTES);",
			},
			{
				in: "SnapshotSlots.writeHeader",
				find: "this.medium.program(flashOffset + HEADER_BYTES, this.page, HEADER_BYTES, CONFIRMATION_BYTES);",
				replace: "",
			},
		],
	},
	{
		id: "64c",
		name: "the trailer is programmed before its record",
		oracle: "S3",
		why: "after a power cut between the two, a torn record looks acknowledged, and the node stops",
		edits: [
			{
				in: "Log.program",
				find: RECORD_AND_TRAILER,
				replace:
					"return medium.tryProgram(flashOffset + body, stage, body, TRAILER_BYTES) && medium.tryProgram(flashOffset, stage, 0, body);",
			},
		],
	},
	{
		id: "64d",
		name: "a record and its trailer are one program",
		oracle: "S3",
		why: "its cells settle in any order, so the trailer may be whole although the record is torn",
		edits: [
			{
				in: "Log.program",
				find: RECORD_AND_TRAILER,
				replace: "return medium.tryProgram(flashOffset, stage, 0, body + TRAILER_BYTES);",
			},
		],
	},
	{
		id: "65c",
		name: "checksums are not seeded with the identity",
		oracle: "S3",
		why: "parts of another node's flash look like the node's own",
		edits: [{ in: "identitySeed", find: "crc32c(0, bytes, 0, bytes.length)", replace: "crc32c(0, bytes, 0, 0)" }],
	},
	{
		id: "66c",
		name: "the journal does not read back a record",
		oracle: "S3",
		why: "it acknowledges entries that the flash did not take",
		edits: [
			{
				in: "Log.write",
				find: "if (!this.program(body)) return this.writeElsewhere(type, count, firstIndex, term, bytes, offset, length);",
				replace: "this.program(body);",
			},
		],
	},
	{
		id: "66d",
		name: "the journal does not read back a snapshot",
		oracle: "S3",
		why: "it frees the log although the flash did not take the snapshot",
		edits: [{ in: "SnapshotSlots.finish", find: "this.streamMatches(writing)", replace: "true" }],
	},
	{
		id: "67h",
		name: "the hard state is written to one copy only",
		oracle: "S1",
		why: "when that copy rots, the node has forgotten its vote and does not notice",
		edits: [
			{
				in: "HardState.save",
				find: "!isWritten || !this.writeCopy(this.b)",
				replace: "!isWritten",
			},
		],
	},
	{
		id: "67i",
		name: "the two copies of the hard state are written in turns",
		oracle: "S1",
		why: "when the newer copy rots, the other one has an older vote",
		edits: [
			{
				in: "HardState.save",
				find: "!isWritten || !this.writeCopy(this.b)",
				replace: "!isWritten || (this.sequence % 2 === 0 && !this.writeCopy(this.b))",
			},
		],
	},
];
