/** Finds which node a journal belongs to, without opening it: opening would write the next boot epoch. */
import type { Identity } from "../../core/journal/identity";
import { Medium } from "../../core/journal/medium";
import { READY, statusName, UNFORMATTED } from "../../core/journal/status";
import { SUPERBLOCK_BYTES, Superblock } from "../../core/journal/superblock";
import type { Flash } from "../../core/ports";

/** @returns null when the flash is blank; throws an Error with the name of the journal's status when it is damaged */
export function journalOwner(flash: Flash): Identity | null {
	const superblock = new Superblock();
	const status = superblock.load(new Medium(flash, SUPERBLOCK_BYTES));
	if (status === UNFORMATTED) return null;
	if (status !== READY)
		throw new Error(`${statusName(status)}; if this board had another firmware, \`wipe\` erases its data`);
	return superblock;
}
