/** Finds the holder of each job in the keys that `lead`, elections and locks store (core/client/keys.ts). */
import { type Entity, recordedJob } from "../../core/application/page/entity";
import { isSharing, isWaiter, jobNameOf, possibleLease } from "../../core/client/keys";
import { DONE, FORBIDDEN, LEASE_NOT_FOUND } from "../../core/reasons";
import type { BalsaClient, Pair } from "../../platform/node/client/client";

const KNOWN_LEASES_MAX = 10_000;

export interface Job {
	readonly name: Uint8Array;
	/** The label of the holder. That of a board is "board" and its id, unless its program gives another. */
	readonly holder: Uint8Array;
	/** The holder's queue position. */
	readonly token: number;
	/** Number of candidates that wait behind the holder. */
	readonly waiting: number;
}

/** Tells a waiter that somebody has overwritten from a program's key that is only spelled like one. */
export class Leases {
	readonly #client: BalsaClient;
	readonly #exists = new Map<number, boolean>();

	constructor(client: BalsaClient) {
		this.#client = client;
	}

	hasLease(id: number): boolean {
		return this.#exists.get(id) === true;
	}

	/** Asks for each lease that a key spells without being attached to it. A lease that has ended never returns. */
	async learn(pairs: Iterable<Pick<Pair, "key" | "lease" | "modRevision">>): Promise<void> {
		if (this.#exists.size > KNOWN_LEASES_MAX) this.#exists.clear();
		for (const pair of pairs) {
			const id = possibleLease(pair.key, pair);
			if (id === 0 || id === pair.lease || this.#exists.get(id) === false) continue;
			const { reason } = await this.#client.timeToLive(id);
			// FORBIDDEN means that the lease has keys outside this client's prefix.
			if (![DONE, FORBIDDEN, LEASE_NOT_FOUND].includes(reason)) return;
			this.#exists.set(id, reason !== LEASE_NOT_FOUND);
		}
	}
}

/** @returns the jobs, sorted by name. A lock that readers share has no single holder, and is left out */
export function jobsOf(pairs: Iterable<Pair>, leases: Leases): Job[] {
	const lines = new Map<string, { front: Pair; waiting: number }>();
	const waiters = [...pairs].filter((pair) => isWaiter(pair, leases));
	for (const waiter of waiters.sort((a, b) => a.createRevision - b.createRevision)) {
		const name = Buffer.from(jobNameOf(waiter.key)).toString("hex");
		const line = lines.get(name);
		if (line === undefined) lines.set(name, { front: waiter, waiting: 0 });
		else line.waiting++;
	}
	return [...lines.values()]
		.filter(({ front }) => !isSharing(front.key))
		.map(({ front, waiting }) => ({
			name: jobNameOf(front.key),
			holder: front.value,
			token: front.createRevision,
			waiting,
		}))
		.sort((a, b) => Buffer.compare(a.name, b.name));
}

/** @returns for the record of an output, the token of its job's holder */
export function frontOf(entity: Entity, jobs: readonly Job[]): number | undefined {
	const job = recordedJob(entity);
	return job ? jobs.find(({ name }) => Buffer.from(job).equals(name))?.token : undefined;
}
