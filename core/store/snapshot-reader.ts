/** Reads the store's items of a snapshot (snapshot.ts). */
import { compare, copy, readArray } from "../bytes.ts";
import type { Limits } from "../limits.ts";
import { WORK_ITEM } from "../work.ts";
import { pairBytes } from "./capacity.ts";
import type { Contents } from "./contents.ts";
import { EVENT_INTEGERS } from "./history.ts";
import { NO_LEASE } from "./leases.ts";
import { ROW_INTEGERS, readRow } from "./session.ts";
import { COMPACTED, EVENTS, KEYS, LEASES, REVISION, SESSIONS, storeItemBytes } from "./snapshot.ts";
import { ITEM_INTEGERS } from "./view.ts";
import { KEPT_MAX, windowCount } from "./windows.ts";

/** Widths in bits of the integers of a session's row. */
const SESSION_BITS: readonly number[] = Object.freeze([48, 48, 32, 32, 32, 48, 16, 48, 48, 48, 32]);
/** Widths in bits of the integers of a lease. */
const LEASE_BITS: readonly number[] = Object.freeze([48, 32, 32]);
/** Widths in bits of the integers of an event. A key has the same integers without the first. */
const EVENT_BITS: readonly number[] = Object.freeze([48, 48, 48, 32, 48]);
const SESSION = 0;
const LEASE = SESSION + ROW_INTEGERS;
const EVENT = LEASE + LEASE_BITS.length;

const ITEMS_MIN = 4;

/** Receives the keys of a snapshot that a peer sends, after they were verified. */
export interface KeySink {
	/**
	 * @param numbers the record's integers, and then offset and length of its key
	 * @param lease the rank of its lease among those of the snapshot, from 1 on; or NO_LEASE
	 * @returns false to refuse the stream
	 */
	takeKey(numbers: Float64Array, lease: number, bytes: Uint8Array, start: number, end: number): boolean;
}

export class StoreReader {
	/** True once the last item was read. */
	done = false;
	/** Set while the keys of a peer's stream go to flash. Such a stream must not have a manifest. */
	sink: KeySink | null = null;
	private readonly store: Contents;
	private readonly limits: Limits;
	private isLoading = false;
	/** Log index of the last entry that the snapshot includes. */
	private index = 0;
	private item = 0;
	private revision = 0;
	private compacted = 0;
	/** The number of the first item that is a lease. */
	private leases = 0;
	/** The number of the first item that is an event. */
	private events = 0;
	/** The number of the first item that is a key. */
	private keys = 0;
	/** The total number of items. */
	private items = 0;
	/** Bytes of the live pairs so far. This and the next fields check that the items fit the limits and ascend. */
	private used = 0;
	private historyUsed = 0;
	private sessions = 0;
	private windows = 0;
	private kept = 0;
	private lastSequence = 0;
	private lastId = 0;
	private lastRevision = 0;
	private lastKeyLength = 0;
	/** The ids of the leases, in their order: a key must have one of them, or none. */
	private readonly leaseIds: Float64Array;
	private readonly lastKey: Uint8Array;
	private readonly itemBytes: number;
	private readonly numbers = new Float64Array(ROW_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);
	private readonly widths = new Uint8Array([...SESSION_BITS, ...LEASE_BITS, ...EVENT_BITS]);

	constructor(store: Contents, limits: Limits) {
		this.store = store;
		this.limits = limits;
		this.lastKey = new Uint8Array(limits.keyBytes);
		this.leaseIds = new Float64Array(limits.leases);
		this.itemBytes = storeItemBytes(limits);
	}

	/** As `StateMachine.beginReading`. */
	begin(load: boolean, integers: Float64Array, index: number): boolean {
		const { limits, store } = this;
		this.isLoading = load;
		this.index = index;
		this.item = 0;
		this.used = 0;
		this.historyUsed = 0;
		this.sessions = 0;
		this.windows = 0;
		this.lastId = 0;
		this.lastRevision = 0;
		this.lastKeyLength = 0;
		this.leaseIds.fill(0);
		this.revision = integers[REVISION];
		this.compacted = integers[COMPACTED];
		this.leases = integers[SESSIONS];
		this.events = this.leases + integers[LEASES];
		this.keys = this.events + integers[EVENTS];
		this.items = this.keys + integers[KEYS];
		this.done = this.items === 0 && store.engine.manifest === null;
		if (this.revision > index || this.compacted > this.revision) return false;
		if (integers[LEASES] > limits.leases) return false;
		if (integers[EVENTS] > limits.historyEvents || integers[KEYS] > limits.keys) return false;
		if (!load) return true;
		store.history.compacted = this.compacted;
		// Any key may have been deleted up to this revision.
		store.history.deletedAt = this.revision;
		store.history.reader?.skips(this.revision);
		store.revision = this.revision;
		return true;
	}

	/** As `StateMachine.readItems`. */
	take(bytes: Uint8Array, offset: number, end: number, isLast: boolean): number {
		const { engine, work } = this.store;
		const { manifest } = engine;
		let at = offset;
		while (!this.done) {
			if (this.item === this.keys && at < end && this.sink === null && manifest?.beginsAt(bytes, at)) {
				if (!isLast) return at;
				this.done = manifest.read(bytes, at, end, this.leaseCount, this.isLoading);
				return this.done ? end : -1;
			}
			// Only the end of the stream shows that no manifest follows.
			this.done = this.item === this.items && isLast;
			if (this.item === this.items || (!isLast && end - at < this.itemBytes)) break;
			at = this.readItem(bytes, at, end);
			if (at < 0) return -1;
			this.done = ++this.item === this.items && manifest === null;
			// Read several items even if the work budget is spent, because each call first costs a read of the stream.
			if (work.left <= 0 && this.item % ITEMS_MIN === 0 && this.sink === null && at < end) break;
		}
		return at;
	}

	/** Number of leases in the stream that is being read. */
	get leaseCount(): number {
		return this.events - this.leases;
	}

	/** @returns the offset after the item, or -1 */
	private readItem(bytes: Uint8Array, at: number, end: number): number {
		this.store.work.left -= this.isLoading ? WORK_ITEM : WORK_ITEM >> 1;
		if (this.item < this.leases) return this.readSession(bytes, at, end);
		if (this.item < this.events) return this.readLease(bytes, at, end);
		return this.item < this.keys ? this.readEvent(bytes, at, end) : this.readKey(bytes, at, end);
	}

	private readSession(bytes: Uint8Array, at: number, end: number): number {
		const { numbers, row } = this;
		const after = readArray(bytes, at, end, row, 0, ROW_INTEGERS, 0, this.widths, SESSION);
		if (after < 0) return -1;
		const [id, lastIndex] = [numbers[0], numbers[5]];
		const { lastId } = this;
		this.lastId = this.item + 1 === this.leases ? 0 : id;
		if (id === 0) return this.item === 0 && this.takeForgotten(lastIndex) ? after : -1;
		if (id === lastId) return this.takeKeptReply() ? after : -1;
		if (id <= lastId || lastIndex < id || lastIndex > this.index || ++this.sessions > this.limits.sessions) return -1;
		this.kept = 0;
		this.lastSequence = numbers[3];
		if (this.isLoading) readRow(row, this.store.sessions.append(id));
		return after;
	}

	/**
	 * Reads the row that holds `Sessions.forgottenIndex`.
	 * @returns false if the index is invalid, or if any other column is not 0
	 */
	private takeForgotten(index: number): boolean {
		let sum = 0;
		for (let column = 0; column < ROW_INTEGERS; column++) sum += this.numbers[column];
		if (index === 0 || index > this.index || sum !== index) return false;
		if (this.isLoading) this.store.sessions.forgottenIndex = index;
		return true;
	}

	/** @returns false if the row cannot be an earlier reply of the last session */
	private takeKeptReply(): boolean {
		const { numbers } = this;
		if (++this.kept === 1) this.windows++;
		if (this.kept > KEPT_MAX || this.windows > windowCount(this.limits)) return false;
		if (numbers[3] !== this.lastSequence - this.kept || numbers[1] + numbers[2] + numbers[5] !== 0) return false;
		if (this.isLoading) this.store.sessions.restoreReply(this.row);
		return true;
	}

	private readLease(bytes: Uint8Array, at: number, end: number): number {
		const after = readArray(bytes, at, end, this.row, 0, LEASE_BITS.length, 0, this.widths, LEASE);
		if (after < 0) return -1;
		const [id, seconds, remaining] = this.numbers;
		if (id <= this.lastId || id > this.index || seconds === 0) return -1;
		this.lastId = id;
		this.leaseIds[this.item - this.leases] = id;
		if (!this.isLoading) return after;
		this.store.leases.grant(id, seconds);
		this.store.leases.note(id, remaining);
		return after;
	}

	private readEvent(bytes: Uint8Array, at: number, end: number): number {
		const { limits, numbers } = this;
		const after = readArray(bytes, at, end, this.row, 0, EVENT_INTEGERS, 2, this.widths, EVENT);
		if (after < 0) return -1;
		// Avoid array destructuring here: on XS, its iterator would cost as much as half of a boot.
		const revision = numbers[0];
		const createRevision = numbers[1];
		const modRevision = numbers[2];
		const version = numbers[3];
		const length = numbers[6];
		const valueLength = numbers[8];
		if (revision <= this.compacted || revision < this.lastRevision || revision > this.revision) return -1;
		if (modRevision >= revision || createRevision > modRevision || (version === 0) !== (modRevision === 0)) return -1;
		if (length < 1 || length > limits.keyBytes || valueLength > limits.valueBytes) return -1;
		this.lastRevision = revision;
		const pair = pairBytes(length, valueLength);
		this.historyUsed += pair;
		if (this.historyUsed > limits.historyBytes) return -1;
		if (!this.isLoading) return after;
		const { history } = this.store;
		const row = history.restore(revision, bytes, after - pair, length, pair);
		for (let column = 0; column < EVENT_INTEGERS; column++) history.numbers[row + column] = numbers[column];
		return after;
	}

	private readKey(bytes: Uint8Array, at: number, end: number): number {
		const { limits, numbers, store } = this;
		const after = readArray(bytes, at, end, this.row, 0, ITEM_INTEGERS, 2, this.widths, EVENT + 1);
		if (after < 0) return -1;
		const createRevision = numbers[0];
		const modRevision = numbers[1];
		const version = numbers[2];
		const lease = numbers[3];
		const key = numbers[4];
		const length = numbers[5];
		const valueLength = numbers[7];
		if (createRevision < 1 || modRevision < createRevision || modRevision > this.revision || version < 1) return -1;
		if (length < 1 || length > limits.keyBytes || valueLength > limits.valueBytes) return -1;
		if (compare(this.lastKey, 0, this.lastKeyLength, bytes, key, length) >= 0) return -1;
		if (lease !== 0 && !this.leaseIds.includes(lease)) return -1;
		copy(this.lastKey, 0, bytes, key, length);
		this.lastKeyLength = length;
		const pair = pairBytes(length, valueLength);
		this.used += pair;
		if (this.used > store.keys.capacity) return -1;
		if (this.isLoading) store.engine.restore(numbers, store.leases.find(lease), bytes, after - pair, pair);
		const rank = lease === 0 ? NO_LEASE : this.leaseIds.indexOf(lease) + 1;
		return this.sink?.takeKey(numbers, rank, bytes, at, after) === false ? -1 : after;
	}
}
