/**
 * The storage of a member with its keys on flash. The tree gets one step in a turn, and an entry is applied only when the
 * tree has room for its records. So no entry waits for flash within a turn, and heartbeats leave between any two steps.
 *
 * A snapshot slot gets the small parts of the state, and the manifest of the runs that have the keys. These runs stay until
 * the slot's header is erased for another snapshot. So the slots are the only thing that makes the tree durable, and they
 * recover from a power cut as they do for an arena.
 */
import { assert } from "../../assert";
import { slotsFor } from "../../configuration";
import type { TreeWear } from "../../journal/wear";
import { PRESENT, SNAPSHOTS } from "../../lsm/runs";
import { DAMAGED, TABLE_DAMAGED } from "../../lsm/tables";
import type { Tree } from "../../lsm/tree";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import type { TreeEngine } from "../../store/lsm/engine";
import type { LastItem } from "../../store/lsm/last-item";
import type { Totals } from "../../store/lsm/totals";
import { MERGING, TREE_REPLAY_TURNS_MAX, WORK_LEASED_KEY } from "../../work";
import type { Storage } from "../effects/storage";
import type { Member } from "../member";
import { TreeIntake } from "./intake";
import { TreeLeaseEnds } from "./lease-ends";
import { SnapshotStream } from "./stream";

/**
 * Steps that a full memtable earns. Its records are written some nine times in all, each time with an erase. Spread over
 * the entries that fill the next memtable, these steps delay each entry by one at most.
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
	/** `Tree.putBytes` up to which the tree has had its steps. */
	private pacedBytes = 0;
	/** `Tree.putBytes` when the node was idle last. Until another record comes, the tree needs no pace. */
	private idleBytes = 0;
	/** The place among the tree's sectors that is read again next. */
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

	/** It leaves room for the end of the leases, but at most half: more snapshots would wear the flash out. */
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

	/** Keys that are written again let all sectors take their turn. */
	get treeErases(): number {
		const { runs } = this.tree;
		return runs.erases / runs.sectors.length;
	}

	/** Keys that stay keep their sectors out of turn, so the others bear more. The forecast assumes that. */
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
		// The slot's header is erased by now, so no start can ask for the runs of its old snapshot.
		lastItem.stack = SNAPSHOTS + this.member.journal.snapshots.writing;
		tree.runs.copy(PRESENT, lastItem.stack);
	}

	/** Gives consensus the size of the stream that peers get, in place of that of the slot. */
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
		// A command that has begun counts on the room that the tree had then.
		if (work.isMidway || !work.allows(MERGING)) return false;
		// An incoming snapshot has stopped, and keeps the tree from a command.
		if (tree.isUrgent && !isReceivingSnapshot(raft)) this.intake.abandon();
		const isStreaming = this.stepStream();
		if (isStreaming && work.left <= 0 && !tree.isUrgent) return true;
		const isNeeded = tree.isUrgent || tree.isLent || snapshots.opening;
		// Merges would take most of the time in which a boot applies its log.
		tree.compaction.isInHurry = applier.isReplaying;
		if (tree.compaction.isInHurry && !isNeeded) return isStreaming;
		return this.stepTree(isNeeded, mayErase) || isStreaming;
	}

	/** Does a step of what peers wait for. @returns true if there is more to do */
	private stepStream(): boolean {
		const { inbox, raft } = this.member;
		const { stream } = this;
		if (!stream.isWanted) return stream.approach(inbox);
		stream.hashStep(inbox);
		if (stream.isHashed) raft.nameSnapshotStream(raft.snapshot.size, stream.hash);
		return stream.isWanted;
	}

	/** Gives the tree a step if it is needed, or if the puts have earned one. @returns true if it has worked */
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

	/** Lets the tree finish its merges, and reads one of its tables again. */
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
