/**
 * Records metrics for the operator, and ring buffers of the node's latest events and writes (core/wire/records.ts). No
 * decision of the node depends on them. All numbers share one array, because each further array costs ten XS slots:
 *
 *   rows taken by each ring | events | writes | answers | metrics: key, value | arrival of each write under way
 */
import {
	EVENT_ADDRESS,
	EVENT_CONTRADICTION,
	EVENT_FAR,
	EVENT_FOLLOWER,
	EVENT_LEADER,
	EVENT_LOG_FULL,
	EVENT_NONSENSE,
	EVENT_PATH,
	EVENT_QUIET,
	EVENT_SNAPSHOT_SEND,
	EVENT_TIMEOUT_NOW,
	EVENT_TRANSFER_BEGIN,
	EVENT_TRUNCATED,
	EVENT_VOTE,
} from "../events.ts";
import type { Limits } from "../limits.ts";
import type { Clock, Trace } from "../ports.ts";
import {
	EVENT_ROWS,
	LATENCY_BUCKETS_MS,
	METRIC_COMMIT_TIME,
	METRIC_COMMITS,
	METRIC_EVENTS,
	METRIC_LEADER_CHANGES,
	METRIC_LEADER_TERM,
	RING_ANSWERS,
	RING_EVENTS,
	RING_WRITES,
	RINGS,
	ROW_COLUMNS,
	WRITE_ROWS,
} from "../wire/records.ts";

const EVENTS = RINGS;
const WRITES = EVENTS + EVENT_ROWS * ROW_COLUMNS;
const ANSWERS = WRITES + WRITE_ROWS * ROW_COLUMNS;
const TABLE = ANSWERS + WRITE_ROWS * ROW_COLUMNS;
/**
 * Slots in the hash table of metrics, a prime. If the table is full, new keys share one extra slot that is never read.
 */
export const SAMPLES = 97;
const ARRIVALS = TABLE + 2 * (SAMPLES + 1);
/** The key of a sample is `metric * LABELS + label`. */
export const LABELS = 1024;

/** By event: which of its three numbers is a peer slot, from 0 on. */
export const SLOT_COLUMNS: { readonly [event: number]: number | undefined } = Object.freeze({
	[EVENT_FOLLOWER]: 1,
	[EVENT_VOTE]: 1,
	[EVENT_TRUNCATED]: 2,
	[EVENT_SNAPSHOT_SEND]: 0,
	[EVENT_NONSENSE]: 1,
	[EVENT_LOG_FULL]: 2,
	[EVENT_PATH]: 0,
	[EVENT_ADDRESS]: 0,
	[EVENT_FAR]: 1,
	[EVENT_CONTRADICTION]: 1,
	[EVENT_TRANSFER_BEGIN]: 1,
	[EVENT_TIMEOUT_NOW]: 1,
	[EVENT_QUIET]: 2,
});

export class Recorder implements Trace {
	readonly numbers: Float64Array;
	/** Node ids by peer slot; null until the node runs. */
	ids: ArrayLike<number> | null = null;
	readonly clock: Clock;
	private readonly trace: Trace;

	/**
	 * Creates a recorder that also passes each event on to the trace.
	 * @returns null if the trace port provides no memory for a recorder
	 */
	static of(trace: Trace, clock: Clock, limits: Limits): Recorder | null {
		const memory = trace.memory?.(8 * (ARRIVALS + limits.proposals));
		return memory === undefined ? null : new Recorder(trace, clock, memory);
	}

	private constructor(trace: Trace, clock: Clock, memory: ArrayBufferLike) {
		this.numbers = new Float64Array(memory);
		this.clock = clock;
		this.trace = trace;
	}

	event(event: number, a: number, b: number, c: number): void {
		const { ids, numbers } = this;
		const row = this.note(RING_EVENTS, event, a, b, c);
		const column = SLOT_COLUMNS[event];
		// Store the id instead of the slot, because another node may have the slot by the time that the row is read.
		if (column !== undefined) {
			const slot = numbers[row + 2 + column];
			numbers[row + 2 + column] = ids === null || slot < 0 ? 0 : ids[slot];
		}
		this.add(METRIC_EVENTS, event, 1);
		const knowsLeader = event === EVENT_LEADER || (event === EVENT_FOLLOWER && b >= 0);
		if (knowsLeader && a > numbers[this.valueAt(METRIC_LEADER_TERM, 0)]) {
			this.set(METRIC_LEADER_TERM, 0, a);
			this.add(METRIC_LEADER_CHANGES, 0, 1);
		}
		this.trace.event(event, a, b, c);
	}

	/**
	 * Adds a row to a ring: the current time and these four numbers.
	 * @returns the row's index in `numbers`
	 */
	note(ring: number, a: number, b: number, c: number, d: number): number {
		const { numbers } = this;
		const row = this.rowAt(ring, numbers[ring]++);
		numbers[row] = this.clock.milliseconds() * 1000;
		numbers[row + 1] = a;
		numbers[row + 2] = b;
		numbers[row + 3] = c;
		numbers[row + 4] = d;
		return row;
	}

	/**
	 * @param number counts the ring's rows since boot, from 0
	 * @returns the row's index in `numbers`
	 */
	rowAt(ring: number, number: number): number {
		if (ring === RING_EVENTS) return EVENTS + (number % EVENT_ROWS) * ROW_COLUMNS;
		return (ring === RING_WRITES ? WRITES : ANSWERS) + (number % WRITE_ROWS) * ROW_COLUMNS;
	}

	/** Notes when a client's write came. */
	arrived(call: number, nowMs: number): void {
		this.numbers[this.arrivalAt(call)] = nowMs * 1000;
	}

	/** Notes that a client's write is answered now. */
	answered(call: number, index: number, modRevision: number, request: number): void {
		const arrival = this.numbers[this.arrivalAt(call)];
		const latency = this.numbers[this.note(RING_ANSWERS, arrival, index, modRevision, request)] - arrival;
		let bucket = 0;
		while (latency > LATENCY_BUCKETS_MS[bucket] * 1000) bucket++;
		this.add(METRIC_COMMITS, bucket, 1);
		this.add(METRIC_COMMIT_TIME, 0, latency);
	}

	/** The calls of writes have consecutive numbers, so no two of them share an index. */
	private arrivalAt(call: number): number {
		return ARRIVALS + (call % (this.numbers.length - ARRIVALS));
	}

	add(metric: number, label: number, amount: number): void {
		this.numbers[this.valueAt(metric, label)] += amount;
	}

	set(metric: number, label: number, value: number): void {
		this.numbers[this.valueAt(metric, label)] = value;
	}

	/** @returns the index in `numbers` of a slot's key, which its value follows. A free slot has the key 0 */
	sampleAt(slot: number): number {
		return TABLE + 2 * slot;
	}

	/**
	 * Finds or claims the slot of a sample, by linear probing.
	 * @returns the index of its value in `numbers`
	 */
	private valueAt(metric: number, label: number): number {
		const { numbers } = this;
		const key = metric * LABELS + label;
		for (let probe = 0; probe < SAMPLES; probe++) {
			const at = TABLE + 2 * ((key + probe) % SAMPLES);
			if (numbers[at] === 0) numbers[at] = key;
			if (numbers[at] === key) return at + 1;
		}
		return ARRIVALS - 1;
	}
}
