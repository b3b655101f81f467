/** Opens files with their lock (lock.mjs), so that no other process uses them meanwhile. */
import { closeSync, fstatSync, statSync } from "node:fs";
import { Refusal } from "../refusal.ts";
import { PRIVATE_FILE } from "./file-access.ts";
import { openWithLock } from "./lock.mjs";

/**
 * Opens a file and locks it, without waiting. To close the descriptor releases the lock.
 * @param flags those of `open`; on a network file system they must include writing
 * @param advice tells the user what to do when another process has the file
 * @returns the descriptor
 * @throws Refusal LOCKED when another process has the file; Error of the system
 */
export function openLocked(
	path: string,
	flags: number,
	advice = "stop it first, two nodes must never run from one flash",
): number {
	for (;;) {
		const file = openWithLock(path, flags, { mode: PRIVATE_FILE });
		if (file === undefined)
			throw new Refusal("LOCKED", `${path} is in use by a process, which \`lsof\` names: ${advice}`);
		// `format` may have replaced the file before it was locked.
		if (isStillAt(path, file)) return file;
		closeSync(file);
	}
}

/** @returns true if `path` still names the open file: a lock on a replaced file protects nothing */
function isStillAt(path: string, file: number): boolean {
	const there = statSync(path, { throwIfNoEntry: false });
	const open = fstatSync(file);
	return there !== undefined && there.dev === open.dev && there.ino === open.ino;
}
