/**
 * Lets a watch of one key begin before the members' history. A client that waits for a lock watches a key that seldom
 * changes, and continues at another gateway from a revision that may be days old. It has missed nothing if the key still
 * exists with an earlier revision.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isPassing } from "../../../application/runtime/errors.ts";
import { RETRY_MS_MIN } from "../../../core/client/timing.ts";
import { DONE } from "../../../core/reasons.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import type { Answer, BalsaClient, MembersAnswer } from "../../../platform/node/client/client.ts";

/** The key was not changed from `modRevision` up to `revision`. */
interface Stretch {
	readonly modRevision: number;
	readonly revision: number;
}

/** Outlasts a time without a leader, because a client takes the end of its watch as final. */
async function patiently<Found extends Answer>(ask: () => Promise<Found>): Promise<Found> {
	for (;;) {
		const answer = await ask();
		if (answer.reason === DONE || !isPassing(answer.reason)) return answer;
		await sleep(RETRY_MS_MIN);
	}
}

/** Serves the watches that have found the same history too short. They share their reads. */
export class UnchangedKeys {
	readonly #client: BalsaClient;
	readonly #oldest: number;
	readonly #stretches = new Map<string, Stretch | undefined>();
	#members: MembersAnswer | undefined;

	/** @param oldest the first revision of the members' history */
	constructor(client: BalsaClient, oldest: number) {
		this.#client = client;
		this.#oldest = oldest;
	}

	/**
	 * @param first the first revision that the watch wants
	 * @returns the later revision at which it can begin without a loss; 0 if there is none
	 */
	async resumption(key: Buffer, first: number): Promise<number> {
		// The key may have changed since the history began, as when a lock was released just now.
		for (const revision of [0, this.#oldest - 1]) {
			const found = await this.#read(key, revision);
			if (found === undefined || found.modRevision >= first) continue;
			return (await this.#mayBeRestored(first, found.revision)) ? 0 : found.revision + 1;
		}
		return 0;
	}

	/** @param revision 0 for the latest */
	async #read(key: Buffer, revision: number): Promise<Stretch | undefined> {
		const name = `${revision} ${key.toString("hex")}`;
		if (!this.#stretches.has(name)) {
			const { modRevision, reason, revision: latest } = await patiently(() => this.#client.getAt(key, revision));
			this.#stretches.set(name, reason === DONE ? { modRevision, revision: revision || latest } : undefined);
		}
		return this.#stretches.get(name);
	}

	/**
	 * After a restore, a key looks unchanged although the client may have seen changes that the backup lacks. A restored
	 * cluster begins above RECOVERY_STEP, at a revision that is also the index of its first configuration.
	 */
	async #mayBeRestored(first: number, present: number): Promise<boolean> {
		if (present < RECOVERY_STEP) return false;
		this.#members ??= await patiently(() => this.#client.members());
		return first <= (this.#members.membership?.configuration.index ?? Number.POSITIVE_INFINITY);
	}
}
