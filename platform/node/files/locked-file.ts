/**
 * Opens and locks files, so that no other process uses them meanwhile. It is an exclusive advisory lock of the kernel
 * (flock(2)). It ends with the process that holds it, even if that is killed. It works across containers, because it
 * belongs to the file and not to a process id.
 *
 * Node.js has no call for it. On macOS, open(2) takes the lock. Elsewhere, another program locks a file that it inherits.
 * The lock belongs to the open file, which this process shares, so it stays after that program has ended.
 */
import { spawnSync } from "node:child_process";
import { closeSync, constants, existsSync, fstatSync, openSync, readdirSync, readFileSync, statSync } from "node:fs";
import { Refusal } from "../refusal.ts";
import { PRIVATE_FILE } from "./file-access.ts";

/** Exit code of a locker when another process has the lock. */
const TAKEN = 1;
/** Programs that lock their descriptor 3. The first one that exists does it. */
const LOCKERS: readonly (readonly string[])[] = [
	["flock", "-x", "-n", "3"],
	// 6 is LOCK_EX | LOCK_NB.
	["perl", "-e", 'open(F, "<&=3") or die "$!\\n"; exit 0 if flock(F, 6); exit 1 if $!{EWOULDBLOCK}; die "$!\\n"'],
	// For a service whose PATH has only Node.js.
	["/usr/bin/flock", "-x", "-n", "3"],
];
/** Of <fcntl.h> on macOS; Node.js does not name it. */
const O_EXLOCK = 0x20;

/**
 * Opens a file and locks it, without waiting. To close the descriptor releases the lock.
 * @param flags those of `open`; on a network file system they must include writing
 * @param advice tells the user what to do when another process has the file
 * @returns the descriptor
 * @throws Refusal LOCKED when another process has the file, MISSING_TOOL; Error of the system
 */
export function openLocked(
	path: string,
	flags: number,
	advice = "stop it first, two nodes must never run from one flash",
): number {
	const open = process.platform === "darwin" ? openWithLock : openThenLock;
	for (;;) {
		const file = open(path, flags);
		if (file === undefined) throw new Refusal("LOCKED", `${path} is in use by ${holderOf(path)}: ${advice}`);
		// `format` may have replaced the file before it was locked.
		if (isStillAt(path, file)) return file;
		closeSync(file);
	}
}

/** @returns undefined when another opening of this file has the lock, in this process or in another */
function openWithLock(path: string, flags: number): number | undefined {
	try {
		return openSync(path, flags | O_EXLOCK | constants.O_NONBLOCK, PRIVATE_FILE);
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code === "EAGAIN") return undefined;
		throw error;
	}
}

/** @returns the same as `openWithLock` */
function openThenLock(path: string, flags: number): number | undefined {
	const file = openSync(path, flags, PRIVATE_FILE);
	let isLocked = false;
	try {
		isLocked = tryLock(file);
		return isLocked ? file : undefined;
	} finally {
		if (!isLocked) closeSync(file);
	}
}

function tryLock(file: number): boolean {
	for (const [program, ...words] of LOCKERS) {
		const { error, signal, status, stderr } = spawnSync(program, words, {
			stdio: ["ignore", "ignore", "pipe", file],
			encoding: "utf8",
		});
		if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") continue;
		if (error !== undefined) throw error;
		if (status === 0 || status === TAKEN) return status === 0;
		throw new Error(`${program} failed (${signal ?? status}): ${stderr.trim() || "it gave no reason"}`);
	}
	throw new Refusal("MISSING_TOOL", "flock is missing, which locks files: install util-linux or perl");
}

/** @returns true if `path` still names the open file: a lock on a replaced file protects nothing */
function isStillAt(path: string, file: number): boolean {
	const there = statSync(path, { throwIfNoEntry: false });
	const open = fstatSync(file);
	return there !== undefined && there.dev === open.dev && there.ino === open.ino;
}

/** @returns the process that holds the lock of a file, in words */
function holderOf(path: string): string {
	if (!existsSync("/proc/self")) return "another process, which `lsof` names";
	const { dev, ino } = statSync(path);
	const pid = entriesOf("/proc").find((name) => /^\d+$/.test(name) && holds(name, dev, ino));
	return pid === undefined ? "a process that is not seen from here (of another user or container)" : `process ${pid}`;
}

function holds(process: string, device: number, inode: number): boolean {
	return entriesOf(`/proc/${process}/fd`).some((name) => {
		try {
			const { dev, ino } = statSync(`/proc/${process}/fd/${name}`);
			if (dev !== device || ino !== inode) return false;
			return /^lock:.*\bFLOCK\b/m.test(readFileSync(`/proc/${process}/fdinfo/${name}`, "latin1"));
		} catch {
			return false; // It was closed meanwhile.
		}
	});
}

function entriesOf(folder: string): string[] {
	try {
		return readdirSync(folder);
	} catch {
		return [];
	}
}
