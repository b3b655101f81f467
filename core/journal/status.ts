/**
 * The results of `openJournal`. With any result but READY, the flash is left as it was: a board never formats itself,
 * and a journal that it does not understand stops the node with a named status (pitfalls 64, 65, 67). The numbers never
 * change their meaning, because a node sends them in its status.
 */
export const READY = 0;
/** The flash is blank: the node has no identity yet. */
export const UNFORMATTED = 1;
/** Another version of the firmware wrote this flash, in another format. */
export const UNKNOWN_FORMAT = 2;
/** A superblock is damaged, or its two copies differ. A format that was interrupted looks like this too. */
export const SUPERBLOCK_DAMAGED = 3;
/** The flash belongs to another cluster, node or incarnation than the caller expects. */
export const FOREIGN_IDENTITY = 4;
/** The partition has another size than when it was formatted, or it is too small for these limits. */
export const GEOMETRY_DIFFERS = 5;
/** Both copies of the hard state are lost or rotted: the node may have forgotten a vote. */
export const HARD_STATE_DAMAGED = 6;
/** No snapshot is intact. */
export const SNAPSHOT_DAMAGED = 7;
/** The log does not continue the best snapshot, or a sector of the log is missing. */
export const LOG_GAP = 8;
/** An acknowledged record does not match its checksum. */
export const RECORD_DAMAGED = 9;
/** A record has a valid checksum but an unknown type, so a newer firmware wrote it. */
export const UNKNOWN_RECORD = 10;
/** A record has a valid checksum but does not continue the previous record, so a write was lost. */
export const CHAIN_BROKEN = 11;
/** The last record is either torn, or was acknowledged and has rotted. The two cases cannot be distinguished. */
export const TAIL_AMBIGUOUS = 12;
/** The header of a sector that holds records is damaged, or no sector of the log is left. */
export const SECTOR_DAMAGED = 13;
/** This build is too old or too new for the cluster level of the configuration (core/raft/data/levels.ts). */
export const LEVEL_NOT_SPOKEN = 14;
/** The configuration has more members than this build's limits allow (`Limits.members`). */
export const MEMBER_LIMIT = 15;
/**
 * The snapshot was taken by a build with other limits, of the kind that decide the result of a command
 * (`limitsFingerprint` in core/limits.ts).
 */
export const OTHER_LIMITS = 16;
/** The flash is an old image of itself, or a copy of another board's: other members know a later boot of this node. */
export const OLD_IMAGE = 17;
/** No result yet: the node is still reading its flash. */
export const STARTING = 18;
/** A state machine of another kind has written the snapshot or a command. */
export const OTHER_KIND = 19;

const NAMES: readonly string[] = Object.freeze([
	"READY",
	"UNFORMATTED",
	"UNKNOWN_FORMAT",
	"SUPERBLOCK_DAMAGED",
	"FOREIGN_IDENTITY",
	"GEOMETRY_DIFFERS",
	"HARD_STATE_DAMAGED",
	"SNAPSHOT_DAMAGED",
	"LOG_GAP",
	"RECORD_DAMAGED",
	"UNKNOWN_RECORD",
	"CHAIN_BROKEN",
	"TAIL_AMBIGUOUS",
	"SECTOR_DAMAGED",
	"LEVEL_NOT_SPOKEN",
	"MEMBER_LIMIT",
	"OTHER_LIMITS",
	"OLD_IMAGE",
	"STARTING",
	"OTHER_KIND",
]);

/**
 * True if the node may have forgotten a vote, or an entry that it acknowledged. It must never vote or acknowledge again
 * in its incarnation.
 */
export function isForgetful(status: number): boolean {
	if (status === HARD_STATE_DAMAGED || status === TAIL_AMBIGUOUS || status === SECTOR_DAMAGED) return true;
	if (status === SNAPSHOT_DAMAGED || status === LOG_GAP || status === OLD_IMAGE) return true;
	return status === RECORD_DAMAGED || status === CHAIN_BROKEN;
}

/** True if another version wrote the flash. It is not damaged, and this build must not write to it. */
export function isFromAnotherVersion(status: number): boolean {
	return status === UNKNOWN_FORMAT || status === UNKNOWN_RECORD || status === LEVEL_NOT_SPOKEN;
}

/** @returns the name that people see, for example `UNFORMATTED` */
export function statusName(status: number): string {
	return NAMES[status] ?? "UNKNOWN_STATUS";
}
