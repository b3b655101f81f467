/** The processes of this machine. Linux has them in /proc, where `ps` may be missing; macOS has only `ps`. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";

export interface Process {
	readonly pid: number;
	readonly parent: number;
	readonly group: number;
	/** The `ps` of macOS does not tell it, so there it is the group. */
	readonly session: number;
}

function hasProc(): boolean {
	return existsSync("/proc/self/stat");
}

/** @returns "" if the process has ended, or belongs to another user */
function read(pid: number | string, file: string): string {
	try {
		return readFileSync(`/proc/${pid}/${file}`, "latin1");
	} catch {
		return "";
	}
}

function ps(...words: string[]): string {
	return spawnSync("ps", words, { encoding: "latin1" }).stdout ?? "";
}

/** @returns for each process a line that begins with its id, state, parent, group and session (proc(5)) */
function lines(): string[] {
	if (!hasProc())
		return ps("-A", ...["pid=", "stat=", "ppid=", "pgid=", "pgid="].flatMap((name) => ["-o", name])).split("\n");
	const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
	return pids.map((pid) => read(pid, "stat").replace(/\(.*\)/s, ""));
}

/** @returns the processes that have not ended. An ended one stays in the table until its parent asks, which may be never */
export function livingProcesses(): Process[] {
	return lines().flatMap((line) => {
		const [pid, state = "Z", ...numbers] = line.trim().split(/ +/, 5);
		const [parent, group, session] = numbers.map(Number);
		return /^[ZX]/.test(state) ? [] : [{ pid: Number(pid), parent, group, session }];
	});
}

/** @returns true if the environment with which the process began has this text */
export function hasInEnvironment(pid: number, text: string): boolean {
	return (hasProc() ? read(pid, "environ") : ps("eww", "-p", String(pid))).includes(text);
}
