/**
 * Reads keys from flash. The tree has only the present state. A key that has changed since an earlier revision is in the
 * history, so a read at that revision merges both.
 */
import { compare } from "../../bytes";
import { CREATE_REVISION, keyHeadBytes, LEASE, MOD_REVISION, VERSION } from "../../lsm/cursor";
import type { Bookmark } from "../bookmark";
import type { History } from "../history";
import { NONE } from "../keys";
import type { Range } from "../range";
import { View } from "../view";
import type { LsmKeys } from "./keys";

export class LsmView extends View {
	private readonly records: LsmKeys;
	/** True if `records` has found a key that `next` has not passed yet. */
	private isPending = false;

	constructor(keys: LsmKeys, history: History) {
		super(keys, history);
		this.records = keys;
	}

	override get(bytes: Uint8Array, offset: number, length: number, revision: number): boolean {
		const slot = revision === 0 ? NONE : this.keys.find(bytes, offset, length);
		if (slot !== NONE) return this.look(slot, this.since(revision), revision);
		return this.describe(this.records.fetch(bytes, offset, length));
	}

	override pairLengthOf(bytes: Uint8Array, offset: number, length: number): number {
		return this.records.fetch(bytes, offset, length) ? this.records.pairLength : 0;
	}

	override look(slot: number, since: number, revision: number): boolean {
		const { records } = this;
		if (since !== NONE && records.modRevisions[slot] > revision) return this.lookBack(this.history.endOf(slot, since));
		return this.describe(records.fetch(records.bytes, records.keyOffset(slot), records.keyLength(slot)));
	}

	override seek(range: Range, revision: number, lease: number, bookmark: Bookmark | null = null): void {
		super.seek(range, revision, lease, bookmark);
		if (this.firstEvent === NONE) this.end = 0;
		this.records.begin(range, lease, bookmark !== null);
		this.isPending = false;
	}

	override next(): boolean {
		const { records } = this;
		if (!this.isPending) this.isPending = records.next();
		for (; this.place < this.end; this.place++) {
			const slot = records.sorted[this.place];
			if (records.modRevisions[slot] <= this.revision || this.hiding?.hides(records, slot) === true) continue;
			const order = this.isPending || records.isPaused ? this.orderOf(slot) : -1;
			// The keys from a pause on belong to the next turn.
			if (order > 0 || (order === 0 && records.isPaused)) break;
			if (order === 0) this.isPending = records.next();
			if (!this.lookBack(this.history.endOf(slot, this.firstEvent))) continue;
			this.place++;
			return true;
		}
		const isFound = this.isPending;
		this.isPending = false;
		records.mark(this.bookmark);
		return this.describe(isFound);
	}

	override keysOfLease(lease: number): number {
		return this.records.totals.keysOf(lease);
	}

	/** Compares the key of a slot with the one that `records` has found. */
	private orderOf(slot: number): number {
		const { records } = this;
		const { bytes, foundKeyLength } = records;
		const key = records.pair + keyHeadBytes(foundKeyLength);
		return compare(bytes, records.keyOffset(slot), records.keyLength(slot), bytes, key, foundKeyLength);
	}

	/** Describes the record that `records` has found, if it has found one. */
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
		found.keyLength = records.foundKeyLength;
		return true;
	}
}
