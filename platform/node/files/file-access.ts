/** Decides who may use a file or a folder that has a key or data. */
import { fchmodSync, fchownSync, fstatSync, type Stats, statSync } from "node:fs";

export const PRIVATE_FILE = 0o600;
export const PRIVATE_FOLDER = 0o700;
const PERMISSIONS = 0o7777;
const GROUP = 0o070;
/** Marks a folder that many users share, such as /tmp. */
const STICKY = 0o1000;
/** Errors of a process that may not make the change, and of file systems without owners or modes. */
const CANNOT_CHANGE: readonly (string | undefined)[] = ["EPERM", "EINVAL", "ENOTSUP", "ENOSYS"];

/** @returns false if the change is not possible here */
function attempt(change: () => void): boolean {
	try {
		change();
		return true;
	} catch (error) {
		if (CANNOT_CHANGE.includes((error as NodeJS.ErrnoException).code)) return false;
		throw error;
	}
}

/**
 * Lets only its owner use an open file or folder. Root gives it to the user who owns the folder around it, because a
 * service must be able to open what root has prepared for it.
 * @param parent the folder around it
 */
export function makePrivate(file: number, parent: string): void {
	attempt(() => fchmodSync(file, fstatSync(file).isDirectory() ? PRIVATE_FOLDER : PRIVATE_FILE));
	const { gid, mode, uid } = statSync(parent);
	if (process.geteuid?.() === 0 && uid !== 0 && (mode & STICKY) === 0) attempt(() => fchownSync(file, uid, gid));
}

/** Gives an open file or folder the owner, group and mode of the one that it replaces. Only root can give one away. */
export function inheritAccess(file: number, { gid, mode, uid }: Stats): void {
	const hasGroup = attempt(() => fchownSync(file, uid, gid)) || attempt(() => fchownSync(file, -1, gid));
	// Another group must not get the rights of the old one.
	attempt(() => fchmodSync(file, mode & (hasGroup ? PERMISSIONS : PERMISSIONS & ~GROUP)));
}
