/** Reads what a node records about itself: its metrics, and its ring buffers of events and writes (core/wire/records.ts). */
import { JOB_FAILED, JOB_NEW_FAULT, JOB_OLD_FAULT, JOB_WELL } from "../../../application/member/job-report.ts";
import { askNode } from "../../../core/client/node-calls.ts";
import { DONE } from "../../../core/reasons.ts";
import { OPERATION_METRICS, OPERATION_RECORDS } from "../../../core/wire/client-messages.ts";
import {
	EVENT_ROWS,
	PAGE_ROWS,
	RECORD_JOBS,
	RECORD_PROGRAM,
	RECORD_WORK,
	ROW_COLUMNS,
} from "../../../core/wire/records.ts";
import { checkType, memberOf, wholeOf } from "../arguments.ts";
import { integersOf, named, rowsOf, type Status } from "./answers.ts";
import type { Connection } from "./connection.ts";
import { STATUS_NAMES } from "./status-columns.ts";

export interface NodeMetrics {
	readonly status: Status;
	/** Each is a METRIC number, a label and a value. */
	readonly samples: readonly (readonly number[])[];
}

/** How far a ring was read. */
export interface RingPosition {
	readonly boot: number;
	/** How many rows were added to the ring in that boot. */
	readonly taken: number;
}

export interface Ring extends RingPosition {
	/** When the node booted, in milliseconds since 1970 by this machine's clock. */
	readonly bootMs: number;
	/** How far `bootMs` may be off. */
	readonly errorMs: number;
	/** The oldest first. */
	readonly rows: readonly (readonly number[])[];
	/** How many earlier rows were overwritten before they could be read. */
	readonly missed: number;
}

/** How the program on a member has failed (docs/debugging.md). */
export interface ProgramFailure {
	/**
	 * PROGRAM_ERROR, PROGRAM_CRASHED, PROGRAM_ENDED or PROGRAM_LEFT_OUT, as in `balsa status`. PROGRAM_ROLLED_BACK means
	 * that the member has returned from the trial of another image, whose error this is.
	 */
	readonly name: string;
	/** The first 200 characters of the error's name, message and stack. */
	readonly error: string;
	/** Milliseconds since the failure. */
	readonly ageMs: number;
}

/** By the PROGRAM constants of core/wire/records.ts. */
const FAILURE_NAMES = [undefined, "ROLLED_BACK", "ERROR", "CRASHED", "ENDED", "LEFT_OUT"];

/** @returns null for the empty answer of a member whose program has not failed */
function programFailureOf([kind, age = 0, ...codes]: readonly number[]): ProgramFailure | null {
	if (kind === undefined) return null;
	const error = String.fromCodePoint(...codes.filter((code) => code <= 0x10ffff));
	return { name: `PROGRAM_${FAILURE_NAMES[kind] ?? "ERROR"}`, error, ageMs: Math.floor(age / 1000) };
}

/** One member's part in a job or a share (application/member/job-report.ts). */
export interface JobState {
	readonly name: Buffer;
	/** The id of the lease that the member's key in the queue spells; 0 before it has had a key. */
	readonly lease: number;
	/** For how long the job has run on the member; 0 while it does not run there. */
	readonly runningMs: number;
	/** The last failure of `onStart`, unless it has succeeded since. */
	readonly failure?: {
		/** False with `keepOnError`, and for an error that comes from an outage. */
		readonly isMistake: boolean;
		readonly error: string;
		readonly ageMs: number;
	};
}

export interface Fault {
	/** "" for a fault without a cause. */
	readonly cause: string;
	readonly text: string;
	/** True if it began under the running image. */
	readonly isNew: boolean;
}

/** A job of a member with its outputs and faults. Without a name, it is an output of the board itself. */
export interface Work extends JobState {
	/** True while an image on trial holds it back. `readJobs` releases it. */
	readonly isHeld: boolean;
	readonly pins: readonly number[];
	readonly faults: readonly Fault[];
}

/** Takes a length and so many integers from a report. @returns undefined if the report ends before them */
function takeList(rest: number[]): number[] | undefined {
	const [length = Infinity] = rest.splice(0, 1);
	const list = rest.splice(0, length);
	return list.length === length ? list : undefined;
}

/** Takes the fields that the rows of both reports have. @returns undefined if the report ends within them */
function takeRow(rest: number[]) {
	const [lease, runningMs, kind, ageMs] = rest.splice(0, 4);
	const [name, units] = [takeList(rest), takeList(rest)];
	if (!name || !units) return undefined;
	const error = String.fromCharCode(...units);
	const failure = { isMistake: kind === JOB_FAILED, error, ageMs };
	const job: JobState = { name: Buffer.from(name), lease, runningMs, ...(kind !== JOB_WELL && { failure }) };
	return { job, kind, error };
}

export function jobStatesOf(report: readonly number[]): JobState[] {
	const rest = [...report];
	const jobs: JobState[] = [];
	for (let row = takeRow(rest); row; row = takeRow(rest)) jobs.push(row.job);
	return jobs;
}

/** @returns undefined if the member does not answer */
async function ask(connection: Connection, member: number, operation: number, limit: number, timeoutMs?: number) {
	const { integers } = await connection.call(
		timeoutMs,
		(client, call) => askNode(client, call, memberOf(member), operation, limit),
		(call) => ({ integers: call?.reason === DONE ? integersOf(call) : undefined }),
	);
	return integers;
}

/** Reads a member's status and metrics, for `BalsaClient.metrics`. */
export async function readMetrics(
	connection: Connection,
	member: number,
	timeoutMs?: number,
): Promise<NodeMetrics | undefined> {
	const [columns, ...rest] = (await ask(connection, member, OPERATION_METRICS, 0, timeoutMs)) ?? [];
	if (columns === undefined) return undefined;
	return { status: named(STATUS_NAMES, rest.slice(0, columns)), samples: rowsOf(rest.slice(columns), 3) };
}

/**
 * Asks a member for the latest failure of its program in this boot, or for the crash that ended the boot before.
 * @returns null if there is none, and undefined if the member does not answer
 */
export async function readProgramFailure(connection: Connection, member: number, timeoutMs?: number) {
	const integers = await ask(connection, member, OPERATION_RECORDS, RECORD_PROGRAM, timeoutMs);
	return integers && programFailureOf(integers);
}

/**
 * Asks a member for the jobs of its program. A member without a program has none.
 * @returns undefined if the member does not answer
 */
export async function readJobs(connection: Connection, member: number, timeoutMs?: number) {
	const integers = await ask(connection, member, OPERATION_RECORDS, RECORD_JOBS, timeoutMs);
	return integers && jobStatesOf(integers);
}

/**
 * Asks a member for its jobs and outputs, in as many pages as they need. A member without a program has none.
 * @returns undefined if it does not answer, or if its rows have changed between two pages
 */
export async function readWork(connection: Connection, member: number, timeoutMs?: number) {
	const work: (Work & { faults: Fault[] })[] = [];
	for (let rows = 0, total: number | undefined; rows !== total && rows <= 0xff;) {
		const rest = await ask(connection, member, OPERATION_RECORDS, RECORD_WORK + rows, timeoutMs);
		if (rest === undefined) return undefined;
		if (rest.length === 0) return [];
		total ??= rest[0];
		if (rest.shift() !== total) return undefined;
		const before = rows;
		for (let row = takeRow(rest); row; row = takeRow(rest), rows++) {
			const [isHeld, pins, cause] = [rest.shift() === 1, takeList(rest), takeList(rest)];
			if (!pins || !cause) break;
			const fault = { cause: String.fromCharCode(...cause), text: row.error, isNew: row.kind === JOB_NEW_FAULT };
			if (fault.isNew || row.kind === JOB_OLD_FAULT) work.at(-1)?.faults.push(fault);
			else work.push({ ...row.job, isHeld, pins, faults: [] });
		}
		if (rows === before) break;
	}
	return work;
}

async function readPage(connection: Connection, member: number, ring: number, skip: number, timeoutMs?: number) {
	const askedMs = performance.now();
	const [boot, moment, taken, ...rest] =
		(await ask(connection, member, OPERATION_RECORDS, ring * 0x100 + skip, timeoutMs)) ?? [];
	if (taken === undefined) return undefined;
	// The node has read its clock at some time of the round trip (Cristian 1989).
	const errorMs = (performance.now() - askedMs) / 2;
	const bootMs = performance.timeOrigin + askedMs + errorMs - moment / 1000;
	return { boot, bootMs, errorMs, taken, rows: rowsOf(rest, ROW_COLUMNS) };
}

/** Reads a member's latest events or writes, for `BalsaClient.records`. */
export async function readRing(
	connection: Connection,
	member: number,
	ring: number,
	since?: RingPosition,
	timeoutMs?: number,
): Promise<Ring | undefined> {
	wholeOf(ring, "ring", 0, 0xff);
	if (since) checkType(since, "since", "object");
	const first = await readPage(connection, member, ring, 0, timeoutMs);
	if (first === undefined) return undefined;
	const { boot, taken } = first;
	const wanted = since?.boot === boot && since.taken <= taken ? taken - since.taken : taken;
	const rows = [...first.rows];
	for (let page = first; rows.length < wanted && page.rows.length === PAGE_ROWS;) {
		// Rows that came meanwhile shift the pages.
		const skip = rows.length + page.taken - taken;
		if (skip >= EVENT_ROWS) break;
		const next = await readPage(connection, member, ring, skip, timeoutMs);
		if (next?.boot !== boot || next.taken < page.taken) break;
		rows.push(...next.rows.slice(next.taken - page.taken));
		page = next;
	}
	return { ...first, rows: rows.slice(0, wanted).reverse(), missed: Math.max(0, wanted - rows.length) };
}
