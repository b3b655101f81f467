/** What a backup may replace: an empty file, or an earlier backup. It keeps a copy of a backup that it does not supersede. */
import { existsSync } from "node:fs";
import { bytesWriter, replacedBy, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { readLimited } from "../../../platform/node/files/limited-file.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { BACKUP_BYTES_MAX, type Backup, readBackup } from "./file.ts";

/** A checksum and JSON, as in each line of a backup. One such line is enough, because the others may be damaged. */
const LINE = /^(\ufeff)?[0-9a-f]{8} \{"/m;

/**
 * @returns the backup that the file has, which may be damaged; undefined if the file is empty or missing
 * @throws Refusal EXISTS for any other file; NOT_A_FILE, NO_FOLDER
 */
export function earlierBackup(path: string): Buffer | undefined {
	const size = replacedBy(path)?.size ?? 0;
	if (size === 0) return undefined;
	const bytes = size <= BACKUP_BYTES_MAX ? readLimited(path, BACKUP_BYTES_MAX, "a backup") : undefined;
	if (bytes && LINE.test(bytes.toString())) return bytes;
	throw new Refusal("EXISTS", `${path} is no backup, and stays as it is: give another name, or move the file away`);
}

/** @returns undefined for a backup that is damaged, or of a later version */
function wholeBackup(bytes: Uint8Array, path: string): Backup | undefined {
	try {
		return readBackup(bytes, path);
	} catch (error) {
		if (error instanceof Refusal) return undefined;
		throw error;
	}
}

/**
 * Copies the backup in a file, unless it is a whole and older one of the same cluster. It may be all that is left of a lost
 * cluster, whose id a new one has taken.
 * @returns the path of the copy
 */
export function keepUnlessSuperseded(path: string, { cluster, revision }: Backup): string | undefined {
	const bytes = earlierBackup(path);
	const old = bytes && wholeBackup(bytes, path);
	if (bytes === undefined || (old?.cluster === cluster && old.revision <= revision)) return undefined;
	const origin = old?.cluster ?? "unreadable";
	let kept = `${path}.${origin}`;
	for (let number = 2; existsSync(kept); number++) kept = `${path}.${origin}-${number}`;
	writeWhole(kept, bytesWriter(bytes), false);
	return kept;
}
