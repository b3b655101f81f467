/**
 * Reads what a damaged journal still holds: its newest intact snapshot, and the log up to the first damage after it.
 * Acknowledged entries and votes may be missing, so no node may run from the result. It is only for a recovery by
 * force.
 */
import type { Limits } from "../../limits";
import type { Flash } from "../../ports";
import { atOnce } from "../../slices";
import { HardState } from "../hard-state";
import { identitySeed } from "../identity";
import { Journal } from "../journal";
import { Log } from "../log";
import { Layout, recordBytesMax } from "../medium/layout";
import { Medium } from "../medium/medium";
import { RECORD_RESTART, RECORD_TRUNCATION } from "../medium/record";
import { SnapshotSlots } from "../snapshot-slots";
import { READY } from "../status";
import { Superblock } from "../superblock";
import { guessMoves } from "./lost-moves";
import { Recovery } from "./recovery";

/**
 * Opens a damaged journal for reading only.
 * @param flash the flash of a journal whose status `isForgetful`; it is not written to
 * @returns a journal to read from; or the number in `status.ts` that says why nothing is left
 */
export function salvageJournal(flash: Flash, limits: Limits): Journal | number {
	const medium = new Medium(flash, recordBytesMax(limits, flash.sectorSize));
	const superblock = new Superblock();
	const found = superblock.load(medium);
	if (found !== READY) return found;
	medium.seed = identitySeed(superblock);
	const layout = new Layout(flash, superblock.snapshotSectors, superblock.treeSectors);
	// A salvage can work with an outdated hard state, or without any.
	const hardState = new HardState(medium, layout);
	const isKnown = hardState.recover() === READY;
	medium.useSpare(hardState);
	if (isKnown) layout.moves = hardState.moves;
	else guessMoves(medium, layout, hardState, limits);
	const snapshots = new SnapshotSlots(medium, layout);
	const snapshotStatus = snapshots.recover(hardState.snapshotSequence, hardState.nextSnapshot);
	if (snapshotStatus !== READY) return snapshotStatus;

	const log = new Log(medium, layout, limits);
	const recovery = new Recovery(medium, log, hardState, [snapshots.index, snapshots.index]);
	recovery.isSalvage = true;
	atOnce(recovery.replay());
	const journal = new Journal(medium, superblock, hardState, log, snapshots, recovery.outline);
	if (recovery.terms[0] !== snapshots.term) log.advance(RECORD_RESTART, 0, snapshots.index + 1, snapshots.term);
	const faulty = journal.firstFaulty();
	if (faulty !== Infinity) log.advance(RECORD_TRUNCATION, 0, faulty, journal.termAt(faulty - 1));
	return journal;
}
