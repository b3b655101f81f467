/** Reads the whole store of a running cluster as it was at one revision. */
import { isDeepStrictEqual } from "node:util";
import { COMPACTED, DONE, FUTURE_REVISION } from "../../../core/reasons.ts";
import { type BalsaClient, WatchFailure } from "../../../platform/node/client/client.ts";
import type { StoreState } from "../../../platform/node/member/restored-image.ts";
import { failureOf, refused } from "../../terminal/exit.ts";
import type { Backup } from "./file.ts";
import type { Progress } from "./progress.ts";
import { readSettings } from "./settings.ts";
import { readUsers, withUsers } from "./users.ts";

/** Takes a line for people. */
type Say = (text: string) => void;

interface Times {
	readonly seconds: number;
	readonly remainingMs: number;
}

type State = StoreState & Pick<Backup, "secondsLeft">;

/** For a lease that began and ended while the backup was made. Its keys may be in the backup. */
const ENDED: Times = { seconds: 1, remainingMs: 0 };

/**
 * Reads the keys page by page, each as it is now, and watches all changes meanwhile. Where a key has changed since the
 * first page, its latest change says what it is. So the history needs to last only from one answer to the next, however
 * many keys there are, and however fast others write.
 * @returns the pairs in the order of their keys, and their revision; undefined if the history did not last
 */
async function readPairs(
	client: BalsaClient,
	progress: Progress,
	timeoutMs: number,
): Promise<Omit<StoreState, "leases"> | undefined> {
	const ending = new AbortController();
	const { signal } = ending;
	let timer: NodeJS.Timeout | undefined;
	const readPage = async () => {
		const page = await client.rangePage(progress.from, "", {}, timeoutMs);
		if (page.reason !== DONE) throw failureOf(page.reason);
		progress.addPage(page.revision, page.pairs);
		return page;
	};
	let page = await readPage();
	let seen = progress.revision ?? 0;
	// The cluster was formatted again since an interrupted backup.
	if (page.revision < seen) return undefined;
	/** Revision of the last page, once it was read. */
	let last = Number.POSITIVE_INFINITY;
	const watch = async () => {
		// A change of the users has a revision, but no event.
		for await (const { events, revision } of client.watch("", "", { revision: seen + 1, signal, withProgress: true })) {
			if (revision <= seen) continue;
			progress.addChanges(revision, events);
			seen = revision;
			if (seen >= last) return;
		}
	};
	const read = async () => {
		while (page.more && page.pairs.length > 0 && !ending.signal.aborted) page = await readPage();
		last = page.revision;
		// The time limit begins only now: the pages of a large store may take longer than it.
		if (seen >= last) ending.abort();
		else timer = setTimeout(() => ending.abort(), timeoutMs);
	};
	const tasks = [watch(), read()];
	try {
		await Promise.all(tasks);
	} catch (error) {
		if (error instanceof WatchFailure && error.reason === COMPACTED) return undefined;
		throw error;
	} finally {
		ending.abort();
		// A late page must not reach the progress of the next try.
		await Promise.allSettled(tasks);
		clearTimeout(timer);
	}
	if (seen < last)
		throw refused(
			`TIMEOUT: no member reported within ${timeoutMs} ms which keys changed during the backup, perhaps because every watch is in use; the backup is not complete. Try again, or wait longer (--timeout)`,
		);
	return { revision: seen, pairs: progress.pairs() };
}

/** @returns the leases by their ids */
async function readLeases(client: BalsaClient, timeoutMs: number): Promise<ReadonlyMap<number, Times>> {
	const { leases, reason } = await client.leases(timeoutMs);
	if (reason !== DONE) throw failureOf(reason);
	return new Map(leases.map((times) => [times.lease, times]));
}

/** Forgets what was read, because the history does not tell what has changed since. */
function beginAgain(progress: Progress, say: Say): void {
	say(`beginning again: the cluster's history does not have the changes since revision ${progress.revision}`);
	progress.clear();
}

/** Finds out whether an interrupted backup can continue, and says which it does. */
async function resume(client: BalsaClient, progress: Progress, timeoutMs: number, say: Say): Promise<void> {
	const { revision } = progress;
	if (revision === undefined) return;
	const { reason } = await client.rangePage(progress.from, "", { revision, limit: 1 }, timeoutMs);
	if (reason === DONE) say(`continuing from revision ${revision}`);
	else if (reason === COMPACTED || reason === FUTURE_REVISION) beginAgain(progress, say);
	else throw failureOf(reason);
}

/**
 * Begins again while others write so fast that the history does not reach from one answer to the next.
 * @param timeoutMs how long to try, and how long to wait for each answer
 * @throws CommandFailure if the cluster does not answer, or changes too fast
 */
async function readState(client: BalsaClient, progress: Progress, timeoutMs: number, say: Say): Promise<State> {
	const endMs = performance.now() + timeoutMs;
	while (performance.now() < endMs) {
		const before = await readLeases(client, timeoutMs);
		const users = await readUsers(client, timeoutMs);
		const found = await readPairs(client, progress, timeoutMs);
		if (found === undefined) {
			beginAgain(progress, say);
			continue;
		}
		// Users that are the same before and after are those of that revision.
		if (!isDeepStrictEqual(users, await readUsers(client, timeoutMs))) continue;
		const pairs = withUsers(found.pairs, users);
		const after = await readLeases(client, timeoutMs);
		// Only leases of that revision: together with later ones, they may be more than a cluster can have.
		const times = new Map(Array.from(after).filter(([lease]) => before.has(lease)));
		for (const { lease } of pairs) if (lease > 0) times.set(lease, after.get(lease) ?? before.get(lease) ?? ENDED);
		const sorted = [...times].sort(([one], [other]) => one - other);
		const leases = sorted.map(([lease, { seconds }]) => ({ lease, seconds }));
		const secondsLeft = Object.fromEntries(sorted.map(([lease, one]) => [lease, Math.ceil(one.remainingMs / 1000)]));
		return { revision: found.revision, secondsLeft, pairs, leases };
	}
	throw refused(
		"HISTORY_TOO_SHORT: others write so fast that changes are forgotten before they are read; nothing was written. Try again when the cluster has less to do, or try for longer (--timeout)",
	);
}

/**
 * @param progress what an earlier backup has read, if anything
 * @param say is told whether the backup continues, and when it begins again
 * @throws CommandFailure if the cluster does not answer, or changes too fast
 */
export async function takeBackup(
	client: BalsaClient,
	progress: Progress,
	timeoutMs: number,
	say: Say = () => undefined,
): Promise<Backup> {
	await resume(client, progress, timeoutMs, say);
	const state = await readState(client, progress, timeoutMs, say);
	const settings = await readSettings(client, timeoutMs);
	return { cluster: progress.cluster, taken: new Date().toISOString(), ...settings, ...state };
}
