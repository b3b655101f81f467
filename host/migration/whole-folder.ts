/** Writes a folder that appears with all its files, or not at all. */
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { makeFolder, realPath, syncFolder, writeWhole } from "../../platform/node/files/durable-file.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { FLASH_FILE_BYTES } from "../emulator/flash-file.ts";

export interface NewFile {
	/** From the folder on. */
	readonly path: string;
	/** What the file begins with. */
	readonly bytes: Uint8Array;
	/** Writes all of it into the open file. */
	readonly write: (file: number) => void;
}

const DRAFT = /\.unfinished-[0-9a-f]{8}$/;

function isThere(folder: string, { bytes, path }: NewFile): boolean {
	const there = join(folder, path);
	const found = statSync(there, { throwIfNoEntry: false });
	if (found?.isFile() !== true || found.size > FLASH_FILE_BYTES) return false;
	return readFileSync(there).subarray(0, bytes.length).equals(bytes);
}

function publish(folder: string, files: readonly NewFile[]): void {
	const draft = `${folder}.unfinished-${randomBytes(4).toString("hex")}`;
	makeFolder(draft, statSync(folder, { throwIfNoEntry: false }));
	try {
		for (const { path, write } of files) {
			makeFolder(dirname(join(draft, path)));
			writeWhole(join(draft, path), write, false);
		}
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
	const folder = realPath(path);
	const isNew = !existsSync(folder) || (statSync(folder).isDirectory() && readdirSync(folder).length === 0);
	if (!isNew && !(statSync(folder).isDirectory() && files.every((file) => isThere(folder, file))))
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
