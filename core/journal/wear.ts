/** How long the flash lasts if the node goes on as since its boot. */
import type { HardState } from "./hard-state";
import type { Ring } from "./ring";
import type { SnapshotSlots } from "./snapshot-slots";

/** Erases that each sector bears, as data sheets of NOR flash promise. */
const ERASES_MAX = 100_000;
const DAY_MS = 86_400_000;
/** A shorter time says too little about a day. */
const UPTIME_MS_MIN = 3_600_000;
/** The cells lose their charge in some decades, even if nothing wears them. */
const DAYS_MAX = 36_500;

/**
 * @param erases of the most worn sector since the format, and since the boot; rounds of a region count in parts
 * @returns days until the sector is worn out
 */
function daysLeft(erases: number, since: number, uptimeMs: number): number {
	return since <= 0 ? DAYS_MAX : ((ERASES_MAX - erases) * uptimeMs) / (since * DAY_MS);
}

/**
 * The sectors of the log are erased in turn, and so are the two snapshots. Both are numbered since the format, so nothing
 * else has to be counted.
 * @returns whole days, from 1 to 36,500; 0 in the first hour after a boot
 */
export function flashDays(
	ring: Ring,
	snapshots: SnapshotSlots,
	{ logSector, nextSnapshot }: HardState,
	uptimeMs: number,
): number {
	if (uptimeMs < UPTIME_MS_MIN) return 0;
	const { headSequence, sectors } = ring;
	const ofLog = daysLeft(headSequence / sectors, (headSequence - logSector) / sectors, uptimeMs);
	const { nextSequence } = snapshots;
	const ofSnapshots = daysLeft(nextSequence / 2, (nextSequence - nextSnapshot) / 2, uptimeMs);
	return Math.max(1, Math.floor(Math.min(ofLog, ofSnapshots, DAYS_MAX)));
}

/** @returns about how often the most worn sector was erased since the format */
export function eraseCycles(ring: Ring, snapshots: SnapshotSlots): number {
	return Math.ceil(Math.max(ring.headSequence / ring.sectors, snapshots.nextSequence / 2));
}
