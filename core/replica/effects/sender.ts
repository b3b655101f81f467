/**
 * Encodes the Raft core's messages as datagrams and sends them. Each is a frame around a row of integers and a range of
 * bytes. Recent entries come from the log in RAM, and older ones from flash.
 */
import { copy, NO_ROOM } from "../../bytes.ts";
import { ENTRY_HEADER_BYTES, entryLength } from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES } from "../../limits.ts";
import type { Network } from "../../ports.ts";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	COLUMNS_MAX,
	SNAPSHOT_HASH,
	SNAPSHOT_OFFSET,
	SNAPSHOT_REQUEST,
} from "../../raft/data/messages.ts";
import { NO_SEND } from "../../raft/data/outbox.ts";
import { WITNESS_PEER } from "../../raft/data/peer-slots.ts";
import type { Raft } from "../../raft/raft.ts";
import type { Codec } from "../../wire/codec.ts";
import type { Frame } from "../../wire/frame.ts";
import { WORK_STORED_ENTRY, WORK_STORED_SEARCH, type Work } from "../../work.ts";
import type { Outlet } from "../calls/responder.ts";
import { HEADER_BYTES_MAX } from "../snapshot/head.ts";
import type { Addresses } from "./addresses.ts";
import type { Storage } from "./storage.ts";
import { Withheld } from "./withheld.ts";

/** Offset in the buffer at which entries from flash are staged, until the length of the message's head is known. */
const STAGING_OFFSET = APPEND_OVERHEAD_BYTES - 16;
/** End of the room for staged entries. */
const STAGING_LIMIT = DATAGRAM_BYTES - (APPEND_OVERHEAD_BYTES - STAGING_OFFSET);
/** Offset in the buffer at which the snapshot for a witness is staged. Every chunk of it ends before that. */
const WITHHELD_OFFSET = DATAGRAM_BYTES - HEADER_BYTES_MAX;

/** Is notified when an entry that is needed turns out to be corrupt on flash. */
export interface Repairer {
	lost(index: number): void;
}

/** The parts of a member that a sender uses. */
interface SenderParts {
	readonly raft: Raft;
	readonly journal: Journal;
	readonly addresses: Addresses;
	readonly storage: Storage;
	readonly work: Work;
}

/** In this class, `message` is an index into the outbox's ring, and `slot` is a peer's slot. */
export class Sender {
	/** Set before the node starts. */
	repair!: Repairer;
	/** Messages sent to members since boot. */
	messages = 0;
	readonly withheld: Withheld;
	private readonly addresses: Addresses;
	private readonly work: Work;
	private readonly storage: Storage;
	private readonly raft: Raft;
	private readonly journal: Journal;
	private readonly network: Network;
	private readonly frame: Frame;
	private readonly codec: Codec;
	private readonly buffer: Uint8Array;

	constructor({ addresses, journal, raft, storage, work }: SenderParts, { buffer, codec, frame, network }: Outlet) {
		this.raft = raft;
		this.journal = journal;
		this.storage = storage;
		this.work = work;
		this.network = network;
		this.frame = frame;
		this.codec = codec;
		this.buffer = buffer;
		this.withheld = new Withheld(journal);
		this.addresses = addresses;
	}

	/**
	 * Sends the messages that need not wait for a write. Peers with equal progress get the same entries. Their body is
	 * encoded for the first of them, and reused from the buffer for the others.
	 */
	send(): void {
		const { addresses, buffer, network, raft } = this;
		const { hasWitnesses, outbox, progress } = raft;
		let append = NO_SEND;
		let end = 0;
		while (outbox.count > 0) {
			const message = raft.takeSend();
			if (message === NO_SEND) return;
			const kind = outbox.kind[message];
			if (kind === APPEND_REQUEST) {
				const isSame =
					append !== NO_SEND &&
					(!hasWitnesses || this.areOfOneKind(append, message)) &&
					outbox.isSameAppend(append, message) &&
					(!progress.hasPaths || this.areOfOneSize(append, message));
				if (!isSame) end = this.writeAppend(message);
				append = message;
			} else {
				append = NO_SEND;
				if (kind === SNAPSHOT_REQUEST) end = this.writeChunk(message);
				else end = this.codec.encode(buffer, kind, outbox.row, message * COLUMNS_MAX, 0);
			}
			if (end === NO_ROOM) continue;
			const slot = outbox.receiver[message];
			const length = this.frame.wrap(buffer, slot, end);
			this.messages++;
			network.send(addresses.addresses[slot], addresses.ports[slot], buffer, length);
		}
	}

	/**
	 * Sends a member the message that another part of the node has encoded in the buffer.
	 * @param end offset after its body
	 */
	sendTo(slot: number, end: number): void {
		const { addresses, buffer, frame, network } = this;
		const length = frame.wrap(buffer, slot, end);
		this.messages++;
		network.send(addresses.addresses[slot], addresses.ports[slot], buffer, length);
	}

	/**
	 * Checks that both receivers are witnesses or both are not, because a witness gets entries without their commands.
	 */
	private areOfOneKind(one: number, other: number): boolean {
		const { outbox, peerKind } = this.raft;
		return peerKind[outbox.receiver[one]] === peerKind[outbox.receiver[other]];
	}

	/** Checks that the paths to both receivers have the same size limit, which applies to entries read from flash. */
	private areOfOneSize(one: number, other: number): boolean {
		const { outbox, progress } = this.raft;
		return progress.paths.bytes[outbox.receiver[one]] === progress.paths.bytes[outbox.receiver[other]];
	}

	private writeAppend(message: number): number {
		const { raft } = this;
		const outbox = raft.outbox;
		const row = message * COLUMNS_MAX;
		const first = outbox.fields[row + APPEND_PREVIOUS_INDEX] + 1;
		const last = outbox.fields[row + APPEND_LAST_INDEX];
		const log = raft.log;
		if (raft.hasWitnesses && first <= last && raft.peerKind[outbox.receiver[message]] === WITNESS_PEER)
			return this.writeWithheld(message, first, last);
		if (first <= last && first < log.firstCached) return this.writeStored(message, first, last);
		const length = first > last ? 0 : log.rangeBytes(first, last);
		const at = this.codec.encode(this.buffer, APPEND_REQUEST, outbox.row, row, length);
		if (at === NO_ROOM || length === 0) return at;
		return at + log.copyRange(first, last, this.buffer, at);
	}

	/** Writes an append for a witness: entries from RAM or flash, without the commands. */
	private writeWithheld(message: number, first: number, last: number): number {
		const { buffer } = this;
		const { log, outbox } = this.raft;
		let read = 0;
		if (first < log.firstCached) read = this.readStored(message, first, last);
		else read = log.copyRange(first, last, buffer, STAGING_OFFSET);
		if (read === 0) return NO_ROOM;
		const length = this.withheld.withholdEntries(buffer, STAGING_OFFSET, STAGING_OFFSET + read, last - first + 1);
		const at = this.codec.encode(buffer, APPEND_REQUEST, outbox.row, message * COLUMNS_MAX, length);
		copy(buffer, at, buffer, STAGING_OFFSET, length);
		return at + length;
	}

	/**
	 * Reads entries that are no longer in RAM to the staging area.
	 * @returns bytes of the whole entries that fit a datagram to the receiver, or of the first entry if none does; 0 if the
	 * first has rotted
	 */
	private readStored(message: number, first: number, last: number): number {
		const { buffer } = this;
		const { outbox, progress } = this.raft;
		const read = this.journal.read(first, buffer, STAGING_OFFSET, STAGING_LIMIT);
		this.work.left -= WORK_STORED_SEARCH + this.journal.readCount * 2 * WORK_STORED_ENTRY;
		if (read === 0) this.repair.lost(first);
		const limit = progress.paths.bytes[outbox.receiver[message]];
		let length = 0;
		for (let index = first; index <= last && length < read; index++) {
			const end = length + ENTRY_HEADER_BYTES + entryLength(buffer, STAGING_OFFSET + length);
			if (end > limit && length > 0) break;
			length = end;
		}
		return length;
	}

	private writeStored(message: number, first: number, last: number): number {
		const buffer = this.buffer;
		const length = this.readStored(message, first, last);
		if (length === 0) return NO_ROOM;
		const outbox = this.raft.outbox;
		const at = this.codec.encode(buffer, APPEND_REQUEST, outbox.row, message * COLUMNS_MAX, length);
		copy(buffer, at, buffer, STAGING_OFFSET, length);
		return at + length;
	}

	private writeChunk(message: number): number {
		// Send nothing of a corrupt snapshot. The next snapshot will replace it.
		if (!this.journal.snapshots.isWhole) return NO_ROOM;
		const outbox = this.raft.outbox;
		const length = outbox.chunkLength[message];
		const row = message * COLUMNS_MAX;
		const at = this.codec.encode(this.buffer, SNAPSHOT_REQUEST, outbox.row, row, length);
		if (at === NO_ROOM) return NO_ROOM;
		const slot = outbox.receiver[message];
		const offset = outbox.fields[row + SNAPSHOT_OFFSET];
		if (this.raft.peerKind[slot] === WITNESS_PEER) {
			this.withheld.readSnapshot(this.buffer, WITHHELD_OFFSET);
			copy(this.buffer, at, this.buffer, WITHHELD_OFFSET + offset, length);
			return at + length;
		}
		const read = this.storage.readChunk(offset, this.buffer, at, length, slot, outbox.fields[row + SNAPSHOT_HASH]);
		if (read === length || read < 0) return read < 0 ? NO_ROOM : at + length;
		// Mark: a chunk from the LSM tree is shorter than planned, because the turn's work is spent
		const start = this.codec.encode(this.buffer, SNAPSHOT_REQUEST, outbox.row, row, read);
		copy(this.buffer, start, this.buffer, at, read);
		return start + read;
	}
}
