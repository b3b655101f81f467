/** Follows the jobs of a member that drains (application/job/drain.ts), to say where they have gone. */
import { setTimeout as pause } from "node:timers/promises";
import { EXCLUDING, isInQueueOf, isWaiter, leaseIdBound, waiterRange } from "../../core/client/keys.ts";
import { DONE } from "../../core/reasons.ts";
import { inert } from "../../firmware/board/text.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { type JobState, readJobs } from "../../platform/node/client/records.ts";
import { oneLine } from "../admin/work-problems.ts";

const LOOK_MS = 100;
/** Time limit of one question. */
const ASK_MS = 2000;
/** An outcome counts once it has lasted this long, because a standby may fail at its start, and the job then returns. */
const SETTLE_MS = 1000;

interface Outcome {
	readonly text: string;
	/** False while a handover is still to come. */
	readonly isFinal: boolean;
}

/** @returns the jobs that the member runs now. Ask before it drains */
export async function runningJobs(client: BalsaClient, member: number): Promise<JobState[]> {
	return ((await readJobs(client.connection, member, ASK_MS)) ?? []).filter(({ runningMs }) => runningMs > 0);
}

/** @returns undefined if the cluster or the member does not answer */
async function outcomeOf(client: BalsaClient, member: number, job: JobState): Promise<Outcome | undefined> {
	const { name } = job;
	const [jobs, { pairs, reason }] = await Promise.all([
		readJobs(client.connection, member, ASK_MS),
		client.range(...waiterRange(name, EXCLUDING, leaseIdBound(job.lease)), {}, ASK_MS),
	]);
	if (jobs === undefined || reason !== DONE) return undefined;
	const queue = pairs
		.filter((pair) => isInQueueOf(name, pair.key) && isWaiter(pair, { hasLease: () => false }))
		.sort((one, other) => one.createRevision - other.createRevision);
	const own = jobs.filter((one) => one.name.equals(name));
	const isOwn = ({ lease }: { readonly lease: number }) => own.some((one) => one.lease === lease);
	const stays = (why: string, isFinal: boolean) => ({ text: `stays on member ${member}, because ${why}`, isFinal });
	if (!own.some(({ runningMs }) => runningMs > 0)) {
		if (queue.length === 0 || isOwn(queue[0])) return { text: "has stopped, and no board holds it", isFinal: false };
		return { text: `has moved to ${oneLine(Buffer.from(queue[0].value).toString())}`, isFinal: true };
	}
	if (!queue.some(isOwn)) return stays("it is a share, which drives that board's own load", true);
	if (queue.every(isOwn)) return stays("it has no standby", true);
	return stays("no standby has taken it over yet. It moves when one can", false);
}

/** Waits until the job has moved, or is known to stay. @returns a line that says which */
export async function followJob(client: BalsaClient, member: number, job: JobState, timeoutMs: number) {
	let text = "may not have moved, because the cluster does not answer";
	let sinceMs = 0;
	for (const endMs = performance.now() + timeoutMs; performance.now() < endMs; await pause(LOOK_MS)) {
		const outcome = await outcomeOf(client, member, job);
		if (outcome === undefined) continue;
		if (outcome.text !== text) sinceMs = performance.now();
		text = outcome.text;
		if (outcome.isFinal && performance.now() >= sinceMs + SETTLE_MS) break;
	}
	return `the job ${inert(JSON.stringify(job.name.toString()))} ${text}\n`;
}
