/** Reads the state as it is, or as it was at an earlier revision that the history still reaches. */
import { stringHeaderBytes } from "../byte-string.ts";
import { copy, writeIntegers } from "../bytes.ts";
import { COUNT_ONLY, KEYS_ONLY } from "../range-flags.ts";
import { COMPACTED, DONE, FUTURE_REVISION } from "../reasons.ts";
import { WORK_LOOK } from "../work.ts";
import type { Engine } from "./engine.ts";
import type { Found } from "./history.ts";
import { type Keys, NO_VALUE, NONE } from "./keys.ts";
import { NO_LEASE } from "./leases.ts";
import type { Bookmark, Range } from "./range.ts";

/** Integers of an item: create revision, modification revision, version and lease. */
export const ITEM_INTEGERS = 4;

export class View {
	/** The result of `get`, `look` and `next`. */
	readonly found: Found;
	/** Result of `range`: how many keys it wrote or counted. */
	count = 0;
	/** Result of `range`: true if more keys are left. */
	isMore = false;
	private readonly engine: Engine;
	private readonly keys: Keys;
	private readonly numbers = new Float64Array(ITEM_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);

	constructor(engine: Engine) {
		this.engine = engine;
		this.keys = engine.keys;
		this.found = engine.found;
	}

	/** @returns DONE if the state can be read at a revision, else COMPACTED or FUTURE_REVISION */
	check(revision: number, present: number): number {
		if (revision === 0) return DONE;
		if (revision > present) return FUTURE_REVISION;
		return revision < this.engine.history.compacted ? COMPACTED : DONE;
	}

	/**
	 * Finds the key `bytes[offset, +length)` at a revision that `check` allows.
	 * @returns false if the key does not exist at that revision
	 */
	get(bytes: Uint8Array, offset: number, length: number, revision: number): boolean {
		const slot = revision === 0 ? NONE : this.keys.find(bytes, offset, length);
		// A key that has changed since that revision has a slot.
		if (slot === NONE) return this.engine.get(bytes, offset, length);
		return this.look(slot, this.engine.history.after(revision), revision);
	}

	/**
	 * Fills `found` with the state that the key in a slot had at a revision.
	 * @param since the first event after the revision, or NONE
	 * @returns false if the key does not exist at that revision
	 */
	look(slot: number, since: number, revision: number): boolean {
		if (since === NONE || this.keys.modRevisions[slot] <= revision) return this.engine.look(slot);
		return this.engine.history.lookBack(slot, since, this.found);
	}

	/**
	 * Starts to read the keys of a range in order. Call `next` for each key, with no other read or command in between.
	 * @param revision 0 for the present revision
	 * @param lease the slot of a lease, to read only its keys at the present revision; NO_LEASE for all keys
	 * @param bookmark lets `next` pause when the turn's work budget runs out. `next` then sets the bookmark, and the next
	 * `seek` continues there
	 */
	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null = null): void {
		bookmark?.resume(range);
		this.engine.seek(range, revision, lease, bookmark);
	}

	/**
	 * Fills `found` with the next key.
	 * @returns false after the last key, or at a pause
	 */
	next(): boolean {
		return this.engine.next();
	}

	/** @returns the number of keys that are attached to the lease in a slot */
	keysOfLease(lease: number): number {
		return this.engine.keysOfLease(lease);
	}

	/**
	 * Writes the keys of a range in the order of their bytes, as a CBOR sequence (RFC 8742) of items: create revision,
	 * modification revision, version, lease, key, value. `check` must allow the revision. The next page begins at the
	 * last key followed by a zero byte.
	 * @param revision 0 for the present one
	 * @param most the most items; 0 for as many as fit. If COUNT_ONLY reaches this limit, one item is written: the first
	 * key that was not counted
	 * @param flags KEYS_ONLY or COUNT_ONLY, or 0
	 * @param limit the offset in `target` that must not be passed; if there is less room than the largest item takes, a
	 * page may be empty although there are more keys
	 * @param bookmark as for `seek`. To continue, pass the result of the last call as `offset`
	 * @returns the offset after the last item
	 */
	range(
		range: Range,
		revision: number,
		most: number,
		flags: number,
		target: Uint8Array,
		offset: number,
		limit: number,
		bookmark: Bookmark | null = null,
	): number {
		if (bookmark?.isSet !== true) this.count = 0;
		this.seek(range, revision, NO_LEASE, bookmark);
		let at = offset;
		this.isMore = false;
		while (this.engine.next()) {
			if ((flags & COUNT_ONLY) === 0) {
				const after = most > 0 && this.count === most ? -1 : this.write(target, at, limit, (flags & KEYS_ONLY) !== 0);
				if (after < 0) {
					// Mark: a page of a range is full
					this.isMore = true;
					return at;
				}
				at = after;
			} else if (most > 0 && this.count === most) {
				this.isMore = true;
				return Math.max(at, this.write(target, at, limit, true));
			}
			this.count++;
		}
		return at;
	}

	/**
	 * Writes `found` as an item.
	 * @returns the offset after the item, or -1 if it does not fit before `limit`
	 */
	write(target: Uint8Array, offset: number, limit: number, isWithoutValue: boolean): number {
		const { found, numbers } = this;
		this.keys.work.left -= WORK_LOOK;
		numbers[0] = found.createRevision;
		numbers[1] = found.modRevision;
		numbers[2] = found.version;
		numbers[3] = found.lease;
		const at = writeIntegers(target, offset, limit, this.row, 0, ITEM_INTEGERS);
		if (at < 0) return -1;
		const key = found.keyLength + stringHeaderBytes(found.keyLength);
		const length = isWithoutValue ? key + 1 : found.pairLength;
		if (at + length > limit) return -1;
		copy(target, at, this.keys.bytes, found.pairOffset, isWithoutValue ? key : length);
		if (isWithoutValue) target[at + key] = NO_VALUE;
		return at + length;
	}
}
