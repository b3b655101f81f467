/**
 * The one way to write a file that has a key or data. The file is whole and on the disk when a call returns, and after a
 * power cut there is the old file or the new one. A symbolic link stays, and its target is written. file-access.ts
 * says who may use the file.
 */
import {
	closeSync,
	constants,
	existsSync,
	fsyncSync,
	lstatSync,
	mkdirSync,
	openSync,
	readFileSync,
	readlinkSync,
	realpathSync,
	renameSync,
	rmdirSync,
	rmSync,
	type Stats,
	statSync,
	writeSync,
} from "node:fs";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { Refusal } from "../refusal.ts";
import { inheritAccess, makePrivate, PRIVATE_FOLDER } from "./file-access.ts";
import { openLocked } from "./locked-file.ts";

export interface WholeFile {
	readonly path: string;
	/** Writes the content into the open file. */
	readonly write: (file: number) => void;
	/** False if an existing file must not be replaced. */
	readonly mayReplace: boolean;
	/** The caller has locked the file that is replaced. That file cannot be put back, so it must be the last one. */
	readonly isLocked?: boolean;
}

/** Errors of file systems that cannot sync a folder. */
const CANNOT_SYNC: readonly (string | undefined)[] = ["EINVAL", "ENOTSUP"];
/**
 * Linux may cache a file in pieces as long as the writes that made it, up to 2 MiB. Each later synchronous write of a few
 * bytes then walks all blocks of its piece. This is also the longest program of a flash file.
 */
const WRITE_BYTES_MAX = 64 * 1024;
/** Ends the name of a draft. People name their own files `.new`, and a draft that was left behind is deleted. */
const DRAFT = ".unfinished";
const BUSY = "wait until that command has ended";

function withFolder(path: string, use: (folder: number) => void): void {
	const folder = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY);
	try {
		use(folder);
	} finally {
		closeSync(folder);
	}
}

/** Syncs the names in a folder to the disk: a file without its name is lost. */
export function syncFolder(path: string): void {
	try {
		withFolder(path, fsyncSync);
	} catch (error) {
		if (!CANNOT_SYNC.includes((error as NodeJS.ErrnoException).code)) throw error;
	}
}

/** @returns the path without symbolic links. Its last parts need not exist, nor the target of a link */
export function realPath(path: string): string {
	try {
		return realpathSync.native(path);
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code !== "ENOENT" || dirname(path) === path) throw error;
	}
	const folder = realPath(dirname(path));
	const place = join(folder, basename(path));
	if (lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return place;
	const target = readlinkSync(place);
	return realPath(isAbsolute(target) ? target : `${folder}${sep}${target}`);
}

/**
 * Makes a folder and its missing parents for their owner alone, and syncs them to the disk.
 * @param replaced the folder whose place the new one will take, and whose owner and mode it gets
 * @returns the folders that it made, the innermost first
 */
export function makeFolder(path: string, replaced?: Stats): string[] {
	const folder = realPath(resolve(path));
	if (existsSync(folder)) return [];
	const parent = dirname(folder);
	const parents = makeFolder(parent);
	// Another process may have made it meanwhile.
	if (mkdirSync(folder, { recursive: true, mode: PRIVATE_FOLDER }) === undefined) return parents;
	withFolder(folder, (made) => (replaced === undefined ? makePrivate(made, parent) : inheritAccess(made, replaced)));
	syncFolder(parent);
	return [folder, ...parents];
}

/** Runs `fill` once the folder exists. If that fails, it removes the folders that it has made. */
export function inFolder(path: string, fill: () => void): void {
	const made = makeFolder(path);
	try {
		fill();
	} catch (error) {
		try {
			for (const folder of made) rmdirSync(folder);
		} catch {
			// Another process has put a file there.
		}
		throw error;
	}
}

/**
 * Opens and locks a working file for its owner alone, and makes it if it is missing. Nobody has named it, so a link in
 * its place is not followed.
 * @throws Refusal LOCKED; Error of the system
 */
export function openWorkingFile(path: string, flags = constants.O_CREAT): number {
	const file = openLocked(path, constants.O_RDWR | constants.O_NOFOLLOW | flags, BUSY);
	makePrivate(file, dirname(path));
	return file;
}

/**
 * @returns the file that writing to `path` replaces, if there is one
 * @throws Refusal NOT_A_FILE, NO_FOLDER
 */
export function replacedBy(path: string): Stats | undefined {
	if (path === "-") throw new Refusal("NOT_A_FILE", "- is the standard stream; nothing was written: name a file");
	const found = statSync(path, { throwIfNoEntry: false });
	if (found?.isFile() === false)
		throw new Refusal("NOT_A_FILE", `${path} is a folder, a device or a pipe; nothing was written: name a file`);
	if (found === undefined && !existsSync(dirname(realPath(path))))
		throw new Refusal("NO_FOLDER", `the folder of ${path} does not exist; nothing was written: make it first`);
	return found;
}

/** A file that is written beside its place. Another process must use neither it nor the old file, so both are locked. */
class Draft {
	readonly #target: string;
	readonly #path: string;
	#file: number | undefined;
	#replaced: number | undefined;
	isPublished = false;

	constructor(path: string) {
		this.#target = realPath(path);
		this.#path = this.#target + DRAFT;
	}

	/** Does all that can be refused, and changes no file. */
	fill({ isLocked, mayReplace, path, write }: WholeFile): void {
		replacedBy(path);
		this.#removeLeftover();
		this.#file = openWorkingFile(this.#path, constants.O_CREAT | constants.O_EXCL);
		// Only the lock of the draft keeps other commands from making the file.
		const old = replacedBy(path);
		if (old !== undefined) {
			if (!mayReplace) throw new Refusal("EXISTS", `${path} is there already: move it away, or give another name`);
			if (!isLocked) this.#replaced = openLocked(path, constants.O_RDWR);
			inheritAccess(this.#file, old);
		}
		write(this.#file);
		fsyncSync(this.#file);
	}

	publish(): void {
		renameSync(this.#path, this.#target);
		this.isPublished = true;
		syncFolder(dirname(this.#target));
	}

	/** Undoes `publish`. The old file is still open, so its content is still there. */
	withdraw(): void {
		if (this.#replaced === undefined) rmSync(this.#target);
		else writeWhole(this.#target, bytesWriter(readFileSync(this.#replaced)), true, true);
	}

	close(): void {
		if (this.#replaced !== undefined) closeSync(this.#replaced);
		if (this.#file === undefined) return;
		if (!this.isPublished) rmSync(this.#path, { force: true });
		closeSync(this.#file);
	}

	/** The draft of a killed command is not used again, because others may have opened it. */
	#removeLeftover(): void {
		if (!existsSync(this.#path)) return;
		const file = openWorkingFile(this.#path, 0);
		rmSync(this.#path);
		closeSync(file);
	}
}

/**
 * Writes all of the files, or none: the first one gets its name only when all are on the disk. They get their names in
 * their order, so a power cut at that moment leaves the first ones new and the others old.
 * @param whenReady runs just before the first file gets its name
 * @throws Refusal LOCKED, EXISTS, NOT_A_FILE, NO_FOLDER; Error of the system
 */
export function writeFiles(files: readonly WholeFile[], whenReady?: () => void): void {
	const drafts = files.map(({ path }) => new Draft(path));
	try {
		for (const [at, draft] of drafts.entries()) draft.fill(files[at]);
		whenReady?.();
		for (const draft of drafts) draft.publish();
	} catch (error) {
		const published = drafts.filter(({ isPublished }) => isPublished);
		if (published.length < drafts.length) for (const draft of published) draft.withdraw();
		throw error;
	} finally {
		for (const draft of drafts) draft.close();
	}
}

/** As `writeFiles`, for one file. The parameters are the fields of `WholeFile`. */
export function writeWhole(path: string, write: WholeFile["write"], mayReplace = true, isLocked = false): void {
	writeFiles([{ path, write, mayReplace, isLocked }]);
}

/** @returns the `write` of a file with this content */
export function bytesWriter(bytes: Uint8Array): WholeFile["write"] {
	return (file) => writeAll(file, bytes, 0, bytes.length, 0);
}

/** Writes `bytes[offset, +length)` to a file at `position`. */
export function writeAll(file: number, bytes: Uint8Array, offset: number, length: number, position: number): void {
	let done = 0;
	while (done < length)
		done += writeSync(file, bytes, offset + done, Math.min(length - done, WRITE_BYTES_MAX), position + done);
}
