/**
 * The kernel's exclusive advisory lock of a file (flock(2)). It ends with the process that holds it, even if that is
 * killed. It works across containers, because it belongs to the file and not to a process id.
 *
 * Node.js has no call for it. On macOS, open(2) takes the lock. Elsewhere, the program `flock` locks a file that it
 * inherits. The lock belongs to the open file, which this process shares, so it stays after that program has ended.
 *
 * This file is JavaScript because the set-up of an installed package imports it, and Node.js strips no types there.
 */
import { spawnSync } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";

/** Of <fcntl.h> on macOS; Node.js does not name it. */
const O_EXLOCK = 0x20;
/** The exit code of `flock` when the file is locked already. */
const TAKEN = 1;

/**
 * Opens a file and locks it. To close the descriptor releases the lock. Without `flock`, it warns and only opens the file.
 * @param {string} path
 * @param {number} flags those of `open`; on a network file system they must include writing
 * @param {{ mode?: number, waits?: boolean }} [options] `mode`: of a new file
 * @returns {number | undefined} the descriptor; undefined if another opening has the lock, in any process
 */
export function openWithLock(path, flags, { mode, waits = false } = {}) {
	if (process.platform === "darwin")
		try {
			return openSync(path, flags | O_EXLOCK | (waits ? 0 : constants.O_NONBLOCK), mode);
		} catch (error) {
			if (error.code === "EAGAIN") return undefined;
			throw error;
		}
	const file = openSync(path, flags, mode);
	const { error, signal, status, stderr } = spawnSync("flock", waits ? ["3"] : ["-n", "3"], {
		// The PATH of a service may have only Node.js.
		env: { PATH: `${process.env["PATH"] ?? "/bin"}:/usr/bin` },
		stdio: ["ignore", "ignore", "pipe", file],
		encoding: "utf8",
	});
	if (error?.code === "ENOENT")
		console.error(`balsa: warning: flock is missing, so two processes could write ${path} at once: install util-linux`);
	else if (status !== 0) {
		closeSync(file);
		if (status === TAKEN) return undefined;
		throw error ?? new Error(`flock failed (${signal ?? status}): ${stderr.trim() || "it gave no reason"}`);
	}
	return file;
}
