/**
 * One node: the real Raft of the core, and the disk that survives it. The results of each step are remembered.
 * The core's response depends only on state and input, so the same step never runs twice. That makes the
 * exploration fast: states of the cluster are tuples of numbers, and most steps are looked up.
 */
import { assert } from "../../core/assert.ts";
import { Configuration, NOBODY } from "../../core/configuration.ts";
import { ENTRY_HEADER_BYTES, entryLength } from "../../core/entry.ts";
import { DATAGRAM_BYTES, type Limits, PROFILE_S } from "../../core/limits.ts";
import { BUILD, FIRST_LEVEL } from "../../core/raft/data/levels.ts";
import { APPEND_REQUEST, COLUMNS_MAX, Message } from "../../core/raft/data/messages.ts";
import { NO_SEND } from "../../core/raft/data/outbox.ts";
import { NO_CALL } from "../../core/raft/data/proposals.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { type Driver, moveEffects } from "../../core/raft/effects.ts";
import { Raft } from "../../core/raft/raft.ts";
import {
	recoverConfiguration,
	recoverEntry,
	recoverHardState,
	recoverLog,
	recoverSnapshot,
} from "../../core/raft/recovery.ts";
import { DONE } from "../../core/reasons.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import { COLUMNS, canonicalize, coarsen, entriesOf } from "./canonical.ts";
import { type Datagrams, membersIn, readEntry, termOf, writeEntry } from "./datagrams.ts";
import { Fields } from "./fields.ts";
import { answered, applied, type Happening } from "./happenings.ts";
import { fillConfiguration, MembersCodec, membersOf } from "./members.ts";
import { renamePlaces } from "./renaming.ts";
import { Table } from "./table.ts";

/** The consensus of a node before its first step. */
function blankRaft(limits: Limits, configuration: Configuration, slot: number): Raft {
	// Reports of levels would multiply the states, and no scope raises the level.
	const build = { ...BUILD, highest: FIRST_LEVEL, base: FIRST_LEVEL };
	return new Raft({
		limits,
		configuration,
		id: slot + 1,
		incarnation: 1,
		seed: 0,
		encoding: new ConfigurationCodec(),
		trace: { event: () => undefined },
		build,
	});
}

/** Probes from different starts are distinct, as random numbers make them in production. */
const PROBES_A_START = 64;

export interface NodeState {
	/** The whole state as numbers. */
	readonly key: string;
	readonly slot: number;
	readonly role: number;
	readonly term: number;
	readonly commitIndex: number;
	readonly appliedIndex: number;
	/** Entries from index 1 on, in memory and on the disk. */
	readonly log: readonly number[];
	readonly disk: readonly number[];
	readonly diskTerm: number;
	readonly diskVote: number;
	readonly diskAdoptedTerm: number;
	/** Number of what is in `log`. */
	readonly logNumber: number;
	readonly isWriting: boolean;
	/** The node is handing over leadership. */
	readonly isTransferring: boolean;
	/** The leader waits for answers from the voters of a requested change. */
	readonly isAskingVoters: boolean;
	/** The leader's round in its term. */
	readonly round: number;
	/** Number of nodes in the cluster. */
	readonly nodes: number;
	/** Members of the configuration in force, and of the configuration that the node was formatted with. */
	readonly members: number;
	readonly formatted: number;
	/** Configurations that may be requested. */
	readonly targets: readonly number[];
	/** True if the node heard its leader lately and would refuse to depose it. */
	readonly hearsLeader: boolean;
	/** True if some timer is set. */
	readonly wakes: boolean;
	/** Number of accepted calls without an answer. */
	readonly calls: number;
	/** Equal for nodes that differ only in slots. */
	readonly kind: number;
	/** Results of each input, by the input's number. */
	readonly steps: Map<number, Step>;
	/** The state's number after an exchange of slots, by number of the permutation; 0 until it is computed. */
	readonly renamed: Uint32Array;
}

export interface Step {
	/** Number of this step among all steps. */
	readonly number: number;
	/** Number of the resulting state. */
	readonly to: number;
	/** Numbers of the sent messages. */
	readonly sends: readonly number[];
	readonly happenings: readonly Happening[];
	/** The core's own assertion that failed, or an empty string. */
	readonly failure: string;
}

export class Node implements Driver {
	readonly sender = this;
	readonly writer = this;
	readonly applier = this;
	readonly states = new Table<NodeState>();
	/** The running node and its disk. */
	raft: Raft;
	term = 0;
	votedFor = NOBODY;
	private adoptedTerm = 0;
	entries: number[] = [];
	/** Entries of the write in flight. */
	private written: number[] = [];
	private fields: Fields;
	private slot = 0;
	private stepCount = 0;
	private sends: number[] = [];
	happenings: Happening[] = [];
	private readonly logs = new Table<readonly number[]>();
	private readonly kinds = new Table<string>();
	readonly datagrams: Datagrams;
	readonly message = new Message(new Uint8Array(DATAGRAM_BYTES));
	private readonly limits: Limits;
	private readonly configuration: Configuration;
	private readonly bytes = new Uint8Array(DATAGRAM_BYTES);
	readonly codec: MembersCodec;
	/** The requested configuration. */
	readonly wanted: Configuration;
	readonly targets: readonly number[];
	private readonly formatted: number;
	private readonly nodes: number;
	private readonly renamings: number;
	private readonly knowsOrders: boolean;

	/**
	 * @param members roles in the configuration that the nodes are formatted with, see members.ts
	 * @param targets configurations that a leader may be asked for
	 * @param renamings number of possible orders of the slots
	 * @param knowsOrders leaders hand over leadership: the answered rounds are a part of the state
	 */
	constructor(
		members: number,
		targets: readonly number[],
		nodes: number,
		renamings: number,
		datagrams: Datagrams,
		knowsOrders: boolean,
		termRuns = PROFILE_S.termRuns,
	) {
		this.formatted = members;
		this.targets = targets;
		this.nodes = nodes;
		this.codec = new MembersCodec(nodes);
		this.wanted = new Configuration(nodes);
		this.knowsOrders = knowsOrders;
		this.datagrams = datagrams;
		this.renamings = renamings;
		this.limits = Object.freeze({
			...PROFILE_S,
			members: nodes,
			commandBytes: 256,
			logBytes: 2048,
			logEntries: 64,
			proposals: 15,
			reads: 15,
			termRuns,
		});
		this.configuration = new Configuration(nodes);
		fillConfiguration(this.configuration, members);
		this.raft = blankRaft(this.limits, this.configuration, 0);
		this.fields = new Fields(this.raft);
	}

	/** @returns the number of the state of a blank node */
	blank(slot: number): number {
		this.slot = slot;
		this.term = 0;
		this.votedFor = NOBODY;
		this.adoptedTerm = 0;
		this.entries = [];
		this.restart(0);
		canonicalize(this.raft, this.knowsOrders);
		return this.keep();
	}

	/** Runs one action on a node and collects all its results. */
	step(number: number, act: (node: Node) => void): Step {
		this.load(this.states.at(number));
		this.sends = [];
		this.happenings = [];
		let failure = "";
		let to = number;
		try {
			act(this);
			moveEffects(this.raft, this);
			canonicalize(this.raft, this.knowsOrders);
			to = this.keep();
		} catch (error) {
			failure = error instanceof Error ? error.message : "an error was thrown";
		}
		return { number: this.stepCount++, to, sends: this.sends, happenings: this.happenings, failure };
	}

	/** Takes over a state, perhaps that of another node. */
	startFrom(state: NodeState): void {
		this.load(state);
	}

	/**
	 * Continues from the present state without converting it to numbers. A test uses this to show that the conversion
	 * loses nothing.
	 * @returns the numbers of the sent messages
	 */
	goOn(act: (node: Node) => void): readonly number[] {
		this.sends = [];
		this.happenings = [];
		act(this);
		moveEffects(this.raft, this);
		coarsen(this.raft, this.knowsOrders);
		return this.sends;
	}

	/** @returns the number of the state with the slots exchanged */
	rename(number: number, order: readonly number[]): number {
		this.load(this.states.at(number));
		this.slot = order[this.slot];
		if (this.votedFor !== NOBODY) this.votedFor = order[this.votedFor];
		renamePlaces(this.raft, order);
		canonicalize(this.raft, this.knowsOrders);
		return this.keep();
	}

	/** Completes the write in flight, and tells the node unless it has crashed. */
	store(hardState: boolean, entries: boolean): void {
		const { write } = this.raft;
		if (hardState && write.hardState) {
			this.term = write.term;
			this.votedFor = write.votedFor;
			this.adoptedTerm = write.adoptedTerm;
		}
		if (!entries || this.written.length === 0) return;
		// New entries replace old ones. Truncated entries without a replacement stay, and a restart finds them.
		assert(write.firstIndex <= this.entries.length + 1, "a gap in the journal");
		this.entries.splice(write.firstIndex - 1);
		this.entries.push(...this.written);
	}

	persisted(): void {
		const { sequence, lastTerm, lastIndex } = this.raft.write;
		this.store(true, true);
		this.written = [];
		this.raft.persisted(sequence, lastTerm, lastIndex);
	}

	/** Restarts the node from its disk. @param start number of this start among all starts */
	restart(start: number): void {
		this.written = [];
		this.raft = blankRaft(this.limits, this.configuration, this.slot);
		this.fields = new Fields(this.raft);
		this.raft.preVoteRound = start * PROBES_A_START;
		recoverSnapshot(this.raft, 0, 0, 0, 0);
		recoverLog(this.raft, 0, 0);
		for (let index = 1; index <= this.entries.length; index++) this.recover(index, this.entries[index - 1]);
		recoverHardState(this.raft, this.term, this.votedFor, this.adoptedTerm);
		this.raft.start(0);
	}

	private recover(index: number, entry: number): void {
		recoverEntry(this.raft, termOf(entry));
		if (membersIn(entry) === 0) return;
		const { bytes } = this;
		writeEntry(bytes, 0, entry, index, this.codec);
		recoverConfiguration(this.raft, bytes, ENTRY_HEADER_BYTES, entryLength(bytes, 0));
	}

	send(): void {
		const { outbox, persistence } = this.raft;
		while (outbox.count > 0) {
			const slot = outbox.take(persistence.durableSequence);
			if (slot === NO_SEND) return;
			this.sendSlot(slot);
		}
	}

	/** Starts the write. Its completion is a step of its own. */
	write(): boolean {
		const { log, persistence, term, votedFor, write } = this.raft;
		if (!persistence.take(term, votedFor, log)) return false;
		this.written = [];
		for (let index = write.firstIndex; index <= write.lastIndex; index++) this.written.push(this.entryAt(index));
		return false;
	}

	apply(): boolean {
		const { raft } = this;
		const first = raft.appliedIndex + 1;
		const last = raft.applicableIndex();
		for (let index = first; index <= last; index++) {
			this.happenings.push(applied(index, this.entryAt(index)));
			const call = raft.callAt(index);
			if (call !== NO_CALL) this.happenings.push(answered(call, DONE, index));
			raft.applied(index);
		}
		return first <= last;
	}

	/** Sets the table of slots: here a node's id decides its slot. */
	refreshSlots(): void {
		this.raft.slots.changed = false;
	}

	takeCompletions(): void {
		const { raft } = this;
		while (raft.takeCompletion())
			this.happenings.push(answered(raft.completions.call, raft.completions.reason, raft.completions.index));
	}

	private sendSlot(ringSlot: number): void {
		const { outbox, log } = this.raft;
		const kind = outbox.kind[ringSlot];
		const fields = Array.from(outbox.fields.subarray(ringSlot * COLUMNS_MAX, ringSlot * COLUMNS_MAX + COLUMNS[kind]));
		const entries: number[] = [];
		if (kind === APPEND_REQUEST) {
			// Copies a range from memory like the sender does, or reads from the disk.
			const [first, last] = entriesOf(outbox, ringSlot);
			if (first >= log.firstCached && first <= last) log.copyRange(first, last, this.bytes, 0);
			for (let index = first; index <= last; index++) entries.push(this.entryAt(index));
		}
		this.sends.push(this.datagrams.number(kind, this.slot, outbox.receiver[ringSlot], fields, entries));
	}

	/** @returns the entry at an index, from memory or else from the disk */
	private entryAt(index: number): number {
		const { log } = this.raft;
		return index >= log.firstCached
			? readEntry(log.bytes, log.startOf(index), index, this.codec)
			: this.entries[index - 1];
	}

	private load(state: NodeState): void {
		const values = state.key.split(",").map(Number);
		let at = 0;
		this.slot = values[at++];
		this.term = values[at++];
		this.votedFor = values[at++];
		this.adoptedTerm = values[at++];
		const entries = values[at++];
		this.entries = values.slice(at, at + entries);
		at += entries;
		const written = values[at++];
		this.written = values.slice(at, at + written);
		this.fields.restore(values, at + written);
	}

	private keep(): number {
		const values = [this.slot, this.term, this.votedFor, this.adoptedTerm, this.entries.length, ...this.entries];
		values.push(this.written.length, ...this.written);
		this.fields.save(values);
		const key = values.join();
		return this.states.find(key) ?? this.states.add(key, this.describe(key));
	}

	private describe(key: string): NodeState {
		const { raft, slot } = this;
		const log: number[] = [];
		for (let index = 1; index <= raft.log.lastIndex; index++) log.push(this.entryAt(index));
		const logKey = log.join();
		const isWriting = raft.write.sequence > raft.persistence.durableSequence;
		const calls = raft.proposals.count + raft.reads.count + (raft.change.call === NO_CALL ? 0 : 1);
		for (let other = 0; other < this.nodes; other++) {
			const isAtHome = raft.slots.ids[other] === other + 1;
			if (!isAtHome) throw new RangeError("a node has lost its place: such a change cannot be explored");
		}
		const own = (other: number) => (other === NOBODY ? "-" : other === slot ? "self" : "other");
		const kind = [
			[raft.role, raft.term, own(raft.votedFor), own(raft.leader), raft.commitIndex, raft.leaderHeardMs, raft.round],
			[raft.preVoteRound, raft.termStartIndex, raft.outbox.count, calls, isWriting, raft.write.sequence],
			[Array.from(raft.progress.match).sort(), Array.from(raft.progress.next).sort()],
			[logKey, this.term, own(this.votedFor), this.entries.join(), this.written.join(), raft.log.firstCached],
			[raft.answeredTerm, raft.answeredRound, raft.transfer.sequence, own(raft.transfer.target)],
		].join(";");
		return {
			key,
			slot,
			role: raft.role,
			term: raft.term,
			commitIndex: raft.commitIndex,
			appliedIndex: raft.appliedIndex,
			log,
			disk: this.entries.slice(),
			diskTerm: this.term,
			diskVote: this.votedFor,
			diskAdoptedTerm: this.adoptedTerm,
			logNumber: this.logs.find(logKey) ?? this.logs.add(logKey, log),
			isWriting,
			isTransferring: raft.transfer.target !== NOBODY,
			isAskingVoters: raft.change.votersRound > 0,
			round: raft.round,
			nodes: this.nodes,
			members: membersOf(raft.configuration),
			formatted: this.formatted,
			targets: this.targets,
			hearsLeader: raft.role !== LEADER && raft.leaderHeardMs === 0,
			wakes: raft.nextDeadlineMs() !== Infinity,
			calls,
			kind: this.kinds.find(kind) ?? this.kinds.add(kind, kind),
			steps: new Map(),
			renamed: new Uint32Array(this.renamings),
		};
	}
}
