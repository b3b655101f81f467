/**
 * Opens a journal. It first reads and checks everything, and writes repairs only once it has understood the whole
 * flash. Two boots of the same flash image find the same journal.
 */
import type { Limits } from "../../limits.ts";
import type { Flash } from "../../ports.ts";
import { atOnce, between, type Slices } from "../../slices.ts";
import { HardState } from "../hard-state.ts";
import { type Identity, identitySeed } from "../identity.ts";
import { Journal } from "../journal.ts";
import { Log } from "../log.ts";
import { Layout, recordBytesMax, snapshotSectors } from "../medium/layout.ts";
import { Medium } from "../medium/medium.ts";
import { NO_TERM } from "../medium/record.ts";
import { movesMax } from "../slot-moves.ts";
import { SnapshotSlots } from "../snapshot-slots.ts";
import {
	FOREIGN_IDENTITY,
	GEOMETRY_DIFFERS,
	LOG_GAP,
	OLD_IMAGE,
	READY,
	SNAPSHOT_DAMAGED,
	SUPERBLOCK_DAMAGED,
	UNKNOWN_FORMAT,
} from "../status.ts";
import { Superblock } from "../superblock.ts";
import { beginPacking, finishPacking } from "./packing.ts";
import { Recovery } from "./recovery.ts";
import { isOldImage } from "./remains.ts";

/**
 * Checks whether the node may run with the content of its journal.
 * @param keepsLog false when the log does not continue the snapshot, and so will restart after it
 * @returns READY, or another number of `status.ts`
 */
export type JournalCheck = (journal: Journal, keepsLog: boolean) => number;

/**
 * Recovers a journal from its flash. It repairs a torn end of the log. It tolerates the loss of one copy of the hard
 * state, and of the newest snapshot if the older snapshot and the log are intact. The result depends only on the flash
 * image. It writes the hard state with the next boot epoch, and restarts the log if the log does not continue the
 * snapshot. If the log has no free sector, it packs the last sectors (packing.ts).
 * @param expected the node whose flash this should be; another node's flash gives FOREIGN_IDENTITY
 * @param check is called before anything is written
 * @param readsAll true for a tool that shows the whole log, including the entries that the snapshot covers
 * @returns the journal, or the number in `status.ts` that says why it did not open. In that case nothing was written,
 * except to finish a packing that the previous boot began
 */
export function openJournal(
	flash: Flash,
	limits: Limits,
	expected: Identity | null = null,
	check: JournalCheck | null = null,
	readsAll = false,
): Journal | number {
	return atOnce(openingJournal(flash, limits, expected, check, readsAll));
}

/** As `openJournal`, in slices (core/slices.ts). */
export function* openingJournal(
	flash: Flash,
	limits: Limits,
	expected: Identity | null,
	check: JournalCheck | null,
	readsAll = false,
): Slices<Journal | number> {
	const medium = new Medium(flash, recordBytesMax(limits, flash.sectorSize));
	const superblock = new Superblock();
	const found = superblock.load(medium);
	if (found !== READY) return found;
	if (expected !== null && !isSame(superblock, expected)) return FOREIGN_IDENTITY;
	if (superblock.size !== flash.size || superblock.sectorSize !== flash.sectorSize) return GEOMETRY_DIFFERS;
	if (superblock.snapshotSectors < snapshotSectors(flash, limits)) return GEOMETRY_DIFFERS;
	if (superblock.treeSectors !== (limits.treeSectors ?? 0)) return GEOMETRY_DIFFERS;
	const layout = new Layout(flash, superblock.snapshotSectors, superblock.treeSectors);
	if (!layout.isSound()) return GEOMETRY_DIFFERS;
	medium.seed = identitySeed(superblock);
	if (isOldImage(medium)) return OLD_IMAGE;

	const hardState = new HardState(medium, layout);
	const hardStateStatus = hardState.recover();
	if (hardStateStatus !== READY) return hardStateStatus;
	// A format that lost power in its last programs may look intact. No node has booted from it yet, so nothing is lost.
	if (!superblock.isSettled && hardState.bootEpoch === 0) return SUPERBLOCK_DAMAGED;
	medium.useSpare(hardState);
	if (hardState.moves > movesMax(layout)) return UNKNOWN_FORMAT;
	layout.moves = hardState.moves;

	yield 0.05;
	const snapshots = new SnapshotSlots(medium, layout);
	const snapshotStatus = snapshots.recover(hardState.snapshotSequence, hardState.nextSnapshot);
	if (snapshotStatus !== READY) return snapshotStatus;

	const isPacked = yield* between(0.1, 0.1, finishPacking(medium, layout, hardState));
	const log = new Log(medium, layout, limits);
	const recovery = new Recovery(medium, log, hardState, [snapshots.indexOf(0), snapshots.indexOf(1)]);
	const logStatus = yield* between(0.1, 1, readsAll ? recovery.replay() : replayNeeded(recovery, snapshots));
	if (logStatus !== READY) return logStatus;
	snapshots.preferSettled(recovery.terms, log.lastIndex);

	// If the log begins after the snapshot's last entry, it has no term for that index and cannot continue the snapshot.
	// This happens if a leader installed a newer snapshot that has rotted since, so that only the older one is left.
	const term = recovery.terms[snapshots.newestSlot];
	const inLog = snapshots.index <= log.lastIndex;
	if (inLog && term === NO_TERM) return snapshots.lostNewest() ? SNAPSHOT_DAMAGED : LOG_GAP;

	yield 1;
	const journal = new Journal(medium, superblock, hardState, log, snapshots, recovery.outline);
	const keepsLog = inLog && term === snapshots.term;
	const checked = check === null ? READY : check(journal, keepsLog);
	if (checked !== READY) return checked;
	if (isPacked) log.ring.beginBoot(true);
	else {
		log.seal(!recovery.isKnownEnd());
		// Record the end of the log before the node reports its log to other members. From now on the records up to here
		// are valid, and anything after them in this sector is ignored.
		hardState.setLogEnd(log.ring.headSequence, log.headOffset, log.chain);
	}
	hardState.countBoot(snapshots.sequence, snapshots.nextSequence);
	superblock.heal(medium);
	// The power failed after a snapshot was installed and before the log restarted.
	if (!keepsLog) {
		// Mark: the log has no entry for an installed snapshot, and restarts after it
		log.restart(snapshots.index, snapshots.term);
	}
	log.free(snapshots.olderIndex(log.keptIndex), snapshots.index);
	if (log.room >= 0 || log.ring.freeSectors > 0) return journal;
	const isPacking = yield* between(1, 1, beginPacking(journal, layout, limits));
	if (!isPacking) return journal;
	// Mark: the last sectors of a full log are packed
	return yield* between(1, 1, openingJournal(flash, limits, expected, check, readsAll));
}

/** Replays the log after the current snapshot, or after the older snapshot if the boot may have to fall back to it. */
function replayNeeded(recovery: Recovery, snapshots: SnapshotSlots): Slices<number> {
	const older = snapshots.olderIndex(0);
	const kept = older < 0 ? snapshots.index : Math.min(older, snapshots.index);
	return recovery.replay(snapshots.slots[snapshots.newestSlot].settled ? snapshots.index : kept, kept);
}

function isSame(a: Identity, b: Identity): boolean {
	return (
		a.clusterHigh === b.clusterHigh && a.clusterLow === b.clusterLow && a.id === b.id && a.incarnation === b.incarnation
	);
}
