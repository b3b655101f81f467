/** What an update reads to follow the work of the boards. */
import { EXCLUDING, jobNameOf, leaseIdBound, SHARING, spelledLease, waiterRange } from "../../../core/client/keys.ts";
import { DONE } from "../../../core/reasons.ts";
import { RESETS } from "../../../core/text/resets.ts";
import { METRIC_RESET_REASON } from "../../../core/wire/records.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { nextKey } from "../../../platform/node/client/data.ts";
import { readProgramFailure } from "../../../platform/node/client/records.ts";
import { errorLine } from "../program-problems.ts";

/** Time limit of one question. */
export const ASK_MS = 1000;

const CRASHES = ["PROGRAM_CRASHED", "PROGRAM_LEFT_OUT"];
/** As in firmware/board/crashes.ts. */
const CRASH_RESETS = /software|panic|watchdog|lock-up/;

/**
 * Reads a job's queue from the store, which also shows the processes that are no members.
 * @returns the lease of each waiter; none if the store cannot be read
 */
export async function waitersOf(client: BalsaClient, name: Buffer): Promise<number[]> {
	const { revision } = await client.range(name, nextKey(name), { keysOnly: true }, ASK_MS);
	// Two ranges, because any number of the program's own keys may lie between them.
	const ranges = [SHARING, EXCLUDING].map((kind) => waiterRange(name, kind, leaseIdBound(revision)));
	const pages = await Promise.all(ranges.map((range) => client.range(...range, { keysOnly: true }, ASK_MS)));
	const pairs = pages.flatMap(({ pairs, reason }) => (reason === DONE ? pairs : []));
	// A key of the program may spell the id of a lease too.
	const keys = pairs.filter(
		({ key, lease }) => lease !== 0 && spelledLease(key) === lease && name.equals(jobNameOf(key)),
	);
	return keys.map(({ lease }) => lease);
}

/** @returns the member's time since its boot, and that boot's cause as one of RESETS */
export async function bootOf(client: BalsaClient, id: number) {
	const metrics = await client.metrics(id, ASK_MS);
	const reason = metrics?.samples.find(([metric]) => metric === METRIC_RESET_REASON)?.[2] ?? 0;
	return metrics && { uptimeMs: metrics.status["uptimeMs"], cause: RESETS[reason] };
}

/** @returns the member's last crash in words, if it came after that time of `performance.now` */
export async function crashOf(client: BalsaClient, id: number, sinceMs: number): Promise<string | undefined> {
	const isNew = (ageMs: number) => ageMs < performance.now() - sinceMs;
	const failure = await readProgramFailure(client.connection, id, ASK_MS);
	if (!failure || !isNew(failure.ageMs)) return undefined;
	if (CRASHES.includes(failure.name)) return `the new program has crashed on member ${id}: ${errorLine(failure)}`;
	// A lesser failure after the boot has replaced the record of the crash, if there was one.
	const boot = await bootOf(client, id);
	const hasCrashed = boot && isNew(boot.uptimeMs) && CRASH_RESETS.test(boot.cause);
	return hasCrashed ? `the new program has crashed on member ${id}, whose console says why` : undefined;
}
