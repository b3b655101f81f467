/** Writes the answers to METRICS and RECORDS (core/wire/records.ts) into the responder's page. */
import { copy, NO_ROOM, writeIntegers } from "../../bytes.ts";
import { REGIONS } from "../../journal/medium/medium.ts";
import { eraseCycles } from "../../journal/wear.ts";
import { GAUGE_COLLECTION_MICROSECONDS, GAUGE_HEAP_FREE_MIN, GAUGE_RESET_REASON } from "../../ports.ts";
import {
	EVENT_ROWS,
	METRIC_COLLECTION_TIME,
	METRIC_COMPACT_REVISION,
	METRIC_ERASE_CYCLES,
	METRIC_ERASES,
	METRIC_HEAP_FREE_MIN,
	METRIC_LIMITS,
	METRIC_LONGEST_TURN,
	METRIC_PROPOSALS_PENDING,
	METRIC_REQUESTS,
	METRIC_RESET_REASON,
	METRIC_RESPONSES,
	METRIC_SPARE_CHANNEL,
	METRIC_SPARE_REACHES,
	METRIC_STORE_FULL,
	METRIC_WATCHES,
	PAGE_ROWS,
	RECORD_JOBS,
	RECORD_PROBLEMS,
	RECORD_PROGRAM,
	RECORD_WORK,
	RING_EVENTS,
	RINGS,
	ROW_COLUMNS,
	WRITE_ROWS,
} from "../../wire/records.ts";
import { PAGE_BYTES, type Responder } from "../calls/responder.ts";
import { LABELS, type Recorder, SAMPLES } from "../recorder.ts";
import type { StatusRow } from "./status-row.ts";

/**
 * Appends the first `count` numbers of the request's row to the page. That row is scratch space once the request is
 * echoed.
 * @returns the offset after them, or `at` if they do not fit
 */
function writeRow({ page, request }: Responder, at: number, count: number): number {
	const { fields, row } = request;
	// Clamp the numbers, because an event may quote any value that a peer has sent.
	for (let i = 0; i < count; i++)
		fields[i] = fields[i] > 0 ? Math.min(Math.floor(fields[i]), Number.MAX_SAFE_INTEGER) : 0;
	const end = writeIntegers(page, at, PAGE_BYTES, row, 0, count);
	return end === NO_ROOM ? at : end;
}

function writeThree(responder: Responder, at: number, a: number, b: number, c: number): number {
	const { fields } = responder.request;
	fields[0] = a;
	fields[1] = b;
	fields[2] = c;
	return writeRow(responder, at, 3);
}

function writeSparePath({ ports: { spare }, source }: StatusRow, responder: Responder, start: number): number {
	if (spare === undefined || source === null) return start;
	const { count, ids } = source.raft.configuration;
	let at = writeThree(responder, start, METRIC_SPARE_CHANNEL, 0, spare.channel);
	for (let slot = 0; slot < count; slot++)
		if (ids[slot] !== 0 && slot !== source.raft.self)
			at = writeThree(responder, at, METRIC_SPARE_REACHES, ids[slot], spare.reaches(slot) ? 1 : 0);
	return at;
}

/**
 * Writes the answer to METRICS: the status, then a metric, label and value for each sample.
 * @returns bytes of the page
 */
export function writeMetrics(status: StatusRow, recorder: Recorder | null, responder: Responder): number {
	const { ports, source } = status;
	status.fill();
	responder.request.fields[0] = status.count;
	let at = writeIntegers(responder.page, writeRow(responder, 0, 1), PAGE_BYTES, status.row, 0, status.count);
	at = writeThree(responder, at, METRIC_HEAP_FREE_MIN, 0, ports.gauges.gauge(GAUGE_HEAP_FREE_MIN));
	at = writeThree(responder, at, METRIC_RESET_REASON, 0, ports.gauges.gauge(GAUGE_RESET_REASON));
	at = writeThree(responder, at, METRIC_COLLECTION_TIME, 0, ports.gauges.gauge(GAUGE_COLLECTION_MICROSECONDS));
	if (source !== null) {
		const { journal, raft, requests } = source;
		at = writeThree(responder, at, METRIC_LIMITS, 0, source.hello.limits);
		at = writeThree(responder, at, METRIC_REQUESTS, 0, responder.requests);
		at = writeThree(responder, at, METRIC_RESPONSES, 0, responder.responses);
		at = writeThree(responder, at, METRIC_LONGEST_TURN, 0, source.longestTurnMs * 1000);
		at = writeThree(responder, at, METRIC_PROPOSALS_PENDING, 0, raft.proposals.count);
		at = writeThree(responder, at, METRIC_WATCHES, 0, requests.reads.watches.count);
		at = writeThree(responder, at, METRIC_COMPACT_REVISION, 0, requests.reads.compactRevision);
		if (requests.reads.isFull) at = writeThree(responder, at, METRIC_STORE_FULL, 0, 1);
		const cycles = eraseCycles(journal.log.ring, journal.snapshots, journal.hardState, source.treeWear);
		at = writeThree(responder, at, METRIC_ERASE_CYCLES, 0, cycles);
		for (let region = 0; region < REGIONS; region++)
			at = writeThree(responder, at, METRIC_ERASES, region, journal.medium.erases[region]);
	}
	at = writeSparePath(status, responder, at);
	if (recorder === null) return at;
	for (let slot = 0; slot < SAMPLES; slot++) {
		const sample = recorder.sampleAt(slot);
		const key = recorder.numbers[sample];
		if (key > 0) at = writeThree(responder, at, Math.floor(key / LABELS), key % LABELS, recorder.numbers[sample + 1]);
	}
	return at;
}

/** @returns bytes of the page */
function writeProgramFailure({ ports }: StatusRow, responder: Responder): number {
	const failure = ports.program?.failure;
	if (failure === undefined) return 0;
	const { fields } = responder.request;
	fields[0] = failure.kind;
	fields[1] = (ports.clock.milliseconds() - failure.atMs) * 1000;
	let at = writeRow(responder, 0, 2);
	for (let index = 0; index < failure.error.length; index++) {
		fields[0] = failure.error.charCodeAt(index);
		at = writeRow(responder, at, 1);
	}
	return at;
}

/** @returns bytes of the page */
function writeAll(responder: Responder, integers: readonly number[]): number {
	let at = 0;
	for (let index = 0; index < integers.length; index++) {
		responder.request.fields[0] = integers[index];
		at = writeRow(responder, at, 1);
	}
	return at;
}

/** @returns bytes of the page */
function writeProblems({ ports }: StatusRow, { page }: Responder): number {
	const report = ports.jobs?.problemReport?.();
	if (report !== undefined) copy(page, 0, report, 0, report.length);
	return report?.length ?? 0;
}

/**
 * Writes the answer to RECORDS: a page of one ring's rows, newest first.
 * @param limit of the request: the ring in the high byte, and how many rows to skip in the low byte
 * @returns bytes of the page; 0 if the node has no such ring
 */
export function writeRecords(
	status: StatusRow,
	recorder: Recorder | null,
	responder: Responder,
	limit: number,
): number {
	if (limit === RECORD_PROGRAM) return writeProgramFailure(status, responder);
	if (limit === RECORD_PROBLEMS) return writeProblems(status, responder);
	if (limit === RECORD_JOBS) return writeAll(responder, status.ports.jobs?.jobReport?.() ?? []);
	if (limit >> 8 === RECORD_WORK >> 8) return writeAll(responder, status.ports.jobs?.workReport?.(limit & 0xff) ?? []);
	const { request } = responder;
	const ring = limit >> 8;
	if (recorder === null || ring >= RINGS) return 0;
	const taken = recorder.numbers[ring];
	const boot = status.source === null ? 0 : status.source.journal.bootEpoch;
	let at = writeThree(responder, 0, boot, recorder.clock.milliseconds() * 1000, taken);
	const kept = ring === RING_EVENTS ? EVENT_ROWS : WRITE_ROWS;
	const end = taken - (limit & 0xff);
	for (let number = end - 1; number >= Math.max(0, end - PAGE_ROWS, taken - kept); number--) {
		const row = recorder.rowAt(ring, number);
		for (let column = 0; column < ROW_COLUMNS; column++) request.fields[column] = recorder.numbers[row + column];
		at = writeRow(responder, at, ROW_COLUMNS);
	}
	return at;
}
