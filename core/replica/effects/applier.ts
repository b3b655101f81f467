/**
 * Applies committed entries to the state machine, in order, and hands the results to the clients that wait for them.
 */
import { commandLength, ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryLength, entryType } from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { ROTTEN } from "../../journal/log-reader.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import type { Raft } from "../../raft/raft.ts";
import type { SlicedMachine } from "../../state-machine.ts";
import { APPLYING, SNAPSHOTTING, WORK_ENTRY, WORK_STORED_ENTRY, WORK_STORED_SEARCH, type Work } from "../../work.ts";
import type { Requests } from "../requests.ts";
import type { Repairer } from "./sender.ts";
import type { Storage } from "./storage.ts";

/**
 * The most entries applied in one go, whatever the budget, so that the history still holds their events for watches.
 */
const ENTRIES_PER_TURN = 128;
/** The same for a state on flash, where each entry may read flash. */
const ENTRIES_ON_FLASH = 16;

/** What the applier needs of the node's snapshots (snapshots.ts). */
interface SnapshotProgress {
	/**
	 * True while a snapshot of the state is written. Meanwhile an entry is applied only if the state machine admits it.
	 */
	readonly writing: boolean;
	/** Not null while the state is replaced by a snapshot. */
	readonly loader: object | null;
	/** Takes the configuration that is being applied: the payload `bytes[offset, +length)` of its entry. */
	takeConfiguration(bytes: Uint8Array, offset: number, length: number): void;
}

/** The parts of a member that an applier uses. */
interface ApplierParts {
	readonly raft: Raft;
	readonly journal: Journal;
	readonly machine: SlicedMachine;
	readonly requests: Requests;
	readonly snapshots: SnapshotProgress;
	readonly storage: Storage;
	readonly inbox: Uint8Array;
	readonly work: Work;
}

export class Applier {
	/** Entries applied since boot. */
	entriesApplied = 0;
	/** The work spent on entries since the last snapshot, which a boot would have to repeat. */
	replayWork = 0;
	/** True while `apply` must take the slow path: a snapshot or a command is under way, or a state hash is pending. */
	isCareful = false;
	protected readonly work: Work;
	protected readonly raft: Raft;
	private readonly journal: Journal;
	protected readonly machine: SlicedMachine;
	private readonly requests: Requests;
	protected readonly snapshots: SnapshotProgress;
	/** The last entry of the log at the boot. */
	readonly bootIndex: number;
	/** The revision after that entry, once the next one is applied. */
	bootRevision = 0;
	private readonly storage: Storage;
	/** The member's receive buffer, borrowed for entries that are read from flash. */
	protected readonly inbox: Uint8Array;
	/** The log index of the current entry among those that were read into `inbox`. */
	private storedIndex = 0;
	/** The log index after the last entry in `inbox`. */
	private storedEnd = 0;
	/** The offset in `inbox` of the entry `storedIndex`. */
	private storedAt = 0;
	/**
	 * True if the entry of a half-applied command is corrupt on flash. Only a rebuild makes the state consistent again.
	 */
	hasLostCommand = false;
	/** The marked entry: members compare the hashes of their states after it. 0 for none. */
	markIndex = 0;
	/** The state's hash after the marked entry; 0 until it is computed. */
	markHash = 0;
	/** True while that hash is half computed. */
	isHashing = false;
	/** Set before the node starts. */
	repair!: Repairer;

	constructor({ inbox, journal, machine, raft, requests, snapshots, storage, work }: ApplierParts) {
		this.work = work;
		this.inbox = inbox;
		this.raft = raft;
		this.journal = journal;
		this.bootIndex = journal.lastIndex;
		this.machine = machine;
		this.requests = requests;
		this.snapshots = snapshots;
		this.storage = storage;
	}

	/**
	 * Applies the entries that are committed and durable, as far as the turn allows.
	 * @returns true if it applied any
	 */
	apply(): boolean {
		const { work } = this;
		const { left } = work;
		if (left <= 0 || work.first !== APPLYING || work.isReading) return false;
		// Other parts of the node may have overwritten `inbox` since the last call.
		this.storedEnd = 0;
		let hasApplied = false;
		if (this.storage.isOnFlash) hasApplied = this.applyOneByOne();
		else hasApplied = this.isCareful ? this.applyCarefully() : this.applyEntries(ENTRIES_PER_TURN);
		this.replayWork += left - work.left;
		return hasApplied;
	}

	/**
	 * Applies the next entry, and more up to `most` while the turn's work lasts.
	 * @returns true if it applied any
	 */
	protected applyEntries(most: number): boolean {
		const { machine, raft, work } = this;
		const { log, proposals } = raft;
		const { filter } = this.requests;
		const first = raft.appliedIndex + 1;
		const last = raft.applicableIndex();
		let end = last - first < most ? last : first + most - 1;
		const { bytes: cached, capacity, starts } = log;
		let slot = first % capacity;
		for (let index = first; index <= end; index++) {
			let bytes = cached;
			let at = 0;
			if (index >= log.firstCached) at = starts[slot];
			else {
				at = this.locateStored(index);
				if (at === ROTTEN) {
					end = index - 1;
					break;
				}
				bytes = this.inbox;
			}
			if (++slot === capacity) slot = 0;
			const type = entryType(bytes, at);
			const length = entryLength(bytes, at);
			if (type === ENTRY_CONFIGURATION) this.snapshots.takeConfiguration(bytes, at + ENTRY_HEADER_BYTES, length);
			if (index - 1 === this.bootIndex) this.bootRevision = machine.revision;
			const reply =
				filter?.apply(index, bytes, at) ?? machine.apply(index, type, bytes, at + ENTRY_HEADER_BYTES, length);
			work.left -= WORK_ENTRY;
			if (work.left <= 0) {
				end = machine.unfinished ? index - 1 : index;
				this.review();
				if (end < index) break;
			}
			if (proposals.count === 0) continue;
			const call = raft.callAt(index);
			if (call !== NO_CALL) this.requests.answerWrite(call, reply, index);
		}
		if (end < first) return false;
		this.entriesApplied += end - first + 1;
		raft.applied(end);
		return true;
	}

	/**
	 * Goes on with the command that is half applied.
	 * @returns true if it has ended
	 */
	private finishCommand(): boolean {
		const { machine, raft } = this;
		const { log } = raft;
		const index = raft.appliedIndex + 1;
		const isCached = index >= log.firstCached;
		const at = isCached ? log.startOf(index) : this.locateStored(index);
		this.hasLostCommand = at === ROTTEN;
		if (at === ROTTEN) return false;
		const bytes = isCached ? log.bytes : this.inbox;
		// Mark: a command goes on in a later turn
		const reply = machine.resume?.(bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at));
		if (reply === undefined || machine.unfinished) return false;
		this.review();
		// The other parts of the node have waited for this command, so they go before the next entry, which may take as
		// long.
		this.work.first = SNAPSHOTTING;
		const call = raft.proposals.count === 0 ? NO_CALL : raft.callAt(index);
		if (call !== NO_CALL) this.requests.answerWrite(call, reply, index);
		this.entriesApplied++;
		raft.applied(index);
		return true;
	}

	/** True when the next turn can apply more entries. */
	get isBehind(): boolean {
		return !this.storage.isBlocked && this.raft.appliedIndex < this.raft.applicableIndex();
	}

	/** True until the log that the boot found is applied. Work that can wait is put off until then. */
	get isReplaying(): boolean {
		const { appliedIndex, log } = this.raft;
		return appliedIndex < this.bootIndex && appliedIndex < log.lastIndex;
	}

	/**
	 * Requests the state's hash after the entry at `index`: the entry applied last, or a later one. 0 cancels the
	 * request.
	 */
	mark(index: number): void {
		this.markIndex = index;
		this.markHash = 0;
		this.isHashing = false;
		this.review();
	}

	/** Recomputes `isCareful` and `work.isMidway`. */
	review(): void {
		const { machine, snapshots, work } = this;
		work.isMidway = snapshots.loader !== null || Boolean(machine.unfinished);
		this.isCareful = work.isMidway || snapshots.writing || this.awaitsMark;
	}

	private get awaitsMark(): boolean {
		return this.markIndex > 0 && this.markHash === 0;
	}

	/** Computes the hash if the marked entry is the one applied last. Drops the mark if the state is already past it. */
	takeMark(): void {
		const { machine, markIndex } = this;
		const { appliedIndex } = this.raft;
		if (this.markHash !== 0 || markIndex > appliedIndex || this.snapshots.loader !== null) return;
		if (markIndex === appliedIndex && !machine.unfinished) {
			const hash = machine.hashSlice?.(!this.isHashing) ?? machine.stateHash();
			this.isHashing = hash < 0;
			if (hash >= 0) this.markHash = hash || 1;
		} else this.markIndex = 0;
		this.review();
	}

	/**
	 * Applies entries to a state on flash.
	 * @returns true if it applied any, and also if an entry waits for room, so that the turn goes on to its upkeep
	 */
	private applyOneByOne(): boolean {
		const { work } = this;
		let applied = 0;
		while (applied < ENTRIES_ON_FLASH && work.left > 0 && work.first === APPLYING && this.applyCarefully()) applied++;
		return applied > 0 || this.isBehind;
	}

	/** As `apply`, but stops at the marked entry, and at one that must wait for room or for a snapshot. */
	protected applyCarefully(): boolean {
		const { machine, snapshots, work } = this;
		if (snapshots.loader !== null) return false;
		if (machine.unfinished) return this.finishCommand();
		this.takeMark();
		// Asking whether an entry is admitted costs as much as applying it.
		let most = Math.min(Math.ceil(work.left / (2 * WORK_ENTRY)), ENTRIES_PER_TURN);
		if (this.awaitsMark) most = Math.min(this.markIndex - this.raft.appliedIndex, most);
		if (most <= 0) return false;
		if (this.storage.isOnFlash) most = snapshots.writing ? 0 : this.admitted(1);
		else if (snapshots.writing) most = this.admitted(most);
		return most > 0 && this.applyEntries(most);
	}

	/** @returns how many of the next entries, `most` at most, the state machine admits */
	private admitted(most: number): number {
		const { machine } = this;
		const { appliedIndex, log } = this.raft;
		const last = Math.min(appliedIndex + most, this.raft.applicableIndex());
		let index = appliedIndex;
		while (index < last && (index === appliedIndex || this.work.left > 0)) {
			this.work.left -= WORK_ENTRY;
			const isCached = index + 1 >= log.firstCached;
			const at = isCached ? log.startOf(index + 1) : this.locateStored(index + 1);
			if (at === ROTTEN) break;
			const bytes = isCached ? log.bytes : this.inbox;
			if (!machine.admits?.(entryType(bytes, at), bytes, at + ENTRY_HEADER_BYTES, commandLength(bytes, at))) {
				// Mark: an entry waits for a snapshot that is being written
				break;
			}
			// Mark: an entry is applied while a snapshot is being written
			index++;
		}
		return index - appliedIndex;
	}

	/**
	 * Reads an entry that is no longer in RAM from flash, with as many of the following entries as fit into the buffer.
	 * @returns its offset in the inbox, or ROTTEN
	 */
	protected locateStored(index: number): number {
		const { inbox, journal } = this;
		if (index < this.storedIndex || index >= this.storedEnd) {
			// Mark: entries are applied from flash
			const bytes =
				journal.read(index, inbox, 0, this.storage.readBytes) || journal.read(index, inbox, 0, inbox.length);
			this.work.left -= WORK_STORED_SEARCH + journal.readCount * WORK_STORED_ENTRY;
			this.storedIndex = index;
			this.storedEnd = index + journal.readCount;
			this.storedAt = 0;
			if (bytes === 0) {
				this.repair.lost(index);
				return ROTTEN;
			}
		}
		for (; this.storedIndex < index; this.storedIndex++)
			this.storedAt += ENTRY_HEADER_BYTES + entryLength(inbox, this.storedAt);
		return this.storedAt;
	}
}
