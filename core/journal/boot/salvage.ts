/**
 * Reads what a damaged journal still holds: its newest intact snapshot, and the log up to the first damage after it.
 * Acknowledged entries and votes may be missing, so no node may run from the result. It is only for a recovery by
 * force.
 */
import type { Limits } from "../../limits.ts";
import type { Flash } from "../../ports.ts";
import { atOnce } from "../../slices.ts";
import { HardState } from "../hard-state.ts";
import { identitySeed } from "../identity.ts";
import { Journal } from "../journal.ts";
import { Log } from "../log.ts";
import { Layout, recordBytesMax } from "../medium/layout.ts";
import { Medium } from "../medium/medium.ts";
import { RECORD_RESTART, RECORD_TRUNCATION } from "../medium/record.ts";
import { SnapshotSlots } from "../snapshot-slots.ts";
import { READY } from "../status.ts";
import { Superblock } from "../superblock.ts";
import { guessMoves } from "./lost-moves.ts";
import { Recovery } from "./recovery.ts";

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
