/**
 * Takes a peer's snapshot apart while it comes in. Each item is checked as it arrives. The keys become one new run of the
 * tree, beside the node's present state. Everything before them goes to the slot, and at the end the run's manifest.
 */
import { copy, crc32c } from "../../bytes";
import type { Journal } from "../../journal/journal";
import type { Limits } from "../../limits";
import { keyHeadBytes, LEASE, RECORD_INTEGERS } from "../../lsm/cursor";
import { LAST_LEVEL, NO_RUN, SNAPSHOTS } from "../../lsm/runs";
import { beginLastItem, endLastItem, type KeySink } from "../../store/lsm/snapshot";
import type { LsmStore } from "../../store/lsm/store";
import { Totals } from "../../store/lsm/totals";
import { storeItemBytes } from "../../store/snapshot";
import { HEADER_BYTES_MAX } from "../snapshot/head";
import { SnapshotReader } from "../snapshot/reader";

export class Intake implements KeySink {
	/** Bytes that went to the slot, and their CRC-32C. */
	size = 0;
	hash = 0;
	/** Checks the stream, and has its hash. */
	readonly reader: SnapshotReader;
	private readonly journal: Journal;
	private readonly store: LsmStore;
	private readonly totals: Totals;
	/** The run that is being written; NO_RUN while no snapshot comes in. */
	private run = NO_RUN;
	/** The bytes that the reader has not taken yet: chunks end anywhere, and it wants whole items. */
	private readonly window: Uint8Array;
	private filled = 0;
	/** Offset in the window of the first key that the reader has taken from it. */
	private firstKey = 0;

	constructor(journal: Journal, store: LsmStore, limits: Limits) {
		this.journal = journal;
		this.store = store;
		this.totals = new Totals(limits);
		this.reader = new SnapshotReader(store, limits);
		this.window = new Uint8Array(Math.max(HEADER_BYTES_MAX, storeItemBytes(limits)));
	}

	get isActive(): boolean {
		return this.run !== NO_RUN;
	}

	/** Begins a stream. No other is active, the journal has begun its snapshot, and the tree has room. */
	begin(): void {
		const { lsmReader, tree } = this.store;
		const { snapshots } = this.journal;
		// No start can ask for the runs of the slot's old snapshot once its header is erased.
		if (!snapshots.reserve(1)) snapshots.prepare();
		tree.runs.clear(SNAPSHOTS + snapshots.writing);
		this.run = tree.runs.open(LAST_LEVEL);
		tree.isLent = true;
		lsmReader.sink = this;
		this.reader.begin(false);
		this.totals.clear();
		this.filled = 0;
		this.size = 0;
		this.hash = 0;
	}

	/** Gives up the stream, if there is one, and frees its tables. */
	abandon(): void {
		if (!this.isActive) return;
		const { lsmReader, tree } = this.store;
		tree.writer.abandon();
		tree.runs.release(this.run);
		this.run = NO_RUN;
		tree.isLent = false;
		lsmReader.sink = null;
	}

	/** Takes the next bytes. @returns false if they are no snapshot for this node, or cannot be written */
	take(bytes: Uint8Array, offset: number, length: number, isLast: boolean): boolean {
		const { window } = this;
		let at = offset;
		do {
			const part = Math.min(offset + length - at, window.length - this.filled);
			copy(window, this.filled, bytes, at, part);
			this.filled += part;
			at += part;
			const ends = isLast && at === offset + length;
			if (!ends && this.filled < window.length) return true;
			this.firstKey = window.length;
			const taken = this.reader.take(window, 0, this.filled, ends);
			if (taken < 0 || !this.toSlot(window, Math.min(taken, this.firstKey))) return false;
			this.filled -= taken;
			copy(window, 0, window, taken, this.filled);
		} while (at < offset + length);
		return true;
	}

	takeKey(numbers: Float64Array, lease: number, bytes: Uint8Array, start: number, end: number): boolean {
		const { runs, writer } = this.store.tree;
		const key = numbers[RECORD_INTEGERS];
		const keyLength = numbers[RECORD_INTEGERS + 1];
		const pair = key - keyHeadBytes(keyLength);
		if (start < this.firstKey) this.firstKey = start;
		this.totals.add(1, numbers, lease, bytes, pair, keyLength, end - pair, end - start);
		if (writer.isOpen && writer.write(bytes, start, end, key, keyLength, numbers[LEASE])) return true;
		// One sector stays free for the memtable.
		return writer.close(this.run) && runs.free > 1 && writer.write(bytes, start, end, key, keyLength, numbers[LEASE]);
	}

	private toSlot(bytes: Uint8Array, length: number): boolean {
		const { journal } = this;
		if (this.size + length > journal.snapshotCapacity) return false;
		for (let at = journal.writeSnapshot(bytes, 0, length); at < length; ) {
			journal.snapshots.prepare();
			at += journal.writeSnapshot(bytes, at, length - at);
		}
		this.size += length;
		this.hash = crc32c(this.hash, bytes, 0, length);
		return true;
	}

	/**
	 * Ends a stream whose last byte was taken: the slot's stack gets the run, and the slot gets the manifest.
	 * @param window a buffer of DATAGRAM_BYTES
	 * @returns false if that cannot be written
	 */
	finish(window: Uint8Array): boolean {
		const { run, totals } = this;
		const { lsmReader, tree } = this.store;
		const { runs, writer } = tree;
		const stack = SNAPSHOTS + this.journal.snapshots.writing;
		if (!writer.close(run)) return false;
		if (runs.counts[run] > 0) {
			writer.complete(run);
			runs.hold(run);
			runs.splice(stack, 0, 0, run);
		}
		this.abandon();
		// The snapshot with which a node is formatted is only a head.
		if (this.reader.index === 0) return true;
		const { leaseCount } = lsmReader;
		let at = beginLastItem(totals, window, 0);
		for (let lease = 1; lease <= leaseCount; lease++) at = totals.writeLease(lease, window, at);
		return this.toSlot(window, endLastItem(runs, stack, leaseCount, window, 0));
	}
}
