/** The console of one board that runs program/main.js. */
import { appendFileSync } from "node:fs";
import { SerialPort } from "../../../host/cli/boards/adopt/serial-port.ts";
import { expect, waitFor } from "../../../host/emulator/expect.ts";
import { type Pace, patiently } from "./patience.ts";

/** What the program says about its board. A field is missing while the board does not know it. */
export interface State {
	readonly id: number;
	/** Another number after each boot. */
	readonly boot?: number;
	/** Why the board has started. */
	readonly reason: string;
	/** "" without the Wi-Fi. */
	readonly address: string;
	readonly leader: number;
	/** Of the pin: 1, 0, or -1 if it is not driven. */
	readonly level?: number;
	/** The same, before the program has opened the pin. */
	readonly levelAtBoot?: number;
	/** Why the pin could not be opened. */
	readonly error?: string;
	/** Since the job has last started on this board. */
	readonly heldMs?: number;
	/** How often the job has stopped in this boot. */
	readonly stops: number;
	/** From the boot until the board had its copy of the store. */
	readonly readyMs?: number;
	readonly turnMs?: number;
	/** The line of `show`. */
	readonly spare: string;
	/** True if the board has applied all writes of the action `write`. */
	readonly hasLongWrites: boolean;
	readonly utcMs?: number;
}

export type Action = "hang" | "crash" | "leave" | "return" | "write";

/** A board may lose typed bytes while it erases its flash, and loses all of them while it boots. */
const RETRY_MS = 1000;
const ANSWER_MS = 40_000;
const KEPT_LENGTH = 8192;
/** The console refuses a line with a control key. So this ends what is left of an earlier line. */
const FRESH_LINE = "\x03\r";
const POLLING = /^(check|state) \d+ |control key/;

export class Terminal {
	readonly path: string;
	readonly id: number;
	/** The longest turn that the board has reported in any boot. */
	turnMs = 0;
	readonly #log: string;
	readonly #pace: Pace;
	#port: SerialPort | null = null;
	#text = "";
	#unfinished = "";
	#requests = 0;

	/** @param log the file that gets what the board prints */
	constructor(path: string, id: number, log: string, pace: Pace) {
		this.path = path;
		this.id = id;
		this.#log = log;
		this.#pace = pace;
	}

	/** @returns the last whole lines that the board has printed since the last request */
	read(): string {
		const lines = (this.#unfinished + (this.#use((port) => port.read().toString("latin1")) ?? "")).split(/\r?\n/);
		this.#unfinished = (lines.pop() ?? "").slice(-KEPT_LENGTH);
		for (const line of lines) {
			this.#text = `${this.#text}${line}\n`.slice(-KEPT_LENGTH);
			if (!POLLING.test(line)) appendFileSync(this.#log, `${line}\n`);
		}
		return this.#text;
	}

	/** Types a line until the answer comes. @throws Unmet */
	async ask(line: string, answer: RegExp): Promise<string[]> {
		this.read();
		this.#text = "";
		let typedMs = -Infinity;
		const look = () => {
			const found = answer.exec(this.read());
			if (found !== null || this.#pace.nowMs() < typedMs + RETRY_MS) return found;
			this.#use((port) => port.write(Buffer.from(`${typedMs >= 0 ? FRESH_LINE : ""}${line}\r`)));
			typedMs = this.#pace.nowMs();
			return null;
		};
		const wait = (ms: number) => waitFor(`an answer at ${this.path}`, ms, look, Boolean, () => this.#silence());
		return (await patiently(this.#pace, wait, ANSWER_MS)) ?? [];
	}

	async state(action: Action | "" = ""): Promise<State> {
		const tag = ++this.#requests;
		const [, json] = await this.ask(`check ${tag} ${action}`, new RegExp(`state ${tag} (\\{.*\\})$`, "m"));
		const state: State = JSON.parse(json);
		const advice = "ports can swap their names at a reset, so use those in /dev/serial/by-id";
		expect([0, this.id].includes(state.id), `board ${this.id} at ${this.path}`, `board ${state.id}; ${advice}`);
		this.turnMs = Math.max(this.turnMs, state.turnMs ?? 0);
		return state;
	}

	/** Leaves the port to another program. The next call opens it again. */
	close(): void {
		this.#port?.close();
		this.#port = null;
	}

	/** A chip's own USB port disappears while the chip restarts. */
	#use<Result>(call: (port: SerialPort) => Result): Result | undefined {
		try {
			this.#port ??= new SerialPort(this.path);
			return call(this.#port);
		} catch {
			this.close();
			return undefined;
		}
	}

	#silence(): string {
		if (this.#port === null)
			return "the port does not open; check the cable, and whether the port has another name now";
		if (this.#text.includes("no command check"))
			return "another program than that of the check, or one that still waits for its cluster";
		if (this.#text.includes("waiting for download")) return "the chip is in its boot loader; press its reset button";
		if (this.#text !== "") return `only other lines, which are in ${this.#log}`;
		return "nothing. Close other programs on the port, and press the board's reset button. A chip's own USB port needs a --target that ends in _cdc";
	}
}
