/**
 * The snapshot of a node with its keys on flash, as a peer gets it: the same bytes as from a node with its keys in RAM.
 *
 *   slot     | head | sessions | leases | events | manifest |
 *   stream   | head | sessions | leases | events | keys, merged from the manifest's runs … |
 *
 * The stream's size is known from the totals. Its hash takes a pass over all keys, so the node computes it only when a
 * peer needs the snapshot, and sends no chunk until then.
 */
import { copy, crc32c } from "../../bytes.ts";
import type { Journal } from "../../journal/journal.ts";
import { SNAPSHOT_HEADER_BYTES } from "../../journal/medium/layout.ts";
import { SNAPSHOTS } from "../../lsm/runs.ts";
import type { Tree } from "../../lsm/tree.ts";
import { findLastItem, keysBytesOf } from "../../store/lsm/last-item.ts";

/** The fewest records that one call advances by, so that it gains more than its initial seek costs. */
const RECORDS_MIN = 8;
const NO_PEER = -1;

/**
 * Reads the end of a slot's stream, which has the manifest if there is one.
 * @returns bytes read to `target`
 */
export function readSlotEnd({ medium, snapshots }: Journal, slot: number, target: Uint8Array): number {
	const { size } = snapshots.slots[slot];
	const length = Math.min(size, target.length);
	medium.flash.read(snapshots.offsetOf(slot) + SNAPSHOT_HEADER_BYTES + size - length, target, 0, length);
	return length;
}

export class SnapshotStream {
	/** The length of the stream in bytes. */
	size = 0;
	/** The CRC-32C of the stream, valid once `isHashed` is true. */
	hash = 0;
	isHashed = false;
	/** True while a peer waits for the hash. */
	isWanted = false;
	private readonly journal: Journal;
	private readonly tree: Tree;
	/** Bytes of the stream that are in the slot. */
	private stored = 0;
	/**
	 * By reader: the key from which it continues. The readers are the peers' slots, and a last one that computes the
	 * hash.
	 */
	private readonly keys: Uint8Array;
	private readonly keyLengths: Uint8Array;
	/** By reader: the offset in the stream at which the record of that key begins. */
	private readonly offsets: Uint32Array;
	private readonly keyBytes: number;
	/** The peer whose last requested chunk was too far from its key to reach in one turn, or NO_PEER. */
	private farPeer = NO_PEER;
	/** The offset of that chunk. */
	private farOffset = 0;

	constructor(journal: Journal, tree: Tree, peers: number, keyBytes: number) {
		this.journal = journal;
		this.tree = tree;
		this.keyBytes = keyBytes;
		this.keys = new Uint8Array((peers + 1) * keyBytes);
		this.keyLengths = new Uint8Array(peers + 1);
		this.offsets = new Uint32Array(peers + 1);
	}

	/**
	 * Switches to the journal's newest snapshot.
	 * @param window a buffer of DATAGRAM_BYTES
	 */
	open(window: Uint8Array): void {
		const { journal } = this;
		const length = readSlotEnd(journal, journal.snapshots.newestSlot, window);
		const start = findLastItem(window, 0, length);
		// The snapshot with which a node is formatted has no manifest.
		this.isHashed = start < 0;
		this.hash = start < 0 ? journal.snapshotHash : 0;
		this.stored = journal.snapshotSize - (start < 0 ? 0 : length - start);
		this.size = this.stored + (start < 0 ? 0 : keysBytesOf(window, start));
		this.isWanted = false;
		this.farPeer = NO_PEER;
		this.offsets.fill(0);
		this.keyLengths.fill(0);
	}

	/**
	 * Hashes the next piece.
	 * @param window any buffer
	 */
	hashStep(window: Uint8Array): void {
		const { offsets, stored, tree } = this;
		const reader = offsets.length - 1;
		let at = offsets[reader];
		if (at < stored) {
			const length = this.journal.readSnapshot(at, window, 0, Math.min(window.length, stored - at));
			// A hash of rotten bytes would make a peer accept them. The next snapshot replaces such a slot.
			const isIntact = length > 0 && (at + length < stored || this.journal.verifySnapshot());
			this.hash = isIntact ? crc32c(this.hash, window, 0, length) : 0;
			offsets[reader] = isIntact ? at + length : 0;
			if (!isIntact) this.isWanted = false;
			return;
		}
		let isMore = this.seek(reader);
		for (let passed = 0; isMore && (tree.work.left > 0 || passed < RECORDS_MIN); passed++) {
			const { top } = tree.merge;
			if (!top.isTombstone) {
				this.hash = crc32c(this.hash, top.bytes, top.start, top.end - top.start);
				at += top.end - top.start;
			}
			isMore = tree.merge.next();
		}
		if (isMore) this.mark(reader, at);
		this.isHashed = !isMore;
		this.isWanted = isMore;
	}

	/**
	 * Copies `length` bytes of the stream from `offset` on to `target[at]`.
	 * @returns how many bytes it has copied, which is fewer if tombstones used up the turn's work budget; or -1 if
	 * `offset` is too far from where the peer last read. Then `approach` and further calls move closer to it
	 */
	read(peer: number, offset: number, target: Uint8Array, at: number, length: number): number {
		const { offsets, stored } = this;
		const { merge, work } = this.tree;
		const end = offset + length;
		const inSlot = Math.min(end, stored) - offset;
		if (inSlot > 0 && this.journal.readSnapshot(offset, target, at, inSlot) !== inSlot) return -1;
		if (end <= stored || length === 0) return length;
		if (offsets[peer] > offset || offsets[peer] < stored) {
			offsets[peer] = stored;
			this.keyLengths[peer] = 0;
		}
		let position = offsets[peer];
		// Allow enough records to skip those of the previous chunk.
		let left = RECORDS_MIN + (length >> 3);
		for (let isMore = this.seek(peer); isMore; isMore = merge.next()) {
			const { top } = merge;
			const after = position + (top.isTombstone ? 0 : top.end - top.start);
			if ((after <= offset || top.isTombstone) && left-- <= 0 && work.left <= 0) {
				if (position > offset) return position - offset;
				this.mark(peer, position);
				this.farPeer = peer;
				this.farOffset = offset;
				return -1;
			}
			if (position <= offset && after > offset) this.mark(peer, position);
			const from = Math.max(position, offset);
			if (after > from)
				copy(target, at + from - offset, top.bytes, top.start + from - position, Math.min(after, end) - from);
			if (after >= end) return length;
			position = after;
		}
		return -1;
	}

	/**
	 * Seeks further towards the chunk that was too far, if there is one.
	 * @returns true if it is still too far
	 */
	approach(window: Uint8Array): boolean {
		const peer = this.farPeer;
		this.farPeer = NO_PEER;
		if (peer !== NO_PEER) this.read(peer, this.farOffset, window, 0, 1);
		return this.farPeer !== NO_PEER;
	}

	private seek(reader: number): boolean {
		const stack = SNAPSHOTS + this.journal.snapshots.newestSlot;
		return this.tree.seek(stack, this.keys, reader * this.keyBytes, this.keyLengths[reader]);
	}

	/** Saves the tree's current record as the point from which a reader continues. */
	private mark(reader: number, offset: number): void {
		const { top } = this.tree.merge;
		this.offsets[reader] = offset;
		this.keyLengths[reader] = top.keyLength;
		copy(this.keys, reader * this.keyBytes, top.bytes, top.key, top.keyLength);
	}
}
