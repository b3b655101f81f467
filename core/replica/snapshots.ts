/**
 * The snapshots of this node. It takes its own to free the log, and installs one from a leader when it is behind the
 * leader's log. Both are written to a slot of the journal, a slice at a time. The state is replaced only by a snapshot
 * that was read back from flash and verified.
 */
import { assert } from "../assert";
import { copy, crc32c } from "../bytes";
import { Configuration, NOBODY } from "../configuration";
import { ENTRY_HEADER_BYTES } from "../entry";
import type { Journal } from "../journal/journal";
import type { Limits } from "../limits";
import { speaks } from "../raft/data/levels";
import type { Message } from "../raft/data/messages";
import { STORAGE_RESERVE_BYTES } from "../raft/data/proposals";
import type { Raft } from "../raft/raft";

import { ignore } from "../raft/rules/credibility";
import { isReceivingSnapshot, isSendingSnapshot } from "../raft/rules/snapshot";
import type { StateMachine } from "../state-machine";
import { ConfigurationCodec } from "../wire/configuration";
import type { Applier } from "./applier";
import type { Sender } from "./sender";
import { CONFIGURATION_BYTES_MAX, isStateWithheld } from "./snapshot-head";
import { fillState, readAll } from "./snapshot-load";
import { SnapshotReader } from "./snapshot-reader";
import { SnapshotWriter } from "./snapshot-writer";
import { isOfLaterBuild } from "./spoken";
import type { Writer } from "./writer";

/** Slices of an own snapshot in one turn. */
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
	/** The fingerprint of the cluster's first configuration, and whether this node's state may be wrong. */
	readonly hello: { readonly first: number; readonly states: { isInDoubt(): boolean } };
}

export class Snapshots {
	/** Own snapshots taken, and leaders' snapshots installed, since boot. */
	taken = 0;
	installed = 0;
	protected readonly member: SnapshotParts;
	protected readonly journal: Journal;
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
	private readonly configuration = new Uint8Array(CONFIGURATION_BYTES_MAX);
	private configurationLength = 0;
	private readonly codec = new ConfigurationCodec();
	/** True while sectors are erased for this node's own snapshot, of the state that it will have then. */
	opening = false;
	/** True while this node's own snapshot is being written. Then only entries are applied that the state machine admits. */
	writing = false;
	/**
	 * True while an own snapshot is due and must wait: for an incoming one, or until states are compared. Then the node
	 * looks again in each turn, because the wait may end by time alone.
	 */
	waiting = false;
	private index = 0;
	private term = 0;
	/** Index of the incoming snapshot, or NOTHING (a blank node may get one of index 0); its bytes so far, and their CRC-32C. */
	private receivingIndex = NOTHING;
	private receivingTerm = 0;
	protected received = 0;
	protected incomingCrc = 0;

	/** @param configuration the one in the snapshot that the node starts from */
	constructor(member: SnapshotParts, journal: Journal, limits: Limits, configuration: Configuration) {
		this.member = member;
		this.journal = journal;
		this.limits = limits;
		this.roomWanted = STORAGE_RESERVE_BYTES + ENTRY_HEADER_BYTES + limits.commandBytes;
		this.termRunsMost = limits.termRuns >> 1;
		this.writer = new SnapshotWriter(member.machine, limits, journal.isWitness);
		this.encode(configuration);
	}

	/** As `SnapshotProgress.takeConfiguration`. */
	takeConfiguration(bytes: Uint8Array, offset: number, length: number): void {
		assert(length <= CONFIGURATION_BYTES_MAX, "the configuration is larger than a snapshot carries");
		copy(this.configuration, 0, bytes, offset, length);
		this.configurationLength = length;
	}

	private encode(configuration: Configuration): void {
		this.configurationLength = this.codec.write(this.configuration, 0, CONFIGURATION_BYTES_MAX, configuration);
		assert(this.configurationLength > 0, "the configuration does not fit a snapshot");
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
		const slice = this.member.applier.scratch;
		for (let slices = 0; slices < SLICES_PER_TURN && !this.writer.done; slices++) {
			const length = this.writer.next(slice, 0, slice.length);
			assert(this.journal.writeSnapshot(slice, 0, length) === length, "a snapshot is longer than its erased sectors");
		}
		if (this.writer.done) this.finish();
	}

	/**
	 * Says whether the node must take a snapshot now. It never interrupts an incoming snapshot, because that frees the log
	 * too. On slow flash, own and incoming snapshots could restart each other, and neither would end. It interrupts an
	 * outgoing snapshot only when the log must be freed.
	 */
	isDue(): boolean {
		const { raft } = this.member;
		// A node that waits to be added has no state yet.
		if (raft.isBlank) return false;
		const behind = raft.appliedIndex - raft.snapshot.index;
		// A log that refuses proposals is crowded, even if few of its sectors are in use.
		const crowded = raft.storageBytes < this.roomWanted || this.journal.log.ring.isCrowded;
		// A log with too many terms has no room for a new leader's first entry: a snapshot lets it forget old terms.
		let due = crowded || raft.log.terms.count > this.termRunsMost;
		if (!due && behind < this.limits.snapshotEvery) {
			// The usual case.
			this.waiting = false;
			return false;
		}
		// Nothing was applied since the last snapshot. One more frees the entries that the log keeps for the older one.
		// Without it, a log full of uncommitted entries could never take the entry that commits them.
		if (behind === 0) due = crowded && this.journal.olderSnapshotHoldsLog;
		else if (!due) due = !isSendingSnapshot(raft);
		// A state that may be wrong must not overwrite the snapshots on flash.
		this.waiting = due && (isReceivingSnapshot(raft) || this.member.hello.states.isInDoubt());
		return due && !this.waiting;
	}

	protected open(): void {
		const { raft } = this.member;
		// Only one slot is free. An incoming snapshot whose sender went silent must start again from its first byte.
		if (raft.incoming.sender !== NOBODY) {
			// Mark: a node takes its own snapshot after an incoming one has stopped
			raft.snapshotRefused();
		}
		this.receivingIndex = NOTHING;
		this.opening = true;
		this.journal.beginSnapshot(raft.appliedIndex, raft.log.termAt(raft.appliedIndex));
		this.journal.reserveSnapshot(this.writer.bytesMax());
	}

	/** Begins to write the present state if all sectors are erased. @returns false if not */
	protected begin(): boolean {
		const { applier, raft } = this.member;
		const bytesMax = this.writer.bytesMax();
		if (!this.journal.reserveSnapshot(bytesMax)) return false;
		this.index = raft.appliedIndex;
		this.term = raft.log.termAt(this.index);
		this.opening = false;
		this.writing = true;
		applier.resume();
		this.writer.first = this.member.hello.first;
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
		raft.snapshot.withheldSize = size;
		raft.snapshot.withheldHash = crc32c(0, bytes, 0, size);
	}

	private stop(): void {
		this.opening = false;
		this.writing = false;
		this.member.applier.resume();
	}

	/** Begins a snapshot although none is due. The next turns write it. */
	take(): void {
		if (this.writing || this.opening) return;
		this.open();
		this.waiting = true;
	}

	/**
	 * Rebuilds the state from the newest snapshot and the log, as a start does. It loads the snapshot now, and the next
	 * turns apply the log. Call it only when no read is about to be served.
	 * @returns false when the snapshot on flash is damaged: then the state does not change
	 */
	rebuild(): boolean {
		const { journal, limits } = this;
		const { applier, machine, raft } = this.member;
		if (this.writing || this.opening) {
			// It is of the state that is wrong.
			journal.abandonSnapshot();
			this.stop();
		}
		if (!journal.verifySnapshot()) return false;
		const reader = new SnapshotReader(machine, limits);
		const window = applier.scratch;
		if (!readAll(journal, reader, window, false)) return false;
		const configuration = new Configuration(limits.members);
		fillState(journal, reader, window, configuration);
		this.encode(configuration);
		raft.appliedIndex = journal.snapshotIndex;
		return true;
	}

	/** Stores the chunk in the message that consensus has just accepted. */
	takeChunk(message: Message): void {
		const { raft } = this.member;
		const incoming = raft.incoming;
		if (incoming.offset === 0) {
			if (isStateWithheld(message.bytes, incoming.chunkOffset, incoming.chunkLength) !== raft.isWitness) {
				// The snapshot is for a witness and this node keeps state, or the other way round.
				ignore(raft, message);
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
		let length = this.journal.writeSnapshot(message.bytes, offset, incoming.chunkLength);
		// Erase the slot's next sector now, at most one a turn. The node asks again for the bytes that do not fit.
		if (length < incoming.chunkLength) {
			// Mark: a chunk arrives before its sector is erased
			this.journal.prepare();
			length += this.journal.writeSnapshot(message.bytes, offset + length, incoming.chunkLength - length);
		}
		this.incomingCrc = crc32c(this.incomingCrc, message.bytes, offset, length);
		this.received += length;
		if (incoming.offset + length < incoming.size) return raft.snapshotStored(incoming.offset + length);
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

	/**
	 * Checks the content of the incoming snapshot, whose bytes match the sender's hash. This comes before it replaces
	 * anything, because a finished snapshot must load, now and at every start.
	 */
	private isUnderstood(reader: SnapshotReader, window: Uint8Array, size: number, hash: number): boolean {
		const { raft } = this.member;
		const { index, term } = raft.incoming;
		const { journal, limits } = this;
		reader.begin(false);
		while (!reader.done) {
			const at = reader.position;
			const length = journal.readBegunSnapshot(at, window);
			if (reader.take(window, 0, length, at + length === size) < 1) return false;
		}
		// The snapshot comes from a cluster with another first configuration, although its frames were right.
		if (reader.first !== this.member.hello.first) return false;
		if (reader.position !== size || reader.hash !== hash || reader.index !== index || reader.term !== term)
			return false;
		const configuration = new Configuration(limits.members);
		const { configurationLength } = reader;
		if (!this.codec.read(reader.configuration, 0, configurationLength, configuration)) return false;
		const isSpoken = speaks(raft.change.levels.build, configuration.level);
		return isSpoken && configuration.isSound() && configuration.index <= index;
	}

	/** Installs the incoming snapshot, whose last byte has come. @param size of the slot's stream, with its `hash` */
	protected install(size: number, hash: number): void {
		const { applier, machine, raft, writer } = this.member;
		const incoming = raft.incoming;
		this.receivingIndex = NOTHING;
		const window = applier.scratch;
		if (this.incomingCrc !== hash || !this.journal.verifyBegunSnapshot(this.incomingCrc, window)) {
			this.journal.abandonSnapshot();
			return raft.snapshotRefused();
		}
		// The bytes are right, but the snapshot may be of a later build. Then the node stops, and keeps the state that it has.
		const length = this.journal.readBegunSnapshot(0, window);
		const isNewer = isOfLaterBuild(window, 0, length, this.limits, raft.change.levels.build);
		assert(!isNewer, "a snapshot is of a level that this build does not speak");
		const reader = new SnapshotReader(machine, this.limits, this.journal.isWitness);
		if (!this.isUnderstood(reader, window, size, hash)) {
			// Mark: a snapshot has the sender's hash but cannot be loaded
			this.journal.abandonSnapshot();
			return raft.snapshotRefused();
		}
		if (!raft.persistence.isWritten(raft.log) && !writer.write()) {
			// Mark: a snapshot is complete before the node's term is durable
			this.journal.abandonSnapshot();
			return raft.snapshotRefused();
		}
		if (!this.journal.finishSnapshot(size, hash)) return raft.snapshotRefused();
		const configuration = new Configuration(this.limits.members);
		fillState(this.journal, reader, window, configuration);
		this.encode(configuration);
		// The marked state is gone.
		applier.mark(0);
		raft.snapshotInstalled(configuration);
		this.nameWithheld();
		raft.compacted(Math.min(this.journal.firstIndex - 1, incoming.index));
		// Tell consensus the free room now. `upkeep` would do it only after a write, and a full log takes no write.
		raft.storageBytes = this.journal.roomBytes;
		this.installed++;
	}
}
