/** Makes sure that the boards end before their program, however that ends. */
import { readFileSync } from "node:fs";
import { convertProcessSignalToExitCode } from "node:util";

const PARENT_POLL_MS = 500;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Calls `end` once, on a signal or when the parent process is gone. Under npm, the parent is a shell that outlives npm,
 * so the shell's parent counts too.
 * @param end gets the signal's name, or undefined if the parent died
 */
export function onEnding(end: (signal: NodeJS.Signals | undefined) => void): void {
	let isEnding = false;
	const once = (signal: NodeJS.Signals | undefined) => {
		if (isEnding) return;
		isEnding = true;
		end(signal);
	};
	for (const signal of SIGNALS) process.on(signal, () => once(signal));
	const parent = process.ppid;
	const isUnderNpm = process.env["npm_lifecycle_event"] !== undefined;
	const grandparent = isUnderNpm ? parentOf(parent) : 0;
	setInterval(() => {
		if (process.ppid !== parent || (isUnderNpm && parentOf(parent) !== grandparent)) once(undefined);
	}, PARENT_POLL_MS).unref();
}

/** @returns the parent's process id (proc(5), field 4 of stat), or 0 if it is unknown */
function parentOf(pid: number): number {
	try {
		const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
		return Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]);
	} catch {
		return 0;
	}
}

/** @returns the exit code that a shell reports after the signal; 1 if the parent is gone */
export function endingCode(signal: NodeJS.Signals | undefined): number {
	return signal === undefined ? 1 : convertProcessSignalToExitCode(signal);
}
