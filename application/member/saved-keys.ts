/**
 * Keys that a member can read before any leader answers.
 *
 * After a boot, a node does not know which entries of its log were committed. So soon after a value has changed, the
 * board notes the index that it has applied, and the next boot applies the log up to there. The note is a setting:
 *
 *   INDEX CHECKSUM     the checksum covers the cluster's id, and the entry at that index with its term
 *
 * A log that has this entry has the same entries before it too (Raft §5.3). So the note holds for each journal of the
 * cluster, and for no other. A host that cannot keep a note takes a snapshot, which contains only committed entries.
 */
import { crc32c } from "../../core/bytes.ts";
import { ENTRY_HEADER_BYTES, entryLength } from "../../core/entry.ts";
import { recoverCommit } from "../../core/raft/recovery.ts";
import { isReceivingSnapshot } from "../../core/raft/rules/snapshot.ts";
import type { Member } from "../../core/replica/member.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import type { Range } from "../../core/store/range.ts";
import type { Store } from "../../core/store/store.ts";
import type { Host } from "../access/host.ts";
import { type Entry, entryAt } from "../access/view.ts";
import { committedOf, isUnchangedIn } from "./copy.ts";
import { rangeOf } from "./listing.ts";

const SETTING = "committed";
/** A change is saved at the next multiple of this time, so that all changes and all prefixes share one write. */
const GATHER_MS = 18_000;
/**
 * A token bucket of this size limits the rate of saves. It gains one token per PAUSE_MS, and while it is empty, that
 * takes the place of GATHER_MS. The pause is short of a minute, and long enough for the flash to last ten years.
 */
const SAVES_AT_ONCE = 16;
export const PAUSE_MS = 3 * GATHER_MS;

/** The most turns of the node that a read waits for the replay of the log. */
const TURNS_MAX = 1000;

/** @returns the note of the entry at `index`; "" if the log lacks the entry */
function noteOf({ inbox, journal }: Member, index: number): string {
	if (index > journal.lastIndex || journal.read(index, inbox, 0, inbox.length) === 0) return "";
	const cluster = (journal.clusterHigh ^ journal.clusterLow) >>> 0;
	return `${index} ${crc32c(cluster, inbox, 0, ENTRY_HEADER_BYTES + entryLength(inbox, 0))}`;
}

/** @returns the index up to which a boot can apply the log without a leader */
function savedIndex({ memos }: Host, member: Member): number {
	const note = memos?.read(SETTING) ?? "";
	const index = Number.parseInt(note, 10);
	if (index > member.journal.snapshotIndex) {
		if (note === noteOf(member, index)) return index;
		// A cluster that was formatted again with the same id might come to repeat the entry, without committing it.
		memos?.write(SETTING, "");
	}
	return member.journal.snapshotIndex;
}

/** Lets the next boot read all that the node has applied. Safe mode needs it, which does not know the program's prefixes. */
export function saveAllKeys(host: Host): void {
	const member = host.node?.member;
	if (member && committedOf(host) !== null && savedIndex(host, member) < member.raft.appliedIndex)
		host.memos?.write(SETTING, noteOf(member, member.raft.appliedIndex));
}

export class SavedKeys {
	/** True if a key that is kept for the next boot has changed its value since this boot first read it. */
	hasChanged = false;
	/** True if one of the keys has a lease. */
	hasLeases = false;
	private readonly host: Host;
	private readonly selection: Range | Uint8Array[];
	/** The store's revision at the last check for changed keys. */
	private lookedAt = -1;
	/** The highest modification revision among the keys kept for the next boot, at the last check for changes. */
	private latest = 0;
	/** The checksum of the saved keys and their values. A put that repeats a value does not alter it. */
	checksum = -1;
	/** The log index that the node must reach before the keys are read, because they are older until then. */
	private firstIndex = -1;
	/** The log index that a save must reach to contain all changes to the saved keys. */
	private unsavedIndex = 0;
	/** When the next save is due. */
	private saveMs = Infinity;
	/** When the rate limit allows a full burst of saves again. Each save adds PAUSE_MS to this time. */
	private paidMs = 0;

	/** @param selection a prefix, or a list of whole keys */
	constructor(host: Host, selection: Uint8Array | Uint8Array[]) {
		this.host = host;
		this.selection = Array.isArray(selection) ? selection : rangeOf(selection);
	}

	/** @returns the node's store, once it has all that an earlier boot has saved. The first call starts that replay */
	private committed(): Store | null {
		const { host } = this;
		const member = host.node?.member;
		if (!member) return null;
		const { raft } = member;
		if (this.firstIndex < 0) {
			this.firstIndex = savedIndex(host, member);
			recoverCommit(raft, this.firstIndex);
			host.wake();
		}
		// A rotten entry ends the replay early.
		return raft.appliedIndex < this.firstIndex && raft.appliedIndex + 1 < raft.faultyIndex ? null : committedOf(host);
	}

	/** Runs the node until it has replayed what an earlier boot has saved. Never call it from inside the node. */
	replay(): void {
		for (let turns = 0; turns < TURNS_MAX && this.committed() === null && this.isReplaying; turns++)
			this.host.node?.turn();
	}

	private get isReplaying(): boolean {
		const member = this.host.node?.member;
		return !!member && (member.work.isMidway || member.raft.appliedIndex < this.firstIndex);
	}

	get(key: Uint8Array): Entry | undefined {
		const store = this.committed();
		return store?.view.get(key, 0, key.length, 0) ? entryAt(store.keys.bytes, store.view.found) : undefined;
	}

	/**
	 * Schedules a save if a key that is kept for the next boot has changed its value.
	 * @returns true if such a key was put or deleted since the last call
	 */
	look(nowMs: number): boolean {
		if (this.host.node?.member?.machine.revision === this.lookedAt) return false;
		const store = this.committed();
		if (store === null) return false;
		const { checksum, latest, lookedAt, selection } = this;
		this.lookedAt = store.revision;
		if (this.isUnchanged(store, lookedAt)) return false;
		this.checksum = this.latest = 0;
		this.hasLeases = false;
		if (Array.isArray(selection)) {
			for (const key of selection) if (store.view.get(key, 0, key.length, 0)) this.addFound(store);
		} else for (store.view.seek(selection, 0, NO_LEASE); store.view.next();) this.addFound(store);
		if (this.checksum === checksum) return this.latest !== latest;
		this.hasChanged = lookedAt >= 0;
		this.unsavedIndex = store.appliedIndex;
		if (this.saveMs === Infinity) this.saveMs = this.nextSaveMs(nowMs);
		return true;
	}

	private isUnchanged(store: Store, since: number): boolean {
		const { selection } = this;
		if (!Array.isArray(selection)) return isUnchangedIn(store, selection.bytes, since);
		for (let at = 0; at < selection.length; at++) if (!isUnchangedIn(store, selection[at], since)) return false;
		return true;
	}

	private addFound({ keys, view }: Store): void {
		const { lease, modRevision, pairLength, pairOffset } = view.found;
		// A boot hides a value with a lease, so to gain or lose the lease is a change too.
		this.checksum = crc32c((this.checksum ^ Math.sign(lease)) >>> 0, keys.bytes, pairOffset, pairLength);
		this.latest = Math.max(this.latest, modRevision);
		this.hasLeases ||= lease !== 0;
	}

	private nextSaveMs(nowMs: number): number {
		const periodMs = this.paidMs - nowMs < SAVES_AT_ONCE * PAUSE_MS ? GATHER_MS : PAUSE_MS;
		return nowMs - (nowMs % periodMs) + periodMs;
	}

	/**
	 * If changed keys are waiting to be saved to flash, saves them at once, ignoring the rate limit.
	 * @returns true if all changes detected so far are on flash
	 */
	saveNow(nowMs: number): boolean {
		if (this.saveMs < Infinity) this.saveMs = nowMs;
		this.save(nowMs);
		return this.saveMs === Infinity;
	}

	/**
	 * Saves the changes if that is due.
	 * @returns when to check again
	 */
	save(nowMs: number): number {
		if (nowMs < this.saveMs) return this.saveMs;
		const { host, unsavedIndex } = this;
		const member = host.node?.member;
		if (!member || committedOf(host) === null || member.raft.appliedIndex < unsavedIndex) return Infinity;
		if (savedIndex(host, member) < unsavedIndex) saveAllKeys(host);
		// Pay also if the save of another prefix has done the work. Otherwise the two would spend their tokens in turn.
		this.paidMs = Math.min(Math.max(this.paidMs, nowMs), nowMs + SAVES_AT_ONCE * PAUSE_MS) + PAUSE_MS;
		this.saveMs = savedIndex(host, member) < unsavedIndex ? this.takeSnapshot(member, nowMs) : Infinity;
		return this.saveMs;
	}

	/** @returns when to check whether the snapshot is on flash */
	private takeSnapshot({ comparison, raft, snapshots }: Member, nowMs: number): number {
		// Taking a snapshot would abort one that is being received. And while another member reports a different hash of
		// the store, this copy may be wrong, so it must not be saved.
		if (!(snapshots.writing || snapshots.opening || isReceivingSnapshot(raft) || comparison.isInDoubt())) {
			snapshots.take();
			this.host.wake();
		}
		return this.nextSaveMs(nowMs);
	}
}
