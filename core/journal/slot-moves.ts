/**
 * Moves the snapshot slots through the log's ring, so that all these sectors share their erases (decision 37). A slot has
 * swapped places with one window of the ring (layout.ts). It moves on by a window just before it is overwritten, if the log
 * needs neither of the two windows then. So nothing is copied, and a move is one write of the hard state.
 *
 *   before   | window 0 | slot 1 | slot 0   | window 3 | … | window 2 | window 1 |
 *   after    | window 0 | slot 1 | window 2 | slot 0   | … | window 3 | window 1 |
 *                                 └──────── gap ──────┘     └─ homes of slots ──┘
 *
 * The free sectors of the two windows lose their old content: the ring has a gap until the head has passed them. The next
 * move waits for that. So a boot knows the only gap, and no slot finds an old header at its new place.
 */
import { type HardState, LEAD_ERASES, SLOT_BYTES } from "./hard-state";
import type { Layout } from "./medium/layout";
import type { Ring } from "./medium/ring";
import type { SnapshotSlots } from "./snapshot-slots";

/** Two windows are those of a move, one has the other slot, and the log needs the rest. */
export const WINDOWS_MIN = 4;
/** The hard state counts the sectors of a gap in a byte, and its moves in two. */
const SLOT_SECTORS_MAX = 63;
const WINDOWS_MAX = 0x7ff0;

/** @returns false if the ring is too small, or if the notes of a gap would wear the hard state faster than the ring */
export function canMove({ sectorSize, snapshotSectors, windows }: Layout): boolean {
	const isShort = snapshotSectors <= SLOT_SECTORS_MAX && snapshotSectors * SLOT_BYTES < sectorSize;
	return isShort && windows >= WINDOWS_MIN && windows <= WINDOWS_MAX;
}

/** @returns the highest count of moves. The next move puts the slots where the third one did, and counts as that */
export function movesMax(layout: Layout): number {
	return canMove(layout) ? 2 * layout.windows + 2 : 0;
}

/** @returns the place in the ring of the window that a move leaves; for a slot that leaves its home, of the one before */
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

/** @returns the number of the first sector that the log opens behind the gap; 0 if no slot has moved */
export function gapEnd(layout: Layout, { gapStart, moves }: HardState): number {
	return moves === 0 ? 0 : gapStart + gapSectors(layout, moves);
}

/** Moves the slot of a snapshot that has just begun, if it is that slot's turn and the log is elsewhere. */
export function moveSlot(snapshots: SnapshotSlots, ring: Ring, hardState: HardState): void {
	const { layout } = snapshots;
	const { headSequence, sectors } = ring;
	if (snapshots.writing !== layout.moves % 2 || headSequence < gapEnd(layout, hardState)) return;
	const move = layout.moves === movesMax(layout) ? 3 : layout.moves + 1;
	// Sectors that are erased ahead stay where they are.
	const first = headSequence + ring.erased + 1;
	const start = first + ((leftBy(layout, move) - (first % sectors) + sectors) % sectors);
	if (start + gapSectors(layout, move) > ring.keptSequence + sectors || !hardState.isReady()) return;
	// Mark: a snapshot slot moves
	if (move === 1) hardState.homeLead = leadOfHomes(snapshots, ring);
	hardState.noteMove(move, start);
	layout.moves = move;
	snapshots.forgetErases();
}

/** @returns how much more the slots were erased at their homes than a sector of the ring, as `HardState.homeLead` */
function leadOfHomes({ nextSequence }: SnapshotSlots, { headSequence, sectors }: Ring): number {
	const lead = Math.round((nextSequence / 2 - headSequence / sectors) / LEAD_ERASES);
	return Math.max(0, Math.min(lead, 0xff));
}

/**
 * Notes the head while it is in the gap or just before it. Elsewhere a boot notices a head that has its old content again,
 * because that stands apart from the other old sectors. In the gap, old content proves nothing.
 */
export function noteHead(layout: Layout, { headSequence }: Ring, hardState: HardState): void {
	if (headSequence < hardState.gapStart - 1 || headSequence >= gapEnd(layout, hardState)) return;
	const isKnown = headSequence === hardState.logSector || headSequence === hardState.headInGap;
	if (!isKnown && hardState.isReady()) hardState.noteHeadInGap(headSequence);
}
