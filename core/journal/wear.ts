/**
 * Estimates how often the parts of the flash were erased, and how long the most worn part lasts at the rate of writes
 * since boot. No erase counters are stored: log sectors, snapshots and writes of the hard state all have sequence
 * numbers that count from the format, and the estimates follow from those. slot-moves.ts explains windows and homes.
 */
import { type HardState, LEAD_ERASES, SLOT_BYTES } from "./hard-state.ts";
import type { Layout } from "./medium/layout.ts";
import type { Ring } from "./medium/ring.ts";
import type { SnapshotSlots } from "./snapshot-slots.ts";

/** Erase cycles that a sector endures, according to data sheets of NOR flash. */
export const ERASES_MAX = 100_000;
const DAY_MS = 86_400_000;
/** A shorter uptime is too short to extrapolate from. */
const UPTIME_MS_MIN = 3_600_000;
/** The upper limit of the estimate. Cells lose their charge within some decades even without wear. */
const DAYS_MAX = 36_500;
/** If the snapshot slots have not moved for this many rounds of the ring, they are treated as stationary. */
const ROUNDS_MAX = 16;

/** Erase counts of a heavily used sector of an LSM tree. */
export interface TreeWear {
	/** Erases since the format. */
	readonly treeErases: number;
	readonly treeErasesSinceBoot: number;
}

/**
 * Extrapolates the days until a sector is worn out. Both counts may be fractions, for a partial round of a region.
 * @param erases the sector's erases since the format
 * @param since the sector's erases since the boot
 */
function daysLeft(erases: number, since: number, uptimeMs: number): number {
	return since <= 0 ? DAYS_MAX : ((ERASES_MAX - erases) * uptimeMs) / (since * DAY_MS);
}

/** @returns the erases that `writes` writes cause in each sector of the hard state */
export function hardStateErases({ sectorSize }: Layout, writes: number): number {
	return (writes * SLOT_BYTES) / (2 * sectorSize);
}

/** @returns erases of a window's first sector: by the log while no slot is there, plus its share of the snapshots */
export function windowErases({ windows }: Layout, rounds: number, snapshots: number): number {
	return (rounds * (windows - 2) + snapshots) / windows;
}

/** @returns erases by the snapshots since the last move, if a crowded ring has kept the slots from moving; else 0 */
function stayErases({ logSectors }: Layout, { gapStart }: HardState, head: number, snapshots: number): number {
	return head - gapStart > ROUNDS_MAX * logSectors ? (snapshots * (head - gapStart)) / (2 * head) : 0;
}

/** @returns erases of the most worn sector that the slots have moved to; 0 if they are at home */
export function movedErases(layout: Layout, hardState: HardState, head: number, snapshots: number): number {
	if (layout.moves === 0) return 0;
	const stay = stayErases(layout, hardState, head, snapshots);
	const share = stay > 0 ? hardState.gapStart / head : 1;
	return stay + share * windowErases(layout, head / layout.logSectors, snapshots);
}

/** @returns erases of the first sector of a slot's home, which belongs to the ring once the slots move */
export function homeErases({ homeLead, moves }: HardState, rounds: number, snapshots: number): number {
	return moves === 0 ? snapshots / 2 : rounds + homeLead * LEAD_ERASES;
}

/** @returns the estimated days until the flash is worn out, from 1 to 36,500; 0 in the first hour after a boot */
export function flashDays(
	ring: Ring,
	snapshots: SnapshotSlots,
	hardState: HardState,
	uptimeMs: number,
	tree: TreeWear | null = null,
): number {
	if (uptimeMs < UPTIME_MS_MIN) return 0;
	const { layout } = snapshots;
	const { bootSequence, sequence } = hardState;
	const writes = hardStateErases(layout, sequence - bootSequence);
	const ofHardState = daysLeft(hardStateErases(layout, sequence), writes, uptimeMs);
	const ofTree = tree === null ? DAYS_MAX : daysLeft(tree.treeErases, tree.treeErasesSinceBoot, uptimeMs);
	const ofRing = daysOfLogAndSlots(ring, snapshots, hardState, uptimeMs);
	return Math.max(1, Math.floor(Math.min(ofRing, ofHardState, ofTree, DAYS_MAX)));
}

function daysOfLogAndSlots(ring: Ring, snapshots: SnapshotSlots, hardState: HardState, uptimeMs: number): number {
	const { headSequence, sectors } = ring;
	const { layout, nextSequence } = snapshots;
	const rounds = headSequence / sectors;
	const newRounds = (headSequence - hardState.bootHead) / sectors;
	const newSnapshots = nextSequence - hardState.nextSnapshot;
	const home = homeErases(hardState, rounds, nextSequence);
	if (layout.moves === 0)
		return Math.min(daysLeft(rounds, newRounds, uptimeMs), daysLeft(home, newSnapshots / 2, uptimeMs));
	const stay = stayErases(layout, hardState, headSequence, nextSequence);
	const since = stay > 0 ? newSnapshots / 2 : windowErases(layout, newRounds, newSnapshots);
	const ofWindows = daysLeft(movedErases(layout, hardState, headSequence, nextSequence), since, uptimeMs);
	return Math.min(daysLeft(home, newRounds, uptimeMs), ofWindows);
}

/** @returns about how often the most worn sector was erased since the format */
export function eraseCycles(
	ring: Ring,
	snapshots: SnapshotSlots,
	hardState: HardState | null = null,
	tree: TreeWear | null = null,
): number {
	const { layout, nextSequence } = snapshots;
	const rounds = ring.headSequence / ring.sectors;
	if (hardState === null) return Math.ceil(Math.max(rounds, nextSequence / 2));
	const home = homeErases(hardState, rounds, nextSequence);
	const moved = movedErases(layout, hardState, ring.headSequence, nextSequence);
	const ofHardState = hardStateErases(layout, hardState.sequence);
	return Math.ceil(Math.max(rounds, home, moved, ofHardState, tree === null ? 0 : tree.treeErases));
}
