/** What an update reads to follow the jobs. */
import { EXCLUDING, jobNameOf, leaseIdBound, SHARING, spelledLease, waiterRange } from "../../../core/client/keys";
import { DONE } from "../../../core/reasons";
import { METRIC_RESET_REASON } from "../../../core/wire/records";
import type { BalsaClient } from "../../../platform/node/client/client";
import { nextKey } from "../../../platform/node/client/data";
import {
	type JobState,
	type ProgramFailure,
	readJobs,
	readProgramFailure,
} from "../../../platform/node/client/records";

/** Time limit of one question. */
export const ASK_MS = 1000;

/** A key in the queue of a job. */
export interface Waiter {
	readonly name: Buffer;
	readonly lease: number;
}

export interface JobSite {
	nowMs(): number;
	/** @returns undefined if the member does not answer */
	jobsOf(id: number): Promise<readonly JobState[] | undefined>;
	failureOf(id: number): Promise<ProgramFailure | null | undefined>;
	/** @returns the member's time since its boot, and the index of that boot's cause in RESETS */
	bootOf(id: number): Promise<{ readonly uptimeMs: number; readonly reason: number } | undefined>;
	/**
	 * Reads the queues from the store, which also shows old images, clients and processes.
	 * @param name of a job; all jobs if it is left out
	 * @returns nothing if the store cannot be read
	 */
	waiters(name?: Buffer): Promise<readonly Waiter[]>;
}

export function waitersAmong(keys: readonly Uint8Array[]): Waiter[] {
	return keys
		.map((key) => ({ name: Buffer.from(jobNameOf(key)), lease: spelledLease(key) }))
		.filter(({ lease }) => lease !== 0);
}

export function jobSiteOf(client: BalsaClient): JobSite {
	const keysOf = async (from: Uint8Array, to: Uint8Array) => {
		const { pairs, reason } = await client.range(from, to, { keysOnly: true }, ASK_MS);
		// A key of the program may spell the id of a lease too.
		return reason === DONE ? pairs.filter(({ key, lease }) => spelledLease(key) === lease).map(({ key }) => key) : [];
	};
	return {
		nowMs: () => performance.now(),
		jobsOf: (id) => readJobs(client.connection, id, ASK_MS),
		failureOf: (id) => readProgramFailure(client.connection, id, ASK_MS),
		async bootOf(id) {
			const metrics = await client.metrics(id, ASK_MS);
			const reason = metrics?.samples.find(([metric]) => metric === METRIC_RESET_REASON)?.[2] ?? 0;
			return metrics && { uptimeMs: metrics.status["uptimeMs"], reason };
		},
		async waiters(name) {
			// A zero byte begins the records of client keys.
			if (name === undefined) return waitersAmong(await keysOf(Uint8Array.of(1), new Uint8Array()));
			const { revision } = await client.range(name, nextKey(name), { keysOnly: true }, ASK_MS);
			// Two ranges, because any number of the program's own keys may lie between them.
			const ranges = [SHARING, EXCLUDING].map((kind) => waiterRange(name, kind, leaseIdBound(revision)));
			const keys = await Promise.all(ranges.map((range) => keysOf(...range)));
			return waitersAmong(keys.flat()).filter((waiter) => waiter.name.equals(name));
		},
	};
}
