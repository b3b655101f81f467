/**
 * The log as consensus sees it: indices and terms of all entries since its base, and the bytes
 * of the latest ones in a ring. Older bytes are in the journal.
 *
 *          base                first cached               last
 *   ─ ─ ─ ─ ┼───────────────────┼──────────────────────────┤
 *   snapshot   terms, here; bytes   terms and bytes, here
 *              in the journal
 *
 * The ring holds entries in the same bytes as datagrams and flash (core/entry.ts), so one copy moves a whole
 * range. No entry straddles the ring's end:
 *
 *   |  5  |  6  |        |  2  |  3  |  4  | gap |
 *               tail     head              wrapEnd
 */
import { assert } from "../../assert.ts";
import { copy, findEntries } from "../../bytes.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, ENTRY_WITHHELD, writeEntryHeader } from "../../entry.ts";
import type { Limits } from "../../limits.ts";
import type { Message } from "./messages.ts";
import { TermRuns } from "./term-runs.ts";

/** Returned by `append` for entries that no correct leader sends. */
export const MALFORMED = -1;
/** Returned by `stage` when the table of term runs is full. */
const NO_RUN = -2;

export class Log {
	lastIndex = 0;
	/** Term of the entry at `lastIndex`. */
	lastTerm = 0;
	/** Offset in the ring at which the newest entry ends. */
	private tail = 0;
	/** The first entry whose bytes are in the ring. The ring holds all entries from here to `lastIndex`. */
	firstCached = 1;
	/** Offset in the ring at which the oldest entry begins. */
	private head = 0;
	/** Where an entry begins in `bytes`, by its index modulo `capacity`. */
	readonly starts: Uint16Array;
	/** The same memory as `starts`, for `findEntries` of core/bytes. */
	private readonly startsView: DataView;
	/** The most entries that the ring holds. It equals `starts.length`, which costs an interpreter a call. */
	readonly capacity: number;
	/** The ring. */
	readonly bytes: Uint8Array;
	/** The length of the ring. */
	private readonly size: number;
	readonly terms: TermRuns;
	/** Index of the entry before the first. The snapshot covers it. */
	baseIndex = 0;
	/** Offset at which the unused gap at the ring's end begins. */
	private wrapEnd = 0;
	/** Index of the first configuration among the entries that the last `append` took; 0 if there is none. */
	firstConfiguration = 0;
	readonly payloadBytesMax: number;
	private readonly reserveBytes: number;
	private readonly reserveEntries: number;
	/** True at a witness. Any other log refuses entries without their payload, because the node could not apply them. */
	private readonly takesWithheld: boolean;
	/** Hard state: the latest term whose leader's log this node has adopted (adoption.ts); 0 for none. */
	adoptedTerm = 0;

	/**
	 * Allocates an empty log.
	 * @param isWitness true for a node that keeps no state
	 */
	constructor(limits: Limits, isWitness = false) {
		this.takesWithheld = isWitness;
		this.bytes = new Uint8Array(limits.logBytes);
		this.size = limits.logBytes;
		this.starts = new Uint16Array(limits.logEntries);
		this.startsView = new DataView(this.starts.buffer);
		this.capacity = limits.logEntries;
		this.terms = new TermRuns(limits.termRuns);
		this.terms.reset(0, 0);
		this.payloadBytesMax = limits.commandBytes;
		this.reserveBytes = limits.logReserveBytes;
		this.reserveEntries = limits.logReserveEntries;
	}

	/**
	 * @returns true if this log has an entry of `term` at `index`. Everything before the base is committed, so it
	 * agrees with any leader by definition (pitfall 29).
	 */
	agreesAt(index: number, term: number): boolean {
		if (index === this.lastIndex) return term === this.lastTerm;
		if (index > this.lastIndex) return false;
		return index < this.baseIndex || this.terms.termAt(index) === term;
	}

	/**
	 * @returns true if this log continues after a snapshot that ends with this index and term; otherwise the log must be
	 * reset to the snapshot
	 */
	continuesAfter(index: number, term: number): boolean {
		return index <= this.lastIndex && this.agreesAt(index, term);
	}

	/**
	 * Appends entries of a message after the last one: as many as there is room for, in as few copies as the ring allows,
	 * which is one or two.
	 * @param term of the leader: no entry may have a higher one
	 * @param evictable the last entry that is durable, so that its bytes may leave the ring
	 * @param snapshotIndex the last entry whose term may be forgotten
	 * @param appliedIndex entries after it are evicted only if evicting the applied entries does not make enough room
	 * @returns how many entries were appended, or MALFORMED if none were
	 */
	append(message: Message, term: number, evictable: number, snapshotIndex: number, appliedIndex = evictable): number {
		const end = message.offset + message.length;
		const lastBefore = this.lastIndex;
		let source = message.offset;
		this.firstConfiguration = 0;
		while (source < end) {
			const stop = this.stage(message, source, end, term, snapshotIndex);
			if (stop === MALFORMED) {
				if (this.lastIndex > lastBefore) this.truncate(lastBefore + 1);
				this.terms.truncate(lastBefore + 1);
				this.lastTerm = this.terms.lastTerm();
				return MALFORMED;
			}
			if (stop > source) {
				copy(this.bytes, this.tail - (stop - source), message.bytes, source, stop - source);
				source = stop;
			} else if (stop === NO_RUN || !this.makeRoom(message, source, evictable, appliedIndex)) break;
		}
		return this.lastIndex - lastBefore;
	}

	/**
	 * Takes as many whole entries as fit at the tail without a gap; the caller copies their bytes.
	 * @returns the offset in `message.bytes` after the last of them, `source` for none, MALFORMED or NO_RUN
	 */
	private stage(message: Message, source: number, end: number, term: number, snapshotIndex: number): number {
		const { bytes, view } = message;
		const { capacity, payloadBytesMax, starts, startsView } = this;
		const shift = this.tail - source;
		const wrapped = this.tail <= this.head && this.firstCached <= this.lastIndex;
		const room = source + (wrapped ? this.head : this.size) - this.tail;
		const lastMax = this.firstCached + capacity - 1;
		let limit = end;
		if (room < end) limit = room;
		let index = this.lastIndex;
		let slot = (index + 1) % capacity;
		let at = source;
		while (at < end && index < lastMax) {
			let most = capacity - slot;
			if (most > lastMax - index) most = lastMax - index;
			const found = findEntries(bytes, at, limit, this.lastTerm, payloadBytesMax, startsView, slot, most, shift);
			if (found > 0) {
				// The usual case, which often takes all entries at once.
				index += found >>> 16;
				slot += found >>> 16;
				if (slot === capacity) slot = 0;
				at = found & 0xffff;
				continue;
			}
			if (at + ENTRY_HEADER_BYTES > end) return MALFORMED;
			// Type, flags and length in one read.
			const head = view.getUint32(at, true);
			const length = head >>> 16;
			const entryTerm = view.getUint32(at + 4, true);
			const next = at + ENTRY_HEADER_BYTES + length;
			if (next > end || length > payloadBytesMax || entryTerm > term) return MALFORMED;
			if (next > room) break;
			if (entryTerm !== this.lastTerm) {
				if (entryTerm < this.lastTerm) return MALFORMED;
				if (!this.addTerm(index + 1, entryTerm, snapshotIndex)) {
					if (at === source) return NO_RUN;
					break;
				}
			}
			starts[slot] = at + shift;
			if (++slot === capacity) slot = 0;
			index++;
			if ((head & 0xff) >= ENTRY_CONFIGURATION && !this.takesType(head & 0xff, index)) return MALFORMED;
			at = next;
		}
		this.lastIndex = index;
		this.tail = at + shift;
		return at;
	}

	/**
	 * Notes an entry that is not a command.
	 * @returns false if this log may not hold its type
	 */
	private takesType(type: number, index: number): boolean {
		if (type === ENTRY_CONFIGURATION && this.firstConfiguration === 0) this.firstConfiguration = index;
		return type !== ENTRY_WITHHELD || this.takesWithheld;
	}

	/**
	 * @returns the last index of the longest cached range from `first` that takes at most `limit` bytes; at least `first`
	 */
	lastWithin(first: number, limit: number): number {
		let high = this.lastIndex;
		if (first === high || this.rangeBytes(first, high) <= limit) return high;
		let low = first;
		while (low + 1 < high) {
			const middle = Math.floor((low + high) / 2);
			if (this.rangeBytes(first, middle) <= limit) low = middle;
			else high = middle;
		}
		return low;
	}

	/** @returns bytes of the cached entries from `first` to `last` */
	rangeBytes(first: number, last: number): number {
		const start = this.starts[first % this.capacity];
		const end = last === this.lastIndex ? this.tail : this.endOf(last);
		return end > start ? end - start : this.wrapEnd - start + end;
	}

	/**
	 * Copies the cached entries from `first` to `last`.
	 * @returns the number of bytes copied
	 */
	copyRange(first: number, last: number, target: Uint8Array, offset: number): number {
		assert(first >= this.firstCached && first <= last && last <= this.lastIndex, "copied entries that are not cached");
		const start = this.starts[first % this.capacity];
		const end = last === this.lastIndex ? this.tail : this.endOf(last);
		if (end > start) {
			copy(target, offset, this.bytes, start, end - start);
			return end - start;
		}
		const before = this.wrapEnd - start;
		copy(target, offset, this.bytes, start, before);
		copy(target, offset + before, this.bytes, 0, end);
		return before + end;
	}

	/**
	 * Returns the term of an entry.
	 * @param index from `baseIndex` to `lastIndex`
	 */
	termAt(index: number): number {
		if (index >= this.terms.lastStart && index <= this.lastIndex) return this.lastTerm;
		assert(index >= this.baseIndex && index <= this.lastIndex, "asked for the term of an entry that is not there");
		return this.terms.termAt(index);
	}

	/** @returns offset in `bytes` of the cached entry at `index` */
	startOf(index: number): number {
		return this.starts[index % this.capacity];
	}

	/**
	 * Appends one of the leader's own entries.
	 * @param evictable the last entry whose bytes may leave the ring: applied and durable
	 * @param reserves 1 to leave the reserve free, so that a log full of commands can still take the no-op of the next
	 * leader; 0 to use it
	 * @returns false if there is no room
	 */
	propose(
		type: number,
		term: number,
		bytes: Uint8Array,
		offset: number,
		length: number,
		evictable: number,
		reserves: 0 | 1,
	): boolean {
		const size = ENTRY_HEADER_BYTES + length;
		assert(term === this.lastTerm, "proposed before the term's no-op");
		while (!this.hasRoom(size, reserves * this.reserveBytes, reserves * this.reserveEntries)) {
			if (!this.evict(evictable)) {
				// Mark: a proposal finds no room in RAM
				return false;
			}
		}
		writeEntryHeader(this.bytes, this.tail, type, length, term);
		if (length > 0) copy(this.bytes, this.tail + ENTRY_HEADER_BYTES, bytes, offset, length);
		this.push(size);
		return true;
	}

	/**
	 * Makes sure that the next `size` bytes fit at the tail, and moves the tail to the ring's start if they need it.
	 * @returns false if they do not fit or would leave less than the reserve
	 */
	private hasRoom(size: number, reserveBytes: number, reserveEntries: number): boolean {
		const wrapped = this.tail <= this.head && this.firstCached <= this.lastIndex;
		const atTail = (wrapped ? this.head : this.size) - this.tail;
		if (this.lastIndex - this.firstCached + 2 > this.capacity - reserveEntries) return false;
		if ((wrapped ? atTail : atTail + this.head) < size + reserveBytes) return false;
		if (atTail >= size) return true;
		if (wrapped || this.head < size) return false;
		this.wrapEnd = this.tail;
		this.tail = 0;
		return true;
	}

	private push(size: number): void {
		this.lastIndex++;
		this.starts[this.lastIndex % this.capacity] = this.tail;
		this.tail += size;
	}

	/** @returns the offset at which the cached entry at `index` ends. It must not be the last entry */
	private endOf(index: number): number {
		const next = this.startOf(index + 1);
		return next > this.startOf(index) ? next : this.wrapEnd;
	}

	/**
	 * Drops the bytes of the oldest cached entries, at most a quarter of the ring's entries in one step. So the
	 * next entries find room at once, and peers that lag a little are still served from RAM.
	 * @returns false if there are none up to `evictable`
	 */
	private evict(evictable: number): boolean {
		const last = Math.min(evictable, this.lastIndex, this.firstCached + Math.floor(this.capacity / 4));
		if (last < this.firstCached) return false;
		this.firstCached = last + 1;
		if (last === this.lastIndex) this.clearCache();
		else this.head = this.startOf(last + 1);
		return true;
	}

	/** Forgets all entries. The next entry follows `index`, whose entry had `term`. */
	reset(index: number, term: number): void {
		this.terms.reset(index, term);
		this.baseIndex = index;
		this.lastIndex = index;
		this.lastTerm = term;
		this.clearCache();
	}

	/**
	 * Finds the last entry at or before `index` that can agree with an entry of `term`. All entries after it have a
	 * higher term, so no log that holds `term` at `index` contains them. One step skips a whole term (Raft §5.3, end).
	 * Follower and leader both run this search, so together they skip the terms that either of them lacks:
	 *
	 *   leader    1 3 3 3 5 5        previous is 6, of term 5
	 *   follower  1 2 2 2 2 4 4 4    hint: index 6, term 4; the leader goes back to index 4, of term 3
	 *
	 * @returns its index, or the index before the base if no entry can agree
	 */
	conflictHint(index: number, term: number): number {
		return this.terms.lastAtMost(Math.min(index, this.lastIndex), term);
	}

	/** The term by which elections rank this log: that of its last entry, or the adopted term if that is later. */
	get rankTerm(): number {
		return Math.max(this.lastTerm, this.adoptedTerm);
	}

	/** The index by which elections rank logs of the same `rankTerm`. */
	get rankIndex(): number {
		return this.adoptedTerm > this.lastTerm ? 0 : this.lastIndex;
	}

	/** @returns true if a log of this rank is at least as up to date as this one (Raft §5.4.1) */
	isUpToDate(lastIndex: number, lastTerm: number): boolean {
		return lastTerm > this.rankTerm || (lastTerm === this.rankTerm && lastIndex >= this.rankIndex);
	}

	/**
	 * Appends the entry without payload that begins a leader's term, and uses the reserve if it must.
	 * @param evictable the last entry that is durable
	 * @param snapshotIndex the last entry whose term may be forgotten
	 * @returns false if there is no room
	 */
	appendNoOp(type: number, term: number, evictable: number, snapshotIndex: number): boolean {
		while (!this.hasRoom(ENTRY_HEADER_BYTES, 0, 0)) {
			if (!this.evict(evictable)) return false;
		}
		if (!this.addTerm(this.lastIndex + 1, term, snapshotIndex)) return false;
		writeEntryHeader(this.bytes, this.tail, type, 0, term);
		this.push(ENTRY_HEADER_BYTES);
		return true;
	}

	/** Recovery: notes the next entries up to `index`, which are in the journal and of one term. */
	appendStored(index: number, term: number, snapshotIndex: number): void {
		if (!this.addTerm(this.lastIndex + 1, term, snapshotIndex)) this.terms.restore(this.lastIndex + 1, term);
		this.lastIndex = index;
		this.lastTerm = term;
		this.firstCached = this.lastIndex + 1;
	}

	/** Removes the entries from `index` on, because they contradict the leader. */
	truncate(index: number): void {
		assert(index > this.baseIndex && index <= this.lastIndex, "truncated outside the log");
		if (index <= this.firstCached) {
			// Mark: a follower truncates entries that are no longer in RAM
			this.lastIndex = index - 1;
			this.clearCache();
		} else {
			this.tail = this.endOf(index - 1);
			this.lastIndex = index - 1;
		}
		this.terms.truncate(index);
		this.lastTerm = this.terms.lastTerm();
	}

	/** Moves the base up to `index`, never down. */
	compact(index: number): void {
		if (index <= this.baseIndex) return;
		assert(index <= this.lastIndex, "compacted beyond the log's end");
		this.terms.compact(index);
		this.baseIndex = index;
	}

	/** Notes the term of the next entry. If the table of runs is full, it drops runs that the snapshot covers. */
	private addTerm(index: number, term: number, snapshotIndex: number): boolean {
		const { terms } = this;
		while (terms.count >= terms.capacity && term !== this.lastTerm && terms.secondStart() <= snapshotIndex)
			this.compact(terms.secondStart());
		if (!terms.add(index, term)) return false;
		this.lastTerm = term;
		return true;
	}

	private clearCache(): void {
		this.firstCached = this.lastIndex + 1;
		this.head = 0;
		this.tail = 0;
	}

	/**
	 * Takes one step to make room for the entry at `source` of a message.
	 * @returns false if no step is left
	 */
	private makeRoom(message: Message, source: number, evictable: number, appliedIndex: number): boolean {
		// The header is complete: `stage` has read it, unless the ring already holds all the entries that it can.
		const isFull = this.lastIndex - this.firstCached + 1 === this.capacity;
		const length = isFull ? 0 : message.view.getUint16(source + 2, true);
		if (this.hasRoom(ENTRY_HEADER_BYTES + length, 0, 0)) return true;
		return this.evict(Math.min(appliedIndex, evictable)) || this.evict(evictable);
	}
}
