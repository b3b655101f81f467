/** Lets processes that write the same files take turns. */
import { constants, mkdirSync } from "node:fs";
import { join } from "node:path";
import { openWithLock } from "../../../platform/node/files/lock.mjs";
import { say } from "./run.mjs";

/**
 * Waits until no other process has this folder. The kernel releases the lock when this process ends.
 * @param {string} folder
 * @param {string} work names what the other process does
 */
export function takeLock(folder, work = "set-up") {
	mkdirSync(folder, { recursive: true });
	const lock = (waits) => openWithLock(join(folder, "lock"), constants.O_WRONLY | constants.O_CREAT, { waits });
	if (lock(false) !== undefined) return;
	say(`another ${work} runs here; waiting for it`);
	lock(true);
}
