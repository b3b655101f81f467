/** A `balsa` command that runs until it gets a signal, in the process of the test. */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { main } from "../../../host/cli/main.ts";
import { waitFor } from "../../../host/emulator/expect.ts";

const LIMIT_MS = 180_000;

/** What a command has taken from this process. */
interface Belongings {
	readonly listeners: Map<string, () => void>;
	readonly sockets: Socket[];
}

const current = new AsyncLocalStorage<Belongings>();
process.on("newListener", (event, listener) => current.getStore()?.listeners.set(event, listener));
subscribe("net.client.socket", (message) => current.getStore()?.sockets.push((message as { socket: Socket }).socket));

export class RunningCommand {
	/** Of both streams. */
	output = "";
	readonly #own: Belongings = { listeners: new Map(), sockets: [] };
	readonly #code: Promise<number>;

	constructor(words: readonly string[]) {
		const out = (data: string | Uint8Array) => void (this.output += data);
		this.#code = current.run(this.#own, main, words, { out, error: (line) => out(`${line}\n`) });
	}

	async until(what: RegExp | (() => boolean)): Promise<void> {
		const holds = (output: string) => (typeof what === "function" ? what() : what.test(output));
		await waitFor(`${what}`, LIMIT_MS, () => this.output, holds);
	}

	/** @returns the exit code */
	ended(): Promise<number> {
		return this.#code;
	}

	/** @param signal with SIGKILL, the command's connections break before it can say goodbye. @returns the exit code */
	end(signal: "SIGINT" | "SIGTERM" | "SIGKILL"): Promise<number> {
		if (signal === "SIGKILL") for (const socket of this.#own.sockets) socket.destroy();
		this.#own.listeners.get(signal === "SIGKILL" ? "SIGTERM" : signal)?.();
		return this.#code;
	}
}
