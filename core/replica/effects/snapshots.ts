/**
 * The snapshots of this node. It takes its own to free the log, and installs one from a leader when it is behind the
 * leader's log. Both are written to a slot of the journal, a slice at a time. The state is replaced only by a snapshot
 * that was read back from flash and verified.
 */
import { assert } from "../../assert";
import { copy, crc32c } from "../../bytes";
import { Configuration, NOBODY } from "../../configuration";
import { ENTRY_HEADER_BYTES } from "../../entry";
import type { Journal } from "../../journal/journal";
import { hasLevel } from "../../level";
import type { Limits } from "../../limits";
import { MOVING_SLOTS_LEVEL } from "../../raft/data/levels";
import type { Message } from "../../raft/data/messages";
import { STORAGE_RESERVE_BYTES } from "../../raft/data/proposals";
import type { Raft } from "../../raft/raft";
import { holdsSnapshot } from "../../raft/rules/pace";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import type { StateMachine } from "../../state-machine";
import { ConfigurationCodec } from "../../wire/configuration";
import { REPLAY_TURNS_MAX, WORK_SNAPSHOT_BYTE, type Work } from "../../work";
import { isStateWithheld } from "../snapshot/head";
import { readArrived, understood } from "../snapshot/incoming-check";
import { isOfLaterBuild } from "../snapshot/level-check";
import { readConfiguration } from "../snapshot/load";
import { SnapshotReader } from "../snapshot/reader";
import { StateLoader } from "../snapshot/state-loader";
import { SnapshotWriter } from "../snapshot/writer";
import type { Applier } from "./applier";
import type { Sender } from "./sender";
import type { Writer } from "./writer";

/** Slices of an own snapshot in one turn, if its work lasts. */
const SLICES_PER_TURN = 3;
/** No snapshot is being received. */
const NOTHING = -1;

/** The parts of a member that a snapshot reads or replaces. */
export interface SnapshotParts {
	readonly raft: Raft;
	readonly machine: StateMachine;
	readonly sender: Sender;
	readonly writer: Writer;
	readonly applier: Applier;
	readonly work: Work;
	readonly requests: { forgetState(index: number): void };
	/** The fingerprint of the cluster's first configuration. */
	readonly hello: { readonly first: number };
	readonly comparison: { isInDoubt(): boolean };
}

export class Snapshots {
	/** Own snapshots taken, and leaders' snapshots installed, since boot. */
	taken = 0;
	installed = 0;
	protected readonly member: SnapshotParts;
	protected readonly journal: Journal;
	/** A snapshot is due when the entries behind the last one took the work of more turns. */
	protected readonly replayTurnsMax: number = REPLAY_TURNS_MAX;
	private readonly limits: Limits;
	/** Free bytes of the journal that the largest proposal needs. */
	private readonly roomWanted: number;
	/** A snapshot is due when the log has more runs of terms. It is half of the limit: the rest is for new leaders. */
	private readonly termRunsMost: number;
	private readonly writer: SnapshotWriter;
	/**
	 * The configuration at the applied index, encoded, and its length in bytes. The latest one in the log may be
	 * uncommitted, and a snapshot must never hold that (pitfall 48).
	 */
	private readonly configuration: Uint8Array;
	private configurationLength = 0;
	private readonly codec = new ConfigurationCodec();
	/** True while sectors are erased for this node's own snapshot, of the state that it will have then. */
	opening = false;
	/** True while this node's own snapshot is being written. Then only entries are applied that the state machine admits. */
	writing = false;
	/**
	 * True while an own snapshot is due and must wait: for an incoming one, for a member, or until states are compared.
	 * Then the node looks again in each turn, because the wait may end by time alone.
	 */
	waiting = false;
	private index = 0;
	private term = 0;
	/** Index of the incoming snapshot, or NOTHING (a blank node may get one of index 0); its bytes so far, and their CRC-32C. */
	private receivingIndex = NOTHING;
	private receivingTerm = 0;
	protected received = 0;
	protected incomingCrc = 0;
	/** Verifies the incoming snapshot; null if none comes in, or if its bytes are no snapshot. */
	reader: SnapshotReader | null = null;
	/** Not null while the state is replaced. */
	loader: StateLoader | null = null;

	/** @param configuration the one in the snapshot that the node starts from */
	constructor(member: SnapshotParts, journal: Journal, limits: Limits, configuration: Configuration) {
		this.member = member;
		this.journal = journal;
		this.limits = limits;
		this.roomWanted = STORAGE_RESERVE_BYTES + ENTRY_HEADER_BYTES + limits.commandBytes;
		this.termRunsMost = limits.termRuns >> 1;
		this.writer = new SnapshotWriter(member.machine, limits, journal.isWitness);
		this.configuration = new Uint8Array(this.codec.bytesMax(limits.members));
		this.encode(configuration);
	}

	/** As `SnapshotProgress.takeConfiguration`. */
	takeConfiguration(bytes: Uint8Array, offset: number, length: number): void {
		assert(length <= this.configuration.length, "the configuration has too many members");
		copy(this.configuration, 0, bytes, offset, length);
		this.configurationLength = length;
		this.followLevel();
	}

	private encode(configuration: Configuration): void {
		this.configurationLength = this.codec.write(this.configuration, 0, this.configuration.length, configuration);
		assert(this.configurationLength > 0, "the configuration does not fit a snapshot");
		this.followLevel();
	}

	/** Only an applied level counts: a board may return to its old image until the raise is committed. */
	private followLevel(): void {
		if (hasLevel(this.configuration, 0, MOVING_SLOTS_LEVEL)) this.journal.allowMoves();
	}

	/**
	 * Goes on with the snapshot that is due. First all its sectors are erased, one in each turn, while the node applies
	 * entries: an erase takes longer than to write the sector. Then it writes some slices in each turn. The first ones are
	 * of the same turn as `begin`, because most entries must wait for them.
	 */
	step(): void {
		if (!this.writing) {
			if (!this.opening) return this.open();
			if (!this.begin()) return;
		}
		const { applier, work } = this.member;
		const slice = applier.scratch;
		for (let slices = 0; slices < SLICES_PER_TURN && !this.writer.done; slices++) {
			const length = this.writer.next(slice, 0, slice.length);
			assert(this.journal.writeSnapshot(slice, 0, length) === length, "a snapshot is longer than its erased sectors");
			work.left -= length * WORK_SNAPSHOT_BYTE;
			if (work.left <= 0) break;
		}
		if (this.writer.done) this.finish();
	}

	/**
	 * Says whether the node must take a snapshot now. It never interrupts an incoming snapshot, because that frees the log
	 * too. On slow flash, own and incoming snapshots could restart each other, and neither would end. A leader also
	 * waits for a member that catches up (core/raft/rules/pace.ts).
	 */
	isDue(): boolean {
		const { applier, comparison, raft, work } = this.member;
		// A node that waits to be added has no state yet.
		if (raft.isBlank) return false;
		const behind = raft.appliedIndex - raft.snapshot.index;
		const isFull = raft.storageBytes < this.roomWanted;
		const isCrowded = isFull || this.journal.log.ring.isCrowded;
		// A log with too many terms has no room for a new leader's first entry: a snapshot lets it forget old terms.
		const hasManyTerms = raft.log.terms.count > this.termRunsMost;
		// Slots that stay in one place would wear out from so many snapshots.
		const delaysBoot = applier.replayWork > this.replayTurnsMax * work.perTurn && this.journal.slotsMove;
		const isWanted = isCrowded || delaysBoot || behind >= this.limits.snapshotEvery;
		if (!isFull && !hasManyTerms && (!isWanted || applier.isReplaying)) {
			// The usual case.
			this.waiting = false;
			return false;
		}
		// Nothing was applied since the last snapshot. One more frees the entries that the log keeps for the older one.
		// Without it, a log full of uncommitted entries could never take the entry that commits them.
		const due = behind > 0 || (isCrowded && this.journal.olderSnapshotHoldsLog);
		// A state that may be wrong must not overwrite the snapshots on flash.
		this.waiting =
			due && (isReceivingSnapshot(raft) || comparison.isInDoubt() || (!hasManyTerms && holdsSnapshot(raft)));
		return due && !this.waiting;
	}

	protected open(): void {
		const { raft } = this.member;
		// Only one slot is free. An incoming snapshot whose sender went silent must start again from its first byte.
		if (raft.incoming.sender !== NOBODY) {
			// Mark: a node takes its own snapshot after an incoming one has stopped
			raft.snapshotRefused();
		}
		this.forgetIncoming();
		this.opening = true;
		this.journal.beginSnapshot(raft.appliedIndex, raft.log.termAt(raft.appliedIndex));
		this.journal.reserveSnapshot(this.writer.bytesMax());
	}

	/** Begins to write the present state if all sectors are erased. @returns false if not */
	protected begin(): boolean {
		const { applier, hello, raft } = this.member;
		const bytesMax = this.writer.bytesMax();
		if (!this.journal.reserveSnapshot(bytesMax)) return false;
		this.index = raft.appliedIndex;
		this.term = raft.log.termAt(this.index);
		this.opening = false;
		this.writing = true;
		applier.replayWork = 0;
		applier.resume();
		this.writer.first = hello.first;
		this.writer.begin(this.term, this.configuration, 0, this.configurationLength);
		this.journal.beginSnapshot(this.index, this.term);
		// All its sectors are erased, so this finds room for every slice and erases nothing.
		this.journal.reserveSnapshot(bytesMax);
		this.journal.snapshots.prepare();
		return true;
	}

	private finish(): void {
		const { raft } = this.member;
		const size = this.writer.position;
		const isWritten = this.journal.finishSnapshot(size, this.writer.hash);
		this.stop();
		if (!isWritten) {
			// Mark: a snapshot does not read back, and the node takes another
			// It may be due only because the one before has rotted, and nobody asks for that again (seed 781615).
			return this.take();
		}
		this.taken++;
		raft.snapshotTaken(this.index, this.term, size, this.writer.hash);
		this.nameWithheld();
		raft.compacted(Math.min(this.journal.firstIndex - 1, this.index));
		// Forget the old terms, because this snapshot was taken for that. A member that is behind it gets the snapshot, even
		// if the journal still has its entries.
		if (raft.log.terms.count > this.termRunsMost) raft.compacted(this.index);
	}

	/** Notes size and hash of what a witness gets of the journal's new snapshot. */
	nameWithheld(): void {
		const { applier, raft, sender } = this.member;
		const bytes = applier.scratch;
		const size = sender.withheld.readSnapshot(bytes, 0);
		raft.nameWithheldSnapshot(size, crc32c(0, bytes, 0, size));
	}

	private stop(): void {
		this.opening = false;
		this.writing = false;
		this.member.applier.resume();
	}

	/** Begins a snapshot although none is due. The next turns write it. */
	take(): void {
		if (this.writing || this.opening || this.loader !== null) return;
		this.open();
		this.waiting = true;
	}

	/**
	 * Rebuilds the state from the newest snapshot and the log, as a start does. The next turns load the snapshot,
	 * and then apply the log. If its content turns out to be no state, nothing changes.
	 * @returns false when the snapshot on flash is damaged
	 */
	rebuild(): boolean {
		const { journal, limits, member } = this;
		if (this.loader !== null) return true;
		if (this.writing || this.opening) {
			// It is of the state that is wrong.
			journal.abandonSnapshot();
			this.stop();
		}
		if (!journal.verifySnapshot()) return false;
		// The state machine reads one snapshot at a time.
		this.forgetIncoming();
		this.loader = new StateLoader(journal, new SnapshotReader(member.machine, limits), member.work, false);
		this.load();
		return true;
	}

	/** Goes on to replace the state, as far as the turn allows. */
	load(): void {
		const { applier, raft, requests, work } = this.member;
		const { journal, loader } = this;
		if (loader === null) return;
		const { reader } = loader;
		applier.replayWork = 0;
		if (!loader.read(applier.scratch) || (reader.done && !loader.isVerifying)) this.loader = null;
		else if (reader.done) {
			const configuration = new Configuration(this.limits.members);
			readConfiguration(reader, configuration);
			this.encode(configuration);
			requests.forgetState(raft.appliedIndex);
			raft.stateRewound(journal.snapshotIndex);
			this.loader = new StateLoader(journal, reader, work, true);
			return this.load();
		}
		applier.resume();
	}

	private forgetIncoming(): void {
		this.receivingIndex = NOTHING;
		this.reader = null;
	}

	/** Drops the incoming snapshot: the sender begins again. */
	protected refuse(): void {
		this.forgetIncoming();
		// The node may have begun a snapshot of its own since.
		if (!this.opening && !this.writing) this.journal.abandonSnapshot();
		this.member.raft.snapshotRefused();
	}

	/** Stores the chunk in the message that consensus has just accepted. */
	takeChunk(message: Message): void {
		const { raft } = this.member;
		const { incoming } = raft;
		if (this.loader !== null) return this.refuse();
		if (incoming.offset === 0) {
			if (isStateWithheld(message.bytes, incoming.chunkOffset, incoming.chunkLength) !== raft.isWitness) {
				// The snapshot is for a witness and this node keeps state, or the other way round.
				raft.countNonsense(message);
				return raft.snapshotRefused();
			}
			if (!this.hasRoom(incoming.size)) return raft.snapshotRefused();
			this.beginIncoming(incoming.index, incoming.term);
		}
		this.storeChunk(message);
	}

	protected hasRoom(bytes: number): boolean {
		return bytes <= this.journal.snapshotCapacity;
	}

	protected storeChunk(message: Message): void {
		const { raft } = this.member;
		const { incoming } = raft;
		const offset = incoming.chunkOffset;
		if (this.receivingIndex === NOTHING) return this.refuse();
		if (incoming.offset === 0) {
			this.reader = new SnapshotReader(this.member.machine, this.limits, this.journal.isWitness);
			this.reader.begin(false);
		}
		let length = this.journal.writeSnapshot(message.bytes, offset, incoming.chunkLength);
		// Erase the slot's next sector now, at most one a turn. The node asks again for the bytes that do not fit.
		if (length < incoming.chunkLength) {
			// Mark: a chunk arrives before its sector is erased
			this.journal.prepare();
			length += this.journal.writeSnapshot(message.bytes, offset + length, incoming.chunkLength - length);
		}
		this.incomingCrc = crc32c(this.incomingCrc, message.bytes, offset, length);
		this.received += length;
		const isLast = incoming.offset + length === incoming.size;
		const { journal, reader } = this;
		if (reader !== null && !readArrived(journal, reader, this.member.applier.scratch, this.received, isLast))
			this.reader = null;
		if (!isLast) return raft.snapshotStored(incoming.offset + length);
		this.install(incoming.size, incoming.hash);
	}

	/** Begins to write an incoming snapshot, unless its first chunk came again because no sector was erased. */
	private beginIncoming(index: number, term: number): void {
		if (this.received === 0 && this.receivingIndex === index && this.receivingTerm === term) return;
		if (this.writing || this.opening) {
			// Mark: an incoming snapshot interrupts the node's own one
			this.stop();
		}
		this.journal.beginSnapshot(index, term);
		this.receivingIndex = index;
		this.receivingTerm = term;
		this.received = 0;
		this.incomingCrc = 0;
	}

	/** Installs the incoming snapshot, whose last byte has come. @param size of the slot's stream, with its `hash` */
	protected install(size: number, hash: number): void {
		const { applier, hello, raft, requests, work, writer } = this.member;
		const { reader } = this;
		this.forgetIncoming();
		const window = applier.scratch;
		if (this.incomingCrc !== hash || !this.journal.verifyBegunSnapshot(this.incomingCrc, window)) return this.refuse();
		// The bytes are right, but the snapshot may be of a later build. Then the node stops, and keeps the state that it has.
		const length = this.journal.readBegunSnapshot(0, window);
		const isNewer = isOfLaterBuild(window, 0, length, this.limits, raft.build);
		assert(!isNewer, "a snapshot is of a level that this build does not speak");
		const configuration = reader === null ? null : understood(reader, raft, hello.first);
		if (reader === null || configuration === null) {
			// Mark: a snapshot has the sender's hash but cannot be loaded
			return this.refuse();
		}
		if (!raft.persistence.isWritten(raft.log) && !writer.write()) {
			// Mark: a snapshot is complete before the node's term is durable
			return this.refuse();
		}
		if (!this.journal.finishSnapshot(size, hash)) return raft.snapshotRefused();
		this.loader = new StateLoader(this.journal, reader, work, true);
		requests.forgetState(raft.appliedIndex);
		this.load();
		this.encode(configuration);
		// The marked state is gone.
		applier.mark(0);
		raft.snapshotInstalled(configuration);
		this.nameWithheld();
		raft.compacted(Math.min(this.journal.firstIndex - 1, raft.incoming.index));
		// Tell consensus the free room now. `upkeep` would do it only after a write, and a full log takes no write.
		raft.setStorageBytes(this.journal.roomBytes);
		this.installed++;
	}
}
