/** One node of a test's cluster: its disk (a record in memory), its state machine, and its Raft instance. */
import assert from "node:assert/strict";
import { type Configuration, NOBODY } from "../../../core/configuration.ts";
import {
	ENTRY_CONFIGURATION,
	ENTRY_HEADER_BYTES,
	ENTRY_WITHHELD,
	entryLength,
	entryTerm,
	entryType,
} from "../../../core/entry.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES } from "../../../core/limits.ts";
import { BUILD, type Build } from "../../../core/raft/data/levels.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { configurationText, latin1 } from "./configurations.ts";
import { ENCODING } from "./encoding.ts";
import { WITHHELD, withheldState } from "./withheld.ts";

/** A type of entry that builds of level 1 do not know. */
export const NEW_ENTRY = 4;

export interface Entry {
	term: number;
	bytes: Uint8Array;
}

export interface Snapshot {
	index: number;
	term: number;
	hash: number;
	bytes: Uint8Array;
	/** The encoded configuration in force at the snapshot's index. */
	configuration: Uint8Array;
}

export interface StoredWrite {
	sequence: number;
	hardState: { term: number; votedFor: number; adoptedTerm: number } | undefined;
	firstIndex: number;
	entries: Entry[];
	lastIndex: number;
	lastTerm: number;
}

/**
 * Turns an entry's bytes into text: `3:x` is a command "x" of term 3, `3:x*700` one of 700 bytes, `3:?` a command that
 * was withheld.
 */
export function entryText(bytes: Uint8Array, offset: number): string {
	const length = entryLength(bytes, offset);
	if (entryType(bytes, offset) === ENTRY_CONFIGURATION)
		return `${entryTerm(bytes, offset)}:${configurationText(bytes, offset + ENTRY_HEADER_BYTES, length)}`;
	if (entryType(bytes, offset) === ENTRY_WITHHELD) return `${entryTerm(bytes, offset)}:${WITHHELD}`;
	const text = latin1(bytes, offset + ENTRY_HEADER_BYTES, length);
	const shown = length > 30 && text === text[0].repeat(length) ? `${text[0]}*${length}` : text;
	return `${entryTerm(bytes, offset)}:${length > 0 ? shown : "noop"}`;
}

export function hashOf(bytes: Uint8Array): number {
	let hash = 7;
	for (const byte of bytes) hash = (Math.imul(hash, 31) + byte) >>> 0;
	return hash;
}

/** One node: its disk survives a crash, its Raft instance does not. */
export class Member {
	raft!: Raft;
	running = false;
	/** The first level alone, so that no node reports its levels unless a test asks for that. */
	build: Build = { lowest: 1, highest: 1, entryLevels: BUILD.entryLevels };
	/** The disk. */
	term = 0;
	votedFor = -1;
	adoptedTerm = 0;
	baseIndex = 0;
	baseTerm = 0;
	entries: Entry[] = [];
	snapshot: Snapshot;
	/** The encoded configuration in force at the last applied index. */
	applied: Uint8Array;
	/** The state machine: everything that was applied, as text, by index - 1. */
	state: string[] = [];
	/** While true, the disk starts no write. While `holdCompletion` is true, it completes none. */
	holdWrites = false;
	holdCompletion = false;
	/** While true, the node applies nothing. */
	holdApplying = false;
	underWay: StoredWrite | undefined;
	/** The incoming snapshot. */
	incomingSnapshot: number[] = [];
	readonly buffer = new Uint8Array(DATAGRAM_BYTES);
	/** The node's number among all nodes of the test. */
	readonly slot: number;
	readonly id: number;
	readonly incarnation: number;
	/** True if the node was formatted as a witness. */
	readonly isWitness: boolean;

	/** @param configuration that the node was formatted with */
	constructor(slot: number, id: number, incarnation: number, configuration: Configuration) {
		this.slot = slot;
		this.id = id;
		this.incarnation = incarnation;
		const bytes = new Uint8Array(1000);
		this.applied = bytes.slice(0, ENCODING.write(bytes, 0, bytes.length, configuration));
		this.isWitness = configuration.isWitnessAt(configuration.slotOfIncarnation(id, incarnation));
		const state = this.isWitness ? withheldState(0, this.applied) : new Uint8Array(Buffer.from("[]"));
		this.snapshot = { index: 0, term: 0, hash: hashOf(state), bytes: state, configuration: this.applied };
	}

	/** Gives the node another build; the next level has one more type of entry. */
	speak(lowest: number, highest: number, base?: number): void {
		const entryLevels = highest > 1 ? [...BUILD.entryLevels, 2] : BUILD.entryLevels;
		this.build = { lowest, highest, entryLevels, ...(base && { base }) };
		Object.assign(this.raft, { build: this.build });
	}

	/** A write reaches the disk. */
	store(write: StoredWrite): void {
		if (write.hardState !== undefined) {
			this.term = write.hardState.term;
			this.votedFor = write.hardState.votedFor;
			this.adoptedTerm = write.hardState.adoptedTerm;
		}
		// New entries replace old ones. Old entries that were truncated but not replaced stay, and a restart finds
		// them.
		if (write.firstIndex <= write.lastIndex) {
			assert.ok(write.firstIndex <= this.baseIndex + this.entries.length + 1, "a gap in the journal");
			this.entries.splice(write.firstIndex - this.baseIndex - 1);
			this.entries.push(...write.entries);
			assert.equal(write.lastIndex, this.baseIndex + this.entries.length);
		}
		assert.ok(this.entries.length === 0 || this.entries[this.entries.length - 1].term <= this.term);
	}

	/**
	 * @param limit bytes of entries to read from the disk; at least one entry is read
	 * @returns the entries from `first` on as they stand in a datagram
	 */
	entriesOf(first: number, last: number, limit: number): Uint8Array<ArrayBuffer> {
		const { log } = this.raft;
		const room = DATAGRAM_BYTES - APPEND_OVERHEAD_BYTES;
		const target = new Uint8Array(room);
		if (first > last) return target.slice(0, 0);
		if (first >= log.firstCached) return target.slice(0, log.copyRange(first, last, target, 0));
		let length = 0;
		for (let index = first; index <= last; index++) {
			const entry = this.entries[index - this.baseIndex - 1];
			if (length > 0 && length + entry.bytes.length > limit) break;
			target.set(entry.bytes, length);
			length += entry.bytes.length;
		}
		return target.slice(0, length);
	}

	/** @returns the id of the node in a slot, as text, with its incarnation if that is not 1 */
	nameAt(slot: number): string {
		if (slot === NOBODY) return "0";
		const { ids, incarnations } = this.raft.slots;
		return incarnations[slot] === 1 ? String(ids[slot]) : `${ids[slot]}.${incarnations[slot]}`;
	}

	/** The entry at an index as text, from RAM or disk. */
	entryAt(index: number): string {
		const log = this.raft.log;
		if (index >= log.firstCached) return entryText(log.bytes, log.startOf(index));
		return entryText(this.entries[index - this.baseIndex - 1].bytes, 0);
	}

	logText(): string {
		const texts: string[] = [];
		for (let index = this.raft.log.baseIndex + 1; index <= this.raft.log.lastIndex; index++) {
			texts.push(this.entryAt(index));
		}
		return texts.join(" ");
	}
}

/** Everything that was applied up to a member's snapshot: a witness does not know the commands. */
export function stateOf({ isWitness, snapshot }: Member): string[] {
	if (isWitness) return new Array<string>(snapshot.index).fill(WITHHELD);
	return JSON.parse(Buffer.from(snapshot.bytes).toString());
}

/** The member has another snapshot: computes what a witness is sent of it. */
export function nameWithheld({ raft, snapshot }: Member): void {
	const bytes = withheldState(snapshot.index, snapshot.configuration);
	raft.snapshot.withheldSize = bytes.length;
	raft.snapshot.withheldHash = hashOf(bytes);
}
