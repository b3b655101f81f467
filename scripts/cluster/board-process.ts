/** One emulated board: a QEMU process that dies with this process, however that ends. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { closeSync, constants } from "node:fs";
import { openLocked } from "../../platform/node/locked-file";
import { Refusal } from "../../platform/node/refusal";
import type { BoundedLog } from "./bounded-log";
import { execute } from "./machine-protocol";
import { macText } from "./switch/addresses";

const EMULATOR = "qemu-system-arm";
const LINE_LENGTH_MAX = 500;
/** QEMU prints this line when it has no display; it does not matter. */
const NOISE = /ui-.*module/;

/**
 * `setpriv` makes the kernel kill the process when its parent dies. `sh` compares the parent's process id, to notice a
 * parent that died even earlier. `exec` keeps the process, so its id is that of QEMU.
 */
const DIE_WITH_PARENT = ["--pdeathsig", "KILL", "sh", "-c", '[ "$PPID" = "$0" ] && exec "$@"'];

export interface BoardFiles {
	readonly firmware: string;
	readonly flash: string;
	/** Unix sockets of the switch and of QEMU's machine protocol. */
	readonly network: string;
	readonly machine: string;
}

export interface BoardWatcher {
	/** Called for each line on the board's console. */
	line(text: string): void;
	/** Called when QEMU ends without a request. */
	died(reason: string): void;
}

/** @throws Refusal with the name of the missing tool */
export function checkTools(): void {
	const tools = [
		{ name: EMULATOR, debian: "qemu-system-arm" },
		{ name: "setpriv", debian: "util-linux" },
		{ name: "flock", debian: "util-linux" },
	];
	for (const tool of tools)
		if (spawnSync(tool.name, ["--version"], { stdio: "ignore" }).status !== 0)
			throw new Refusal("MISSING_TOOL", `${tool.name} is missing (Debian package ${tool.debian})`);
}

export class BoardProcess {
	/** The last line on the board's console. */
	lastLine = "";
	readonly #id: number;
	readonly #files: BoardFiles;
	readonly #log: BoundedLog;
	readonly #watcher: BoardWatcher;
	#child: ChildProcess | undefined;
	#ended: Promise<void> = Promise.resolve();

	constructor(id: number, files: BoardFiles, log: BoundedLog, watcher: BoardWatcher) {
		this.#id = id;
		this.#files = files;
		this.#log = log;
		this.#watcher = watcher;
	}

	/** The id of its process, or 0 if it does not run. */
	get pid(): number {
		return this.#child?.pid ?? 0;
	}

	/**
	 * @param prepare called with the flash locked, before QEMU starts
	 * @throws Refusal LOCKED if another process uses the flash
	 */
	start(prepare: () => void): void {
		// Has its own process group, because Ctrl-C in a terminal goes to the whole group.
		const command = [...DIE_WITH_PARENT, String(process.pid), EMULATOR, ...this.#options()];
		// QEMU inherits the open file, so the lock lasts exactly as long as QEMU runs.
		const lock = openLocked(this.#files.flash, constants.O_RDWR);
		let child: ChildProcess;
		try {
			prepare();
			child = spawn("setpriv", command, { stdio: ["ignore", "pipe", "pipe", lock], detached: true });
		} finally {
			closeSync(lock);
		}
		this.#child = child;
		this.lastLine = "";
		const take = this.#lineReader();
		child.stdout?.on("data", take);
		child.stderr?.on("data", take);
		this.#ended = new Promise((resolve) => {
			const end = (reason: string) => {
				resolve();
				if (this.#child !== child) return;
				this.#child = undefined;
				this.#watcher.died(reason);
			};
			child.on("error", (error) => end(error.message));
			child.on("close", (code, signal) => end(signal === null ? `exit code ${code}` : signal));
		});
	}

	/** Cuts the power. Does nothing if the board does not run. */
	kill(): Promise<void> {
		const child = this.#child;
		this.#child = undefined;
		child?.kill("SIGKILL");
		return this.#ended;
	}

	/** Stops the process: real time and the board's clock continue. */
	pause(): void {
		this.#child?.kill("SIGSTOP");
	}

	unpause(): void {
		this.#child?.kill("SIGCONT");
	}

	/** Stops the machine: its clock stands still. */
	freeze(): Promise<void> {
		return execute(this.#files.machine, "stop");
	}

	unfreeze(): Promise<void> {
		return execute(this.#files.machine, "cont");
	}

	#options(): string[] {
		const { firmware, flash, network, machine } = this.#files;
		return [
			...["-M", "mps2-an500,memory-backend=psram", "-kernel", firmware],
			...["-object", `memory-backend-file,id=psram,size=16M,share=on,mem-path=${optionValue(flash)}`],
			...["-netdev", `stream,id=switch,server=off,addr.type=unix,addr.path=${optionValue(network)}`],
			...["-net", `nic,netdev=switch,macaddr=${macText(this.#id)}`],
			...["-qmp", `unix:${optionValue(machine)},server=on,wait=off`],
			...["-display", "none", "-monitor", "none", "-serial", "stdio"],
		];
	}

	#lineReader(): (data: Buffer) => void {
		let rest = "";
		return (data) => {
			this.#log.write(data);
			const lines = (rest + data.toString("utf8")).split(/\r?\n/);
			rest = (lines.pop() ?? "").slice(0, LINE_LENGTH_MAX);
			for (const line of lines) {
				const text = line.trim().slice(0, LINE_LENGTH_MAX);
				if (text === "" || NOISE.test(text)) continue;
				this.lastLine = text;
				this.#watcher.line(text);
			}
		};
	}
}

/** A comma ends a value in QEMU's options; a double comma stands for one. */
function optionValue(path: string): string {
	return path.replaceAll(",", ",,");
}
