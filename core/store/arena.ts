/**
 * The storage engine that keeps the live keys in RAM. Their pairs (key and value) lie unsorted in the arena, which is
 * the first part of `Keys.bytes`. A pair that does not grow is overwritten in place. New and grown pairs are appended,
 * and the arena is compacted when they reach its end.
 */

import { assert } from "../assert.ts";
import { stringHeaderBytes } from "../byte-string.ts";
import { copy, exchange, gather, hash, search } from "../bytes.ts";
import { KEY_LENGTH, KEY_OFFSET } from "../command.ts";
import type { Limits } from "../limits.ts";
import { DONE } from "../reasons.ts";
import type { Reply } from "../reply.ts";
import { WORK_ITEM, WORK_LOOK, Work } from "../work.ts";
import { pairBytes } from "./capacity.ts";
import type { Engine } from "./engine.ts";
import { vacate } from "./headroom.ts";
import { EVENT_CREATE, EVENT_INTEGERS, EVENT_LEASE, EVENT_MOD, EVENT_VERSION, Found, History } from "./history.ts";
import { Keys, keyBytes, NO_VALUE, NONE, VERSION_MAX } from "./keys.ts";
import { NO_LEASE } from "./leases.ts";
import type { Bookmark, Range } from "./range.ts";

export class Arena implements Engine {
	readonly keys: Keys;
	readonly history: History;
	readonly found = new Found();
	/** The slot of the current key (see `Engine.get`), live or deleted; or NONE. */
	private slot = NONE;
	/** Offset after the last pair, where the next one goes. */
	private free = 0;
	/** The same memory as `Keys.pairLengths`, for `gather` of core/bytes. */
	private readonly lengths: DataView;
	/** True to combine the hashes of the keys by addition, as members with their keys on flash do (lsm/totals.ts). */
	private readonly addsHashes: boolean;
	/** The index in `Keys.sorted` at which the range of `seek` starts. */
	private start = 0;
	/** The index in `Keys.sorted` at which that range ends. */
	private end = 0;
	/** The index in `Keys.sorted` that `next` looks at next. */
	private index = 0;
	/** The revision that `seek` was asked for; 0 for the present state. */
	private revision = 0;
	/** The first event of the history after `revision`, or NONE. */
	private firstEvent = NONE;
	private lease = NO_LEASE;
	private bookmark: Bookmark | null = null;
	/** The range being read if it hides the records of users, else null. */
	private hiding: Range | null = null;

	constructor(limits: Limits) {
		this.keys = new Keys(limits, new Work());
		this.history = new History(this.keys, limits);
		const { buffer, byteLength, byteOffset } = this.keys.pairLengths;
		this.lengths = new DataView(buffer, byteOffset, byteLength);
		this.addsHashes = (limits.commandKeys ?? 0) > 0;
	}

	get manifest(): null {
		return null;
	}

	clear(): void {
		this.keys.clear();
		this.history.clear();
		this.free = 0;
	}

	// Reading.

	get(bytes: Uint8Array, key: number, keyLength: number): boolean {
		this.slot = this.keys.find(bytes, key, keyLength);
		return this.slot !== NONE && this.look(this.slot);
	}

	pairLengthOf(bytes: Uint8Array, key: number, keyLength: number): number {
		this.slot = this.keys.find(bytes, key, keyLength);
		return this.slot === NONE ? 0 : this.keys.pairLengths[this.slot];
	}

	look(slot: number): boolean {
		const { found, keys } = this;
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

	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null): void {
		const { keys } = this;
		this.bookmark = bookmark;
		this.hiding = range.hidesUsers ? range : null;
		this.start = range.start(keys);
		this.end = range.end(keys, this.start);
		this.index = this.start;
		this.revision = revision;
		this.firstEvent = revision === 0 ? NONE : this.history.after(revision);
		this.lease = lease;
	}

	next(): boolean {
		const { firstEvent, keys, lease } = this;
		const { work } = keys;
		while (this.index < this.end) {
			const slot = keys.sorted[this.index];
			if (work.left <= 0 && this.bookmark !== null && this.index > this.start) {
				this.bookmark.set(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
				return false;
			}
			work.left -= WORK_LOOK;
			this.index++;
			if (this.hiding?.hides(keys, slot) || (lease !== NO_LEASE && keys.leases[slot] !== lease)) continue;
			const hasChanged = firstEvent !== NONE && keys.modRevisions[slot] > this.revision;
			if (hasChanged ? this.history.lookBack(slot, firstEvent, this.found) : this.look(slot)) return true;
		}
		return false;
	}

	keysOfLease(lease: number): number {
		const { leases, size, sorted } = this.keys;
		let count = 0;
		this.keys.work.left -= (size * WORK_LOOK) >> 2;
		for (let index = 0; index < size; index++) if (leases[sorted[index]] === lease) count++;
		return count;
	}

	get hashedCount(): number {
		return this.keys.size;
	}

	/** As `Engine.hash`. It hashes the bytes in memory, so it also detects bytes that changed without a command. */
	hash(seed: number, from: number, to: number): number {
		const { addsHashes, keys } = this;
		let result = seed;
		keys.work.left -= (to - from) * WORK_LOOK;
		for (let index = from; index < to; index++) {
			const slot = keys.sorted[index];
			if (keys.versions[slot] === 0) continue;
			// The sum stays below 2^53 for the largest revisions. A change of any one of the numbers changes it.
			const revisions = keys.modRevisions[slot] * 13 + keys.createRevisions[slot] * 7;
			const numbers = revisions + keys.versions[slot] + keys.leaseIds[keys.leases[slot]] * 3;
			const own = hash(numbers, keys.bytes, keys.offsets[slot], keys.pairLengths[slot]);
			result = addsHashes ? result + own : own ^ Math.imul(result, 31);
		}
		return result >>> 0;
	}

	// Putting.

	overwrite(command: Float64Array, bytes: Uint8Array, end: number, revision: number, reply: Reply): boolean {
		const keys = this.keys;
		const key = command[KEY_OFFSET];
		const keyLength = command[KEY_LENGTH];
		// `keys.find` is inlined here to save the call.
		const index = search(keys.order, keys.size, keys.starts, keys.bytes, bytes, key, keyLength);
		if (index < 0) return false;
		const slot = keys.sorted[index];
		const pair = key - stringHeaderBytes(keyLength);
		const length = end - pair;
		if (length > keys.pairLengths[slot]) return false;
		reply.reason = DONE;
		reply.revision = revision;
		this.replace(slot, revision, NO_LEASE, bytes, pair, length, reply);
		return true;
	}

	put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void {
		const { history, keys, slot } = this;
		if (slot !== NONE && keys.versions[slot] > 0)
			return this.replace(slot, revision, lease, bytes, pair, length, reply);
		const isKept = history.makeRoom(revision, length);
		const created = this.create(revision, lease, bytes, pair, length);
		if (isKept) {
			// The history notes that the key did not exist: it keeps the key with an empty value.
			history.add(created, revision, bytes, pair, pairBytes(keys.keyLength(created), 0));
			keys.bytes[history.end - 1] = NO_VALUE;
		} else history.reader?.omits(revision, bytes, pair);
		reply.createRevision = revision;
		reply.modRevision = revision;
		reply.version = 1;
	}

	/** As `put`, for a live key. */
	private replace(
		slot: number,
		revision: number,
		lease: number,
		bytes: Uint8Array,
		pair: number,
		length: number,
		reply: Reply,
	): void {
		// This function repeats `History.add` on purpose: every put runs it, and on an interpreter each call would cost time.
		// Destructuring would too.
		const history = this.history;
		const keys = this.keys;
		const before = keys.pairLengths[slot];
		const version = keys.versions[slot];
		const createRevision = keys.createRevisions[slot];
		const leaseBefore = keys.leases[slot];
		const capacity = history.capacity;
		if (history.count === capacity || history.used + before > history.usedMax) history.makeRoom(revision, before);
		if (history.compacted < revision) {
			const count = history.count;
			const end = history.end;
			const numbers = history.numbers;
			let event = history.first + count;
			if (event >= capacity) event -= capacity;
			const start = end + before > history.ringEnd ? history.ringStart : end;
			const row = event * EVENT_INTEGERS;
			numbers[row] = revision;
			numbers[row + EVENT_CREATE] = createRevision;
			numbers[row + EVENT_MOD] = keys.modRevisions[slot];
			numbers[row + EVENT_VERSION] = version;
			numbers[row + EVENT_LEASE] = leaseBefore === NO_LEASE ? 0 : keys.leaseIds[leaseBefore];
			history.slots[event] = slot;
			history.starts[event] = start;
			history.lengths[event] = before;
			history.count = count + 1;
			history.used += before;
			history.end = start + before;
			if (length === before) exchange(keys.bytes, start, keys.offsets[slot], bytes, pair, length);
			else copy(keys.bytes, start, keys.bytes, keys.offsets[slot], before);
		} else {
			history.reader?.omits(revision, bytes, pair);
			if (length === before) copy(keys.bytes, keys.offsets[slot], bytes, pair, length);
		}
		if (length !== before) this.write(slot, bytes, pair, length);
		// A key written 100 times a second reaches this limit in 16 months. That must not stop the cluster.
		const next = version < VERSION_MAX ? version + 1 : version;
		keys.versions[slot] = next;
		keys.modRevisions[slot] = revision;
		if (lease !== leaseBefore) keys.leases[slot] = lease;
		reply.createRevision = createRevision;
		reply.modRevision = revision;
		reply.version = next;
	}

	restore(numbers: Float64Array, lease: number, bytes: Uint8Array, pair: number, length: number): void {
		this.history.freeSlot();
		const slot = this.create(numbers[1], lease, bytes, pair, length);
		this.keys.createRevisions[slot] = numbers[0];
		this.keys.versions[slot] = numbers[2];
	}

	/**
	 * Creates a key that is not live.
	 * @returns its slot
	 */
	private create(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number): number {
		const { keys } = this;
		const keyLength = keyBytes(bytes, pair);
		const key = pair + stringHeaderBytes(keyLength);
		// Look for the slot of a deleted key only now, because the history may have freed it for room.
		let slot = keys.find(bytes, key, keyLength);
		if (slot === NONE) slot = keys.open(bytes, key, keyLength);
		this.write(slot, bytes, pair, length);
		keys.createRevisions[slot] = revision;
		keys.modRevisions[slot] = revision;
		keys.versions[slot] = 1;
		keys.leases[slot] = lease;
		if (lease !== NO_LEASE) vacate(keys, -1, keys.leaseIds[lease], bytes, pair, length);
		keys.count++;
		keys.liveSlots++;
		return slot;
	}

	/** Stores a pair whose length differs from that of the slot's present pair. */
	private write(slot: number, bytes: Uint8Array, pair: number, length: number): void {
		const { keys } = this;
		const before = keys.pairLengths[slot];
		if (length > before) {
			if (before > 0) this.release(slot);
			if (this.free + length > this.history.ringStart) {
				// Mark: the arena of keys is compacted
				// This happens at most once for every `reserveBytes` of appended pairs.
				this.free = gather(keys.bytes, keys.starts, this.lengths);
				assert(this.free + length <= this.history.ringStart, "the arena is full within its limit");
			}
			keys.offsets[slot] = this.free;
			this.free += length;
		}
		keys.pairLengths[slot] = length;
		keys.used += length - before;
		copy(keys.bytes, keys.offsets[slot], bytes, pair, length);
	}

	/** Frees the bytes of a slot's pair. Unless it is the last pair, only the next compaction makes them usable. */
	private release(slot: number): void {
		const { offsets, pairLengths } = this.keys;
		if (offsets[slot] + pairLengths[slot] === this.free) this.free = offsets[slot];
		pairLengths[slot] = 0;
	}

	// Deleting. It needs no room, so a full store can be emptied.

	remove(revision: number): void {
		const { history, keys, slot } = this;
		const length = keys.pairLengths[slot];
		const lease = keys.leases[slot];
		if (lease !== NO_LEASE) vacate(keys, 1, keys.leaseIds[lease], keys.bytes, keys.offsets[slot], length);
		history.deletedAt = revision;
		const isKept = history.makeRoom(revision, length);
		if (isKept) {
			const row = history.add(slot, revision, keys.bytes, keys.offsets[slot], length);
			history.numbers[row + EVENT_CREATE] = keys.createRevisions[slot];
			history.numbers[row + EVENT_MOD] = keys.modRevisions[slot];
			history.numbers[row + EVENT_VERSION] = keys.versions[slot];
			history.numbers[row + EVENT_LEASE] = keys.leaseIds[lease];
		} else {
			// Mark: a transaction deletes more than the history holds
			history.reader?.omits(revision, keys.bytes, keys.offsets[slot]);
		}
		this.release(slot);
		keys.count--;
		keys.liveSlots--;
		keys.used -= length;
		keys.versions[slot] = 0;
		keys.modRevisions[slot] = revision;
		keys.createRevisions[slot] = 0;
		keys.leases[slot] = NO_LEASE;
		// The key keeps its slot while the history has its bytes.
		if (isKept) keys.offsets[slot] = history.end - length;
		else keys.forget(slot);
	}

	removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number {
		const { keys } = this;
		bookmark.resume(range);
		let index = range.start(keys);
		let removed = 0;
		for (let end = range.end(keys, index); index < end;) {
			const slot = keys.sorted[index];
			if (keys.versions[slot] === 0 || (lease !== NO_LEASE && keys.leases[slot] !== lease) || range.hides(keys, slot)) {
				keys.work.left -= WORK_LOOK >> 1;
				index++;
				continue;
			}
			if (keys.work.left <= 0 && removed > 0) {
				bookmark.set(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
				break;
			}
			const { size } = keys;
			keys.work.left -= WORK_ITEM;
			this.slot = slot;
			this.remove(revision);
			removed++;
			if (keys.size === size) continue;
			// The history forgot some deleted keys, which shifted `keys.sorted`. Find the index again by this slot's key,
			// whose bytes are still there.
			index = keys.seek(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
			end = range.end(keys, index);
		}
		return removed;
	}
}
