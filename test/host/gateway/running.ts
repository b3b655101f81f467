/** An etcdctl that goes on until it is told to end: a watch, a lock or a candidate. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { spawnEtcdctl } from "./etcdctl.ts";

const LOOK_MS = 20;

export class Running {
	/** All that it printed, without the client's log. */
	output = "";
	readonly #child: ChildProcess;

	constructor(address: string, words: readonly string[]) {
		this.#child = spawnEtcdctl(address, words);
		for (const stream of [this.#child.stdout, this.#child.stderr])
			stream?.on("data", (data) => {
				this.output += String(data).replace(/^\{"level":.*\n/gm, "");
			});
	}

	/** Waits until it has printed a text. */
	async until(text: string, withinMs = 60_000): Promise<void> {
		for (let waitedMs = 0; !this.output.includes(text); waitedMs += LOOK_MS) {
			if (waitedMs > withinMs) throw new Error(`"${text}" did not come: ${this.output}`);
			await sleep(LOOK_MS);
		}
	}

	/** Ends it as Ctrl-C does. */
	async stop(signal: NodeJS.Signals = "SIGINT"): Promise<void> {
		if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
		const ended = once(this.#child, "close");
		this.#child.kill(signal);
		await ended;
	}
}
