/**
 * Repairs log entries that bit rot has corrupted on this node's flash. It asks one member after the other for copies:
 *
 *   node 1, whose entry 7 of term 3 has rotted        node 2
 *     FETCH_REQUEST  7, of term 3        ─────────▶   has an entry 7 of term 3
 *                                        ◀─────────   FETCH_RESPONSE  7 8 9
 *     writes copies of 7, 8 and 9
 *
 * An entry with a given index and term is the same in every log, committed or not (Raft §5.3, log matching). So any
 * member may answer, and no leader is needed: a cluster in which every node has corrupt entries repairs itself, and
 * then elects a leader. These messages change no term, vote or match index.
 *
 * If no member has an entry, a snapshot covers it: the leader's, or this node's own if it had applied the entry before.
 * If the node hears no leader, it takes the snapshot of any member (core/raft/rules/snapshot-source.ts).
 */
import { copy, NO_ROOM } from "../../bytes.ts";
import { Configuration, NOBODY } from "../../configuration.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, ENTRY_WITHHELD, entryLength, entryTerm } from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { type EntryVisitor, ROTTEN } from "../../journal/log-reader.ts";
import { APPEND_OVERHEAD_BYTES, type Limits } from "../../limits.ts";
import {
	FETCH_BYTES,
	FETCH_ENTRY_TERM,
	FETCH_INDEX,
	FETCH_REQUEST,
	FETCH_REQUEST_COLUMNS,
	FETCH_RESPONSE,
	KIND,
	type Message,
	TERM,
} from "../../raft/data/messages.ts";
import { CHUNK_BYTES_MIN, ENTRIES_BYTES_MAX } from "../../raft/data/paths.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { replayConfiguration, rewindConfiguration } from "../../raft/recovery.ts";
import { isReceivingSnapshot } from "../../raft/rules/snapshot.ts";
import { hearsLeader } from "../../raft/rules/timers.ts";
import type { Codec } from "../../wire/codec.ts";
import { ConfigurationCodec } from "../../wire/configuration.ts";
import type { Outlet } from "../calls/responder.ts";
import { HEADER_BYTES_MAX, SnapshotHead } from "../snapshot/head.ts";
import type { Sender } from "./sender.ts";
import type { Snapshots } from "./snapshots.ts";

export class Repair {
	/** When `check` is due, in milliseconds since boot; Infinity while all entries are intact. */
	dueMs = Infinity;
	/** Entries that were repaired since boot. */
	repaired = 0;
	private readonly raft: Raft;
	private readonly journal: Journal;
	private readonly sender: Sender;
	private readonly snapshots: Snapshots;
	private readonly codec: Codec;
	private readonly limits: Limits;
	private readonly buffer: Uint8Array;
	private readonly fields = new Float64Array(FETCH_REQUEST_COLUMNS);
	private readonly row = new DataView(this.fields.buffer);
	/** Slot of the member that was asked last. */
	private asked = NOBODY;
	/**
	 * The most bytes of entries to ask for, because a long datagram may not get through. 0 asks for a snapshot instead.
	 */
	private bytes = ENTRIES_BYTES_MAX;
	/** True if this boot could not read all entries, so that it may have missed a configuration. */
	private missesConfigurations = false;

	constructor(raft: Raft, journal: Journal, sender: Sender, snapshots: Snapshots, { buffer, codec }: Outlet) {
		this.raft = raft;
		this.journal = journal;
		this.sender = sender;
		this.snapshots = snapshots;
		this.codec = codec;
		this.limits = raft.limits;
		this.buffer = buffer;
	}

	/** Starts the repair of the corrupt entries that the boot has found, if any. */
	start(): void {
		this.refresh();
		this.missesConfigurations = this.raft.faultyIndex !== Infinity;
	}

	/** Notes an entry that could not be read when it was to be sent or applied. */
	lost(index: number): void {
		const { raft } = this;
		// The snapshot covers it, so a peer that needs it gets the snapshot.
		if (index <= raft.snapshot.index) raft.compacted(index);
		else this.refresh();
	}

	/** Looks again for the first entry that has rotted: some may have been repaired, replaced or covered by a snapshot. */
	refresh(): void {
		const { journal, raft } = this;
		const index = journal.firstFaulty();
		// The journal may still hold entries that the log has replaced by a leader's, until those are written. Ignore them.
		if (index <= raft.persistence.durableIndex) {
			raft.setFaulty(index);
			if (this.dueMs === Infinity) this.dueMs = raft.nowMs;
		} else if (!this.missesConfigurations || this.readConfigurations()) {
			raft.setFaulty(Infinity);
			this.dueMs = Infinity;
		}
	}

	/** Asks the next member. Call it when `dueMs` has come. */
	check(): void {
		this.refresh();
		const { raft } = this;
		if (this.dueMs === Infinity) return;
		this.dueMs = raft.nowMs + raft.configuration.heartbeatMs;
		if (raft.faultyIndex === Infinity || raft.faultyIndex > raft.persistence.durableIndex) return;
		if (raft.pursueOffer()) return;
		const slot = this.nextMember();
		if (slot === NOBODY) {
			this.askForSnapshot();
			return;
		}
		this.asked = slot;
		this.ask(slot);
	}

	/** @returns the slot of the next member to ask; NOBODY after the last member, and then the next round begins */
	private nextMember(): number {
		const { configuration, self } = this.raft;
		for (let slot = this.asked + 1; slot < configuration.count; slot++) {
			// A witness has no commands.
			if (slot !== self && configuration.ids[slot] !== 0 && !configuration.isWitnessAt(slot)) return slot;
		}
		this.asked = NOBODY;
		return NOBODY;
	}

	private ask(slot: number): void {
		const { fields, raft } = this;
		fields[KIND] = FETCH_REQUEST;
		fields[TERM] = this.journal.term;
		fields[FETCH_INDEX] = raft.faultyIndex;
		fields[FETCH_ENTRY_TERM] = raft.log.termAt(raft.faultyIndex);
		fields[FETCH_BYTES] = this.bytes;
		const end = this.codec.encode(this.buffer, FETCH_REQUEST, this.row, 0, 0);
		if (end !== NO_ROOM) this.sender.sendTo(slot, end);
	}

	/** All members were asked in vain: a snapshot may cover the entry, or shorter answers may get through. */
	private askForSnapshot(): void {
		const { raft } = this;
		if (this.bytes > CHUNK_BYTES_MIN) this.bytes = Math.floor(this.bytes / 2);
		else this.bytes = this.bytes > 0 && !hearsLeader(raft) ? 0 : ENTRIES_BYTES_MAX;
		if (raft.faultyIndex <= raft.appliedIndex) this.snapshots.take();
		else if (raft.role !== LEADER && raft.leader !== NOBODY && !isReceivingSnapshot(raft)) raft.askForSnapshot();
	}

	/** Handles a FETCH_REQUEST or FETCH_RESPONSE of the member in `slot`. */
	receive(message: Message, slot: number): void {
		if (message.kind === FETCH_REQUEST) this.answer(message, slot);
		else this.take(message);
	}

	/** Sends the entries that a member has lost, if this node has them, or a snapshot if the member asks for that. */
	private answer(message: Message, slot: number): void {
		const { buffer, fields, journal, raft } = this;
		const index = message.fields[FETCH_INDEX];
		if (message.fields[FETCH_BYTES] === 0) {
			raft.offerSnapshot(slot, index);
			return;
		}
		const term = message.fields[FETCH_ENTRY_TERM];
		if (raft.isWitness || index < journal.firstIndex || index > raft.persistence.durableIndex) return;
		if (journal.termAt(index) !== term) return;
		const limit = APPEND_OVERHEAD_BYTES + Math.min(message.fields[FETCH_BYTES], ENTRIES_BYTES_MAX);
		let length = journal.read(index, buffer, APPEND_OVERHEAD_BYTES, limit);
		// If even the first entry exceeds the limit, send it alone, because the path may carry no more.
		if (length === 0 && journal.read(index, buffer, APPEND_OVERHEAD_BYTES, buffer.length) > 0)
			length = ENTRY_HEADER_BYTES + entryLength(buffer, APPEND_OVERHEAD_BYTES);
		if (length === 0) {
			this.lost(index);
			return;
		}
		fields[KIND] = FETCH_RESPONSE;
		fields[TERM] = journal.term;
		fields[FETCH_INDEX] = index;
		fields[FETCH_ENTRY_TERM] = term;
		const at = this.codec.encode(buffer, FETCH_RESPONSE, this.row, 0, length);
		if (at === NO_ROOM) return;
		copy(buffer, at, buffer, APPEND_OVERHEAD_BYTES, length);
		this.sender.sendTo(slot, at + length);
	}

	/** Writes copies of entries that this node has lost. */
	private take(message: Message): void {
		const { journal, raft } = this;
		const { bytes, fields, offset } = message;
		const index = fields[FETCH_INDEX];
		// A late answer, or one that nobody asked for.
		if (index !== raft.faultyIndex || index > raft.persistence.durableIndex) return;
		let end = this.endOfSame(message, index);
		if (raft.isWitness) end = this.sender.withheld.withholdEntries(bytes, offset, end, end) + offset;
		let at = offset;
		while (at < end) {
			const written = journal.repair(index + this.countIn(bytes, offset, at), bytes, at, end);
			if (written === 0) break;
			at += written;
		}
		if (at === offset) return;
		this.repaired += this.countIn(bytes, offset, at);
		raft.setStorageBytes(journal.roomBytes);
		this.refresh();
		// Ask the same member for the next ones.
		if (this.dueMs === Infinity) return;
		this.dueMs = raft.nowMs + raft.configuration.heartbeatMs;
		if (this.asked !== NOBODY && raft.faultyIndex !== Infinity) this.ask(this.asked);
	}

	/**
	 * Finds how many entries of the message can replace lost ones: they must have the same index and term, and lie within
	 * the range that is missing.
	 * @returns the offset after the last such entry
	 */
	private endOfSame(message: Message, first: number): number {
		const { journal, raft } = this;
		const { bytes, offset } = message;
		const end = offset + message.length;
		const last = Math.min(journal.log.faulty.lastFrom(first), raft.persistence.durableIndex);
		let at = offset;
		for (let index = first; index <= last && at + ENTRY_HEADER_BYTES <= end; index++) {
			const next = at + ENTRY_HEADER_BYTES + entryLength(bytes, at);
			if (next > end || entryTerm(bytes, at) !== raft.log.termAt(index)) break;
			if (bytes[at] === ENTRY_WITHHELD || next - at > ENTRY_HEADER_BYTES + this.limits.commandBytes) break;
			at = next;
		}
		return at;
	}

	private countIn(bytes: Uint8Array, offset: number, end: number): number {
		let count = 0;
		for (let at = offset; at < end; at += ENTRY_HEADER_BYTES + entryLength(bytes, at)) count++;
		return count;
	}

	/**
	 * Puts the log's latest configuration into force, as a boot does, because the entries that this boot could not read
	 * may have included a configuration.
	 * @returns false if that must be tried again later, for example because the log has unwritten entries
	 */
	private readConfigurations(): boolean {
		const { journal, limits, raft } = this;
		if (!raft.persistence.isWritten(raft.log) || raft.persistence.durableIndex < raft.log.lastIndex) return false;
		const window = new Uint8Array(HEADER_BYTES_MAX);
		const length = journal.readSnapshot(0, window, 0, Math.min(window.length, journal.snapshotSize));
		const head = new SnapshotHead();
		const configuration = new Configuration(limits.members);
		const codec = new ConfigurationCodec();
		if (!head.read(window, 0, length)) return false;
		if (!codec.read(window, head.configurationOffset, head.configurationLength, configuration)) return false;
		// Reading the whole log would take seconds. The Raft core knows the latest two configurations since the boot.
		const known = [raft.previous.index, raft.configuration.index];
		// A configuration may have rotted unnoticed since the boot. It stays in force until it is repaired too.
		if (!this.visitConfigurations(known, () => {})) return false;
		rewindConfiguration(raft, configuration);
		this.missesConfigurations = !this.visitConfigurations(known, (index, bytes, at) => {
			if (at === ROTTEN || bytes[at] !== ENTRY_CONFIGURATION) return;
			replayConfiguration(raft, index, bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at));
		});
		return !this.missesConfigurations;
	}

	/**
	 * Visits the entries after the snapshot that may be configurations, in order.
	 * @param known the indexes of configurations that the outline of the boot may lack
	 * @returns false if an entry has rotted
	 */
	private visitConfigurations(known: readonly number[], take: EntryVisitor): boolean {
		const { journal } = this;
		const last = Math.min(this.raft.log.lastIndex, journal.lastIndex);
		let from = journal.snapshotIndex + 1;
		for (const index of known) {
			if (index < from || index > last) continue;
			journal.visitConfigurations(from, index - 1, take);
			journal.reader.visitEntries(index, index, take);
			from = index + 1;
		}
		journal.visitConfigurations(from, last, take);
		return journal.log.faulty.next > last;
	}
}
