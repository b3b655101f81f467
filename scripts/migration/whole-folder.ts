/** Writes a folder that appears with all its files, or not at all. */
import { randomBytes } from "node:crypto";
import {
	closeSync,
	existsSync,
	fsyncSync,
	mkdirSync,
	openSync,
	readdirSync,
	readFileSync,
	realpathSync,
	renameSync,
	rmSync,
	statSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { makeFolder, syncFolder } from "../../platform/node/durable-file";
import { Refusal } from "../../platform/node/refusal";

export interface NewFile {
	/** From the folder on. */
	readonly path: string;
	/** What the file begins with. */
	readonly bytes: Uint8Array;
	/** Writes all of it into the open file. */
	readonly write: (file: number) => void;
	readonly mode?: number;
}

const DRAFT = /\.unfinished-[0-9a-f]{8}$/;

function isThere(folder: string, { bytes, path }: NewFile): boolean {
	const there = join(folder, path);
	return existsSync(there) && readFileSync(there).subarray(0, bytes.length).equals(bytes);
}

function create(folder: string, { mode = 0o666, path, write }: NewFile): void {
	const target = join(folder, path);
	makeFolder(dirname(target));
	const file = openSync(target, "wx", mode);
	try {
		write(file);
		fsyncSync(file);
	} finally {
		closeSync(file);
	}
	syncFolder(dirname(target));
}

function publish(folder: string, files: readonly NewFile[]): void {
	makeFolder(dirname(folder));
	const draft = `${folder}.unfinished-${randomBytes(4).toString("hex")}`;
	mkdirSync(draft);
	try {
		for (const file of files) create(draft, file);
		// This replaces an empty folder, and fails if the folder has got files meanwhile.
		renameSync(draft, folder);
	} catch (error) {
		rmSync(draft, { recursive: true, force: true });
		throw error;
	}
}

/**
 * Fills a draft beside the folder, and renames it. Then it removes the drafts of runs that were killed.
 * @returns false if the folder had these files already
 * @throws Refusal EXISTS if it has anything else; NOT_WRITTEN
 */
export function writeFolder(path: string, files: readonly NewFile[]): boolean {
	const folder = existsSync(path) ? realpathSync(path) : resolve(path);
	const isNew = !existsSync(folder) || (statSync(folder).isDirectory() && readdirSync(folder).length === 0);
	if (!isNew && !files.every((file) => isThere(folder, file)))
		throw new Refusal(
			"EXISTS",
			`${path} has other files, or members that have run since their migration; nothing was written. Give a new folder as --data`,
		);
	try {
		if (isNew) publish(folder, files);
	} catch (error) {
		const advice = "Give a --data with room, in a folder that you may write to, and not a mount point itself";
		throw new Refusal("NOT_WRITTEN", `${path} was not made: ${(error as Error).message}. ${advice}`);
	}
	const parent = dirname(folder);
	syncFolder(parent);
	for (const name of readdirSync(parent))
		if (DRAFT.test(name) && name.replace(DRAFT, "") === basename(folder))
			rmSync(join(parent, name), { recursive: true, force: true });
	return isNew;
}
