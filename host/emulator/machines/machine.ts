/** What runs a member of the local cluster. */
import type { ChildProcess, SpawnOptions } from "node:child_process";

export interface Machine {
	/** Names its process in messages. */
	readonly name: string;
	/** Starts a process that dies with this one, and prints the member's console. @throws Refusal LOCKED */
	boot(): ChildProcess;
	/** Stops the machine with its clock, or lets it continue. @throws Refusal */
	setFrozen(isFrozen: boolean): Promise<void>;
}

/** A member has its own process group, because Ctrl-C in a terminal goes to the whole group. @param inherited open files */
export function memberOptions(...inherited: number[]): SpawnOptions {
	return { stdio: ["ignore", "pipe", "pipe", ...inherited], detached: true };
}
