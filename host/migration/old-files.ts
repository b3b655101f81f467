/** Finds and reads the flash files of an old cluster. It opens nothing for writing. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { incarnationName } from "../../platform/node/client/membership.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { isAlive } from "../emulator/state.ts";
import { readText } from "../system/text-file.ts";
import { Unreadable } from "./items.ts";
import { formatOf, OLD_FORMAT, type OldMember, readOldMember } from "./old-member.ts";

export interface OldFile extends OldMember {
	readonly path: string;
}

export interface OldFiles {
	readonly members: readonly OldFile[];
	/** For each file on which no state is left: its path, and why. */
	readonly unreadable: readonly string[];
}

/** The file of an emulated board is the largest. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;
const NOTE_BYTES_MAX = 64 * 1024;

/** @returns the text of a lock file, or of the launcher's record of its boards */
export function readNote(path: string): string {
	return readText(path, "such a file", NOTE_BYTES_MAX);
}

/** @param path a flash file, the --data of `balsa serve`, or the folder of `npm start` */
function filesIn(path: string): string[] {
	const found = statSync(path, { throwIfNoEntry: false });
	if (found === undefined) throw new Refusal("NO_FLASH", `${path} does not exist: give the old members' flash files`);
	if (!found.isDirectory()) return [path];
	const folder = existsSync(join(path, "flash")) ? join(path, "flash") : path;
	const names = readdirSync(folder).filter((name) => name.endsWith(".flash"));
	if (names.length === 0) throw new Refusal("NO_FLASH", `${folder} has no *.flash file: name the files themselves`);
	return names.sort().map((name) => join(folder, name));
}

/** @returns the folder of `npm start` that has this flash file, if there is one */
export function boardsFolderOf(path: string): string | undefined {
	const folder = dirname(dirname(resolve(path)));
	return existsSync(join(folder, "identity.json")) ? folder : undefined;
}

/** @returns when a process started, as de8e51d notes it: field 22 of proc(5), or "0" on other systems */
function startOf(pid: number): string {
	if (!existsSync(`/proc/${pid}/stat`)) return "0";
	const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
	return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19];
}

/** The old `balsa serve` and the old `npm start` each write their process's id and start into a lock file. */
function checkStopped(path: string): void {
	const boards = boardsFolderOf(path);
	for (const lock of [`${path}.lock`, ...(boards === undefined ? [] : [join(boards, "lock")])].filter(existsSync)) {
		const [id, start] = readNote(lock).trim().split(" ");
		const pid = Number(id);
		if (Number.isInteger(pid) && pid > 0 && isAlive(pid) && startOf(pid) === start)
			throw new Refusal("LOCKED", `${path} is in use by process ${pid}: stop every member of the old cluster first`);
	}
}

function readFlash(path: string): Buffer {
	const found = statSync(path);
	if (!found.isFile() || found.size > FILE_BYTES_MAX)
		throw new Refusal("NO_FLASH", `${path} is not a flash file: give the old members' flash files`);
	checkStopped(path);
	const flash = readFileSync(path);
	const format = formatOf(flash) ?? OLD_FORMAT;
	if (format !== OLD_FORMAT)
		throw new Refusal(
			"NOT_OLD",
			`${path} has format ${format}, and only format ${OLD_FORMAT} needs a migration: leave it out. \`balsa flash inspect\` shows what it holds`,
		);
	return flash;
}

function checkTogether(members: readonly OldFile[]): void {
	for (const member of members) {
		const [first] = members;
		if (clusterIdText(member) !== clusterIdText(first))
			throw new Refusal(
				"OTHER_CLUSTER",
				`${first.path} is of cluster ${clusterIdText(first)}, and ${member.path} of ${clusterIdText(member)}: give the files of one cluster`,
			);
		const twin = members.find((other) => incarnationName(other) === incarnationName(member));
		if (twin !== member)
			throw new Refusal(
				"GIVEN_TWICE",
				`${twin?.path} and ${member.path} are both of member ${incarnationName(member)}: give only its latest file`,
			);
	}
}

/** @throws Refusal NO_FLASH, LOCKED, NOT_OLD, OTHER_CLUSTER or GIVEN_TWICE; Error of the system */
export function readOldFiles(paths: readonly string[]): OldFiles {
	const members: OldFile[] = [];
	const unreadable: string[] = [];
	for (const path of paths.flatMap(filesIn)) {
		try {
			members.push({ path, ...readOldMember(readFlash(path)) });
		} catch (error) {
			if (!(error instanceof Unreadable)) throw error;
			unreadable.push(`${path}: ${error.message}`);
		}
	}
	checkTogether(members);
	return { members, unreadable };
}
