/** Writes the store's items of a snapshot (snapshot.ts). */
import { assert } from "../assert.ts";
import { copy, writeArray, writeIntegers } from "../bytes.ts";
import type { Contents } from "./contents.ts";
import { EVENT_INTEGERS } from "./history.ts";
import { NONE } from "./keys.ts";
import { ROW_INTEGERS, writeRow } from "./session.ts";
import { COMPACTED, EVENTS, KEYS, LEASE_INTEGERS, LEASES, REVISION, SESSIONS } from "./snapshot.ts";
import { ITEM_INTEGERS } from "./view.ts";

/** The value of `part` after the keys, which are the last part. */
const END = KEYS + 1;

/** The most bytes of an integer in CBOR. */
const INTEGER_BYTES_MAX = 9;

/** The CBOR array header of an event: five numbers, key and value. */
const EVENT_ARRAY = 0x87;
/** The CBOR array header of a key: four numbers, key and value. */
const KEY_ARRAY = 0x86;

/** In `StoreWriter.floor`: no entry may be applied at all. */
export const HELD = -1;

/**
 * Writes the state slice by slice, while commands continue to be applied. Sessions and leases come first, and nothing
 * is applied until they are written. Events and keys are written as they were at the revision of `begin`:
 *
 *   history   │ written events │ other events │ events since `begin` │   the present keys
 *                              └ floor                               └ what a key was before them, or is now
 *
 * So the history must not forget events after `floor`. A command that would push them out waits (growth.ts).
 */
export class StoreWriter {
	/** The revision that the history must still reach when the next slice is written, or HELD. */
	floor = HELD;
	private readonly store: Contents;
	/** The part that is being written: SESSIONS, LEASES, EVENTS, KEYS or END. */
	private part = END;
	/** How many items of that part are done. */
	private item = 0;
	/** How many items that part has. */
	private items = 0;
	/** Id of the lease that was written last. */
	private lease = 0;
	/** The applied index of the state that is being written. */
	private index = 0;
	/** The revision of that state. */
	private revision = 0;
	/** The event that is written next. Its index stays valid until the history forgets the event. */
	private event = 0;
	/** Slot of the key that was written last, or NONE. The key keeps this slot while the history reaches `revision`. */
	private slot = NONE;
	private readonly row = new DataView(new ArrayBuffer(ROW_INTEGERS * 8));

	constructor(store: Contents) {
		this.store = store;
	}

	/** True once all items were written. */
	get done(): boolean {
		return this.part === END;
	}

	/** @returns an upper bound for the bytes of the present state's items */
	bytesMax(): number {
		const { engine, history, keys, leases, sessions } = this.store;
		const rows = sessions.rows * (1 + ROW_INTEGERS) + leases.count * (1 + LEASE_INTEGERS);
		const beforeKeys = (rows + history.count * (1 + EVENT_INTEGERS)) * INTEGER_BYTES_MAX + history.used;
		return beforeKeys + (engine.manifest?.bytesMax ?? keys.count * (1 + ITEM_INTEGERS) * INTEGER_BYTES_MAX + keys.used);
	}

	/**
	 * Starts a snapshot of the present state.
	 * @param integers receives the store's integers for the snapshot's head
	 */
	begin(integers: Float64Array): void {
		const { history, keys, leases, revision, sessions } = this.store;
		integers[REVISION] = revision;
		integers[COMPACTED] = history.compacted;
		integers[SESSIONS] = sessions.rows;
		integers[LEASES] = leases.count;
		integers[EVENTS] = history.count;
		integers[KEYS] = keys.count;
		this.lease = 0;
		this.index = this.store.appliedIndex;
		this.revision = revision;
		this.event = history.first;
		this.slot = NONE;
		this.floor = HELD;
		this.part = SESSIONS;
		this.item = 0;
		this.items = integers[SESSIONS];
		this.skipEmpty();
	}

	/** Goes on to the next part that has items left. */
	private skipEmpty(): void {
		while (this.item === this.items && this.part !== END) {
			this.part++;
			this.item = 0;
			this.items = this.itemsOf(this.part);
		}
	}

	/**
	 * Writes as many whole items as fit into `target[offset, limit)`.
	 * @returns the offset after them
	 */
	next(target: Uint8Array, offset: number, limit: number): number {
		const { floor, store } = this;
		const isThere = floor === HELD ? store.appliedIndex === this.index : store.history.compacted <= floor;
		assert(isThere, "a command was applied that changes the snapshot");
		let at = offset;
		while (this.part !== END) {
			at = this.write(target, at, limit);
			if (this.item < this.items) break;
			this.skipEmpty();
		}
		if (this.part > EVENTS) this.floor = this.revision;
		else if (this.part === EVENTS) this.floor = store.history.revisionOf(this.event) - 1;
		return at;
	}

	private itemsOf(part: number): number {
		const { history, leases } = this.store;
		if (part === LEASES) return leases.count;
		// All keys together count as one item.
		return part === EVENTS ? history.count : 1;
	}

	/**
	 * Writes as many items of the current part as fit.
	 * @returns the offset after them
	 */
	private write(target: Uint8Array, offset: number, limit: number): number {
		if (this.part === EVENTS) return this.writeEvents(target, offset, limit);
		if (this.part === KEYS) return this.writeKeys(target, offset, limit);
		let at = offset;
		for (; this.item < this.items; this.item++) {
			const after = this.writeRow(target, at, limit);
			if (after < 0) return at;
			at = after;
		}
		return at;
	}

	/**
	 * Writes a session or a lease.
	 * @returns the offset after it, or -1 if it does not fit
	 */
	private writeRow(target: Uint8Array, offset: number, limit: number): number {
		const { leases, sessions } = this.store;
		const { row } = this;
		if (this.part === SESSIONS) {
			writeRow(row, sessions.ofRow(this.item));
			return writeArray(target, offset, limit, row, 0, ROW_INTEGERS, 0, 0);
		}
		const slot = leases.after(this.lease);
		row.setFloat64(0, leases.ids[slot], true);
		row.setFloat64(8, leases.seconds[slot], true);
		row.setFloat64(16, leases.remaining[slot], true);
		const at = writeArray(target, offset, limit, row, 0, LEASE_INTEGERS, 0, 0);
		if (at > 0) this.lease = leases.ids[slot];
		return at;
	}

	private writeEvents(target: Uint8Array, offset: number, limit: number): number {
		const { history, keys } = this.store;
		const { bytes } = keys;
		const { capacity, lengths, row, starts } = history;
		let at = offset;
		for (; this.item < this.items; this.item++) {
			const { event } = this;
			if (at >= limit) return at;
			target[at] = EVENT_ARRAY;
			const pair = writeIntegers(target, at + 1, limit, row, event * EVENT_INTEGERS, EVENT_INTEGERS);
			if (pair < 0 || pair + lengths[event] > limit) return at;
			copy(target, pair, bytes, starts[event], lengths[event]);
			at = pair + lengths[event];
			this.event = event + 1 === capacity ? 0 : event + 1;
		}
		return at;
	}

	private writeKeys(target: Uint8Array, offset: number, limit: number): number {
		const { engine, history, keys, leases, view } = this.store;
		if (engine.manifest !== null) {
			if (limit - offset < engine.manifest.bytesMax) return offset;
			this.item++;
			return engine.manifest.write(leases, target, offset);
		}
		const { revision, slot: last } = this;
		const since = history.after(revision);
		// Other keys may have been added or removed since the last slice, so find the index of the last key again.
		let index = last === NONE ? 0 : keys.sorted.indexOf(last) + 1;
		let at = offset;
		for (; index < keys.size; index++) {
			const slot = keys.sorted[index];
			// `keys.sorted` also lists keys that did not exist at that revision.
			if (!view.look(slot, since, revision)) continue;
			if (at >= limit) return at;
			target[at] = KEY_ARRAY;
			const after = view.write(target, at + 1, limit, false);
			if (after < 0) return at;
			at = after;
			this.slot = slot;
		}
		this.item++;
		return at;
	}
}
