/**
 * The snapshots of this node. It takes its own to free the log, and installs one from a leader when it is behind the
 * leader's log. Both are written to a slot of the journal, a slice at a time. The state is replaced only by a snapshot
 * that was read back from flash and verified.
 */
import { assert } from "../../assert.ts";
import { copy, crc32c } from "../../bytes.ts";
import { Configuration, NOBODY } from "../../configuration.ts";
import { ENTRY_HEADER_BYTES } from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { KINDS_LEVEL, levelOf } from "../../level.ts";
import { MOVING_SLOTS_LEVEL } from "../../raft/data/levels.ts";
import type { Message } from "../../raft/data/messages.ts";
import { STORAGE_RESERVE_BYTES } from "../../raft/data/proposals.ts";
import type { Raft } from "../../raft/raft.ts";
import { holdsSnapshot } from "../../raft/rules/pace.ts";
import { isReceivingSnapshot } from "../../raft/rules/snapshot.ts";
import type { StateMachine } from "../../state-machine.ts";
import { ConfigurationCodec } from "../../wire/configuration.ts";
import { WORK_SNAPSHOT_BYTE, type Work } from "../../work.ts";
import { isStateWithheld } from "../snapshot/head.ts";
import { understood } from "../snapshot/intake.ts";
import { isFromLaterBuild } from "../snapshot/level-check.ts";
import { readConfiguration, StateLoader } from "../snapshot/load.ts";
import { SnapshotReader } from "../snapshot/reader.ts";
import { SnapshotWriter } from "../snapshot/writer.ts";
import type { Applier } from "./applier.ts";
import type { Sender } from "./sender.ts";
import { StateSize } from "./state-size.ts";
import type { Storage } from "./storage.ts";
import type { Writer } from "./writer.ts";

/** The most slices of the node's own snapshot that one turn writes, if its work budget lasts. */
const SLICES_PER_TURN = 3;
/** No snapshot is being received. */
const NOTHING = -1;

/** The parts of a member that a snapshot reads or replaces. */
interface SnapshotParts {
	readonly raft: Raft;
	readonly journal: Journal;
	readonly storage: Storage;
	readonly inbox: Uint8Array;
	readonly machine: StateMachine;
	readonly sender: Sender;
	readonly writer: Writer;
	readonly applier: Applier;
	readonly work: Work;
	readonly requests: { forgetState(index: number): void };
	/** Has the fingerprint of the cluster's first configuration. */
	readonly hello: { readonly first: number };
	readonly comparison: { isInDoubt(): boolean };
}

export class Snapshots {
	/** Snapshots that this node has taken since boot. */
	taken = 0;
	/** Snapshots from peers that this node has installed since boot. */
	installed = 0;
	private readonly member: SnapshotParts;
	private readonly journal: Journal;
	private readonly storage: Storage;
	/** Free bytes of the journal that the largest proposal needs. */
	private readonly roomWanted: number;
	/**
	 * A snapshot is due when the log has more terms than this. It is half of the limit, which leaves room for new
	 * leaders.
	 */
	private readonly termRunsMost: number;
	private readonly writer: SnapshotWriter;
	/**
	 * The encoded configuration at the applied index. The latest configuration in the log may be uncommitted, and a
	 * snapshot must never hold an uncommitted one (pitfall 48).
	 */
	private readonly configuration: Uint8Array;
	private configurationLength = 0;
	/**
	 * True while sectors are erased for this node's own snapshot. The snapshot will hold the state as it is after that.
	 */
	opening = false;
	/**
	 * True while this node's own snapshot is written. Meanwhile an entry is applied only if the state machine admits it.
	 */
	writing = false;
	/**
	 * True while the node's own snapshot is due but must wait: for an incoming snapshot, for a member that catches up, or
	 * until states are compared. Each turn then runs the upkeep, because the wait may end by time alone.
	 */
	waiting = false;
	private index = 0;
	private term = 0;
	/**
	 * Index of the incoming snapshot, or NOTHING. It cannot be 0 for that, because a blank node may get a snapshot at 0.
	 */
	private receivingIndex = NOTHING;
	private receivingTerm = 0;
	/** Bytes of the incoming snapshot that are stored so far. */
	private received = 0;
	/** Not null while the state is replaced. */
	loader: StateLoader | null = null;
	/** Only with a state machine of one's own. */
	declare private stateSize?: StateSize;
	/** Only with such a state machine: true from the raise to KINDS_LEVEL until a snapshot names the kind of the old state. */
	declare private isKindDue?: boolean;

	/** @param configuration the one in the snapshot that the node starts from */
	constructor(member: SnapshotParts, configuration: Configuration) {
		const { journal, raft, storage } = member;
		const { limits } = raft;
		this.member = member;
		this.journal = journal;
		this.storage = storage;
		this.roomWanted = STORAGE_RESERVE_BYTES + ENTRY_HEADER_BYTES + limits.commandBytes;
		this.termRunsMost = limits.termRuns >> 1;
		this.writer = new SnapshotWriter(member.machine, limits, journal.isWitness);
		if (member.machine.kind !== 0 && !journal.isWitness)
			this.stateSize = new StateSize(member.raft, member.machine, journal);
		this.configuration = new Uint8Array(new ConfigurationCodec().bytesMax(limits.members));
		this.encode(configuration);
	}

	/** As `SnapshotProgress.takeConfiguration`. */
	takeConfiguration(bytes: Uint8Array, offset: number, length: number): void {
		assert(length <= this.configuration.length, "the configuration has too many members");
		if (this.stateSize && levelOf(this.configuration, 0) < KINDS_LEVEL)
			this.isKindDue = levelOf(bytes, offset) >= KINDS_LEVEL;
		copy(this.configuration, 0, bytes, offset, length);
		this.configurationLength = length;
		this.followLevel();
	}

	private encode(configuration: Configuration): void {
		// Only a boot and a new state need a codec, so a board keeps none.
		const codec = new ConfigurationCodec();
		this.configurationLength = codec.write(this.configuration, 0, this.configuration.length, configuration);
		assert(this.configurationLength > 0, "the configuration does not fit a snapshot");
		this.followLevel();
	}

	/**
	 * Lets the snapshot slots move once the cluster level allows it. Only an applied level counts, because a board may
	 * fall back to its old firmware until the raise is committed.
	 */
	private followLevel(): void {
		if (levelOf(this.configuration, 0) >= MOVING_SLOTS_LEVEL) this.journal.allowMoves();
	}

	/**
	 * Does the next step of the snapshot that is due. First all its sectors are erased, one in each turn, while the node
	 * goes on applying entries, because erasing a sector takes longer than writing it. Then each turn writes some slices.
	 * The first slices are written in the same turn as `begin`, because most entries must wait for them.
	 */
	step(): void {
		if (!this.writing) {
			if (!this.opening) return this.open();
			if (!this.begin()) return;
		}
		const { inbox: slice, work } = this.member;
		for (let slices = 0; slices < SLICES_PER_TURN && !this.writer.done; slices++) {
			const length = this.writer.next(slice, 0, slice.length);
			assert(this.journal.writeSnapshot(slice, 0, length) === length, "a snapshot is longer than its erased sectors");
			work.left -= length * WORK_SNAPSHOT_BYTE;
			if (work.left <= 0) break;
		}
		if (this.writer.done) this.finish();
	}

	/**
	 * Decides whether the node must take a snapshot now. It never interrupts an incoming snapshot, which frees the log
	 * too: on slow flash the two could restart each other, and neither would finish. A leader also waits for a member
	 * that is catching up (core/raft/rules/pace.ts).
	 */
	isDue(): boolean {
		const { applier, machine, raft } = this.member;
		// A node that waits to be added has no state yet.
		if (raft.isBlank) return false;
		// The kind comes first, because XS takes long to find that a field is missing.
		if (machine.kind !== 0 && this.stateSize?.isDue) this.checkSize();
		const behind = raft.appliedIndex - raft.snapshot.index;
		const isFull = raft.storageBytes < this.roomWanted;
		const isCrowded = isFull || this.journal.log.ring.isCrowded;
		// A log with too many terms has no room for a new leader's first entry: a snapshot lets it forget old terms.
		const hasManyTerms = raft.log.terms.count > this.termRunsMost;
		// Take snapshots just to shorten the boot only if the slots move. Slots at a fixed offset would wear out.
		const delaysBoot = applier.replayWork > this.storage.replayWorkMax && this.journal.slotsMove;
		const isWanted =
			isCrowded || delaysBoot || (machine.kind !== 0 && this.isKindDue) || behind >= raft.limits.snapshotEvery;
		this.waiting = false;
		if (isFull || hasManyTerms || (isWanted && !applier.isReplaying)) {
			// Even if nothing was applied since the last snapshot, one more frees the entries that the log keeps for the
			// older slot. Without it, a log full of uncommitted entries could never take the entry that commits them.
			const due = behind > 0 || (isCrowded && this.journal.olderSnapshotHoldsLog);
			if (due && this.mayOpen(hasManyTerms)) return true;
		}
		if (!this.storage.wantsSnapshot) return false;
		// Mark: a snapshot is taken to free sectors of the LSM tree
		return this.mayOpen(this.storage.isExhausted);
	}

	/**
	 * @param isUrgent true to ignore members that are catching up
	 * @returns false if the snapshot that is due must wait
	 */
	private mayOpen(isUrgent: boolean): boolean {
		const { comparison, raft } = this.member;
		// A state that may be wrong must not overwrite the snapshots on flash.
		this.waiting = isReceivingSnapshot(raft) || comparison.isInDoubt() || (!isUrgent && holdsSnapshot(raft));
		return !this.waiting;
	}

	/** Warns if a state of one's own nears the size of a snapshot. */
	checkSize(): void {
		if (!this.writing && this.loader === null) this.stateSize?.check();
	}

	/**
	 * Asks for an upkeep if the log of an idle node is full. The upkeep after a write decides by the room before that
	 * write, and a full log takes no further write that would bring another.
	 */
	checkRoom(): void {
		if (this.member.raft.storageBytes < this.roomWanted && this.isDue()) this.waiting = true;
	}

	private open(): void {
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

	/**
	 * Begins to write the present state if all sectors are erased.
	 * @returns false if not
	 */
	private begin(): boolean {
		const { applier, hello, raft } = this.member;
		const bytesMax = this.writer.bytesMax();
		if (!this.storage.mayBeginSnapshot || !this.journal.reserveSnapshot(bytesMax)) return false;
		this.checkSize();
		this.index = raft.appliedIndex;
		this.term = raft.log.termAt(this.index);
		this.opening = false;
		this.writing = true;
		applier.replayWork = 0;
		applier.review();
		if (this.isKindDue) this.isKindDue = false;
		this.writer.first = hello.first;
		this.writer.begin(this.term, this.configuration, 0, this.configurationLength);
		this.journal.beginSnapshot(this.index, this.term);
		// All its sectors are erased, so this finds room for every slice and erases nothing.
		this.journal.reserveSnapshot(bytesMax);
		this.journal.snapshots.prepare();
		this.storage.beginSnapshot();
		return true;
	}

	private finish(): void {
		const { raft } = this.member;
		const size = this.writer.position;
		const isWritten = this.journal.finishSnapshot(size, this.writer.hash);
		this.stop();
		if (!isWritten) {
			// Mark: a snapshot does not read back, and the node takes another
			// Retry now. It may have been taken only because the last one is corrupt, and nothing would ask again (seed
			// 781615).
			return this.take();
		}
		this.taken++;
		raft.snapshotTaken(this.index, this.term, size, this.writer.hash);
		this.announce();
		raft.compacted(Math.min(this.journal.firstIndex - 1, this.index));
		// Forget the old terms, because this snapshot was taken for that. A member that is behind it gets the snapshot, even
		// if the journal still has its entries.
		if (raft.log.terms.count > this.termRunsMost) raft.compacted(this.index);
	}

	/**
	 * Gives the Raft core the size and hash of the new snapshot, as peers and as witnesses get it.
	 * @param hash as for `Storage.followSnapshot`
	 */
	announce(hash?: number): void {
		const { inbox: bytes, raft, sender } = this.member;
		this.storage.followSnapshot(hash);
		const size = sender.withheld.readSnapshot(bytes, 0);
		raft.nameWithheldSnapshot(size, crc32c(0, bytes, 0, size));
	}

	private stop(): void {
		this.opening = false;
		this.writing = false;
		this.member.applier.review();
	}

	/** Begins a snapshot although none is due. The next turns write it. */
	take(): void {
		if (this.writing || this.opening || this.loader !== null) return;
		this.open();
		this.waiting = true;
	}

	/**
	 * Rebuilds the state from the newest snapshot and the log, as a boot does. The next turns load the snapshot, and then
	 * apply the log. If the snapshot's content turns out to be invalid, nothing changes.
	 * @returns false when the snapshot on flash is damaged
	 */
	rebuild(): boolean {
		const { journal, member } = this;
		if (this.loader !== null) return true;
		if (this.writing || this.opening) {
			// The snapshot under way is of the suspect state, so drop it.
			journal.abandonSnapshot();
			this.stop();
		}
		if (!journal.verifySnapshot()) return false;
		// The state machine reads one snapshot at a time.
		this.forgetIncoming();
		this.loader = new StateLoader(journal, new SnapshotReader(member.machine, member.raft.limits), member.work, false);
		this.load();
		return true;
	}

	/** Continues to load the state from a snapshot, as far as the turn's work budget allows. */
	load(): void {
		const { applier, inbox, raft, requests, work } = this.member;
		const { journal, loader } = this;
		if (loader === null) return;
		const { reader } = loader;
		applier.replayWork = 0;
		if (!loader.read(inbox) || (reader.done && !loader.isVerifying)) this.loader = null;
		else if (reader.done) {
			const configuration = new Configuration(raft.limits.members);
			readConfiguration(reader, configuration);
			this.encode(configuration);
			requests.forgetState(raft.appliedIndex);
			raft.stateRewound(journal.snapshotIndex);
			this.loader = new StateLoader(journal, reader, work, true);
			return this.load();
		}
		applier.review();
	}

	private forgetIncoming(): void {
		this.receivingIndex = NOTHING;
		this.storage.intake.abandon();
	}

	/** Drops the incoming snapshot: the sender begins again. */
	private refuse(): void {
		this.forgetIncoming();
		// The node may have begun a snapshot of its own since.
		if (!this.opening && !this.writing) this.journal.abandonSnapshot();
		this.member.raft.snapshotRefused();
	}

	/** Stores the chunk in the message that the Raft core has just accepted. */
	takeChunk(message: Message): void {
		const { raft } = this.member;
		const { incoming } = raft;
		const { intake } = this.storage;
		if (this.loader !== null) return this.refuse();
		if (incoming.offset === 0) {
			if (isStateWithheld(message.bytes, incoming.chunkOffset, incoming.chunkLength) !== raft.isWitness) {
				// The snapshot is for a witness and this node keeps state, or the other way round.
				raft.countNonsense(message);
				return raft.snapshotRefused();
			}
			if (!intake.makeRoom(incoming.size)) return raft.snapshotRefused();
			this.beginIncoming(incoming.index, incoming.term);
			intake.begin();
		}
		if (this.receivingIndex === NOTHING) return this.refuse();
		const { chunkLength, chunkOffset, offset, size } = incoming;
		const taken = intake.take(message.bytes, chunkOffset, chunkLength, offset + chunkLength === size);
		if (taken < 0) return this.refuse();
		this.received = offset + taken;
		if (this.received < size) raft.snapshotStored(this.received);
		else if (intake.finish(incoming.hash)) this.install(incoming.hash);
		else this.refuse();
	}

	/**
	 * Begins to write an incoming snapshot, unless this is a retry of its first chunk, which had found no erased sector.
	 */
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
	}

	/**
	 * Installs the incoming snapshot, whose last byte has arrived.
	 * @param streamHash the hash that the sender announced
	 */
	private install(streamHash: number): void {
		const { applier, hello, inbox: window, raft, requests, work, writer } = this.member;
		const { hash, reader, size } = this.storage.intake;
		this.forgetIncoming();
		if (!this.journal.verifyBegunSnapshot(hash, window)) return this.refuse();
		// The bytes are intact, but the snapshot may be from a newer build. Then the node stops, and keeps its present
		// state.
		const length = this.journal.readBegunSnapshot(0, window);
		const isNewer = isFromLaterBuild(window, 0, length, raft.limits, raft.build);
		assert(!isNewer, "a snapshot is of a level that this build does not speak");
		const configuration = reader === null ? null : understood(reader, raft, hello.first);
		if (reader === null || configuration === null) return this.refuse();
		// The node's term must be durable before the snapshot is.
		if (!raft.persistence.isWritten(raft.log) && !writer.write()) return this.refuse();
		if (!this.journal.finishSnapshot(size, hash)) return raft.snapshotRefused();
		this.loader = new StateLoader(this.journal, reader, work, true);
		requests.forgetState(raft.appliedIndex);
		this.load();
		this.encode(configuration);
		// Cancel a pending state hash, because its state is gone.
		applier.mark(0);
		raft.snapshotInstalled(configuration);
		this.announce(streamHash);
		raft.compacted(Math.min(this.journal.firstIndex - 1, raft.incoming.index));
		// Report the free room now. `upkeep` would do so only after a write, and a log that seems full takes no write.
		raft.setStorageBytes(this.journal.roomBytes);
		this.installed++;
	}
}
