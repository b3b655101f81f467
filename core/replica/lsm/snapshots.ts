/**
 * The snapshots of a node with its keys on flash. A slot gets the small parts of the state, and the manifest of the runs
 * that have the keys. These runs stay until the slot's header is erased for another snapshot. So the slots are the only
 * thing that makes the tree durable, and they recover from a power cut as they do for an arena.
 */
import { assert } from "../../assert";
import { type Configuration, slotsFor } from "../../configuration";
import type { Journal } from "../../journal/journal";
import type { Limits } from "../../limits";
import { PRESENT, SNAPSHOTS } from "../../lsm/runs";
import type { Message } from "../../raft/data/messages";
import { holdsSnapshot } from "../../raft/rules/pace";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import { LsmStore } from "../../store/lsm/store";
import { TREE_REPLAY_TURNS_MAX } from "../../work";
import { type SnapshotParts, Snapshots } from "../effects/snapshots";
import { Intake } from "./intake";
import { SnapshotStream } from "./stream";

export class LsmSnapshots extends Snapshots {
	readonly stream: SnapshotStream;
	protected override readonly replayTurnsMax = TREE_REPLAY_TURNS_MAX;
	private readonly intake: Intake;
	private readonly store: LsmStore;

	constructor(member: SnapshotParts, journal: Journal, limits: Limits, configuration: Configuration) {
		super(member, journal, limits, configuration);
		const { machine } = member;
		assert(machine instanceof LsmStore, "keys on flash need their store");
		this.store = machine;
		this.stream = new SnapshotStream(journal, machine.tree, slotsFor(limits.members), limits.keyBytes);
		this.intake = new Intake(journal, machine, limits);
	}

	/** Also when the slots hold so many old runs that the tree runs out of sectors. */
	override isDue(): boolean {
		if (super.isDue()) return true;
		const { comparison, raft } = this.member;
		if (raft.isBlank || !this.store.tree.wantsSnapshot) return false;
		// Mark: a snapshot is taken to free sectors of the LSM tree
		const isHeld = holdsSnapshot(raft) && !this.store.tree.isExhausted;
		this.waiting = isHeld || isReceivingSnapshot(raft) || comparison.isInDoubt();
		return !this.waiting;
	}

	protected override open(): void {
		this.intake.abandon();
		super.open();
	}

	/** Flushes the memtable too, so that the runs have the whole state. */
	protected override begin(): boolean {
		const { lsmWriter, tree } = this.store;
		const mayFlush = tree.runs.erased > 0 && !tree.compaction.isWriting;
		if ((tree.memtable.count > 0 && !mayFlush) || !super.begin()) return false;
		tree.flush();
		// The slot's header is erased by now, so no start can ask for the runs of its old snapshot.
		lsmWriter.stack = SNAPSHOTS + this.journal.snapshots.writing;
		tree.runs.copy(PRESENT, lsmWriter.stack);
		return true;
	}

	/** Also gives consensus the size of the stream that peers get, in place of that of the slot. */
	override nameWithheld(): void {
		const { applier, raft } = this.member;
		const { stream } = this;
		stream.open(applier.scratch);
		raft.nameSnapshotStream(stream.size, stream.hash);
		super.nameWithheld();
	}

	/** Does a step of what peers wait for, and gives up a stream that has stopped. @returns true if there is more to do */
	upkeep(): boolean {
		const { applier, raft } = this.member;
		const { stream } = this;
		if (this.store.tree.isUrgent && !isReceivingSnapshot(raft)) this.intake.abandon();
		if (!stream.isWanted) return stream.approach(applier.scratch);
		stream.hashStep(applier.scratch);
		if (stream.isHashed) raft.nameSnapshotStream(raft.snapshot.size, stream.hash);
		return stream.isWanted;
	}

	override rebuild(): boolean {
		// Both use the store's reader.
		this.intake.abandon();
		return super.rebuild();
	}

	protected override hasRoom(bytes: number): boolean {
		const { tree, unfinished } = this.store;
		// The rest of a command may need the tree.
		if (unfinished !== null) return false;
		this.intake.abandon();
		// The older slot's runs are not counted: the next own snapshot frees them.
		if (tree.makeRoom(Math.min(tree.tablesFor(bytes), tree.stateTablesMax) + 1)) return true;
		// The next turns make room, and the leader sends the first chunk again.
		this.waiting = true;
		return false;
	}

	protected override storeChunk(message: Message): void {
		const { applier, raft } = this.member;
		const { incoming } = raft;
		const { intake, stream } = this;
		const { chunkLength, chunkOffset, hash, offset, size } = incoming;
		const isLast = offset + chunkLength === size;
		if (offset === 0) intake.begin();
		// Never 0: the journal must begin the slot again for each first chunk.
		this.received = offset + chunkLength + 1;
		if (!intake.isActive || !intake.take(message.bytes, chunkOffset, chunkLength, isLast)) return this.refuse();
		if (!isLast) return raft.snapshotStored(offset + chunkLength);
		if (intake.reader.hash !== hash || !intake.finish(applier.scratch)) return this.refuse();
		const { installed } = this;
		this.incomingCrc = intake.hash;
		this.reader = intake.reader;
		this.install(intake.size, intake.hash);
		if (this.installed === installed) return;
		stream.hash = hash;
		stream.isHashed = true;
		raft.nameSnapshotStream(raft.snapshot.size, hash);
	}

	protected override refuse(): void {
		this.intake.abandon();
		super.refuse();
	}
}
