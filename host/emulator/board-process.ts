/** The process of one board, with its console. */
import type { ChildProcess } from "node:child_process";
import { StringDecoder } from "node:string_decoder";
import type { BoundedLog } from "./bounded-log.ts";
import type { Machine } from "./machines/machine.ts";
import { ADOPTION_LINE, withoutTerminalLine } from "./terminal.ts";

const LINE_LENGTH_MAX = 500;
/** QEMU prints such a line when it has no display, or when a board's alarm rings while it is set. Neither matters. */
const NOISE = /^(?!application:).*ui-.*module|^Timer with delta zero/;

export interface BoardWatcher {
	/** Called for each line on the board's console. */
	line(text: string): void;
	/** Called when the process ends without a request. */
	died(reason: string): void;
}

export class BoardProcess {
	/** The last line on the board's console. */
	lastLine = "";
	readonly #machine: Machine;
	readonly #log: BoundedLog;
	readonly #watcher: BoardWatcher;
	#child: ChildProcess | undefined;
	#ended: Promise<void> = Promise.resolve();

	constructor(machine: Machine, log: BoundedLog, watcher: BoardWatcher) {
		this.#machine = machine;
		this.#log = log;
		this.#watcher = watcher;
	}

	/** The id of its process, or 0 if it does not run. */
	get pid(): number {
		return this.#child?.pid ?? 0;
	}

	/** @throws Refusal LOCKED if another process uses the flash */
	start(): void {
		const child = this.#machine.boot();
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

	#lineReader(): (data: Buffer) => void {
		// A console sends byte after byte, so a piece may end within a character.
		const decoder = new StringDecoder();
		let rest = "";
		return (output) => {
			const data = withoutTerminalLine(output);
			this.#log.write(data);
			const lines = (rest + decoder.write(data)).split(/\r?\n/);
			rest = (lines.pop() ?? "").slice(0, LINE_LENGTH_MAX);
			for (const line of lines) {
				const text = line.trim().slice(0, LINE_LENGTH_MAX);
				if (text === "" || NOISE.test(text) || ADOPTION_LINE.test(text)) continue;
				this.lastLine = text;
				this.#watcher.line(text);
			}
		};
	}
}
