/** Mistakes with a flash that is damaged, worn or of another node (docs/internals/flash-faults.md). */

import type { Mutant } from "../mutant.ts";
import { RECORD_AND_TRAILER } from "./cuts.ts";

export const DAMAGE_MUTANTS: readonly Mutant[] = [
	{
		id: "127",
		name: "a rotten superblock is not written again",
		oracle: "L",
		why: "the node stops when the other copy rots too",
		edits: [{ in: "openingJournal", find: "superblock.heal(medium);", replace: "" }],
	},
	{
		id: "127b",
		name: "a log whose last sector has a rotten header ends before it",
		oracle: "S3",
		why: "the node loses acknowledged entries, and votes for nodes that lack them",
		edits: [
			{ in: "SectorRun.isHeadless", find: "hasFirstRecord(this.medium, this.log, sequence)", replace: "false" },
			{ in: "Recovery.replay", find: "this.holdsRecords(head + 1)", replace: "false" },
			{ in: "Recovery.replay", find: "logSector !== NOT_FOUND && logSector > head", replace: "false" },
		],
	},
	{
		id: "127c",
		name: "a node takes in the leader's snapshot although the mistake is in its own log",
		oracle: "S4",
		why: "it applies the wrong entry again after the snapshot, and never serves again",
		edits: [{ in: "StateComparison.upkeep", find: "suspectsLog ? applier.markIndex : 0", replace: "0" }],
	},
	{
		id: "129",
		name: "a boot forgets that a sector of the log was worn out",
		oracle: "S3",
		why: "it reads the old sector, and not the spare one that has the entries",
		edits: [{ in: "HardState.take", find: "this.wornSector = view.getUint32(48, true);", replace: "" }],
	},
	{
		id: "129h",
		name: "a worn LSM tree stops with other words than a worn journal",
		oracle: "L",
		why: "the keeper replaces a board that a restart would mend",
		edits: [{ in: "Runs.retire", find: "FLASH_WORN_TEXT", replace: '"FLASH_WORN: replace the board"' }],
	},
	{
		id: "129b",
		name: "the spare sector takes entries before the hard state says so",
		oracle: "S3",
		why: "after a power cut the node does not find them",
		edits: [
			{
				in: "HardState.noteWorn",
				find: "if (this.isSettled) this.save(); else this.settle();",
				replace: "",
			},
		],
	},
	{
		id: "129c",
		name: "the journal goes on in a sector that does not erase",
		oracle: "L",
		why: "no program there reads back, and the node stops at each boot",
		edits: [
			{
				in: "Medium.erase",
				find: "if (!this.tryErase(flashOffset, region)) this.replace(flashOffset, region);",
				replace: "this.tryErase(flashOffset, region);",
			},
		],
	},
	{
		id: "129d",
		name: "the journal writes the trailer of a record that did not read back",
		oracle: "L",
		why: "after a power cut, an entry that nobody else has looks acknowledged, and waits for a repair forever",
		edits: [
			{
				in: "Log.program",
				find: RECORD_AND_TRAILER,
				replace: `
					const isWritten = medium.tryProgram(flashOffset, stage, 0, body);
					medium.program(flashOffset + body, stage, body, TRAILER_BYTES);
					return isWritten;
				`,
			},
		],
	},
	{
		id: "128",
		name: "a node with an old image of its flash runs on",
		oracle: "S1",
		why: "it votes again in a term in which it has voted",
		edits: [{ in: "Boots.isLatest", find: "known !== 0 && isOldBoot(this.name, known)", replace: "false" }],
	},
	{
		id: "128b",
		name: "a node votes before the candidate has answered it",
		oracle: "S1",
		why: "the candidate knows that the node's flash is an old image, and gets its second vote of the term",
		edits: [{ in: "Claims.hasAnswered", find: "this.bootOf(slot) !== 0 || !this.needsAnswers", replace: "true" }],
	},
	{
		id: "128c",
		name: "a candidate does not ask again for a vote that waited for a HELLO",
		oracle: "L",
		why: "a transfer to a member that has just joined leaves the cluster without a leader for an election timeout",
		edits: [{ in: "Member.receiveOther", find: "frame.helloSlot !== NOBODY", replace: "false" }],
	},
	{
		id: "128d",
		name: "a node goes on although the leader knows of entries that it lacks",
		oracle: "S3",
		why: "its flash is a backup of its last boot, and it votes for a candidate without these entries",
		edits: [{ in: "Boots.isLatest", find: "answer[HELLO_KNOWN_INDEX] > log.lastIndex", replace: "false" }],
	},
	{
		id: "129e",
		name: "the journal does not look for the worn sector of a snapshot",
		oracle: "L",
		why: "no snapshot in that slot reads back, and the node stops",
		edits: [{ in: "Medium.programPage", find: "this.readBacksFailed === 0", replace: "true" }],
	},
	{
		id: "129f",
		name: "a node whose flash is worn out goes on leading",
		oracle: "L",
		why: "it wears its flash further, and clients wait for an election when it stops",
		edits: [{ in: "Member.maintain", find: "this.raft.drain();", replace: "" }],
	},
	{
		id: "129g",
		name: "a leader whose flash is worn out refuses deletes too",
		oracle: "L",
		why: "clients cannot give back their locks",
		edits: [{ in: "Store.adds", find: "has(this.reader.read(bytes, offset, length), ADDS)", replace: "true" }],
	},
];
