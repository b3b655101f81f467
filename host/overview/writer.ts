/** Writes the values that a person sets on the page or through MQTT: in their order, and soon or never. */
import { BUSY, CONFLICT, DONE } from "../../core/reasons";
import type { BalsaClient, Comparison } from "../../platform/node/client/client";
import { failureOf, refused } from "../terminal/exit";
import { isOfJob } from "./jobs";

const WAITING_MAX = 256;
const CLOSE_TIMEOUT_MS = 1000;

export class Writer {
	readonly #client: BalsaClient;
	readonly #timeoutMs: number;
	#last: Promise<unknown> = Promise.resolve();
	#waiting = 0;

	/** @param timeoutMs for each write, including its wait for earlier ones */
	constructor(client: BalsaClient, timeoutMs: number) {
		this.#client = client;
		this.#timeoutMs = timeoutMs;
	}

	/**
	 * Sets a key, unless it belongs to a job or has a lease. A put would detach the lease, and the key would outlive its board.
	 * @param revision the modification revision that the key must have, 0 if it must not exist
	 * @throws CommandFailure that says why the write failed
	 */
	async put(key: Uint8Array, value: Uint8Array, revision?: number): Promise<void> {
		if (isOfJob(key)) throw refused("KEY_OF_A_JOB: `lead` or a lock owns this key; choose another");
		if (this.#waiting >= WAITING_MAX) throw failureOf(BUSY, "too many writes wait; try again");
		const endMs = performance.now() + this.#timeoutMs;
		this.#waiting++;
		const written = this.#last.then(() => this.#write(key, value, revision, Math.ceil(endMs - performance.now())));
		const leave = () => this.#leave();
		this.#last = written.then(leave, leave);
		return written;
	}

	/** An idle session would take the place of a board's. It might also expire, and leave the next outcome unknown. */
	async #leave(): Promise<void> {
		if (--this.#waiting === 0) await this.#client.closeSession(CLOSE_TIMEOUT_MS);
	}

	async #write(key: Uint8Array, value: Uint8Array, revision: number | undefined, leftMs: number): Promise<void> {
		if (leftMs <= 0) throw failureOf(BUSY, "earlier writes took all the time, so this one was not sent; try again");
		const conditions: Comparison[] = [{ key, target: "lease", relation: "=", than: 0 }];
		if (revision !== undefined) conditions.push({ key, target: "modRevision", relation: "=", than: revision });
		const { holds, reason } = await this.#client.transact(conditions, [{ kind: "put", key, value }], [], leftMs);
		if (reason !== DONE) throw failureOf(reason);
		if (holds) return;
		if (revision === undefined) throw refused("KEY_HAS_A_LEASE: a board or a program owns this key; choose another");
		if (revision === 0) throw failureOf(CONFLICT, "the key exists already; change its value in the list");
		throw failureOf(CONFLICT, "the key has changed meanwhile, or has a lease. Look at its value, and try again");
	}
}
