/** Lets processes that write the same files take turns. */
import { spawnSync } from "node:child_process";
import { constants, mkdirSync, openSync } from "node:fs";
import { join } from "node:path";
import { say } from "./run.mjs";

/** Of <fcntl.h> on macOS: open(2) waits for the file's lock. */
const O_EXLOCK = 0x20;

/**
 * Waits until no other process has this folder. The kernel releases the lock when this process ends. A system that has
 * no way to lock goes on without.
 * @param {string} folder
 * @param {string} work names what the other process does
 */
export function takeLock(folder, work = "set-up") {
	mkdirSync(folder, { recursive: true });
	const flags = constants.O_WRONLY | constants.O_CREAT | (process.platform === "darwin" ? O_EXLOCK : 0);
	const file = openSync(join(folder, "lock"), flags);
	const flock = (...options) => spawnSync("flock", [...options, "3"], { stdio: ["ignore", "ignore", "inherit", file] });
	const { error, status } = flock("-n");
	if (error !== undefined || status === 0) return;
	say(`another ${work} runs here; waiting for it`);
	flock();
}
