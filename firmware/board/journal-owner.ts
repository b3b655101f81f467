/** Finds which node a journal belongs to, without opening it: opening would write the next boot epoch. */
import type { Identity } from "../../core/journal/identity";
import { Medium } from "../../core/journal/medium/medium";
import { isOfAnotherVersion, READY, statusName, UNFORMATTED, UNKNOWN_FORMAT } from "../../core/journal/status";
import { SUPERBLOCK_BYTES, Superblock } from "../../core/journal/superblock";
import type { Flash } from "../../core/ports";

/** Follows the better way out in an error. */
export const WIPING =
	"Else save the flash with `esptool read-flash`, and then `wipe` this board, which erases its data";

/** @param status why a node does not run although its journal has an owner @returns its name, perhaps with advice */
export function statusWords(status: number): string {
	return `${statusName(status)}${isOfAnotherVersion(status) ? "; flash a newer Balsa" : ""}`;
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
export function journalOwner(flash: Flash): Identity | null {
	const superblock = new Superblock();
	const status = checkJournalVersion(flash, superblock);
	if (status === UNFORMATTED) return null;
	if (status !== READY)
		throw new Error(`${statusName(status)}; if this board had another firmware, flash that again. ${WIPING}`);
	return superblock;
}
