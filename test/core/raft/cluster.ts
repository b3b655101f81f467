/**
 * A cluster of bare Raft instances for tests: disks are records in memory, the network is a list of rows, and time
 * stands still until the test moves it. Nothing happens by itself, so the test decides the order of all events. Nodes
 * are numbered from 0 here; each node has its own peer slots for the others.
 */

import assert from "node:assert/strict";
import {
	Configuration,
	NOBODY,
	ROLE_LEARNER,
	ROLE_VOTER,
	ROLE_WITNESS,
	ROLE_WITNESS_LEARNER,
} from "../../../core/configuration.ts";
import {
	ENTRY_COMMAND,
	ENTRY_CONFIGURATION,
	ENTRY_HEADER_BYTES,
	entryLength,
	entryTerm,
	entryType,
} from "../../../core/entry.ts";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	COLUMNS_MAX,
	Message,
	SNAPSHOT_OFFSET,
	SNAPSHOT_REQUEST,
} from "../../../core/raft/data/messages.ts";
import { NO_SEND } from "../../../core/raft/data/outbox.ts";
import { WITNESS_PEER } from "../../../core/raft/data/peer-slots.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { moveEffects } from "../../../core/raft/effects.ts";
import { Raft } from "../../../core/raft/raft.ts";
import {
	recoverConfiguration,
	recoverEntry,
	recoverHardState,
	recoverLog,
	recoverSnapshot,
} from "../../../core/raft/recovery.ts";
import { changeConfiguration } from "../../../core/raft/rules/change.ts";
import { admitUnknownPeer } from "../../../core/raft/rules/peers.ts";
import { DONE } from "../../../core/reasons.ts";
import { ENCODING } from "./encoding.ts";
import { Invariants } from "./invariants.ts";
import { type Entry, entryText, hashOf, Member, NEW_ENTRY, nameWithheld, stateOf } from "./member.ts";
import type { Packet, Watcher } from "./watcher.ts";
import { WITHHELD, withheldEntries, withheldState } from "./withheld.ts";

/** Called if a call succeeds, with the log index of its answer. */
type OnDone = (index: number) => void;

export class Cluster {
	readonly members: Member[] = [];
	readonly limits: Limits;
	readonly configuration: Configuration;
	readonly network: Packet[] = [];
	readonly seed: number;
	private readonly watcher: Watcher;
	nowMs = 0;
	/** Clock rate by node; default 1. */
	readonly rates: number[] = [];
	readonly invariants: Invariants;
	/** Open calls, with the member that each was made at. */
	readonly pending = new Map<number, { member: Member; onDone: OnDone | undefined }>();
	private starts = 0;

	/**
	 * @param numbers settings of the configuration that differ from the usual ones
	 * @param witnesses how many of the voters, counted from the last one, are witnesses
	 */
	constructor(
		voters: number,
		learners: number,
		limits: Partial<Limits>,
		seed: number,
		watcher: Watcher = {},
		numbers: Partial<Configuration> = {},
		witnesses = 0,
	) {
		const count = voters + learners;
		this.limits = { ...PROFILE_S, members: Math.max(PROFILE_S.members, count), ...limits };
		this.seed = seed;
		this.watcher = watcher;
		this.invariants = new Invariants(this);
		this.configuration = Object.assign(new Configuration(this.limits.members), { level: 1 }, numbers);
		for (let slot = 0; slot < count; slot++) {
			const role = slot < voters - witnesses ? ROLE_VOTER : slot < voters ? ROLE_WITNESS : ROLE_LEARNER;
			this.configuration.add(slot + 1, 1, role, 0, 0);
		}
		assert.ok(this.configuration.isSound());
		for (let slot = 0; slot < count; slot++) this.members.push(new Member(slot, slot + 1, 1, this.configuration));
		for (const member of this.members) member.build = { ...member.build, highest: this.configuration.level };
		this.invariants.checkSnapshot(this.members[0].snapshot);
		for (const member of this.members) this.start(member);
	}

	/** Starts a node that was formatted to join a cluster. */
	join(id: number, incarnation: number, isWitness = false): Member {
		const alone = Object.assign(new Configuration(1), { level: 1 });
		alone.add(id, incarnation, isWitness ? ROLE_WITNESS_LEARNER : ROLE_LEARNER, 0, 0);
		const member = new Member(this.members.length, id, incarnation, alone);
		this.members.push(member);
		this.start(member);
		return member;
	}

	/** @returns the time on the member's clock */
	private timeOf(member: Member): number {
		return Math.floor(this.nowMs * (this.rates[member.slot] ?? 1));
	}

	/** Starts the member from its disk. */
	start(member: Member): void {
		const trace = {
			event: (event: number, a: number, b: number, c: number) => this.watcher.event?.(member, event, a, b, c),
		};
		this.starts++;
		const { snapshot } = member;
		const configuration = new Configuration(this.limits.members);
		assert.ok(ENCODING.read(snapshot.configuration, 0, snapshot.configuration.length, configuration));
		const seed = this.seed + this.starts;
		const { id, incarnation, isWitness } = member;
		const raft = new Raft({
			limits: this.limits,
			configuration,
			id,
			incarnation,
			seed,
			encoding: ENCODING,
			trace,
			isWitness,
			build: member.build,
		});
		member.raft = raft;
		member.applied = snapshot.configuration;
		recoverSnapshot(raft, snapshot.index, snapshot.term, snapshot.bytes.length, snapshot.hash);
		nameWithheld(member);
		recoverLog(raft, member.baseIndex, member.baseTerm);
		for (const { term, bytes } of member.entries) {
			recoverEntry(raft, term);
			const isBehind = raft.log.lastIndex > snapshot.index && entryType(bytes, 0) === ENTRY_CONFIGURATION;
			if (isBehind) recoverConfiguration(raft, bytes, ENTRY_HEADER_BYTES, entryLength(bytes, 0));
		}
		recoverHardState(raft, member.term, this.placeOf(member, member.votedFor), member.adoptedTerm);
		raft.start(this.timeOf(member));
		member.state = stateOf(member);
		member.running = true;
		this.work(member);
	}

	/** @param keepUnderWay true if the write in flight still reaches the disk */
	crash(member: Member, keepUnderWay: boolean): void {
		if (member.underWay !== undefined && keepUnderWay) member.store(member.underWay);
		member.underWay = undefined;
		member.holdCompletion = false;
		member.holdWrites = false;
		member.running = false;
		member.incomingSnapshot = [];
		for (const [call, open] of this.pending) if (open.member === member) this.pending.delete(call);
	}

	/** Advances the member's clock and runs its timers. */
	tick(member: Member): void {
		if (!member.running) return;
		member.raft.tick(this.timeOf(member));
		this.work(member);
	}

	/** Lets time pass, and then runs the timers of all members. */
	advance(ms: number): void {
		this.nowMs += ms;
		for (const member of this.members) this.tick(member);
	}

	/** @returns the running members that believe they lead */
	leaders(): Member[] {
		return this.members.filter(({ raft, running }) => running && raft.role === LEADER);
	}

	propose(member: Member, call: number, text: string, onDone?: OnDone): number {
		const bytes = Buffer.from(text, "latin1");
		const type = text.startsWith("new:") ? NEW_ENTRY : ENTRY_COMMAND;
		const reason = member.raft.propose(type, bytes, 0, bytes.length, call);
		if (reason === DONE) this.pending.set(call, { member, onDone });
		return reason;
	}

	/** Asks to replace the configuration in force with this one. */
	change(member: Member, call: number, next: Configuration, expectedIndex: number, onDone?: OnDone): number {
		return this.call(member, call, (raft) => changeConfiguration(raft, next, expectedIndex, call), onDone);
	}

	read(member: Member, call: number): number {
		return this.call(member, call, (raft) => raft.read(call));
	}

	/** Makes a call that gets an answer if it is accepted. @param begin starts the call and returns the reason */
	call(member: Member, call: number, begin: (raft: Raft, call: number) => number, onDone?: OnDone): number {
		member.raft.setTime(this.timeOf(member));
		const reason = begin(member.raft, call);
		if (reason === DONE) this.pending.set(call, { member, onDone });
		return reason;
	}

	/**
	 * Takes datagrams from the network until it is empty, or `most` are taken.
	 * @param arrives false for a datagram that is lost
	 * @returns the datagrams that were taken
	 */
	settle(most = Infinity, arrives = (_: Packet) => true): Packet[] {
		const taken: Packet[] = [];
		while (taken.length < most && this.network.length > 0) {
			const [packet] = this.network.splice(0, 1);
			taken.push(packet);
			if (arrives(packet)) this.deliver(packet);
		}
		return taken;
	}

	deliver(packet: Packet): void {
		const member = this.members[packet.to];
		if (!member.running) return;
		const from = this.members[packet.from];
		// A test may name a sender that does not exist.
		const slot =
			from === undefined ? packet.from : admitUnknownPeer(member.raft, packet.kind, from.id, from.incarnation);
		if (slot === NOBODY) return;
		const message = new Message(member.buffer);
		// In a datagram, entries do not begin at offset 0.
		message.offset = 37;
		message.length = packet.bytes.length;
		member.buffer.set(packet.bytes, 37);
		message.kind = packet.kind;
		message.sender = slot;
		message.fields.set(packet.fields);
		member.raft.setTime(this.timeOf(member));
		member.raft.receive(message);
		if (member.raft.incoming.chunkPending) this.storeChunk(member, message);
		member.buffer.fill(0xee);
		this.work(member);
	}

	/** Handles all effects of a member until none is left. */
	work(member: Member): void {
		const { raft } = member;
		let turns = 0;
		const send = () => {
			assert.ok(++turns < 1000, "effects never end");
			while (raft.outbox.count > 0) {
				const slot = raft.takeSend();
				if (slot === NO_SEND) return;
				this.send(member, slot);
			}
		};
		const apply = () => {
			const before = raft.appliedIndex;
			while (!member.holdApplying && raft.appliedIndex < raft.applicableIndex())
				this.apply(member, raft.appliedIndex + 1);
			return raft.appliedIndex > before;
		};
		this.complete(member);
		raft.endAdoption();
		moveEffects(raft, {
			sender: { send },
			writer: { write: () => this.write(member) },
			applier: { apply },
			// `send` looks at the slots each time.
			refreshSlots: () => void (raft.slots.changed = false),
			takeCompletions: () => this.takeCompletions(member),
		});
		this.invariants.check(member);
	}

	/** Takes a snapshot of all that the member has applied; its log keeps the last `keep` entries before that. */
	takeSnapshot(member: Member, keep: number): void {
		const { raft } = member;
		const index = raft.appliedIndex;
		if (index <= raft.snapshot.index) return;
		const term = raft.log.termAt(index);
		const bytes = member.isWitness
			? withheldState(index, member.applied)
			: new Uint8Array(Buffer.from(JSON.stringify(member.state)));
		member.snapshot = { index, term, hash: hashOf(bytes), bytes, configuration: member.applied };
		this.invariants.checkSnapshot(member.snapshot);
		raft.snapshotTaken(index, term, bytes.length, member.snapshot.hash);
		nameWithheld(member);
		const base = Math.max(raft.log.baseIndex, index - keep);
		const baseTerm = raft.log.termAt(base);
		raft.compacted(base);
		member.entries.splice(0, base - member.baseIndex);
		member.baseIndex = base;
		member.baseTerm = baseTerm;
	}

	private send(member: Member, ringSlot: number): void {
		const { outbox, log } = member.raft;
		const row = ringSlot * COLUMNS_MAX;
		const kind = outbox.kind[ringSlot];
		let bytes = new Uint8Array(0);
		const isWithheld = member.raft.peerKind[outbox.receiver[ringSlot]] === WITNESS_PEER;
		if (kind === APPEND_REQUEST) {
			const limit = member.raft.progress.paths.bytes[outbox.receiver[ringSlot]];
			bytes = member.entriesOf(
				outbox.fields[row + APPEND_PREVIOUS_INDEX] + 1,
				outbox.fields[row + APPEND_LAST_INDEX],
				limit,
			);
			if (isWithheld) bytes = withheldEntries(bytes);
		}
		if (kind === SNAPSHOT_REQUEST) {
			const offset = outbox.fields[row + SNAPSHOT_OFFSET];
			const { configuration, index } = member.snapshot;
			const all = isWithheld ? withheldState(index, configuration) : member.snapshot.bytes;
			bytes = all.slice(offset, offset + outbox.chunkLength[ringSlot]);
			assert.equal(bytes.length, outbox.chunkLength[ringSlot]);
		}
		assert.ok(log.lastIndex >= log.baseIndex);
		const fields: number[] = [];
		for (let column = 0; column < COLUMNS_MAX; column++) fields.push(outbox.fields[row + column]);
		const to = this.numberOf(member, outbox.receiver[ringSlot]);
		// No node has this address.
		if (to === NOBODY) return;
		this.network.push({ kind, from: member.slot, to, fields, bytes });
	}

	/** @returns the number of the node in a slot of another node, or NOBODY */
	numberOf(member: Member, slot: number): number {
		if (slot === NOBODY) return NOBODY;
		const { ids, incarnations } = member.raft.slots;
		return this.members.findIndex((one) => one.id === ids[slot] && one.incarnation === incarnations[slot]);
	}

	/** @returns a node's slot at another node; the other node's own slot if it has forgotten the first */
	private placeOf(member: Member, number: number): number {
		if (number === NOBODY) return NOBODY;
		const { id, incarnation } = this.members[number];
		const slot = member.raft.slots.find(id, incarnation);
		return slot === NOBODY ? member.raft.self : slot;
	}

	/** Starts a write, unless one is in flight or writes are held. @returns true if it is durable */
	write(member: Member): boolean {
		const { raft } = member;
		const { log, persistence, term, votedFor, write } = raft;
		if (member.holdWrites || !persistence.take(term, votedFor, log)) return false;
		const entries: Entry[] = [];
		for (let index = write.firstIndex; index <= write.lastIndex; index++) {
			const bytes = new Uint8Array(log.rangeBytes(index, index));
			log.copyRange(index, index, bytes, 0);
			entries.push({ term: entryTerm(bytes, 0), bytes });
		}
		const { sequence, firstIndex, lastIndex, lastTerm } = write;
		const hardState = write.hardState
			? { term: write.term, votedFor: this.numberOf(member, write.votedFor), adoptedTerm: write.adoptedTerm }
			: undefined;
		member.underWay = { sequence, hardState, firstIndex, entries, lastIndex, lastTerm };
		return this.complete(member);
	}

	/** Completes the write in flight, unless completions are held. @returns true if something became durable */
	private complete(member: Member): boolean {
		const write = member.underWay;
		if (write === undefined || member.holdCompletion) return false;
		member.underWay = undefined;
		member.store(write);
		member.raft.persisted(write.sequence, write.lastTerm, write.lastIndex);
		return true;
	}

	private apply(member: Member, index: number): void {
		this.invariants.check(member);
		const text = member.entryAt(index);
		const disk = member.entries[index - member.baseIndex - 1];
		assert.equal(entryText(disk.bytes, 0), text, "applied an entry that is not durable");
		member.state.push(text);
		if (entryType(disk.bytes, 0) === ENTRY_CONFIGURATION) member.applied = disk.bytes.slice(ENTRY_HEADER_BYTES);
		const call = member.raft.callAt(index);
		member.raft.applied(index);
		if (call !== NO_CALL) this.answer(member, call, DONE, index);
	}

	private takeCompletions(member: Member): void {
		const { completions } = member.raft;
		// A change completes when it is committed, which may be before anything is applied.
		this.invariants.check(member);
		while (member.raft.takeCompletion()) this.answer(member, completions.call, completions.reason, completions.index);
	}

	private answer(member: Member, call: number, reason: number, index: number): void {
		const open = this.pending.get(call);
		assert.ok(open?.member === member, "a call was answered that is not open");
		this.pending.delete(call);
		if (reason === DONE) open.onDone?.(index);
		this.watcher.answered?.(member, call, reason, index);
	}

	private storeChunk(member: Member, message: Message): void {
		const { raft } = member;
		const { incoming } = raft;
		if (incoming.offset === 0) member.incomingSnapshot = [];
		assert.equal(member.incomingSnapshot.length, incoming.offset, "a chunk that does not continue the last one");
		for (let i = 0; i < incoming.chunkLength; i++)
			member.incomingSnapshot.push(message.bytes[incoming.chunkOffset + i]);
		if (member.incomingSnapshot.length < incoming.size) {
			raft.snapshotStored(member.incomingSnapshot.length);
			return;
		}
		const bytes = Uint8Array.from(member.incomingSnapshot);
		if ((bytes[0] === WITHHELD.charCodeAt(0)) !== member.isWitness) {
			// The first byte tells what it is, as in core/replica/effects/snapshots.ts.
			raft.snapshotRefused();
			return;
		}
		assert.equal(hashOf(bytes), incoming.hash, "a snapshot mixes the chunks of two");
		// Writes come first, because the journal and the log must describe the same entries.
		const held = [member.holdWrites, member.holdCompletion];
		member.holdWrites = false;
		member.holdCompletion = false;
		this.complete(member);
		if (!raft.persistence.isWritten(raft.log)) this.write(member);
		[member.holdWrites, member.holdCompletion] = held;
		const { index, term, hash } = incoming;
		if (raft.log.continuesAfter(index, term)) member.entries.splice(0, index - member.baseIndex);
		else member.entries = [];
		member.baseIndex = index;
		member.baseTerm = term;
		const configuration = this.invariants.snapshotConfigurations.get(index);
		assert.ok(configuration !== undefined, "a snapshot that no member took");
		const read = new Configuration(this.limits.members);
		assert.ok(ENCODING.read(configuration, 0, configuration.length, read));
		member.snapshot = { index, term, hash, bytes, configuration };
		member.applied = configuration;
		member.state = stateOf(member);
		raft.snapshotInstalled(read);
		nameWithheld(member);
		raft.compacted(index);
	}
}
