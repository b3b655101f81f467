/**
 * Applies committed entries to the state machine, in order, and hands the results to the clients that wait for them.
 */
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryLength, entryType } from "../entry";
import type { Journal } from "../journal/journal";
import { ROTTEN } from "../journal/log-reader";
import { NO_CALL } from "../raft/data/proposals";
import type { Raft } from "../raft/raft";
import type { StateMachine } from "../state-machine";
import type { Requests } from "./requests";
import type { Repairer } from "./sender";

/** Entries applied in one turn at most, so that a long recovery does not delay a heartbeat. */
export const ENTRIES_PER_TURN = 128;

/** What the applier needs of the node's snapshots (snapshots.ts). */
export interface SnapshotProgress {
	/** True while a snapshot of the state is written. Then only entries are applied that the state machine admits. */
	readonly writing: boolean;
	/** Takes the configuration that is being applied: the payload `bytes[offset, +length)` of its entry. */
	takeConfiguration(bytes: Uint8Array, offset: number, length: number): void;
}

export class Applier {
	/** Entries applied since boot. */
	entriesApplied = 0;
	/** True while `apply` must be careful: a snapshot is being written, or the state must be marked. */
	paused = false;
	/** Entries applied in one turn at most. */
	private most = ENTRIES_PER_TURN;
	protected readonly raft: Raft;
	private readonly journal: Journal;
	protected readonly machine: StateMachine;
	private readonly requests: Requests;
	protected readonly snapshots: SnapshotProgress;
	/** The node's inbox, which is free between datagrams. It takes entries from flash, and snapshots use it too. */
	readonly scratch: Uint8Array;
	/** Entries that are left in it, and where the next one stands. */
	private scratchCount = 0;
	private scratchAt = 0;
	/** The entry after which members compare their states (states.ts), 0 for none; and the state's hash then, 0 until it is taken. */
	markIndex = 0;
	markHash = 0;
	/** Set before the node starts. */
	repair!: Repairer;

	constructor(
		raft: Raft,
		journal: Journal,
		machine: StateMachine,
		requests: Requests,
		snapshots: SnapshotProgress,
		inbox: Uint8Array,
	) {
		this.scratch = inbox;
		this.raft = raft;
		this.journal = journal;
		this.machine = machine;
		this.requests = requests;
		this.snapshots = snapshots;
	}

	/** Applies the entries that are committed and durable, up to a limit. @returns true if it applied any */
	apply(): boolean {
		const { machine, raft } = this;
		const { log, proposals } = raft;
		const first = raft.appliedIndex + 1;
		const last = raft.applicableIndex();
		if (this.paused || first > last) return this.paused && this.applyCarefully();
		let end = first === last || last - first < this.most ? last : first + this.most - 1;
		const { capacity, starts } = log;
		let slot = first % capacity;
		for (let index = first; index <= end; index++) {
			let bytes = log.bytes;
			let at = 0;
			if (index >= log.firstCached) at = starts[slot];
			else {
				at = this.locateStored(index);
				if (at === ROTTEN) {
					end = index - 1;
					break;
				}
				bytes = this.scratch;
			}
			if (++slot === capacity) slot = 0;
			const type = entryType(bytes, at);
			const length = entryLength(bytes, at);
			if (type === ENTRY_CONFIGURATION) this.snapshots.takeConfiguration(bytes, at + ENTRY_HEADER_BYTES, length);
			const reply = machine.apply(index, type, bytes, at + ENTRY_HEADER_BYTES, length);
			if (proposals.count === 0) continue;
			const call = raft.callAt(index);
			if (call !== NO_CALL) this.requests.answerWrite(call, reply, index);
		}
		if (end < first) return false;
		this.entriesApplied += end - first + 1;
		raft.applied(end);
		return true;
	}

	/** True when the next turn can apply more entries. */
	get isBehind(): boolean {
		return this.raft.appliedIndex < this.raft.applicableIndex();
	}

	/** Orders the hash of the state after an entry: the one applied last, or a later one. 0 orders none. */
	mark(index: number): void {
		this.markIndex = index;
		this.markHash = 0;
		this.resume();
	}

	/** Looks again whether `apply` must be careful. */
	resume(): void {
		this.paused = this.snapshots.writing || this.awaitsMark;
	}

	private get awaitsMark(): boolean {
		return this.markIndex > 0 && this.markHash === 0;
	}

	/** Takes the hash if the marked entry is the one applied last. If it is an earlier one, its state is gone. */
	takeMark(): void {
		if (this.markHash !== 0 || this.markIndex > this.raft.appliedIndex) return;
		if (this.markIndex === this.raft.appliedIndex) this.markHash = this.machine.stateHash() || 1;
		else this.markIndex = 0;
		this.resume();
	}

	/** As `apply`, but stops at the marked entry, and at one that must wait for the snapshot that is being written. */
	protected applyCarefully(): boolean {
		this.takeMark();
		let most = ENTRIES_PER_TURN;
		if (this.awaitsMark) most = Math.min(this.markIndex - this.raft.appliedIndex, most);
		most = this.allowed(most);
		if (most === 0) return false;
		this.most = most;
		this.paused = false;
		const hasApplied = this.apply();
		this.most = ENTRIES_PER_TURN;
		this.resume();
		return hasApplied;
	}

	/** @returns how many of the next entries, `most` at most, may be applied now */
	protected allowed(most: number): number {
		return this.snapshots.writing ? this.admitted(most) : most;
	}

	/** @returns how many of the next entries, `most` at most, the state machine admits */
	protected admitted(most: number): number {
		const { machine } = this;
		const { appliedIndex, log } = this.raft;
		const last = Math.min(appliedIndex + most, this.raft.applicableIndex());
		let index = appliedIndex;
		while (index < last) {
			const isCached = index + 1 >= log.firstCached;
			const at = isCached ? log.startOf(index + 1) : this.locateStored(index + 1);
			if (at === ROTTEN) break;
			const bytes = isCached ? log.bytes : this.scratch;
			if (!machine.admits?.(entryType(bytes, at), bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at))) {
				// Mark: an entry waits for a snapshot that is being written
				break;
			}
			// Mark: an entry is applied while a snapshot is being written
			index++;
		}
		return index - appliedIndex;
	}

	/**
	 * Reads an entry that is no longer in RAM. Ask in order, from the first entry that is not applied: the buffer keeps nothing
	 * from one such pass to the next.
	 * @returns its offset in the scratch buffer, or ROTTEN
	 */
	protected locateStored(index: number): number {
		if (index === this.raft.appliedIndex + 1 || this.scratchCount === 0) {
			// Mark: entries are applied from flash
			const bytes = this.journal.read(index, this.scratch, 0, this.scratch.length);
			if (bytes === 0) {
				this.repair.lost(index);
				return ROTTEN;
			}
			this.scratchCount = this.journal.readCount;
			this.scratchAt = 0;
		}
		const at = this.scratchAt;
		this.scratchAt = at + ENTRY_HEADER_BYTES + entryLength(this.scratch, at);
		this.scratchCount--;
		return at;
	}
}
