/**
 * Receives a peer's snapshot into the LSM tree, and checks each item as it arrives. The keys become one new run of the
 * tree, beside the node's present state. The items before the keys go to the snapshot slot, followed by the run's
 * manifest.
 */
import { copy, crc32c } from "../../bytes.ts";
import { keyHeadBytes, LEASE, RECORD_INTEGERS } from "../../lsm/cursor.ts";
import { LAST_LEVEL, NO_RUN, SNAPSHOTS } from "../../lsm/runs.ts";
import type { Tree } from "../../lsm/tree.ts";
import { beginLastItem, endLastItem } from "../../store/lsm/last-item.ts";
import { Totals } from "../../store/lsm/totals.ts";
import { storeItemBytes } from "../../store/snapshot.ts";
import type { KeySink } from "../../store/snapshot-reader.ts";
import type { Member } from "../member.ts";
import { HEADER_BYTES_MAX } from "../snapshot/head.ts";
import type { Intake } from "../snapshot/intake.ts";
import { SnapshotReader } from "../snapshot/reader.ts";

export class TreeIntake implements Intake, KeySink {
	size = 0;
	hash = 0;
	readonly reader: SnapshotReader;
	private readonly member: Member;
	private readonly tree: Tree;
	private readonly totals: Totals;
	/** The run that is being written; NO_RUN while no snapshot comes in. */
	private run = NO_RUN;
	/** The bytes that the reader has not consumed yet. A chunk may end anywhere, but the reader needs whole items. */
	private readonly window: Uint8Array;
	private filled = 0;
	/** Offset in the window of the first key that the reader has taken from it. */
	private firstKey = 0;

	constructor(member: Member, tree: Tree) {
		const { limits } = member.raft;
		this.member = member;
		this.tree = tree;
		this.totals = new Totals(limits);
		this.reader = new SnapshotReader(member.machine, limits);
		this.window = new Uint8Array(Math.max(HEADER_BYTES_MAX, storeItemBytes(limits)));
	}

	makeRoom(bytes: number): boolean {
		const { member, tree } = this;
		// A half-applied command may still need the tree.
		if (member.store.unfinished !== null) return false;
		this.abandon();
		// The older slot's runs are not counted: the next own snapshot frees them.
		if (tree.makeRoom(Math.min(tree.tablesFor(bytes), tree.stateTablesMax) + 1)) return true;
		// The next turns make room, and the leader sends the first chunk again.
		member.snapshots.waiting = true;
		return false;
	}

	begin(): void {
		const { member, tree } = this;
		const { snapshots } = member.journal;
		// Once the slot's header is erased, no boot can need the runs of its old snapshot, so they can be freed.
		if (!snapshots.reserve(1)) snapshots.prepare();
		tree.runs.clear(SNAPSHOTS + snapshots.writing);
		this.run = tree.runs.open(LAST_LEVEL);
		tree.isLent = true;
		member.store.stateReader.sink = this;
		this.reader.begin(false);
		this.totals.clear();
		this.filled = 0;
		this.size = 0;
		this.hash = 0;
	}

	/** Drops the incoming snapshot, and frees the tables that it has filled. */
	abandon(): void {
		if (this.run === NO_RUN) return;
		const { member, tree } = this;
		tree.writer.abandon();
		tree.runs.release(this.run);
		this.run = NO_RUN;
		tree.isLent = false;
		member.store.stateReader.sink = null;
	}

	take(bytes: Uint8Array, offset: number, length: number, isLast: boolean): number {
		const { window } = this;
		if (this.run === NO_RUN) return -1;
		let at = offset;
		do {
			const part = Math.min(offset + length - at, window.length - this.filled);
			copy(window, this.filled, bytes, at, part);
			this.filled += part;
			at += part;
			const ends = isLast && at === offset + length;
			if (!ends && this.filled < window.length) break;
			this.firstKey = window.length;
			const taken = this.reader.take(window, 0, this.filled, ends);
			if (taken < 0 || !this.toSlot(window, Math.min(taken, this.firstKey))) return -1;
			this.filled -= taken;
			copy(window, 0, window, taken, this.filled);
		} while (at < offset + length);
		return length;
	}

	takeKey(numbers: Float64Array, lease: number, bytes: Uint8Array, start: number, end: number): boolean {
		const { runs, writer } = this.tree;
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
		const { journal } = this.member;
		if (this.size + length > journal.snapshotCapacity) return false;
		for (let at = journal.writeSnapshot(bytes, 0, length); at < length;) {
			journal.snapshots.prepare();
			at += journal.writeSnapshot(bytes, at, length - at);
		}
		this.size += length;
		this.hash = crc32c(this.hash, bytes, 0, length);
		return true;
	}

	/** Adds the new run to the snapshot slot's stack of runs, and writes the manifest to the slot. */
	finish(hash: number): boolean {
		const { run, totals } = this;
		const { inbox, journal, store } = this.member;
		const { runs, writer } = this.tree;
		const stack = SNAPSHOTS + journal.snapshots.writing;
		if (this.reader.hash !== hash || !writer.close(run)) return false;
		if (runs.counts[run] > 0) {
			writer.complete(run);
			runs.hold(run);
			runs.splice(stack, 0, 0, run);
		}
		this.abandon();
		// The snapshot with which a node is formatted is only a head.
		if (this.reader.index === 0) return true;
		const { leaseCount } = store.stateReader;
		let at = beginLastItem(totals, inbox, 0);
		for (let lease = 1; lease <= leaseCount; lease++) at = totals.writeLease(lease, inbox, at);
		return this.toSlot(inbox, endLastItem(runs, stack, leaseCount, inbox, 0));
	}
}
