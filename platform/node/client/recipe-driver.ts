/** What recipes need of a client on Node.js (core/client/recipes/driver.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import type { CallAnswer, Driver, Verb } from "../../../core/client/recipes/driver.ts";
import { timeoutOf } from "../arguments.ts";
import { type Connection, TIMER_MS_MAX } from "./connection.ts";

export class RecipeDriver implements Driver {
	report = (error: unknown): void => console.error("balsa:", error);
	readonly #connection: Connection;

	constructor(connection: Connection) {
		this.#connection = connection;
	}

	/** Returns the time in milliseconds. Unlike `performance.now()`, it counts the time for which the host sleeps. */
	nowMs(): number {
		return this.#connection.now();
	}

	/**
	 * Waits by `nowMs`. The wait ends early when the client is closed. It also ends early if the host may have slept for an
	 * unknown time, so that the holder of a lock asks the cluster whether its lease is still alive.
	 */
	async sleep(ms: number): Promise<void> {
		const connection = this.#connection;
		const { jumps } = connection;
		let leftMs = timeoutOf(ms ?? 0, "ms");
		const endMs = connection.now() + leftMs;
		do {
			// The client's socket keeps the process alive, not a pause.
			await sleep(Math.max(0, Math.min(leftMs, TIMER_MS_MAX)), undefined, { ref: false });
			leftMs = endMs - connection.now();
		} while (leftMs > 0 && connection.jumps === jumps && connection.isOpen);
	}

	call(timeoutMs: number | undefined, verb: Verb): Promise<CallAnswer> {
		return this.#connection.call(timeoutMs, verb, (call) => ({
			leaseSeconds: call?.leaseSeconds ?? 0,
			more: call?.more ?? false,
			sentMs: call?.sentMs ?? 0,
		}));
	}
}
