/** What recipes need of a client on Node.js (core/client/recipes/driver.ts). */
import { setTimeout as sleep } from "node:timers/promises";
import type { CallAnswer, Driver, Verb } from "../../core/client/recipes/driver";
import { type Connection, now } from "./connection";

export class RecipeDriver implements Driver {
	report = (error: unknown): void => console.error("balsa:", error);
	readonly #connection: Connection;

	constructor(connection: Connection) {
		this.#connection = connection;
	}

	nowMs(): number {
		return now();
	}

	/** The client's socket keeps the process alive, not a pause. */
	sleep(ms: number): Promise<void> {
		return sleep(ms, undefined, { ref: false });
	}

	call(timeoutMs: number | undefined, verb: Verb): Promise<CallAnswer> {
		return this.#connection.call(timeoutMs, verb, (call) => ({
			more: call?.more ?? false,
			sentMs: call?.sentMs ?? 0,
		}));
	}
}
