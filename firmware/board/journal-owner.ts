/** Finds which node a journal belongs to, without opening it: opening would write the next boot epoch. */
import { completeFormat, Remains } from "../../core/journal/boot/remains.ts";
import { Medium } from "../../core/journal/medium/medium.ts";
import {
	FOREIGN_IDENTITY,
	isFromAnotherVersion,
	READY,
	SUPERBLOCK_DAMAGED,
	statusName,
	UNFORMATTED,
	UNKNOWN_FORMAT,
} from "../../core/journal/status.ts";
import { RETURNED, SUPERBLOCK_BYTES, Superblock } from "../../core/journal/superblock.ts";
import type { Limits } from "../../core/limits.ts";
import type { Flash } from "../../core/ports.ts";
import type { Settings } from "./settings.ts";

/** Follows the better way out in an error. */
export const WIPING =
	"Else save the flash with `esptool read-flash`, and then `wipe` this board, which erases its data";

/** @param status why a node does not run although its journal has an owner @returns its name, perhaps with advice */
export function statusWords(status: number): string {
	return `${statusName(status)}${isFromAnotherVersion(status) ? "; flash a newer Balsa" : ""}`;
}

/** @returns the superblock's status @throws Error if another version wrote the superblock or the keys */
export function checkJournalVersion(flash: Flash, superblock = new Superblock()): number {
	const status = superblock.load(new Medium(flash, SUPERBLOCK_BYTES));
	if (status !== UNKNOWN_FORMAT) return status;
	const { later } = superblock;
	if (later !== "") throw new Error(`UNKNOWN_FORMAT: the journal has ${later}; flash a newer Balsa`);
	throw new Error(`UNKNOWN_FORMAT: an earlier Balsa wrote the journal; \`balsa migrate\` converts it. ${WIPING}`);
}

/** @returns null when the flash is blank; throws an Error with the name of the journal's status when it is damaged */
export function journalOwner(flash: Flash): Superblock | null {
	const superblock = new Superblock();
	const status = checkJournalVersion(flash, superblock);
	if (status === UNFORMATTED) return null;
	if (status === READY) return superblock;
	// The power was cut while the node formatted its journal to return. It goes on by itself.
	const remains = new Remains(new Medium(flash, SUPERBLOCK_BYTES));
	if (remains.load() && remains.hasAsked) return remains.superblock;
	throw new Error(`${statusName(status)}; if this board had another firmware, flash that again. ${WIPING}`);
}

/**
 * A node that has forgotten a promise formats its journal, and returns in its next incarnation. This lets the bond follow,
 * and completes such a format after a power cut. It throws as `journalOwner` does.
 */
export function followReturn(settings: Settings, flash: Flash, limits: Limits, mac: string): void {
	if (!settings.isKnown || settings.adoption !== null) return;
	if (checkJournalVersion(flash) === SUPERBLOCK_DAMAGED) completeFormat(flash, limits);
	const owner = journalOwner(flash);
	if (owner !== null && (owner.flags & RETURNED) !== 0 && settings.isSuccessor(owner, mac)) settings.bind(owner, mac);
}

/**
 * @returns the status with which a board that refuses to start its node answers `balsa status`; READY for none. A copied
 * journal gets none, because a person at the console must decide about it
 */
export function refusalStatus(settings: Settings, flash: Flash): number {
	if (settings.adoption !== null) return READY;
	const superblock = new Superblock();
	const status = superblock.load(new Medium(flash, SUPERBLOCK_BYTES));
	const { boundId } = settings;
	return status === READY && boundId > 0 && boundId !== superblock.id ? FOREIGN_IDENTITY : status;
}
