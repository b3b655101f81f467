/**
 * A command with all processes that it starts, except those that begin a session of their own, as daemons do.
 *
 * Node.js makes a process group only together with a session, and a new session has no terminal. So there are two ways:
 * - Without a terminal, the command gets its own session.
 * - At a terminal, it stays in the group of this process, so that password prompts, Ctrl-C and Ctrl-Z work. Its processes
 *   are then known by their parents, and orphans by a mark in their environment.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { closeSync, constants, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { hasInEnvironment, livingProcesses, type Process } from "./process-table.ts";

const LOOK_MS = 50;
const SETTLE_MS = 500;

function hasTerminal(): boolean {
	try {
		closeSync(openSync("/dev/tty", constants.O_RDONLY | constants.O_NONBLOCK));
		return true;
	} catch {
		return false;
	}
}

/** @returns a shell that kills the group if this process dies: the kernel then closes the pipe that the shell reads */
function guard(group: number): ChildProcess {
	const words = ["-c", 'read -r _; kill -s KILL -- "-$0"', String(group)];
	return spawn("/bin/sh", words, { stdio: ["pipe", "ignore", "ignore"], detached: true }).on("error", () => {});
}

export class Job {
	/** Resolves with the exit code or the signal of the first process. Rejects if that does not start. */
	readonly exited: Promise<[code: number | null, signal: NodeJS.Signals | null]>;
	readonly isAtTerminal = hasTerminal();
	readonly #mark = randomUUID();
	readonly #first: ChildProcess;
	readonly #guard: ChildProcess | undefined;
	/** The processes of the last look. They stay known when their parents end. */
	#known = new Set<number>();
	#isOver = false;

	constructor([program, ...words]: readonly string[], variables: NodeJS.ProcessEnv) {
		const env = { ...process.env, ...variables, BALSA_JOB: this.#mark };
		this.#first = spawn(program, words, { stdio: "inherit", env, detached: !this.isAtTerminal });
		this.exited = once(this.#first, "exit") as Job["exited"];
		if (this.#first.pid !== undefined && !this.isAtTerminal) this.#guard = guard(this.#first.pid);
	}

	/** Sends a signal to all processes. @param signal 0 only looks @returns false if none is left */
	signal(signal: NodeJS.Signals | 0): boolean {
		if (this.#isOver) return false;
		const all = livingProcesses();
		const own = all.find(({ pid }) => pid === process.pid);
		const members = this.isAtTerminal
			? this.#offspring(all, own?.session)
			: all.filter(({ session }) => session === this.#first.pid);
		// A signal to a group also reaches a process that is born meanwhile.
		for (const target of new Set(members.map(({ group, pid }) => (group === own?.group ? pid : -group)))) {
			try {
				process.kill(target, signal);
			} catch {
				// It has just ended, or it belongs to another user. Then `end` waits for it.
			}
		}
		return members.length > 0;
	}

	/** Waits a moment for the remaining processes. After `setsid daemon &`, the shell may exit before `setsid` has run. */
	async settle(): Promise<void> {
		const endMs = performance.now() + SETTLE_MS;
		while (this.signal(0) && performance.now() < endMs) await sleep(LOOK_MS);
	}

	/** Sends the signal, and SIGKILL after the grace. Resolves when no process is left. */
	async end(signal: NodeJS.Signals, graceMs: number): Promise<void> {
		const killMs = performance.now() + graceMs;
		for (let isLeft = this.signal(signal); isLeft; isLeft = this.signal(performance.now() < killMs ? 0 : "SIGKILL"))
			await sleep(LOOK_MS);
		// Another process may get the id of the first one now.
		this.#isOver = true;
		this.#guard?.kill("SIGKILL");
	}

	#offspring(all: readonly Process[], ownSession: number | undefined): Process[] {
		const near = all.filter(({ session }) => session === ownSession);
		const marked = near.filter(({ pid }) => this.#known.has(pid) || hasInEnvironment(pid, this.#mark));
		const first = all.filter(({ parent, pid }) => pid === this.#first.pid && parent === process.pid);
		const found = new Set([...first, ...marked]);
		// The loop also visits what it adds.
		for (const { pid } of found) for (const other of near) if (other.parent === pid) found.add(other);
		this.#known = new Set(Array.from(found, ({ pid }) => pid));
		return [...found];
	}
}
