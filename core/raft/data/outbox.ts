/**
 * The messages that a node wants to send. Each send is a row of integers in wire order. It names the write
 * that must be durable before the message may leave. So the order of durability is in the data, and does not depend
 * on the driver's care.
 */

import { assert } from "../../assert.ts";
import { compare } from "../../bytes.ts";
import { Columns } from "../../columns.ts";
import { APPEND_LAST_INDEX, COLUMNS_MAX, KIND, TERM } from "./messages.ts";

/** Returned where there is no send. */
export const NO_SEND = -1;

/** Bytes of a row. */
const ROW_BYTES = COLUMNS_MAX * 8;
/** Bytes of the columns that an APPEND_REQUEST uses in a row, including APPEND_LAST_INDEX. */
const APPEND_BYTES = (APPEND_LAST_INDEX + 1) * 8;

/** In `after`: the send was taken. No write has this sequence. */
const TAKEN = Infinity;

/**
 * The most sends from a leader to one peer that can wait in one turn, besides the window of appends: an empty append
 * for reads, a snapshot chunk, a request to quiesce, a request for levels, and four kinds of responses. A leader's term
 * is durable, so its sends never wait for a write.
 */
const LEADERS_BESIDES_WINDOW = 8;
/**
 * The most sends from any other node to one peer. Three kinds of responses may also wait for the write under way and
 * for the next write, with one response of each kind for each write (`find`). In addition there are a pre-vote request,
 * a vote request and the response to a chunk.
 */
const OTHERS = 12;
/**
 * The most sends that go to a single peer rather than to each peer. A leader sends a TimeoutNow. A follower returns a
 * TimeoutNow, confirms that it quiesced, asks for a read index and reports its levels. These may wait for writes as
 * responses do.
 */
const TO_ONE = 8;

export class Outbox {
	/** Slots in use: sends that were not taken, and taken ones after a send that waits. */
	count = 0;
	/** Slots in use are [head, head + count), modulo the capacity. */
	head = 0;
	private readonly capacity: number;
	/** By slot: sequence of the write that must be durable first, or 0 if the send waits for none. */
	readonly after: Float64Array;
	/** By slot: the message's kind. */
	readonly kind: Uint8Array;
	/** By slot: the peer slot of the message's receiver. */
	readonly receiver: Uint8Array;
	/**
	 * The messages' integers in wire order, kind first: COLUMNS_MAX columns for each slot. An APPEND_REQUEST carries the
	 * entries after its previous index, up to APPEND_LAST_INDEX. If the first is not in RAM (before `log.firstCached`),
	 * the sender reads as many whole entries as fit from the journal.
	 */
	readonly fields: Float64Array;
	/** The slot that was opened last. */
	slot = 0;
	/** By slot, SNAPSHOT_REQUEST: bytes of the chunk. The row says where the chunk begins. */
	readonly chunkLength: Uint16Array;
	/** The same memory as `fields`, for `writeArray` of core/bytes: slot s begins at value `s * COLUMNS_MAX`. */
	readonly row: DataView;
	/** The same memory as `fields`, to compare two rows byte by byte. */
	private readonly rowBytes: Uint8Array;

	/**
	 * Allocates an outbox that is large enough for the worst turn.
	 * @param members the most members of a cluster
	 * @param appendsInFlight the most unanswered appends to one peer
	 */
	constructor(members: number, appendsInFlight: number) {
		this.capacity = members * Math.max(appendsInFlight + LEADERS_BESIDES_WINDOW, OTHERS) + TO_ONE;
		const columns = new Columns(this.capacity, 12);
		this.after = columns.float64();
		this.chunkLength = columns.uint16();
		this.kind = columns.uint8();
		this.receiver = columns.uint8();
		columns.end();
		this.fields = new Float64Array(this.capacity * COLUMNS_MAX);
		this.row = new DataView(this.fields.buffer);
		this.rowBytes = new Uint8Array(this.fields.buffer);
	}

	/**
	 * Takes the first send that need not wait. The outbox must not be empty. The slot stays readable until the next
	 * one is opened.
	 * @param durable sequence of the last write that is durable
	 * @returns the slot, or NO_SEND
	 */
	take(durable: number): number {
		const { after, capacity } = this;
		let { count, head } = this;
		let slot = head;
		if (after[slot] <= durable) {
			// A taken slot becomes free once all slots before it are free.
			do {
				count--;
				if (++head === capacity) head = 0;
			} while (count > 0 && after[head] === TAKEN);
			this.head = head;
			this.count = count;
			return slot;
		}
		while (--count > 0) {
			if (++slot === capacity) slot = 0;
			if (after[slot] <= durable) {
				after[slot] = TAKEN;
				return slot;
			}
		}
		return NO_SEND;
	}

	/** @returns true if two readable slots with an APPEND_REQUEST differ only in their receivers */
	isSameAppend(one: number, other: number): boolean {
		const bytes = this.rowBytes;
		return compare(bytes, one * ROW_BYTES, APPEND_BYTES, bytes, other * ROW_BYTES, APPEND_BYTES) === 0;
	}

	/**
	 * Opens a slot at the end. The caller fills the columns after the first two.
	 * @param after sequence of the write to wait for, or 0
	 * @returns offset of the slot's row in `fields`
	 */
	open(kind: number, receiver: number, term: number, after: number): number {
		if (this.count === this.capacity) this.compact();
		let slot = this.head + this.count;
		if (slot >= this.capacity) slot -= this.capacity;
		this.count++;
		this.slot = slot;
		this.kind[slot] = kind;
		this.receiver[slot] = receiver;
		this.after[slot] = after;
		const row = slot * COLUMNS_MAX;
		this.fields[row + KIND] = kind;
		this.fields[row + TERM] = term;
		return row;
	}

	/**
	 * Finds an unsent response of this kind that waits for the same write, so that a new response can be merged with it.
	 * @returns the offset of its row in `fields`, or NO_SEND
	 */
	find(kind: number, receiver: number, after: number): number {
		let slot = this.head;
		for (let i = this.count; i > 0; i--) {
			if (this.kind[slot] === kind && this.receiver[slot] === receiver && this.after[slot] === after) {
				return slot * COLUMNS_MAX;
			}
			if (++slot === this.capacity) slot = 0;
		}
		return NO_SEND;
	}

	/** Opens a row for an answer. It replaces an earlier answer of this kind that waits for the same write. */
	openLatest(kind: number, receiver: number, term: number, after: number): number {
		const row = this.find(kind, receiver, after);
		return row === NO_SEND ? this.open(kind, receiver, term, after) : row;
	}

	/** Drops all sends that wait for a receiver. */
	dropTo(receiver: number): void {
		let slot = this.head;
		for (let i = this.count; i > 0; i--) {
			if (this.receiver[slot] === receiver) this.after[slot] = TAKEN;
			if (++slot === this.capacity) slot = 0;
		}
		while (this.count > 0 && this.after[this.head] === TAKEN) {
			this.count--;
			if (++this.head === this.capacity) this.head = 0;
		}
	}

	/**
	 * Closes the gaps that taken sends left behind a send that waits. Otherwise one long write would let the
	 * messages sent meanwhile fill the outbox.
	 */
	private compact(): void {
		let to = this.head;
		let kept = 0;
		for (let i = 0; i < this.count; i++) {
			const from = (this.head + i) % this.capacity;
			if (this.after[from] === TAKEN) continue;
			this.kind[to] = this.kind[from];
			this.receiver[to] = this.receiver[from];
			this.after[to] = this.after[from];
			this.chunkLength[to] = this.chunkLength[from];
			this.fields.copyWithin(to * COLUMNS_MAX, from * COLUMNS_MAX, (from + 1) * COLUMNS_MAX);
			if (++to === this.capacity) to = 0;
			kept++;
		}
		this.count = kept;
		assert(kept < this.capacity, "the outbox was not drained");
	}

	/**
	 * Drops all sends, because their term has ended at this node. This is safe: any datagram may be lost, so nothing
	 * relies on them, and receivers would ignore or refuse them. To send them would be as safe, but would fill the
	 * outbox.
	 */
	discard(): void {
		this.count = 0;
	}
}
