/**
 * A member with its keys on flash. It applies an entry only when the tree has room for its records, and gives the tree one
 * step in a turn. So no entry waits for flash within a turn, and heartbeats leave between any two steps.
 */
import { assert } from "../../assert";
import { REGIONS } from "../../journal/medium/medium";
import type { TreeWear } from "../../journal/wear";
import { PRESENT } from "../../lsm/runs";
import { DAMAGED, TABLE_DAMAGED } from "../../lsm/tables";
import { COLUMNS_MAX, SNAPSHOT_HASH, SNAPSHOT_OFFSET } from "../../raft/data/messages";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import type { LsmStore } from "../../store/lsm/store";
import { APPLYING, MERGING } from "../../work";
import { Applier } from "../effects/applier";
import { Sender } from "../effects/sender";
import { Member, type Parts } from "../member";
import { LsmSnapshots } from "./snapshots";

/** Entries applied in one call at most: each of them may read flash. */
const ENTRIES_PER_CALL = 16;
/** A turn applies about so many bytes of small puts. */
const READ_BYTES = 384;
/**
 * Steps that a full memtable earns. Its records are written some nine times in all, each time with an erase. Spread over
 * the entries that fill the next memtable, these steps delay each entry by one at most.
 */
const STEPS_PER_MEMTABLE = 28;

class LsmApplier extends Applier {
	declare protected readonly machine: LsmStore;
	override paused = true;

	override resume(): void {
		super.resume();
		this.paused = true;
	}

	protected override get readBytes(): number {
		return READ_BYTES;
	}

	/** False while an entry waits for a tree that an incoming snapshot uses: no further turn would help it. */
	override get isBehind(): boolean {
		const { machine, raft } = this;
		const waits = machine.tree.isLent && machine.tree.isUrgent && isReceivingSnapshot(raft);
		return !waits && raft.appliedIndex < raft.applicableIndex();
	}

	/** @returns true also if an entry waits for the tree, because the turn must then go on to its upkeep */
	protected override applyCarefully(): boolean {
		const { work } = this;
		let applied = 0;
		while (applied < ENTRIES_PER_CALL && work.left > 0 && work.first === APPLYING && super.applyCarefully()) applied++;
		return applied > 0 || this.isBehind;
	}

	protected override allowed(most: number): number {
		return this.snapshots.writing ? 0 : this.admitted(Math.min(most, 1));
	}
}

class LsmSender extends Sender {
	/** Set before the node starts. */
	snapshots!: LsmSnapshots;

	protected override readChunk(slot: number, at: number, length: number): number {
		const { fields, receiver } = this.raft.outbox;
		const { stream } = this.snapshots;
		const row = slot * COLUMNS_MAX;
		if (!stream.isHashed) {
			// Mark: a chunk waits for the hash of its snapshot
			stream.isWanted = true;
			this.snapshots.waiting = true;
			return -1;
		}
		if (fields[row + SNAPSHOT_HASH] !== stream.hash) return -1;
		return stream.read(receiver[slot], fields[row + SNAPSHOT_OFFSET], this.buffer, at, length);
	}
}

export class LsmMember extends Member {
	declare readonly machine: LsmStore;
	declare readonly snapshots: LsmSnapshots;
	declare readonly applier: LsmApplier;
	declare readonly sender: LsmSender;
	/** `Tree.putBytes` up to which the tree has had its steps. */
	private pacedBytes = 0;
	/** `Tree.putBytes` when the node was idle last. Until another record comes, the tree needs no pace. */
	private idleBytes = 0;
	/** The place among the tree's sectors that is read again next. */
	private scrubbed = 0;
	private readonly erasesAtBoot: number;

	constructor(...parameters: ConstructorParameters<typeof Member>) {
		super(...parameters);
		this.sender.snapshots = this.snapshots;
		this.erasesAtBoot = this.machine.tree.runs.erases;
	}

	protected override get parts(): Parts {
		return { Applier: LsmApplier, Sender: LsmSender, Snapshots: LsmSnapshots };
	}

	override get treeWear(): TreeWear {
		return this;
	}

	/** Keys that are written again let all sectors take their turn. */
	get treeErases(): number {
		const { runs } = this.machine.tree;
		return runs.erases / runs.sectors.length;
	}

	/** Keys that stay keep their sectors out of turn, so the others bear more. The forecast assumes that. */
	get treeErasesSinceBoot(): number {
		const { runs } = this.machine.tree;
		return (runs.erases - this.erasesAtBoot) / (runs.end - runs.tablesOf(PRESENT));
	}

	override upkeep(): boolean {
		const { applier, snapshots, work } = this;
		const { tree } = this.machine;
		const erases = this.journalErases();
		const isBusy = super.upkeep();
		// A command that has begun counts on the room that the tree had then.
		if (work.isMidway || !work.allows(MERGING)) return isBusy;
		const isHashing = snapshots.upkeep();
		if (isHashing && work.left <= 0 && !tree.isUrgent) return true;
		const isNeeded = tree.isUrgent || tree.isLent || snapshots.opening;
		// Merges would take most of the time in which a boot applies its log.
		if (applier.isReplaying && !isNeeded) return isBusy || isHashing;
		const stepBytes = tree.memtable.bytes.length / STEPS_PER_MEMTABLE;
		const isFree = isNeeded || tree.putBytes === this.idleBytes;
		const { isWriting } = tree.compaction;
		if (!isFree && !isWriting && tree.putBytes - this.pacedBytes < stepBytes) return isBusy || isHashing;
		const mayErase = this.journalErases() === erases;
		const hasWorked = tree.step(mayErase);
		if (!hasWorked) this.pacedBytes = tree.putBytes;
		else if (mayErase && !isWriting) this.pacedBytes = Math.min(this.pacedBytes + stepBytes, tree.putBytes);
		return isBusy || isHashing || hasWorked;
	}

	private journalErases(): number {
		let erases = 0;
		for (let region = 0; region < REGIONS; region++) erases += this.journal.medium.erases[region];
		return erases;
	}

	/** Also lets the tree finish its merges, and reads one of its tables again. */
	protected override scrub(): void {
		super.scrub();
		const { tree } = this.machine;
		this.idleBytes = tree.putBytes;
		if (tree.compaction.isBusy) this.snapshots.waiting = true;
		if (tree.writer.isOpen || tree.isLent) return;
		const sector = tree.runs.sectorAt(this.scrubbed++);
		if (sector < 0) this.scrubbed = 0;
		// A read may fail once.
		else if (tree.writer.check(sector) === DAMAGED) assert(tree.writer.check(sector) !== DAMAGED, TABLE_DAMAGED);
	}
}
