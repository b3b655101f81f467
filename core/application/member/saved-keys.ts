/**
 * Keys that a member can read before any leader answers.
 *
 * After a boot, a node does not know which entries of its log were committed, but its snapshot contains only committed
 * entries. So the board takes a snapshot soon after a value has changed, and the next boot reads the value from there.
 */
import { crc32c } from "../../bytes";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import { NO_LEASE } from "../../store/leases";
import type { Range } from "../../store/range";
import type { Host } from "../host";
import { type Entry, entryAt } from "../view";
import { committedOf, isUnchangedIn } from "./copy";
import { rangeOf } from "./listing";

/** How long a snapshot is delayed after a key changes, so that further changes share that snapshot. */
const GATHER_MS = 20_000;
/**
 * Each snapshot erases flash sectors, so a token bucket of this size limits their rate. It gains one token per
 * SNAPSHOT_PAUSE_MS, which is 96 a day.
 */
const SNAPSHOTS_AT_ONCE = 16;
const SNAPSHOT_PAUSE_MS = 900_000;

export class SavedKeys {
	/** True if a key that is kept for the next boot has changed its value since this boot first read it. */
	hasChanged = false;
	private readonly host: Host;
	private readonly range: Range;
	/** The store's revision at the last check for changed keys. */
	private lookedAt = -1;
	/** The highest modification revision among the keys kept for the next boot, at the last check for changes. */
	private latest = 0;
	/** The checksum of the saved keys and their values. A put that repeats a value does not alter it. */
	private checksum = -1;
	/** The log index that a snapshot must reach to contain all changes to the saved keys. */
	private unsavedIndex = 0;
	/** When the next snapshot is due. */
	private saveMs = Infinity;
	/** When the rate limit allows a full burst of snapshots again. Each snapshot adds SNAPSHOT_PAUSE_MS to this time. */
	private paidMs = 0;

	constructor(host: Host, prefix: Uint8Array) {
		this.host = host;
		this.range = rangeOf(prefix);
	}

	get(key: Uint8Array): Entry | undefined {
		const store = committedOf(this.host);
		return store?.view.get(key, 0, key.length, 0) ? entryAt(store.keys.bytes, store.view.found) : undefined;
	}

	/**
	 * Schedules a snapshot if a key that is kept for the next boot has changed its value.
	 * @returns true if such a key was put or deleted since the last call
	 */
	look(nowMs: number): boolean {
		if (this.host.node?.member?.machine.revision === this.lookedAt) return false;
		const store = committedOf(this.host);
		if (store === null) return false;
		const { keys, view } = store;
		const { checksum, latest, lookedAt } = this;
		this.lookedAt = store.revision;
		if (isUnchangedIn(store, this.range.bytes, lookedAt)) return false;
		this.checksum = this.latest = 0;
		for (view.seek(this.range, 0, NO_LEASE); view.next(); ) {
			this.checksum = crc32c(this.checksum, keys.bytes, view.found.pairOffset, view.found.pairLength);
			this.latest = Math.max(this.latest, view.found.modRevision);
		}
		if (this.checksum === checksum) return this.latest !== latest;
		this.hasChanged = lookedAt >= 0;
		this.unsavedIndex = store.appliedIndex;
		if (this.saveMs === Infinity) this.saveMs = this.nextSaveMs(nowMs);
		return true;
	}

	private nextSaveMs(nowMs: number): number {
		return Math.max(nowMs + GATHER_MS, this.paidMs - (SNAPSHOTS_AT_ONCE - 1) * SNAPSHOT_PAUSE_MS);
	}

	/**
	 * If changed keys are waiting to be saved to flash, begins their snapshot at once, ignoring the rate limit.
	 * @returns true if all changes detected so far are on flash
	 */
	saveNow(nowMs: number): boolean {
		if (this.saveMs < Infinity) this.saveMs = nowMs;
		this.save(nowMs);
		return this.saveMs === Infinity;
	}

	/**
	 * Begins a snapshot if one is due.
	 * @returns when to check again
	 */
	save(nowMs: number): number {
		if (this.saveMs === Infinity) return Infinity;
		const member = this.host.node?.member;
		if (!member || committedOf(this.host) === null) return Infinity;
		const { comparison, raft, snapshots } = member;
		if (raft.snapshot.index >= this.unsavedIndex) this.saveMs = Infinity;
		if (nowMs < this.saveMs) return this.saveMs;
		// Taking a snapshot would abort one that is being received. And while another member reports a different hash of
		// the store, this copy may be wrong, so it must not be saved.
		if (!(snapshots.writing || snapshots.opening || isReceivingSnapshot(raft) || comparison.isInDoubt())) {
			snapshots.take();
			this.host.wake();
			this.paidMs = Math.max(this.paidMs, nowMs) + SNAPSHOT_PAUSE_MS;
		}
		this.saveMs = this.nextSaveMs(nowMs);
		return this.saveMs;
	}
}
