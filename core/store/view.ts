/**
 * Reads the state as it is, or as it was at an earlier revision that the history still reaches. `get`, `pairLengthOf`,
 * `look`, `seek`, `next` and `keysOfLease` are the port through which everything else reads keys. Here they read the arena,
 * and in lsm/view.ts the flash.
 */
import { stringHeaderBytes } from "../byte-string";
import { copy, writeIntegers } from "../bytes";
import { COMPACTED, DONE, FUTURE_REVISION } from "../reasons";
import { WORK_LOOK } from "../work";
import type { Bookmark } from "./bookmark";
import { EVENT_CREATE, EVENT_INTEGERS, EVENT_LEASE, EVENT_MOD, EVENT_VERSION, type History } from "./history";
import { type Keys, keyBytes, NONE, valueBytes } from "./keys";
import { NO_LEASE } from "./leases";
import type { Range } from "./range";

/** Flags of a range: its items come with empty values, or only their number is wanted. */
export const KEYS_ONLY = 1;
export const COUNT_ONLY = 2;

/** Integers of an item: create revision, modification revision, version and lease. */
export const ITEM_INTEGERS = 4;
/** The header of an empty byte string in CBOR. */
const EMPTY = 0x40;

/** A key as it is or was. Its bytes are in `Keys.bytes` until the next read or command. */
export class Found {
	createRevision = 0;
	modRevision = 0;
	version = 0;
	/** Id of the key's lease, 0 for none. */
	lease = 0;
	/** Where the CBOR byte strings of key and value stand, and their bytes. */
	pairOffset = 0;
	pairLength = 0;
	keyLength = 0;

	get keyOffset(): number {
		return this.pairOffset + stringHeaderBytes(this.keyLength);
	}

	get valueLength(): number {
		return valueBytes(this.keyLength, this.pairLength);
	}

	get valueOffset(): number {
		return this.pairOffset + this.pairLength - this.valueLength;
	}
}

export class View {
	/** The result of `get`, `look` and `next`. */
	readonly found = new Found();
	/** Results of `range`: how many keys it wrote or counted, and whether more are left. */
	count = 0;
	isMore = false;
	protected readonly keys: Keys;
	protected readonly history: History;
	/** The places in `Keys.sorted` that `next` has left, and what `seek` was asked for. */
	protected place = 0;
	protected end = 0;
	protected revision = 0;
	protected firstEvent = NONE;
	private lease = NO_LEASE;
	protected bookmark: Bookmark | null = null;
	/** The range, if it leaves keys out. */
	protected hiding: Range | null = null;
	private start = 0;
	private readonly numbers = new Float64Array(ITEM_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);

	constructor(keys: Keys, history: History) {
		this.keys = keys;
		this.history = history;
	}

	/** @returns DONE if the state can be read at a revision, else COMPACTED or FUTURE_REVISION */
	check(revision: number, present: number): number {
		if (revision === 0) return DONE;
		if (revision > present) return FUTURE_REVISION;
		return revision < this.history.compacted ? COMPACTED : DONE;
	}

	/** Finds the key `bytes[offset, +length)` at a revision that `check` allows. @returns false if it does not exist */
	get(bytes: Uint8Array, offset: number, length: number, revision: number): boolean {
		const slot = this.keys.find(bytes, offset, length);
		return slot !== NONE && this.look(slot, this.since(revision), revision);
	}

	/** @returns bytes of a key with its present value, 0 if it does not exist */
	pairLengthOf(bytes: Uint8Array, offset: number, length: number): number {
		const { keys } = this;
		const slot = keys.find(bytes, offset, length);
		return slot === NONE ? 0 : keys.pairLengths[slot];
	}

	/** @returns the first event after a revision, which `look` wants to know; NONE for the present state */
	since(revision: number): number {
		return revision === 0 ? NONE : this.history.after(revision);
	}

	/**
	 * Describes the key of a slot in `found`.
	 * @param since what `since` returned for the revision
	 * @returns false if the key does not exist at that revision
	 */
	look(slot: number, since: number, revision: number): boolean {
		const { found, keys } = this;
		if (since !== NONE && keys.modRevisions[slot] > revision) return this.lookBack(this.history.endOf(slot, since));
		found.version = keys.versions[slot];
		if (found.version === 0) return false;
		found.createRevision = keys.createRevisions[slot];
		found.modRevision = keys.modRevisions[slot];
		found.lease = keys.leaseIds[keys.leases[slot]];
		found.pairOffset = keys.offsets[slot];
		found.keyLength = keyBytes(keys.bytes, found.pairOffset);
		found.pairLength = keys.pairLengths[slot];
		return true;
	}

	/**
	 * Begins to read the keys of a range in their order, with `next`. No other read and no command may come between.
	 * @param revision 0 for the present one
	 * @param lease the place of a lease, to read only its keys at the present revision; NO_LEASE for all
	 * @param bookmark lets `next` stop when the turn's work is spent. Then it is set, and the next `seek` begins there
	 */
	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null = null): void {
		const { keys } = this;
		bookmark?.resume(range);
		this.bookmark = bookmark;
		this.hiding = range.hidesUsers ? range : null;
		this.place = range.start(keys);
		this.start = this.place;
		this.end = range.end(keys, this.place);
		this.revision = revision;
		this.firstEvent = this.since(revision);
		this.lease = lease;
	}

	/** Describes the next key in `found`. @returns false after the last one */
	next(): boolean {
		const { keys, lease } = this;
		const { work } = keys;
		while (this.place < this.end) {
			const slot = keys.sorted[this.place];
			if (work.left <= 0 && this.bookmark !== null && this.place > this.start) {
				this.bookmark.set(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
				return false;
			}
			work.left -= WORK_LOOK;
			this.place++;
			if (this.hiding?.hides(keys, slot)) continue;
			if ((lease === NO_LEASE || keys.leases[slot] === lease) && this.look(slot, this.firstEvent, this.revision))
				return true;
		}
		return false;
	}

	/** @returns how many keys the lease at a place has */
	keysOfLease(lease: number): number {
		const { leases, size, sorted } = this.keys;
		let count = 0;
		this.keys.work.left -= (size * WORK_LOOK) >> 2;
		for (let place = 0; place < size; place++) if (leases[sorted[place]] === lease) count++;
		return count;
	}

	/** Describes what a key was before an event of the history. @returns false if it did not exist */
	lookBack(event: number): boolean {
		const { found, history } = this;
		const row = event * EVENT_INTEGERS;
		found.createRevision = history.numbers[row + EVENT_CREATE];
		found.modRevision = history.numbers[row + EVENT_MOD];
		found.version = history.numbers[row + EVENT_VERSION];
		found.lease = history.numbers[row + EVENT_LEASE];
		found.pairOffset = history.starts[event];
		found.keyLength = keyBytes(this.keys.bytes, found.pairOffset);
		found.pairLength = history.lengths[event];
		return found.version > 0;
	}

	/**
	 * Writes the keys of a range in the order of their bytes, as a CBOR sequence (RFC 8742) of items: create revision,
	 * modification revision, version, lease, key, value. `check` must allow the revision. The next page begins at the
	 * last key followed by a zero byte.
	 * @param revision 0 for the present one
	 * @param most the most items, 0 for as many as fit. A count that stops there writes one item: the first key left out
	 * @param flags KEYS_ONLY or COUNT_ONLY, or 0
	 * @param limit the offset in `target` that must not be passed; if there is less room than the largest item takes, a
	 * page may be empty although there are more keys
	 * @param bookmark as for `seek`. To go on, pass the offset that the last call has returned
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
		while (this.next()) {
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

	/** Writes `found` as an item. @returns the offset after it, or -1 if it does not fit before `limit` */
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
		if (isWithoutValue) target[at + key] = EMPTY;
		return at + length;
	}
}
