/**
 * The storage of a member with its keys on flash. The tree gets one step in a turn, and an entry is applied only when the
 * tree has room for its records. So no entry waits for flash within a turn, and heartbeats leave between any two steps.
 *
 * A snapshot slot holds the small parts of the state, and a manifest that lists the runs with the keys. These runs are
 * kept until the slot's header is erased for another snapshot. So only the slots make the tree durable, and they
 * recover from a power cut just as they do with the keys in RAM.
 */
import { assert } from "../../assert.ts";
import { slotsFor } from "../../configuration.ts";
import type { TreeWear } from "../../journal/wear.ts";
import { PRESENT, SNAPSHOTS } from "../../lsm/runs.ts";
import { DAMAGED, TABLE_DAMAGED } from "../../lsm/tables.ts";
import type { Tree } from "../../lsm/tree.ts";
import { isReceivingSnapshot } from "../../raft/rules/snapshot.ts";
import type { TreeEngine } from "../../store/lsm/engine.ts";
import type { LastItem } from "../../store/lsm/last-item.ts";
import type { Totals } from "../../store/lsm/totals.ts";
import { MERGING, TREE_REPLAY_TURNS_MAX, WORK_LEASED_KEY } from "../../work.ts";
import type { Storage } from "../effects/storage.ts";
import type { Member } from "../member.ts";
import { TreeIntake } from "./intake.ts";
import { TreeLeaseEnds } from "./lease-ends.ts";
import { SnapshotStream } from "./stream.ts";

/**
 * How many merge steps the tree gets for each full memtable. Its records are written some nine times in all, each time
 * with an erase. These steps are spread over the entries that fill the next memtable, so an entry waits for one at
 * most.
 */
const STEPS_PER_MEMTABLE = 28;

export class TreeStorage implements Storage {
	readonly isOnFlash = true;
	/** A turn applies about so many bytes of small puts. */
	readonly readBytes = 384;
	readonly intake: TreeIntake;
	readonly stream: SnapshotStream;
	readonly leaseEnds: TreeLeaseEnds;
	private readonly member: Member;
	private readonly tree: Tree;
	private readonly lastItem: LastItem;
	private readonly totals: Totals;
	/** The work that a boot may spend on entries. */
	private readonly bootWork: number;
	/** The value of `Tree.putBytes` up to which the tree has had its merge steps. */
	private pacedBytes = 0;
	/** The value of `Tree.putBytes` when the node was last idle. Until another record comes, merges run unthrottled. */
	private idleBytes = 0;
	/** The index, among the tree's sectors, of the sector to scrub next. */
	private scrubbed = 0;
	private readonly erasesAtBoot: number;

	constructor(member: Member, engine: TreeEngine) {
		const { manifest, records, tree } = engine;
		const { limits } = member.raft;
		this.member = member;
		this.tree = tree;
		this.lastItem = manifest;
		this.totals = records.totals;
		this.bootWork = TREE_REPLAY_TURNS_MAX * member.work.perTurn;
		this.stream = new SnapshotStream(member.journal, tree, slotsFor(limits.members), limits.keyBytes);
		this.intake = new TreeIntake(member, tree);
		this.leaseEnds = new TreeLeaseEnds(member, engine);
		this.erasesAtBoot = tree.runs.erases;
		tree.compaction.isInHurry = true;
	}

	/**
	 * Reserves replay time for ending the leases, but at most half of it, because more snapshots would wear out the
	 * flash.
	 */
	get replayWorkMax(): number {
		if (this.leaseEnds.wantsSnapshot) return 0;
		return Math.max(this.bootWork - WORK_LEASED_KEY * this.totals.leased, this.bootWork / 2);
	}

	get isBlocked(): boolean {
		return this.tree.isLent && this.tree.isUrgent && isReceivingSnapshot(this.member.raft);
	}

	// Wear.

	get wear(): TreeWear {
		return this;
	}

	/** The mean erases of a sector. The mean is fair because rewritten keys move through all sectors. */
	get treeErases(): number {
		const { runs } = this.tree;
		return runs.erases / runs.sectors.length;
	}

	/**
	 * The mean erases since boot of the sectors that hold no current table. The wear forecast uses this cautious figure,
	 * because keys that never change pin their sectors, and the other sectors then take all erases.
	 */
	get treeErasesSinceBoot(): number {
		const { runs } = this.tree;
		return (runs.erases - this.erasesAtBoot) / (runs.end - runs.tablesOf(PRESENT));
	}

	// Snapshots.

	/** The slots may hold so many old runs that the tree runs out of sectors. */
	get wantsSnapshot(): boolean {
		return this.tree.wantsSnapshot;
	}

	get isExhausted(): boolean {
		return this.tree.isExhausted;
	}

	get mayBeginSnapshot(): boolean {
		const { compaction, memtable, runs } = this.tree;
		return memtable.count === 0 || (runs.erased > 0 && !compaction.isWriting);
	}

	/** Flushes the memtable, so that the runs have the whole state. */
	beginSnapshot(): void {
		const { lastItem, tree } = this;
		tree.flush();
		// The slot's header is erased by now, so no boot can need the runs of its old snapshot.
		lastItem.stack = SNAPSHOTS + this.member.journal.snapshots.writing;
		tree.runs.copy(PRESENT, lastItem.stack);
	}

	/** Gives the Raft core the size of the stream that peers get, which differs from the size of the slot's content. */
	followSnapshot(hash?: number): void {
		const { member, stream } = this;
		this.leaseEnds.followSnapshot();
		stream.open(member.inbox);
		if (hash !== undefined) {
			stream.hash = hash;
			stream.isHashed = true;
		}
		member.raft.nameSnapshotStream(stream.size, stream.hash);
	}

	readChunk(offset: number, target: Uint8Array, at: number, length: number, slot: number, hash: number): number {
		const { stream } = this;
		if (stream.isHashed) return hash === stream.hash ? stream.read(slot, offset, target, at, length) : -1;
		// Mark: a chunk waits for the hash of its snapshot
		stream.isWanted = true;
		this.member.snapshots.waiting = true;
		return -1;
	}

	// Slow work.

	upkeep(mayErase: boolean): boolean {
		const { applier, raft, snapshots, work } = this.member;
		const { tree } = this;
		if (this.leaseEnds.upkeep()) return true;
		// Do not merge during a half-applied command, which relies on the room that the tree had when it began.
		if (work.isMidway || !work.allows(MERGING)) return false;
		// Drop an incoming snapshot that has stalled, because it holds the tree and a command needs room.
		if (tree.isUrgent && !isReceivingSnapshot(raft)) this.intake.abandon();
		const isStreaming = this.stepStream();
		if (isStreaming && work.left <= 0 && !tree.isUrgent) return true;
		const isNeeded = tree.isUrgent || tree.isLent || snapshots.opening;
		// Put off merges while the boot replays its log, because they would take most of that time.
		tree.compaction.isInHurry = applier.isReplaying;
		if (tree.compaction.isInHurry && !isNeeded) return isStreaming;
		return this.stepTree(isNeeded, mayErase) || isStreaming;
	}

	/**
	 * Does a step of hashing or seeking in the stream that peers wait for.
	 * @returns true if there is more to do
	 */
	private stepStream(): boolean {
		const { inbox, raft } = this.member;
		const { stream } = this;
		if (!stream.isWanted) return stream.approach(inbox);
		stream.hashStep(inbox);
		if (stream.isHashed) raft.nameSnapshotStream(raft.snapshot.size, stream.hash);
		return stream.isWanted;
	}

	/**
	 * Does a merge step if one is needed now, or if enough bytes were put since the last.
	 * @returns true if it did any work
	 */
	private stepTree(isNeeded: boolean, mayErase: boolean): boolean {
		const { tree } = this;
		const stepBytes = tree.memtable.bytes.length / STEPS_PER_MEMTABLE;
		const isFree = isNeeded || tree.putBytes === this.idleBytes;
		const { isWriting } = tree.compaction;
		if (!isFree && !isWriting && tree.putBytes - this.pacedBytes < stepBytes) return false;
		const hasWorked = tree.step(mayErase);
		if (!hasWorked) this.pacedBytes = tree.putBytes;
		else if (mayErase && !isWriting) this.pacedBytes = Math.min(this.pacedBytes + stepBytes, tree.putBytes);
		return hasWorked;
	}

	/** Lets the tree finish its merges, and rereads one of its tables to find bit rot. */
	scrub(): void {
		const { tree } = this;
		this.idleBytes = tree.putBytes;
		if (tree.compaction.isBusy) this.member.snapshots.waiting = true;
		if (tree.writer.isOpen || tree.isLent) return;
		const sector = tree.runs.sectorAt(this.scrubbed++);
		if (sector < 0) this.scrubbed = 0;
		// A read may fail once.
		else if (tree.writer.check(sector) === DAMAGED) assert(tree.writer.check(sector) !== DAMAGED, TABLE_DAMAGED);
	}
}
