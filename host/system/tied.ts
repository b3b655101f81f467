/** Starts a program that is killed when this process ends, however that ends. */
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";

/** Like `spawn`. A shell waits beside the program for the end of a pipe, which the kernel closes with this process. */
export function spawnTied(command: string, words: readonly string[], options: SpawnOptions): ChildProcess {
	const child = spawn(command, words, options);
	if (child.pid === undefined) return child;
	// The shell has its own process group, so that it outlives a Ctrl-C.
	const guard = spawn("/bin/sh", ["-c", 'read -r _; kill -9 "$0"', String(child.pid)], {
		stdio: ["pipe", "ignore", "ignore"],
		detached: true,
	});
	guard.unref();
	return child.once("exit", () => guard.kill("SIGKILL"));
}
