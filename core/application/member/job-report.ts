/**
 * The answer to RECORD_JOBS, from which `balsa update` learns whether the jobs run on a new image. It is a list of
 * integers, with these fields for each call of `lead` or `share` that is still open:
 *
 *   lease     the lease id in the name of the board's key in the job's queue; 0 before it has had a key
 *   running   1 + the milliseconds for which the job has run on this board; 0 while it does not run here
 *   failure   a JOB constant below
 *   age       the milliseconds since that failure
 *   name      the length of the job's name in bytes, and then those bytes
 *   error     the length of the error's text in UTF-16 code units, and then those code units
 *
 * The list is allocated only when a request asks for it. A reader ignores a job that the end of the datagram has cut
 * short.
 */
import { spelledLease } from "../../client/keys";

export const JOB_WELL = 0;
/** `onStart` has failed, and has not succeeded since, or the watchdog of an output has expired. */
export const JOB_FAILED = 1;
/**
 * A job's `onStart` has failed, but that does not count against a firmware update: the job has `keepOnError`, or the
 * cluster was temporarily unavailable.
 */
const JOB_EXCUSED = 2;

/**
 * Once the job status reply for `balsa update` has this many integers, no further job is added, because each integer
 * takes 16 bytes of a board's heap.
 */
const INTEGERS_MAX = 256;
/** The most characters of error text in one job status reply for `balsa update`, for all jobs together. */
const ERRORS_LENGTH_MAX = 100;
/** Error codes that a restart or a loss of the majority can cause, but that `isPassing` does not call transient. */
const INTERRUPTIONS: readonly unknown[] = Object.freeze(["CLOSED", "CANCELLED", "LEASE_NOT_FOUND"]);

/**
 * The fields of a job's `Campaign` object that are needed to report the job's status. Importing that class, or
 * `ClusterError`, would make an import cycle.
 */
interface Job {
	readonly name: Uint8Array;
	readonly key: Uint8Array;
	readonly options: { readonly keepOnError?: boolean };
	readonly startedMs: number;
	readonly failure?: Failure;
	readonly fitness?: { readonly stall: Failure | undefined };
}

interface Failure {
	readonly error: unknown;
	readonly atMs: number;
}

function isJob(activity: object): activity is Job {
	return "startedMs" in activity && "key" in activity && "name" in activity;
}

function isOutage(thrown: unknown): boolean {
	const { code, isPassing, name } = Object(thrown);
	return name === "ClusterError" && (isPassing || INTERRUPTIONS.includes(code));
}

function failureOf({ failure, fitness, options }: Job): number {
	if (fitness?.stall) return JOB_FAILED;
	if (!failure) return JOB_WELL;
	const { error } = failure;
	return options.keepOnError || isOutage(error) || isOutage(Object(error).cause) ? JOB_EXCUSED : JOB_FAILED;
}

/**
 * Describes a thrown value. Objects other than errors are not converted to text, because `String` throws for some
 * objects.
 */
function textOf(thrown: unknown): string {
	if (thrown instanceof Error) return `${thrown.name}: ${thrown.message}`;
	return typeof thrown === "object" ? "an object" : String(thrown);
}

export function jobReport(activities: readonly object[], nowMs: number): number[] {
	const report: number[] = [];
	let room = ERRORS_LENGTH_MAX;
	for (const job of activities) {
		if (!isJob(job) || report.length >= INTEGERS_MAX) continue;
		const { key, name, startedMs } = job;
		const failure = job.fitness?.stall ?? job.failure;
		const kind = failureOf(job);
		const error = kind === JOB_FAILED ? textOf(failure?.error).slice(0, room) : "";
		room -= error.length;
		report.push(key === name ? 0 : spelledLease(key), startedMs === 0 ? 0 : 1 + nowMs - startedMs);
		report.push(kind, failure ? nowMs - failure.atMs : 0, name.length);
		for (let at = 0; at < name.length; at++) report.push(name[at]);
		report.push(error.length);
		for (let at = 0; at < error.length; at++) report.push(error.charCodeAt(at));
	}
	return report;
}
