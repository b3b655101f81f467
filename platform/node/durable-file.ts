/** Writes files that are whole and on the disk when a call returns. After a power cut there is the old file or the new one. */
import {
	closeSync,
	constants,
	existsSync,
	fsyncSync,
	ftruncateSync,
	mkdirSync,
	openSync,
	renameSync,
	rmSync,
	writeSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { openLocked } from "./locked-file";
import { Refusal } from "./refusal";

/** Errors of file systems that cannot sync a folder. */
const CANNOT_SYNC: readonly (string | undefined)[] = ["EINVAL", "ENOTSUP"];

/**
 * Linux may cache a file in pieces as long as the writes that made it, up to 2 MiB. Each later synchronous write of a few
 * bytes then walks all blocks of its piece. This is also the longest program of a flash file.
 */
const WRITE_BYTES_MAX = 64 * 1024;

/** Syncs the names in a folder to the disk: a file without its name is lost. */
export function syncFolder(path: string): void {
	const folder = openSync(path, constants.O_RDONLY);
	try {
		fsyncSync(folder);
	} catch (error) {
		if (!CANNOT_SYNC.includes((error as NodeJS.ErrnoException).code)) throw error;
	} finally {
		closeSync(folder);
	}
}

/** Makes a folder and its missing parents, and syncs them to the disk. */
export function makeFolder(path: string): void {
	const first = mkdirSync(path, { recursive: true });
	if (first === undefined) return;
	const top = dirname(resolve(first));
	for (let folder = dirname(resolve(path)); folder.length >= top.length; folder = dirname(folder)) {
		syncFolder(folder);
		if (folder === dirname(folder)) return;
	}
}

/**
 * Makes a file. It gets its name only when its content is on the disk, and the name is on the disk when this returns.
 * Another process must not use the draft or the file that is replaced, so both are locked until then.
 * @param write writes the content into the open file
 * @param mayReplace false if an existing file must not be replaced
 * @param isLocked true if the caller has locked the file that is replaced
 * @throws Refusal LOCKED, EXISTS; Error of the system
 */
export function writeWhole(path: string, write: (file: number) => void, mayReplace = true, isLocked = false): void {
	const draft = `${path}.new`;
	const file = openLocked(draft, constants.O_RDWR | constants.O_CREAT);
	let replaced: number | undefined;
	try {
		if (existsSync(path)) {
			if (!mayReplace) throw new Refusal("EXISTS", `${path} is there already`);
			if (!isLocked) replaced = openLocked(path, constants.O_RDWR);
		}
		ftruncateSync(file, 0);
		write(file);
		fsyncSync(file);
		renameSync(draft, path);
		syncFolder(dirname(path));
	} catch (error) {
		rmSync(draft, { force: true });
		throw error;
	} finally {
		if (replaced !== undefined) closeSync(replaced);
		closeSync(file);
	}
}

/** Writes `bytes[offset, +length)` to a file at `position`. */
export function writeAll(file: number, bytes: Uint8Array, offset: number, length: number, position: number): void {
	let done = 0;
	while (done < length)
		done += writeSync(file, bytes, offset + done, Math.min(length - done, WRITE_BYTES_MAX), position + done);
}
