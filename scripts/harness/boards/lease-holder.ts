/** A client with many leases, which it keeps alive one after the other. */
import { setTimeout as sleep } from "node:timers/promises";
import { DONE } from "../../../core/reasons.ts";
import { expect } from "../../../host/emulator/expect.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import type { Boards } from "./boards.ts";

const SECONDS = 30;
/** Time between two keep-alives. */
const PAUSE_MS = 50;

export class LeaseHolder {
	/** Keep-alives that were confirmed. */
	kept = 0;
	readonly #client: BalsaClient;
	readonly #leases: readonly number[];
	#isStopped = false;
	readonly #running: Promise<void>;

	private constructor(client: BalsaClient, leases: readonly number[]) {
		this.#client = client;
		this.#leases = leases;
		this.#running = this.#run();
		// `close` reports a failure.
		this.#running.catch(() => {});
	}

	/** Begins `count` leases with a key each. */
	static async open(boards: Boards, count: number): Promise<LeaseHolder> {
		const client = await boards.open();
		const leases: number[] = [];
		for (let at = 0; at < count; at++) {
			const { lease, reason } = await client.grant(SECONDS);
			expect(reason === DONE, `a lease to be granted after ${at} others`, `reason ${reason}`);
			await client.put(`leased/${at}`, "held", undefined, lease);
			leases.push(lease);
		}
		return new LeaseHolder(client, leases);
	}

	async #run(): Promise<void> {
		for (let at = 0; !this.#isStopped; at = (at + 1) % this.#leases.length) {
			const { reason } = await this.#client.keepAlive(this.#leases[at]);
			expect(reason === DONE, `lease ${at} to be kept alive`, `reason ${reason}`);
			this.kept++;
			await sleep(PAUSE_MS);
		}
	}

	/** @throws Unmet if a lease ended although it was kept alive */
	async close(): Promise<void> {
		this.#isStopped = true;
		await this.#running;
		const { leases } = await this.#client.leases();
		expect(leases.length === this.#leases.length, `${this.#leases.length} leases to live`, `${leases.length}`);
		for (const lease of this.#leases) await this.#client.revoke(lease);
		this.#client.destroy();
	}
}
