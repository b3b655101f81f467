/** Writes the values that a person sets on the page or through MQTT: in their order, and soon or never. */

import { OWN_PREFIX, RECEIPTS, spelledLease, spellingOf } from "../../core/client/keys.ts";
import { BUSY, CONFLICT, DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import type { BalsaClient, Comparison } from "../../platform/node/client/client.ts";
import { failureOf, refused } from "../terminal/exit.ts";
import { Leases } from "./jobs.ts";
import { isOwnKey, isPageOrAlertsKey, isRecord, mayBeRecord } from "./own-keys.ts";

const WAITING_MAX = 256;
const CLOSE_TIMEOUT_MS = 1000;

interface Write {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	readonly revision: number | undefined;
	readonly endMs: number;
	/** Equal for writes that may replace each other. A write with a revision has a symbol of its own. */
	readonly group: string | symbol;
	resolve(): void;
	reject(error: unknown): void;
}

export interface PutOptions {
	/** The modification revision that the key must have, 0 if it must not exist. */
	readonly revision?: number;
	/** The time that the write has already spent on its way here. */
	readonly ageMs?: number;
}

/** @throws CommandFailure if no time is left */
function timeLeft(endMs: number): number {
	const leftMs = Math.ceil(endMs - performance.now());
	if (leftMs <= 0) throw failureOf(BUSY, "earlier writes took all the time, so this one was not sent; try again");
	return leftMs;
}

export class Writer {
	readonly #client: BalsaClient;
	readonly #timeoutMs: number;
	readonly #waiting: Write[] = [];
	#isWorking = false;
	#busiest: Write["group"] = "";
	/** The durations of the last two writes. The shorter one is the pace, so that an election does not count. */
	#tookMs = [0, 0];

	/** @param timeoutMs for each write, including its wait for earlier ones */
	constructor(client: BalsaClient, timeoutMs: number) {
		this.#client = client;
		this.#timeoutMs = timeoutMs;
	}

	/**
	 * Sets a key, unless it is one of Balsa's own or has a lease. A put would detach the lease, and the key would outlive its board.
	 * If there is no room or no time for all writes, a write also ends when a later one for its key takes its place.
	 * @throws CommandFailure that says why the write failed
	 */
	async put(key: Uint8Array, value: Uint8Array, { ageMs = 0, revision }: PutOptions = {}): Promise<void> {
		if (ageMs >= this.#timeoutMs)
			throw refused(`the change may be ${Math.ceil(ageMs / 1000)} s old, so it was dropped; try again`);
		const endMs = performance.now() + this.#timeoutMs - ageMs;
		const group = revision === undefined ? Buffer.from(key).toString("hex") : Symbol();
		return new Promise((resolve, reject) => {
			if (this.#waiting.push({ key, value, revision, endMs, group, resolve, reject }) > WAITING_MAX && !this.#merge())
				this.#waiting.pop()?.reject(failureOf(BUSY, "too many writes wait; try again"));
			if (!this.#isWorking) void this.#work();
		});
	}

	async #work(): Promise<void> {
		this.#isWorking = true;
		while (this.#waiting.length > 0) {
			if (this.#isBehind() && this.#merge()) continue;
			const [write] = this.#waiting.splice(0, 1);
			await this.#write(write).then(write.resolve, write.reject);
			// An idle session would take the place of a board's. It might also expire, and leave the next outcome unknown.
			if (this.#waiting.length === 0) await this.#client.closeSession(CLOSE_TIMEOUT_MS);
		}
		this.#isWorking = false;
	}

	/** @returns true if some write would miss its time at half the pace, and merging cannot be put off any longer */
	#isBehind(): boolean {
		const [nowMs, paceMs] = [performance.now(), Math.min(...this.#tookMs)];
		const keys = new Set(this.#waiting.map(({ group }) => group)).size;
		if (this.#waiting[0].endMs - nowMs > this.#timeoutMs / 2 + keys * paceMs) return false;
		return this.#waiting.some(({ endMs }, before) => endMs > nowMs && endMs < nowMs + 2 * paceMs * (before + 1));
	}

	/** Leaves out the oldest write of the busiest key, so a pulse on another key stays. @returns false if no key has two */
	#merge(): boolean {
		const counts = new Map<Write["group"], number>();
		for (const { group } of this.#waiting) counts.set(group, (counts.get(group) ?? 0) + 1);
		const most = Math.max(...counts.values());
		if (most < 2) return false;
		// In a tie, the end of a flood gives way to a pulse.
		if (counts.get(this.#busiest) !== most) [this.#busiest] = [...counts].filter(([, count]) => count === most)[0];
		const oldest = this.#waiting.findIndex(({ group }) => group === this.#busiest);
		this.#waiting.splice(oldest, 1)[0].resolve();
		return true;
	}

	/** @throws CommandFailure if the key is one of Balsa's own, or would look like one with this value */
	async #checkOwner({ endMs, key, value }: Write): Promise<void> {
		if (isPageOrAlertsKey(key))
			throw refused("KEY_OF_BALSA: this key belongs to the boards' page or alerts; use `balsa page` or `balsa alerts`");
		const leases = new Leases(this.#client);
		await leases.learn([{ key, lease: 0, modRevision: Infinity }]);
		if (leases.hasLease(spelledLease(key)))
			throw refused("KEY_OF_A_JOB: `lead` or a lock owns this key; choose another");
		// A key that is spelled like none of Balsa's needs no read.
		if (!mayBeRecord(key) && !isOwnKey(key, undefined, Infinity)) return;
		const stored = await this.#client.get(key, timeLeft(endMs));
		if (stored.reason !== DONE && stored.reason !== KEY_NOT_FOUND) throw failureOf(stored.reason);
		if (stored.reason === DONE && isRecord(key, stored.value))
			throw refused("KEY_OF_BALSA: this key is the record of an output; `balsa delete` resets its figures");
		// A member may write its receipt at any time. Elsewhere, a program may use that spelling for a key of its own.
		const isReserved = spellingOf(key).startsWith(OWN_PREFIX + RECEIPTS);
		const values = stored.reason === DONE ? [value, stored.value] : isReserved ? [undefined] : [value];
		if (values.some((each) => isOwnKey(key, each, stored.revision)))
			throw refused(
				"KEY_OF_BALSA: Balsa keeps a receipt, the state of an item or a client key under this key; choose another",
			);
	}

	async #write(write: Write): Promise<void> {
		const { endMs, key, revision, value } = write;
		const startMs = performance.now();
		await this.#checkOwner(write);
		const leftMs = timeLeft(endMs);
		const conditions: Comparison[] = [{ key, target: "lease", relation: "=", than: 0 }];
		if (revision !== undefined) conditions.push({ key, target: "modRevision", relation: "=", than: revision });
		const { holds, reason } = await this.#client.transact(conditions, [{ kind: "put", key, value }], [], leftMs);
		if (reason !== DONE) throw failureOf(reason);
		this.#tookMs = [this.#tookMs[1], performance.now() - startMs];
		if (holds) return;
		if (revision === undefined) throw refused("KEY_HAS_A_LEASE: a board or a program owns this key; choose another");
		if (revision === 0) throw failureOf(CONFLICT, "the key exists already; change its value in the list");
		throw failureOf(CONFLICT, "the key has changed meanwhile, or has a lease. Look at its value, and try again");
	}
}
