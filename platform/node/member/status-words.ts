/** Says what to do about a journal that does not open, by its status. */
import {
	CHAIN_BROKEN,
	FOREIGN_IDENTITY,
	GEOMETRY_DIFFERS,
	HARD_STATE_DAMAGED,
	LEVEL_NOT_SPOKEN,
	LOG_GAP,
	MEMBER_LIMIT,
	OLD_IMAGE,
	OTHER_KIND,
	OTHER_LIMITS,
	RECORD_DAMAGED,
	SECTOR_DAMAGED,
	SNAPSHOT_DAMAGED,
	STARTING,
	SUPERBLOCK_DAMAGED,
	TAIL_AMBIGUOUS,
	UNFORMATTED,
	UNKNOWN_FORMAT,
	UNKNOWN_RECORD,
} from "../../../core/journal/status.ts";

const RENEW =
	"formatting erases this member's keys, so copy its flash first. If a majority of the other members runs, they have the data: format a later incarnation of this member and add it with `balsa member replace`";

/** For a node that is asked over the network: its status does not say which format it found. */
export const NEWER_OR_OLD =
	"another version wrote its flash. After an update from commit de8e51d, `balsa migrate` carries the keys over (docs/internals/migration.md). Otherwise a newer Balsa wrote it: run that version";

const ADVICE: { readonly [status: number]: string } = Object.freeze({
	[UNFORMATTED]:
		"it was never formatted: run `balsa format` for a first member, or `balsa format --join` for one that is added later",
	// `adviceAbout` of later-format.ts has other words for a newer format.
	[UNKNOWN_FORMAT]:
		"commit de8e51d wrote this flash: stop all members, and `balsa migrate` carries their keys over (docs/internals/migration.md)",
	[SUPERBLOCK_DAMAGED]: `the flash does not say whose it is. If a format was cut off and the node never ran, it has no keys to save: format it again. Otherwise ${RENEW}`,
	[FOREIGN_IDENTITY]: `the flash belongs to another node: give each node its own. If that is lost, ${RENEW}`,
	[GEOMETRY_DIFFERS]: "the flash was formatted with another size or profile: run the build that formatted it",
	[HARD_STATE_DAMAGED]: `it may have forgotten a vote: ${RENEW}`,
	[SNAPSHOT_DAMAGED]: `no snapshot is whole: ${RENEW}`,
	[LOG_GAP]: `a part of the log is missing: ${RENEW}`,
	[RECORD_DAMAGED]: `an acknowledged record has rotted: ${RENEW}`,
	[UNKNOWN_RECORD]: "a newer version wrote this flash: run that version",
	[CHAIN_BROKEN]: `the flash lost a write: ${RENEW}`,
	[TAIL_AMBIGUOUS]: `the end of the log is torn or rotted, and nobody can tell which: ${RENEW}`,
	[SECTOR_DAMAGED]: `a sector of the log is damaged: ${RENEW}`,
	[OLD_IMAGE]: `the flash is an old backup, or another board has a copy of it: ${RENEW}`,
	[LEVEL_NOT_SPOKEN]: "this version does not speak the cluster's level: run a later one",
	[OTHER_LIMITS]:
		"this build has other limits than the one that wrote this flash: run a build with the limits of the others",
	[OTHER_KIND]:
		"a state machine with another `kind` or `stateBytes` wrote this flash, and nothing is lost: run the program that wrote it (docs/state-machine.md#changing-a-state-machine)",
	[STARTING]: "it is reading its flash, which takes some seconds: ask again",
	[MEMBER_LIMIT]: "the cluster has more members than this build holds: remove one, or run a build with larger limits",
});

/** @returns what happened to a journal with this status, and what to do next */
export function adviceOf(status: number): string {
	return ADVICE[status] ?? "this version does not know the status: run a later one";
}
