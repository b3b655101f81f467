/**
 * The file of a backup: lines of text, each a checksum, a space and JSON.
 *
 *   CRC {"balsaBackup":1,"cluster":"8f0c…","revision":930,"taken":"2026-…","configuration":{…},"members":[…],"hasKey":true,…}
 *   CRC {"lease":17,"seconds":60}                                                  for each lease, by its id
 *   CRC {"key":"colour","value":"blue","createRevision":4,"modRevision":9,…}       for each key, in the order of bytes
 *   CRC {"leases":1,"keys":1}
 *
 * Each checksum is the CRC-32C of all JSON texts up to that line, in 8 hexadecimal digits. So a line that is damaged,
 * missing, doubled or out of place is found there. Keys and values that are no UTF-8 text are `keyHex` and `valueHex`.
 * `cut -c10- FILE` is the JSON alone. Spaces at the end of the last line give the file a length that `etcdctl snapshot
 * save` accepts. Later versions keep the checksum of the first line, and its field `balsaBackup`. A new field
 * needs no new version, because readers ignore it.
 */
import { crc32c } from "../../../core/bytes.ts";
import type { Configuration } from "../../../core/configuration.ts";
import { BASE_LEVEL } from "../../../core/level.ts";
import type { Pair } from "../../../platform/node/client/client.ts";
import { hex32 } from "../../../platform/node/drivers/cluster-id.ts";
import { readLimited } from "../../../platform/node/files/limited-file.ts";
import type { StoreState } from "../../../platform/node/member/restored-image.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { field } from "../../terminal/key-output.ts";
import { isUser } from "./users.ts";

/** The largest backup has 14 MB: a full store of profile L, whose values are control characters. */
export const BACKUP_BYTES_MAX = 16 * 1024 * 1024;
const VERSION = 1;
const CHECKSUM_DIGITS = 8;
/** etcdctl expects pages of a database, and then a checksum of 32 bytes. */
const PAGE_BYTES = 512;
const REST_BYTES = 32;

/** The numbers of a configuration that all members share. */
export const SHARED_NUMBERS = [
	"level",
	"heartbeatMs",
	"electionMsMin",
	"electionMsMax",
	"stallMs",
	"leaseMs",
	"driftPerMille",
	"quietAfterMs",
] as const;

export function sharedNumbers(configuration: Configuration): Settings["configuration"] {
	return Object.fromEntries(SHARED_NUMBERS.map((name) => [name, configuration[name]])) as Settings["configuration"];
}

/** Gives a new cluster the numbers of a backup. It has no older members, so it begins at the base level at least. */
export function restoreNumbers(configuration: Configuration, backup: Settings): void {
	for (const name of SHARED_NUMBERS) configuration[name] = backup.configuration[name];
	configuration.level = Math.max(configuration.level, BASE_LEVEL);
}

/** What made the cluster. Backups of commit 2337fb36 lack the optional fields. */
export interface Settings {
	readonly configuration: { readonly [name in (typeof SHARED_NUMBERS)[number]]: number };
	/** The members at that time, as ID=HOST:PORT. A restored cluster has others. */
	readonly members: readonly string[];
	/** Of the preferred leaders, by their ids. */
	readonly priorities?: { readonly [id: number]: number };
	/** The key itself is in no backup. */
	readonly hasKey?: boolean;
	/** Its name; missing if the leader did not tell it. */
	readonly profile?: string;
}

export interface Backup extends StoreState, Settings {
	/** Id of the cluster from which it was made. */
	readonly cluster: string;
	/** When it was made, by the clock of that machine (ISO 8601). */
	readonly taken: string;
	/** By the id of a lease: how long it had left then. A lease that is missing here counts with its full time. */
	readonly secondsLeft?: { readonly [lease: number]: number };
}

export type Fields = { readonly [name: string]: unknown };

/** Gives the lines of one file their checksums. */
export class LineWriter {
	#checksum = 0;

	next(json: string): Uint8Array {
		const bytes = Buffer.from(json);
		this.#checksum = crc32c(this.#checksum, bytes, 0, bytes.length);
		return Buffer.from(`${hex32(this.#checksum)} ${json}\n`);
	}
}

export function fieldsOf({ createRevision, key, lease, modRevision, value, version }: Pair): Fields {
	return { ...field("key", key, false), ...field("value", value, false), createRevision, modRevision, version, lease };
}

/** @returns the content of the file */
export function backupText({ leases, pairs, ...head }: Backup): Uint8Array {
	const texts = [{ balsaBackup: VERSION, ...head }, ...leases, ...pairs.map(fieldsOf)].map((item) =>
		JSON.stringify(item),
	);
	const end = JSON.stringify({ leases: leases.length, keys: pairs.length });
	const length = [...texts, end].reduce((sum, json) => sum + CHECKSUM_DIGITS + 2 + Buffer.byteLength(json), 0);
	const missing = (PAGE_BYTES + REST_BYTES - (length % PAGE_BYTES)) % PAGE_BYTES;
	const lines = new LineWriter();
	return Buffer.concat([...texts, end + " ".repeat(missing)].map((json) => lines.next(json)));
}

function checkVersion({ balsaBackup: version }: Fields, path: string): void {
	if (version !== undefined && version !== VERSION)
		throw new Refusal("UNKNOWN_VERSION", `${path} is a backup of version ${version}: take a newer Balsa`);
}

/** @returns the checksum after a line; undefined if the line does not begin with it */
function checksumAfter(before: number, line: string, isLast: boolean): number | undefined {
	const json = Buffer.from(line.slice(CHECKSUM_DIGITS + 1), "latin1");
	if (json.length === 0) return undefined;
	let checksum = crc32c(before, json, 0, json.length);
	// An editor may have removed the spaces at the end of the file.
	for (let spaces = 0; spaces < (isLast ? PAGE_BYTES : 1); spaces++) {
		if (line.startsWith(`${hex32(checksum)} `)) return checksum;
		checksum = crc32c(checksum, Buffer.from(" "), 0, 1);
	}
	return undefined;
}

/**
 * Checks the lines of a file. The checksums cover all data, so a byte order mark, line ends and empty lines do not matter.
 * @returns their JSON
 * @throws Refusal that names the first line which is not as written; or UNKNOWN_VERSION, whatever follows the first line
 */
export function* linesOf(bytes: Uint8Array, path: string): Generator<Fields> {
	// One character for each byte. A byte that is not UTF-8 is damage, which the checksum of its line shows.
	const text = Buffer.from(new TextDecoder().decode(bytes)).toString("latin1");
	const dataEnd = text.trimEnd().length;
	let checksum: number | undefined = 0;
	let number = 0;
	for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
		if (/^[ \t]+$/.test(line)) continue;
		const where = `${path}: line ${++number}, which begins at byte ${index},`;
		const end = index + line.length;
		checksum = checksumAfter(checksum, line, end >= dataEnd);
		if (checksum === undefined && end === text.length)
			throw new Refusal("CUT_SHORT", `${where} has no end: take another backup, this one is not whole`);
		if (checksum === undefined)
			throw new Refusal(
				number === 1 ? "NO_BACKUP" : "DAMAGED",
				number === 1
					? `${path} does not begin like a backup: give a file from \`balsa backup\`, or another copy of it. If an editor or a shell has changed its encoding, save it as UTF-8`
					: `${where} is damaged, or one before it is missing: take another copy of the file`,
			);
		const fields: Fields = JSON.parse(Buffer.from(line.slice(CHECKSUM_DIGITS + 1), "latin1").toString());
		if (number === 1) checkVersion(fields, path);
		yield fields;
	}
}

function dataOf(fields: Fields, name: string): Uint8Array {
	const text = fields[name];
	return typeof text === "string" ? Buffer.from(text) : Buffer.from(String(fields[`${name}Hex`]), "hex");
}

export function pairOf(fields: Fields): Pair {
	return { ...(fields as unknown as Pair), key: dataOf(fields, "key"), value: dataOf(fields, "value") };
}

/**
 * Reads a whole backup.
 * @param path names the file in messages
 * @throws Refusal NO_BACKUP, DAMAGED, CUT_SHORT or UNKNOWN_VERSION
 */
export function readBackup(bytes: Uint8Array, path: string): Backup {
	const lines = linesOf(bytes, path);
	const head: Fields | undefined = lines.next().value;
	if (head === undefined) throw new Refusal("NO_BACKUP", `${path} is empty: give a file from \`balsa backup\``);
	if (!("balsaBackup" in head))
		throw new Refusal("NO_BACKUP", `${path} is what an interrupted backup has left: run \`balsa backup\` again`);
	const leases: Backup["leases"][number][] = [];
	const pairs: Pair[] = [];
	let [last, count] = [head, 1];
	for (last of lines) {
		count++;
		if ("modRevision" in last) pairs.push(pairOf(last));
		else if ("lease" in last && "seconds" in last) leases.push(last as Backup["leases"][number]);
	}
	if (last["keys"] !== pairs.length || last["leases"] !== leases.length)
		throw new Refusal(
			"CUT_SHORT",
			`${path} ends after line ${count}, before the end of the backup: take another copy of the file`,
		);
	return { ...(head as unknown as Backup), leases, pairs };
}

/** As `readBackup`, from a file or a pipe. @throws Refusal NO_FILE and TOO_LARGE too */
export function readBackupFile(path: string): Backup {
	let bytes: Uint8Array;
	try {
		bytes = readLimited(path, BACKUP_BYTES_MAX, "a backup");
	} catch (error) {
		if (error instanceof Refusal) throw error;
		throw new Refusal(
			"NO_FILE",
			`${path} cannot be read: ${(error as Error).message}; check the name and the permissions`,
		);
	}
	return readBackup(bytes, path);
}

/** @returns what a backup holds, for people */
export function contentOf({ hasKey, leases, pairs, revision }: Backup): string {
	const count = (number: number, what: string) => `${number} ${what}${number === 1 ? "" : "s"}`;
	const users = hasKey === false ? 0 : pairs.filter(isUser).length;
	const content = `revision ${revision}, ${count(pairs.length - users, "key")}, ${count(leases.length, "lease")}`;
	return users === 0 ? content : `${content}, ${count(users, "user")}`;
}
