/**
 * A member with its keys on flash. It applies an entry only when the tree has room for its records, and gives the tree one
 * step in a turn. So no entry waits for flash within a turn, and heartbeats leave between any two steps.
 */
import { assert } from "../../assert";
import { REGIONS } from "../../journal/medium";
import { DAMAGED, TABLE_DAMAGED } from "../../lsm/tables";
import { COLUMNS_MAX, SNAPSHOT_HASH, SNAPSHOT_OFFSET } from "../../raft/data/messages";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import type { LsmStore } from "../../store/lsm/store";
import { Applier } from "../applier";
import { Member, type Parts } from "../member";
import { Sender } from "../sender";
import { LsmSnapshots } from "./snapshots";

/** Entries applied in one call at most: each of them may read flash. */
const ENTRIES_PER_CALL = 16;
/**
 * After so many blocks, a turn applies no further entry. The end of a lease reads each table with one of its keys.
 * Sixteen of them in one turn could wake the watchdog of every member, and again after each restart.
 */
const BLOCKS_PER_TURN = 512;
/**
 * Steps that a full memtable earns. Its records are written some nine times in all, each time with an erase. Spread over
 * the entries that fill the next memtable, these steps delay each entry by one at most.
 */
const STEPS_PER_MEMTABLE = 28;

class LsmApplier extends Applier {
	declare protected readonly machine: LsmStore;
	override paused = true;
	/** Blocks that the entries of this turn have read. */
	blocksRead = 0;

	override resume(): void {
		this.paused = true;
	}

	/** False while an entry waits for a tree that an incoming snapshot uses: no further turn would help it. */
	override get isBehind(): boolean {
		const { machine, raft } = this;
		const waits = machine.tree.isLent && machine.tree.isUrgent && isReceivingSnapshot(raft);
		return !waits && raft.appliedIndex < raft.applicableIndex();
	}

	/** @returns true also if an entry waits for the tree, because the turn must then go on to its upkeep */
	protected override applyCarefully(): boolean {
		const { tables } = this.machine.tree;
		const before = tables.blocksRead - this.blocksRead;
		let applied = 0;
		while (applied < ENTRIES_PER_CALL && tables.blocksRead - before < BLOCKS_PER_TURN && super.applyCarefully())
			applied++;
		this.blocksRead = tables.blocksRead - before;
		return applied > 0 || this.isBehind;
	}

	protected override allowed(most: number): number {
		return this.snapshots.writing ? 0 : this.admitted(Math.min(most, 1));
	}
}

class LsmSender extends Sender {
	/** Set before the node starts. */
	snapshots!: LsmSnapshots;

	protected override readChunk(slot: number, at: number, length: number): boolean {
		const { fields, receiver } = this.raft.outbox;
		const { stream } = this.snapshots;
		const row = slot * COLUMNS_MAX;
		if (!stream.isHashed) {
			// Mark: a chunk waits for the hash of its snapshot
			stream.isWanted = true;
			this.snapshots.waiting = true;
			return false;
		}
		if (fields[row + SNAPSHOT_HASH] !== stream.hash) return false;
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

	constructor(...parameters: ConstructorParameters<typeof Member>) {
		super(...parameters);
		this.sender.snapshots = this.snapshots;
	}

	protected override get parts(): Parts {
		return { Applier: LsmApplier, Sender: LsmSender, Snapshots: LsmSnapshots };
	}

	override upkeep(): boolean {
		const { snapshots } = this;
		const { tree } = this.machine;
		const erases = this.journalErases();
		this.applier.blocksRead = 0;
		const isBusy = super.upkeep();
		const isHashing = snapshots.upkeep();
		const stepBytes = tree.memtable.bytes.length / STEPS_PER_MEMTABLE;
		const isFree = tree.isUrgent || tree.isLent || snapshots.opening || tree.putBytes === this.idleBytes;
		if (!isFree && tree.putBytes - this.pacedBytes < stepBytes) return isBusy || isHashing;
		const mayErase = this.journalErases() === erases;
		const hasWorked = tree.step(mayErase);
		if (!hasWorked) this.pacedBytes = tree.putBytes;
		else if (mayErase) this.pacedBytes = Math.min(this.pacedBytes + stepBytes, tree.putBytes);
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
		if (tree.isLent) return;
		const sector = tree.runs.sectorAt(this.scrubbed++);
		if (sector < 0) this.scrubbed = 0;
		// A read may fail once.
		else if (tree.writer.check(sector) === DAMAGED) assert(tree.writer.check(sector) !== DAMAGED, TABLE_DAMAGED);
	}
}
