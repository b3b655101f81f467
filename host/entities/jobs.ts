/** Finds the holder of each job in the keys that `lead`, elections and locks store (core/client/keys.ts). */
import { type Entity, ETCD_LABEL, recordedJob } from "../../application/page/entity.ts";
import { frontFor, leaseOf, recordOf } from "../../application/record/value.ts";
import { isSharing, isWaiter, jobNameOf, possibleLease, spellingOf } from "../../core/client/keys.ts";
import { etcdNameOf } from "../../core/client/recipes/line.ts";
import { DONE, FORBIDDEN, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import type { BalsaClient, Pair } from "../../platform/node/client/client.ts";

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
			if (id !== pair.lease && !(await this.#ask(id))) return;
		}
	}

	/** Asks for the leases with which boards have signed the records of outputs that have no job. */
	async learnRecords(texts: Iterable<string | undefined>): Promise<void> {
		for (const text of texts) if (!(await this.#ask(leaseOf(recordOf(text))))) return;
	}

	/** @returns false if the cluster has not answered */
	async #ask(id: number): Promise<boolean> {
		if (id === 0 || this.#exists.get(id) === false) return true;
		const { reason } = await this.#client.timeToLive(id);
		// FORBIDDEN means that the lease has keys outside this client's prefix.
		if (![DONE, FORBIDDEN, LEASE_NOT_FOUND].includes(reason)) return false;
		this.#exists.set(id, reason !== LEASE_NOT_FOUND);
		return true;
	}
}

/**
 * @returns the jobs, sorted by name. A lock that readers share has no single holder, and is left out. So is a name that
 * only etcd's clients use, because they register their services with such keys too
 */
export function jobsOf(pairs: Iterable<Pair>, leases: Leases): Job[] {
	const lines = new Map<string, (Pair & { name: Uint8Array; isOwn: boolean })[]>();
	for (const pair of [...pairs].sort((a, b) => a.createRevision - b.createRevision)) {
		const isOwn = isWaiter(pair, leases);
		const name = isOwn ? jobNameOf(pair.key) : etcdNameOf(pair.key, pair.lease);
		if (name === undefined) continue;
		const line = lines.get(spellingOf(name)) ?? [];
		lines.set(spellingOf(name), line);
		line.push({ ...pair, name, isOwn });
	}
	return [...lines.values()]
		.filter((line) => line.some(({ isOwn }) => isOwn) && !(line[0].isOwn && isSharing(line[0].key)))
		.map(([front, ...others]) => ({
			name: front.name,
			holder: front.isOwn || front.value.length > 0 ? front.value : Buffer.from(ETCD_LABEL),
			token: front.createRevision,
			waiting: others.length,
		}))
		.sort((a, b) => Buffer.compare(a.name, b.name));
}

/** @returns for the record of an output, the token of its job's holder, or what stands for it (`frontFor`) */
export function frontOf(
	entity: Entity,
	text: string | undefined,
	jobs: readonly Job[],
	leases: Leases,
): number | undefined {
	const job = recordedJob(entity);
	if (!job) return undefined;
	const token = jobs.find(({ name }) => Buffer.from(job).equals(name))?.token ?? 0;
	return frontFor(leaseOf(recordOf(text)), leases, token) || undefined;
}
