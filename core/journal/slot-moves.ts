/**
 * Moves the snapshot slots through the log's ring, so that the slots and the log share their wear
 * (docs/internals/design.md#wear). A slot that has moved is swapped with one window of the ring (layout.ts). It
 * advances by one window just before it is overwritten, provided that the log needs neither the old nor the new window.
 * So no data is copied, and a move is a single write of the hard state.
 *
 *   before   | window 0 | slot 1 | slot 0   | window 3 | … | window 2 | window 1 |
 *   after    | window 0 | slot 1 | window 2 | slot 0   | … | window 3 | window 1 |
 *                                 └──────── gap ──────┘     └─ homes of slots ──┘
 *
 * The free log sectors in the two windows lose their old content, so the ring has a gap until the head has passed them.
 * The next move waits for that. So there is at most one gap, which a boot knows, and no slot finds an old snapshot
 * header in its new window.
 */
import { type HardState, LEAD_ERASES, SLOT_BYTES } from "./hard-state.ts";
import type { Layout } from "./medium/layout.ts";
import type { Ring } from "./medium/ring.ts";
import type { SnapshotSlots } from "./snapshot-slots.ts";

/** A move involves two windows, the other slot occupies a third, and the log needs the rest. */
export const WINDOWS_MIN = 4;
/** The hard state counts the sectors of a gap in one byte, which limits the size of a slot. */
const SLOT_SECTORS_MAX = 63;
/** The hard state counts the moves in two bytes, which limits the number of windows. */
const WINDOWS_MAX = 0x7ff0;

/**
 * Checks whether the slots can move in this layout.
 * @returns false if the ring is too small, or if the writes of `noteHead` would wear the hard state faster than the
 * ring
 */
export function canMove({ sectorSize, snapshotSectors, windows }: Layout): boolean {
	const isShort = snapshotSectors <= SLOT_SECTORS_MAX && snapshotSectors * SLOT_BYTES < sectorSize;
	return isShort && windows >= WINDOWS_MIN && windows <= WINDOWS_MAX;
}

/** @returns the highest move number; the move after it puts the slots where move 3 did, so the count wraps to 3 */
export function movesMax(layout: Layout): number {
	return canMove(layout) ? 2 * layout.windows + 2 : 0;
}

/**
 * @returns the ring index of the window that a move leaves; for a slot at home, of the window before the one it enters
 */
function leftBy(layout: Layout, move: number): number {
	const slot = (move - 1) % 2;
	return layout.windowOf(slot, move + 2 * layout.windows - 2);
}

/** @returns the sectors of a move's gap: both windows, and the rest of the ring if it lies between them */
function gapSectors(layout: Layout, move: number): number {
	const { logSectors, snapshotSectors } = layout;
	const entered = layout.windowOf((move - 1) % 2, move);
	return ((entered - leftBy(layout, move) + logSectors) % logSectors) + snapshotSectors;
}

/** @returns the sequence number of the first sector that the log opens after the gap; 0 if no slot has moved */
export function gapEnd(layout: Layout, { gapStart, moves }: HardState): number {
	return moves === 0 ? 0 : gapStart + gapSectors(layout, moves);
}

/** Moves the slot of a snapshot that has just begun, if that slot is next to move and the log needs neither window. */
export function moveSlot(snapshots: SnapshotSlots, ring: Ring, hardState: HardState): void {
	const { layout } = snapshots;
	const { headSequence, sectors } = ring;
	if (snapshots.writing !== layout.moves % 2 || headSequence < gapEnd(layout, hardState)) return;
	const move = layout.moves === movesMax(layout) ? 3 : layout.moves + 1;
	// The gap must start after the sectors that are already erased in advance.
	const first = headSequence + ring.erased + 1;
	const start = first + ((leftBy(layout, move) - (first % sectors) + sectors) % sectors);
	if (start + gapSectors(layout, move) > ring.keptSequence + sectors || !hardState.isReady()) return;
	// Mark: a snapshot slot moves
	if (move === 1) hardState.homeLead = leadOfHomes(snapshots, ring);
	hardState.noteMove(move, start);
	layout.moves = move;
	snapshots.forgetErases();
}

/** @returns how many more erases the slots had at their homes than a sector of the ring, as `HardState.homeLead` */
function leadOfHomes({ nextSequence }: SnapshotSlots, { headSequence, sectors }: Ring): number {
	const lead = Math.round((nextSequence / 2 - headSequence / sectors) / LEAD_ERASES);
	return Math.max(0, Math.min(lead, 0xff));
}

/**
 * Records the log's head in the hard state while the head is in the gap or just before it. This lets a boot detect a
 * head sector that has reverted to its old content. Elsewhere no record is needed, because such a sector is not
 * contiguous with the other old sectors. In the gap, old content proves nothing.
 */
export function noteHead(layout: Layout, { headSequence }: Ring, hardState: HardState): void {
	if (headSequence < hardState.gapStart - 1 || headSequence >= gapEnd(layout, hardState)) return;
	const isKnown = headSequence === hardState.logSector || headSequence === hardState.headInGap;
	if (!isKnown && hardState.isReady()) hardState.noteHeadInGap(headSequence);
}
