/** Starts a program that is killed when this process ends, however that ends. */
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";

/**
 * `setpriv` makes the kernel kill the process when its parent dies. `sh` compares the parent's process id, to notice a
 * parent that died even earlier. `exec` keeps the process, so its id is that of the program.
 */
const DIE_WITH_PARENT = ["--pdeathsig", "KILL", "/bin/sh", "-c", '[ "$PPID" = "$0" ] && exec "$@"'];

let hasSetpriv: boolean | undefined;

/** Like `spawn`. Only Linux has `setpriv`; elsewhere a guard does its work. */
export function spawnTied(command: string, words: readonly string[], options: SpawnOptions): ChildProcess {
	hasSetpriv ??= spawnSync("setpriv", ["--pdeathsig", "KILL", "/bin/sh", "-c", ":"]).status === 0;
	if (hasSetpriv) return spawn("setpriv", [...DIE_WITH_PARENT, String(process.pid), command, ...words], options);
	const child = spawn(command, words, options);
	if (child.pid !== undefined) guard(child);
	return child;
}

/** The guard is a shell that reads a pipe from this process. The kernel closes that pipe when this process ends. */
function guard(child: ChildProcess): void {
	// It has its own process group, so that it outlives a Ctrl-C.
	const shell = spawn("/bin/sh", ["-c", 'read -r _; kill -9 "$0"', String(child.pid)], {
		stdio: ["pipe", "ignore", "ignore"],
		detached: true,
	});
	shell.unref();
	child.once("exit", () => shell.kill("SIGKILL"));
}
