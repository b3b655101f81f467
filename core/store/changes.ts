/**
 * Reads the events of a range from the history, one page at a time, for a watch. The store keeps no cursor or queue for
 * a reader. Instead the reader names the revision that it wants next, so it can repeat a request or ask another node.
 *
 *   revision   │ 7 forgotten │ 8   │ 9       │ 10  │      wanted from 8 on, room for three events
 *   event      │             │ a   │ b  c  a │ b   │      page: a of 8, complete up to 8. Next: from 9 on
 *
 * A page normally ends between two revisions. Only a revision that is too long for one page is split: the next page
 * then begins with the same revision, and skips the events that the reader already has. A page also ends when the
 * turn's work budget runs out.
 */

import { assert } from "../assert.ts";
import { stringHeaderBytes } from "../byte-string.ts";
import { copy, writeIntegers } from "../bytes.ts";
import {
	EVENT_DELETION,
	EVENT_PUT,
	HAS_BEFORE,
	LACKS_BEFORE,
	WITH_BEFORE,
	WITHOUT_DELETIONS,
	WITHOUT_PUTS,
	WITHOUT_VALUES,
} from "../watch-flags.ts";
import { WORK_ITEM, WORK_LOOK } from "../work.ts";
import { EVENT_INTEGERS, EVENT_VERSION, type History } from "./history.ts";
import { type Keys, NO_VALUE, NONE } from "./keys.ts";
import type { Range } from "./range.ts";
import type { View } from "./view.ts";

export class Changes {
	/** Result of `write`: the number of events in the page. */
	count = 0;
	/** Result of `write`: the revision up to which the reader has all events, once it has this page. */
	revision = 0;
	/** Result of `write`: true if the page ends in the middle of the revision after `revision`. */
	isMore = false;
	private readonly keys: Keys;
	private readonly history: History;
	private readonly view: View;
	/** Kind, create revision, modification revision, version and lease of the event that is being written. */
	private readonly numbers = new Float64Array(EVENT_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);

	constructor(keys: Keys, history: History, view: View) {
		this.keys = keys;
		this.history = history;
		this.view = view;
	}

	/**
	 * Writes events in their order, as a CBOR sequence (core/wire/messages.cddl).
	 * @param first the first revision wanted, which the history must reach: it is above `compacted`
	 * @param skip how many events of that revision the reader has
	 * @param flags WITHOUT_VALUES, WITHOUT_PUTS, WITHOUT_DELETIONS and WITH_BEFORE
	 * @param present the store's revision
	 * @param limit bytes of the page; a single event may be longer, if `target` has room for it
	 * @returns bytes written from the start of `target` on
	 */
	write(
		range: Range,
		first: number,
		skip: number,
		flags: number,
		present: number,
		target: Uint8Array,
		limit: number,
	): number {
		const { history } = this;
		const { work } = this.keys;
		const start = history.after(first - 1);
		this.count = 0;
		this.isMore = false;
		// Never report a lower revision than the reader has, because this node may be behind the node that it asked before.
		this.revision = Math.max(first - 1, present);
		if (start === NONE) return 0;
		let position = start - history.first;
		if (position < 0) position += history.capacity;
		let left = skip;
		let at = 0;
		/** The revision that is being written. `whole` and `wholeCount` are the bytes and events of the page before it. */
		let revision = first;
		let whole = 0;
		let wholeCount = 0;
		for (; position < history.count; position++) {
			const event = history.at(position);
			work.left -= WORK_LOOK;
			if (history.revisionOf(event) !== revision) {
				if (work.left <= 0) {
					// Mark: the search for events goes on in a later turn
					this.revision = history.revisionOf(event) - 1;
					return at;
				}
				revision = history.revisionOf(event);
				whole = at;
				wholeCount = this.count;
				left = 0;
			}
			if (!this.isWanted(event, revision, range, flags)) continue;
			if (left > 0) {
				left--;
				continue;
			}
			const hasRoom = at < limit && (work.left > 0 || this.count === 0);
			let after = hasRoom ? this.writeEvent(event, 0, revision, flags, target, at, limit) : -1;
			if (after < 0 && this.count === 0) {
				// Mark: an event is longer than the wanted page
				after = this.writeLong(event, revision, flags, target);
				assert(after >= 0, "a page does not hold an event");
			}
			if (after < 0) {
				// Mark: a page of events is full
				this.revision = revision - 1;
				if (wholeCount === 0) {
					// Mark: a revision is too long for a page of events
					this.isMore = true;
					return at;
				}
				this.count = wholeCount;
				return whole;
			}
			at = after;
			this.count++;
		}
		return at;
	}

	private isWanted(event: number, revision: number, range: Range, flags: number): boolean {
		if (!range.has(this.keys, this.history.slots[event])) return false;
		if ((flags & (WITHOUT_PUTS | WITHOUT_DELETIONS)) === 0) return true;
		return (flags & (this.isPut(event, revision) ? WITHOUT_PUTS : WITHOUT_DELETIONS)) === 0;
	}

	/** @returns false for a deletion; true for a put, and then `view.found` holds the key's state after the event */
	private isPut(event: number, revision: number): boolean {
		const { history } = this;
		this.keys.work.left -= WORK_ITEM;
		// A revision changes a key at most once, so the state after the revision is the one after the event.
		return this.view.look(history.slots[event], history.after(revision), revision);
	}

	/**
	 * Writes an event that is longer than the requested page, without the previous value if `target` has no room for it.
	 */
	private writeLong(event: number, revision: number, flags: number, target: Uint8Array): number {
		const after = this.writeEvent(event, 0, revision, flags, target, 0, target.length);
		if (after >= 0) return after;
		return this.writeEvent(event, LACKS_BEFORE, revision, flags & ~WITH_BEFORE, target, 0, target.length);
	}

	/**
	 * Writes one event.
	 * @param lacks LACKS_BEFORE or 0
	 * @returns the offset after the event, or -1 if it does not fit before `limit`
	 */
	private writeEvent(
		event: number,
		lacks: number,
		revision: number,
		flags: number,
		target: Uint8Array,
		offset: number,
		limit: number,
	): number {
		const { history, numbers, view } = this;
		const { found } = view;
		const isWithoutValue = (flags & WITHOUT_VALUES) !== 0;
		const hasBefore = (flags & WITH_BEFORE) !== 0 && history.numbers[event * EVENT_INTEGERS + EVENT_VERSION] > 0;
		const isPut = this.isPut(event, revision);
		numbers[0] = (isPut ? EVENT_PUT : EVENT_DELETION) + (hasBefore ? HAS_BEFORE : lacks);
		numbers[1] = isPut ? found.createRevision : 0;
		numbers[2] = revision;
		numbers[3] = found.version;
		numbers[4] = isPut ? found.lease : 0;
		let at = writeIntegers(target, offset, limit, this.row, 0, EVENT_INTEGERS);
		if (at < 0) return -1;
		at = this.writeKey(history.slots[event], target, at, limit);
		if (at < 0) return -1;
		at = this.writeValue(isPut && !isWithoutValue, target, at, limit);
		if (at < 0 || !hasBefore) return at;
		history.lookBack(history.slots[event], event, found);
		numbers[1] = found.createRevision;
		numbers[2] = found.modRevision;
		numbers[3] = found.version;
		numbers[4] = found.lease;
		at = writeIntegers(target, at, limit, this.row, 1, EVENT_INTEGERS - 1);
		return at < 0 ? -1 : this.writeValue(!isWithoutValue, target, at, limit);
	}

	private writeKey(slot: number, target: Uint8Array, at: number, limit: number): number {
		const { keys } = this;
		const start = keys.offsets[slot];
		const length = keys.keyOffset(slot) - start + keys.keyLength(slot);
		if (at + length > limit) return -1;
		copy(target, at, keys.bytes, start, length);
		return at + length;
	}

	/** Writes the value of the key that the view has found, or an empty one. */
	private writeValue(hasValue: boolean, target: Uint8Array, at: number, limit: number): number {
		const { found } = this.view;
		const key = found.keyLength + stringHeaderBytes(found.keyLength);
		const length = hasValue ? found.pairLength - key : 1;
		if (at + length > limit) return -1;
		if (hasValue) copy(target, at, this.keys.bytes, found.pairOffset + key, length);
		else target[at] = NO_VALUE;
		return at + length;
	}
}
