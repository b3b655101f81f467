/**
 * Distributes many seeds over all processes, in small ranges and in order. The result does not depend on the number of
 * processes: a failure counts only once all seeds before it are known.
 */
import type { Done, Failure, Job } from "./messages.ts";
import type { Pool } from "./pool.ts";
import { Totals } from "./totals.ts";

/** A range takes a fraction of a second, so that all processes end at about the same time. */
const SEEDS_A_RANGE = 10;

export interface Sweep extends Job {
	/** Called after each range. */
	readonly onProgress?: (seeds: number, failures: number) => void;
	/** Called for each failure as soon as it is known, not in the order of the seeds. */
	readonly onFailure?: (failure: Failure) => void;
}

export interface Outcome {
	readonly totals: Totals;
	/** In order of the seeds; at most one, unless the sweep continues after failures. */
	readonly failures: readonly Failure[];
	/** History of the last seed, if it was requested. */
	readonly history: string | null;
}

export async function sweep(pool: Pool, plan: Sweep): Promise<Outcome> {
	const { onFailure, onProgress, ...whole } = plan;
	const { from, keepGoing, to } = whole;
	const done: Done[] = [];
	let next = from;
	let last = to;
	let seeds = 0;
	let failed = 0;
	const work = async () => {
		while (next <= last) {
			const first = next;
			const job = { ...whole, from: first, to: Math.min(first + SEEDS_A_RANGE - 1, to) };
			next = job.to + 1;
			const ended = await pool.run(job);
			done[Math.floor((first - from) / SEEDS_A_RANGE)] = ended;
			seeds += job.to - first + 1;
			failed += ended.failures.length;
			if (onFailure !== undefined) ended.failures.forEach(onFailure);
			// Results after the first failure are ignored; results before it may hold an earlier failure.
			if (!keepGoing && ended.failures.length > 0) last = Math.min(last, ended.failures[0].seed);
			onProgress?.(seeds, failed);
		}
	};
	await Promise.all(Array.from({ length: pool.size }, work));
	const totals = new Totals();
	const failures: Failure[] = [];
	let lines: string | null = null;
	for (const part of done) {
		totals.add(part.totals);
		failures.push(...part.failures);
		lines = part.history;
		if (!keepGoing && failures.length > 0) break;
	}
	return { totals, failures, history: lines };
}
