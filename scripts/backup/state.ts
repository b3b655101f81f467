/** Reads the whole store of a running cluster as it was at one revision. */
import { isDeepStrictEqual } from "node:util";
import { COMPACTED, DONE } from "../../core/reasons";
import { isUserKey, USERS_BEGIN, USERS_END } from "../../core/user-keys";
import { type BalsaClient, type Pair, WatchFailure } from "../../platform/node/client";
import { addressName } from "../../platform/node/network";
import type { StoreState } from "../../platform/node/restored-image";
import { failureOf, refused } from "../cli/exit";
import { type Backup, SHARED_NUMBERS } from "./file";
import type { Progress } from "./progress";

/** For a lease that began and ended while the backup was made. Its keys may be in the backup. */
const ENDED_SECONDS = 1;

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
		for await (const { events, revision } of client.watch("", "", { revision: seen + 1, signal })) {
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
			`TIMEOUT: no member told in ${timeoutMs} ms what has changed meanwhile, perhaps because every watch is in use; the backup is not complete. Try again, or wait longer (--timeout)`,
		);
	return { revision: seen, pairs: progress.pairs() };
}

/** @returns the leases by their ids, and how many seconds each lives */
async function readLeases(client: BalsaClient, timeoutMs: number): Promise<ReadonlyMap<number, number>> {
	const { leases, reason } = await client.leases(timeoutMs);
	if (reason !== DONE) throw failureOf(reason);
	return new Map(leases.map(({ lease, seconds }) => [lease, seconds]));
}

/** @returns the records of the users, which other ranges and watches leave out */
async function readUsers(client: BalsaClient, timeoutMs: number): Promise<readonly Pair[]> {
	const { pairs, reason } = await client.range(Uint8Array.from(USERS_BEGIN), Uint8Array.from(USERS_END), {}, timeoutMs);
	if (reason !== DONE) throw failureOf(reason);
	return pairs.filter(({ key }) => isUserKey(key, 0, key.length));
}

/**
 * Begins again while others write so fast that the history does not reach from one answer to the next.
 * @param timeoutMs how long to try, and how long to wait for each answer
 * @throws CommandFailure if the cluster does not answer, or changes too fast
 */
async function readState(client: BalsaClient, progress: Progress, timeoutMs: number): Promise<StoreState> {
	const endMs = performance.now() + timeoutMs;
	while (performance.now() < endMs) {
		const before = await readLeases(client, timeoutMs);
		const users = await readUsers(client, timeoutMs);
		const found = await readPairs(client, progress, timeoutMs);
		if (found === undefined || !isDeepStrictEqual(users, await readUsers(client, timeoutMs))) {
			progress.clear();
			continue;
		}
		const after = await readLeases(client, timeoutMs);
		const others = found.pairs.filter(({ key }) => !isUserKey(key, 0, key.length));
		const pairs = [...users, ...others].sort((one, other) => Buffer.compare(one.key, other.key));
		// Only leases of that revision: together with later ones, they may be more than a cluster can have.
		const seconds = new Map(Array.from(before).filter(([lease]) => after.has(lease)));
		for (const { lease } of pairs)
			if (lease > 0) seconds.set(lease, after.get(lease) ?? before.get(lease) ?? ENDED_SECONDS);
		const sorted = [...seconds].sort(([one], [other]) => one - other);
		return { ...found, pairs, leases: sorted.map(([lease, time]) => ({ lease, seconds: time })) };
	}
	throw refused(
		"HISTORY_TOO_SHORT: others write so fast that changes are forgotten before they are read; nothing was written. Try again when the cluster has less to do, or try for longer (--timeout)",
	);
}

/**
 * @param progress what an earlier backup has read, if anything
 * @throws CommandFailure if the cluster does not answer, or changes too fast
 */
export async function takeBackup(client: BalsaClient, progress: Progress, timeoutMs: number): Promise<Backup> {
	const state = await readState(client, progress, timeoutMs);
	const { membership, reason } = await client.members(timeoutMs);
	if (membership === undefined) throw failureOf(reason);
	const { configuration, rows } = membership;
	return {
		cluster: progress.cluster,
		taken: new Date().toISOString(),
		configuration: Object.fromEntries(
			SHARED_NUMBERS.map((name) => [name, configuration[name]]),
		) as Backup["configuration"],
		members: rows.map(({ address, id, port }) => `${id}=${addressName(address)}:${port}`),
		...state,
	};
}
