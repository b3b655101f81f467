/**
 * The answers to RECORD_JOBS and RECORD_WORK, from which `balsa update` learns whether a board does its work with a new
 * image. Both are lists of integers. RECORD_JOBS has a row for each call of `lead` or `share` that is still open:
 *
 *   lease     the lease id in the name of the board's key in the job's queue; 0 before it has had a key
 *   running   1 + the milliseconds for which the job has run on this board; 0 while it does not run here
 *   kind      a JOB constant below
 *   age       the milliseconds since the failure
 *   name      the length of the job's name in bytes, and then those bytes
 *   error     the length of the error's text in UTF-16 code units, and then those code units
 *
 * RECORD_WORK begins with the number of all its rows. It also has a row without a name for each own output of the board, and
 * each fault has a row after that of its job, with its text as the error. Each row goes on with:
 *
 *   held      1 while the job is held back (job/trial.ts)
 *   pins      the number of the job's outputs, and then their pins
 *   cause     the cause of a fault, spelled like the error
 *
 * A list is allocated only when a request asks for it. A reader ignores a row that the end of the datagram has cut short.
 */
import { spelledLease } from "../../core/client/keys.ts";

export const JOB_WELL = 0;
/** `onStart` has failed, and has not succeeded since. In RECORD_JOBS, it also stands for an expired watchdog. */
export const JOB_FAILED = 1;
/**
 * A job's `onStart` has failed, but that does not count against a firmware update: the job has `keepOnError`, or the
 * cluster was temporarily unavailable.
 */
const JOB_EXCUSED = 2;
/** The row of a fault that began under an earlier image. */
export const JOB_OLD_FAULT = 3;
/** The row of a fault that began under the running image, or of an expired watchdog. */
export const JOB_NEW_FAULT = 4;

/** Once a list has this many integers, no further row is added, because each integer takes 16 bytes of a board's heap. */
const INTEGERS_MAX = 256;
/** The most characters of error text: in RECORD_JOBS for all rows together, and in RECORD_WORK for each row. */
const ERRORS_LENGTH_MAX = 100;
/** Error codes that a restart or a loss of the majority can cause, but that `isPassing` does not call transient. */
const INTERRUPTIONS: readonly unknown[] = Object.freeze(["CLOSED", "CANCELLED", "LEASE_NOT_FOUND"]);

/**
 * What the reports need of an activity. A `Campaign` has a key, and a board's own output has only outputs. Importing those
 * classes, or `ClusterError`, would make an import cycle.
 */
interface Work {
	readonly name?: Uint8Array;
	readonly key?: Uint8Array;
	readonly options?: { readonly keepOnError?: boolean };
	readonly startedMs?: number;
	readonly isOpen?: boolean;
	readonly place?: { readonly hasKey: boolean };
	readonly failure?: Failure;
	readonly stall?: Failure;
	readonly fitness?: { readonly stall?: Failure; readonly faults?: readonly Fault[] };
	readonly outputs?: { readonly all: readonly { readonly pin: number }[] };
	isHeld?: boolean;
}

interface Failure {
	readonly error: unknown;
	readonly atMs: number;
}

interface Fault {
	readonly cause: string;
	readonly text: string;
	readonly isNew: boolean;
}

function isJob(activity: object): boolean {
	return "startedMs" in activity && "key" in activity && "name" in activity;
}

function isWork(activity: object): boolean {
	return isJob(activity) || "outputs" in activity;
}

function isOutage(thrown: unknown): boolean {
	const { code, isPassing, name } = Object(thrown);
	return name === "ClusterError" && (isPassing || INTERRUPTIONS.includes(code));
}

function kindOf({ failure, options }: Work): number {
	if (!failure) return JOB_WELL;
	const { error } = failure;
	return options?.keepOnError || isOutage(error) || isOutage(Object(error).cause) ? JOB_EXCUSED : JOB_FAILED;
}

/**
 * Describes a thrown value. Objects other than errors are not converted to text, because `String` throws for some
 * objects.
 */
function textOf(thrown: unknown): string {
	if (thrown instanceof Error) return `${thrown.name}: ${thrown.message}`;
	return typeof thrown === "object" ? "an object" : String(thrown);
}

/** @returns the number of characters that it has added */
function addText(report: number[], text: string, lengthMax = ERRORS_LENGTH_MAX): number {
	const length = Math.min(text.length, lengthMax);
	report.push(length);
	for (let at = 0; at < length; at++) report.push(text.charCodeAt(at));
	return length;
}

/** Adds the fields of a row that come before its error. */
function addHead(report: number[], job: Work, kind: number, nowMs: number, failure?: Failure): void {
	const { key, name, startedMs } = job;
	report.push(key && key !== name ? spelledLease(key) : 0, startedMs ? 1 + nowMs - startedMs : 0);
	report.push(kind, failure ? nowMs - failure.atMs : 0, name?.length ?? 0);
	for (let at = 0; name && at < name.length; at++) report.push(name[at]);
}

/** @returns how many open jobs have no key in their queues. It allocates nothing */
export function absentJobs(activities: readonly object[]): number {
	let count = 0;
	for (let at = 0; at < activities.length; at++) {
		const job = activities[at] as Work;
		if (job.place?.hasKey === false && job.isOpen) count++;
	}
	return count;
}

/** Lets the jobs and outputs start that an image on trial has held back. */
export function releaseWork(activities: readonly object[]): void {
	for (const job of activities as readonly Work[]) if (isWork(job) && job.isHeld) job.isHeld = false;
}

/** A client that asks for this report waits for the jobs to run, so it releases them. */
export function jobReport(activities: readonly object[], nowMs: number): number[] {
	const report: number[] = [];
	let room = ERRORS_LENGTH_MAX;
	releaseWork(activities);
	for (const job of activities as readonly Work[]) {
		if (!isJob(job) || report.length >= INTEGERS_MAX) continue;
		const failure = job.fitness?.stall ?? job.failure;
		const kind = job.fitness?.stall ? JOB_FAILED : kindOf(job);
		addHead(report, job, kind, nowMs, failure);
		room -= addText(report, kind === JOB_FAILED ? textOf(failure?.error) : "", room);
	}
	return report;
}

/** @param skip how many rows the reader has already */
export function workReport(activities: readonly object[], nowMs: number, skip: number): number[] {
	const report = [0];
	for (const job of activities as readonly Work[]) {
		if (!isWork(job) || job.isOpen === false) continue;
		const { failure, fitness, outputs, stall = fitness?.stall } = job;
		const addRow = (kind: number, error: unknown, cause = "") => {
			if (report[0]++ < skip || report.length >= INTEGERS_MAX) return;
			addHead(report, job, kind, nowMs, failure);
			addText(report, textOf(error));
			report.push(job.isHeld ? 1 : 0, outputs?.all.length ?? 0);
			for (const { pin } of outputs?.all ?? []) report.push(pin);
			addText(report, cause);
		};
		addRow(kindOf(job), failure ? failure.error : "");
		if (stall) addRow(JOB_NEW_FAULT, stall.error);
		for (const { cause, isNew, text } of fitness?.faults ?? [])
			addRow(isNew ? JOB_NEW_FAULT : JOB_OLD_FAULT, text, cause);
	}
	return report;
}
