import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

const LIMIT_MS = 60_000;
const POLL_MS = 10;

/** Waits until a condition holds, and fails by name after a time limit. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
	const endMs = performance.now() + LIMIT_MS;
	while (!(await holds())) {
		if (performance.now() > endMs) throw new Error(`timed out waiting until ${what}`);
		await new Promise((resolve) => setTimeout(resolve, POLL_MS));
	}
}

/** The same, for a condition whose source says enough. */
export function eventually(holds: () => unknown): Promise<void> {
	return until(`${holds}`, async () => Boolean(await holds()));
}

/** @returns the state letter of proc(5), or undefined if there is no such process */
export function processState(pid: number): string | undefined {
	if (!existsSync("/proc/self"))
		return spawnSync("/bin/ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" }).stdout.trim()[0];
	try {
		const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
		return stat.slice(stat.lastIndexOf(")") + 2)[0];
	} catch {
		return undefined;
	}
}

/** A zombie counts as dead: it only waits until its parent reads its exit code. */
export function isAlive(pid: number): boolean {
	const state = processState(pid);
	return state !== undefined && state !== "Z" && state !== "X";
}
