/**
 * The storage engine that keeps the live keys in an LSM tree on flash. The tree holds only the present state. The
 * history stays in RAM, with the same events as in a store that uses the arena, and only the keys that the history
 * mentions have a key slot. So a read at an earlier revision merges the tree with the history.
 */

import { assert } from "../../assert.ts";
import { compare } from "../../bytes.ts";
import { DATAGRAM_BYTES, type Limits } from "../../limits.ts";
import {
	CREATE_REVISION,
	keyHeadBytes,
	LEASE,
	MOD_REVISION,
	RECORD_HEAD_BYTES_MAX,
	RECORD_INTEGERS,
	VERSION,
} from "../../lsm/cursor.ts";
import { type Tree, treeSectorsMin } from "../../lsm/tree.ts";
import type { Reply } from "../../reply.ts";
import type { StateMachine } from "../../state-machine.ts";
import { capacityBytes, pairBytes } from "../capacity.ts";
import type { Engine } from "../engine.ts";
import { vacate } from "../headroom.ts";
import { EVENT_CREATE, Found, History } from "../history.ts";
import { Keys, keyBytes, NONE, VERSION_MAX } from "../keys.ts";
import type { Bookmark, Range } from "../range.ts";
import { Store } from "../store.ts";
import { LastItem } from "./last-item.ts";
import { Records } from "./records.ts";

/**
 * The most bytes of a tombstone besides its key: the array header, four zeros, the key's header, and an empty value.
 */
const TOMBSTONE_BYTES = 8;

/** @returns the engine of a store with its keys on flash; null for any other state machine */
export function treeEngineOf(machine: StateMachine | undefined): TreeEngine | null {
	return machine instanceof Store && machine.engine instanceof TreeEngine ? machine.engine : null;
}

export class TreeEngine implements Engine {
	readonly keys: Keys;
	readonly history: History;
	readonly found = new Found();
	readonly manifest: LastItem;
	readonly tree: Tree;
	readonly records: Records;
	private readonly tombstoneBytes: number;
	/** True if the current key (see `Engine.get`) is live. In that case `records` holds its record. */
	private isLive = false;
	/** The index in `Keys.sorted` that `next` looks at next. */
	private index = 0;
	/** The index in `Keys.sorted` at which the range ends. */
	private end = 0;
	/** The revision that `seek` was asked for; 0 for the present state. */
	private revision = 0;
	/** The first event of the history after `revision`, or NONE. */
	private firstEvent = NONE;
	private bookmark: Bookmark | null = null;
	/** The range being read if it hides the records of users, else null. */
	private hiding: Range | null = null;
	/** True if `records` has found a key that `next` has not returned or skipped yet. */
	private isPending = false;

	constructor(limits: Limits, tree: Tree) {
		this.tree = tree;
		this.keys = new Keys(limits, tree.work);
		this.history = new History(this.keys, limits);
		this.records = new Records(limits, tree, this.keys);
		this.manifest = new LastItem(this.records, limits);
		this.tombstoneBytes = TOMBSTONE_BYTES + limits.keyBytes;
		const least = treeSectorsMin(limits, capacityBytes(limits), tree.tables.flash.sectorSize);
		assert(tree.runs.sectors.length >= least, "the LSM tree has too few sectors for these limits");
		assert(this.manifest.bytesMax < DATAGRAM_BYTES, "a slice of a snapshot does not hold the manifest");
	}

	clear(): void {
		this.keys.clear();
		this.history.clear();
		this.records.clear();
	}

	// Reading.

	get(bytes: Uint8Array, key: number, keyLength: number): boolean {
		this.isLive = this.records.fetch(bytes, key, keyLength);
		return this.describe(this.isLive);
	}

	pairLengthOf(bytes: Uint8Array, key: number, keyLength: number): number {
		this.isLive = this.records.fetch(bytes, key, keyLength);
		return this.isLive ? this.records.pairLength : 0;
	}

	look(slot: number): boolean {
		const { keys } = this;
		return this.describe(this.records.fetch(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot)));
	}

	seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null): void {
		this.bookmark = bookmark;
		this.hiding = range.hidesUsers ? range : null;
		this.revision = revision;
		this.firstEvent = revision === 0 ? NONE : this.history.after(revision);
		this.index = this.firstEvent === NONE ? 0 : range.start(this.keys);
		this.end = this.firstEvent === NONE ? 0 : range.end(this.keys, this.index);
		this.records.begin(range, lease, bookmark !== null);
		this.isPending = false;
	}

	next(): boolean {
		const { keys, records } = this;
		if (!this.isPending) this.isPending = records.next();
		for (; this.index < this.end; this.index++) {
			const slot = keys.sorted[this.index];
			if (keys.modRevisions[slot] <= this.revision || this.hiding?.hides(keys, slot) === true) continue;
			const order = this.isPending || records.isPaused ? this.orderOf(slot) : -1;
			// If `records` has paused, the key at which it paused and all higher keys are left to the next turn.
			if (order > 0 || (order === 0 && records.isPaused)) break;
			if (order === 0) this.isPending = records.next();
			if (!this.history.lookBack(slot, this.firstEvent, this.found)) continue;
			this.index++;
			return true;
		}
		const isFound = this.isPending;
		this.isPending = false;
		records.mark(this.bookmark);
		return this.describe(isFound);
	}

	keysOfLease(lease: number): number {
		return this.records.totals.keysOf(lease);
	}

	/** Compares the key in a key slot with the key that `records` has found. */
	private orderOf(slot: number): number {
		const { keys, records } = this;
		const key = records.pair + keyHeadBytes(records.keyLength);
		return compare(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot), keys.bytes, key, records.keyLength);
	}

	/** Fills `found` from the record that `records` has found, if `isFound` is true. */
	private describe(isFound: boolean): boolean {
		const { found, records } = this;
		const { numbers } = records;
		found.version = isFound ? numbers[VERSION] : 0;
		if (!isFound) return false;
		found.createRevision = numbers[CREATE_REVISION];
		found.modRevision = numbers[MOD_REVISION];
		found.lease = numbers[LEASE];
		found.pairOffset = records.pair;
		found.pairLength = records.pairLength;
		found.keyLength = records.keyLength;
		return true;
	}

	/** Always 0: the totals already hold the sum of the hashes of all keys, so `hash` iterates over nothing. */
	get hashedCount(): number {
		return 0;
	}

	hash(seed: number): number {
		return (seed + this.records.totals.sum) >>> 0;
	}

	// Changing.

	/** As `Engine.hasRoom`. If it returns false, the next calls of `Tree.step` make room. */
	hasRoom(puts: number, pairs: number, deletions: number): boolean {
		const bytes = pairs + puts * RECORD_HEAD_BYTES_MAX + deletions * this.tombstoneBytes;
		// A command without puts deletes one range or the keys of one lease, so its keys ascend.
		return this.tree.admits(puts + deletions, bytes, puts === 0);
	}

	/** Always returns false, because a record on flash is never changed in place. */
	overwrite(): boolean {
		return false;
	}

	put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void {
		const { history, keys, records } = this;
		const { numbers } = records;
		const keyLength = keyBytes(bytes, pair);
		if (this.isLive) this.keep(revision);
		else {
			if (history.makeRoom(revision, length)) {
				const empty = records.withoutValue(bytes, pair, keyLength);
				history.restore(revision, keys.bytes, empty, keyLength, pairBytes(keyLength, 0));
			} else history.reader?.omits(revision, bytes, pair);
			numbers[CREATE_REVISION] = revision;
			numbers[VERSION] = 0;
			vacate(keys, -1, keys.leaseIds[lease], bytes, pair, length);
		}
		numbers[MOD_REVISION] = revision;
		if (numbers[VERSION] < VERSION_MAX) numbers[VERSION]++;
		numbers[LEASE] = keys.leaseIds[lease];
		records.write(bytes, pair, keyLength, length);
		reply.createRevision = numbers[CREATE_REVISION];
		reply.modRevision = revision;
		reply.version = numbers[VERSION];
	}

	remove(revision: number): void {
		const { keys, records } = this;
		vacate(keys, 1, records.numbers[LEASE], keys.bytes, records.pair, records.pairLength);
		this.history.deletedAt = revision;
		this.keep(revision);
		records.writeTombstone();
	}

	removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number {
		const { records } = this;
		let removed = 0;
		bookmark.resume(range);
		for (records.begin(range, lease, true); records.next(); removed++) this.remove(revision);
		records.mark(bookmark);
		return removed;
	}

	/** Moves the record that was found last from the live keys to the history. */
	private keep(revision: number): void {
		const { history, keys, records } = this;
		records.drop();
		if (!history.makeRoom(revision, records.pairLength))
			return history.reader?.omits(revision, keys.bytes, records.pair);
		const row = history.restore(revision, keys.bytes, records.pair, records.keyLength, records.pairLength);
		for (let column = 0; column < RECORD_INTEGERS; column++)
			history.numbers[row + EVENT_CREATE + column] = records.numbers[column];
	}

	restore(numbers: Float64Array, _lease: number, bytes: Uint8Array, pair: number, length: number): void {
		const { records } = this;
		for (let column = 0; column < RECORD_INTEGERS; column++) records.numbers[column] = numbers[column];
		records.write(bytes, pair, keyBytes(bytes, pair), length);
	}
}
