/**
 * Messages in flight: the row of integers and the entries that the core sent, as plain numbers. Equal messages
 * share one number.
 */
import { assert } from "../../core/assert.ts";
import {
	ENTRY_COMMAND,
	ENTRY_CONFIGURATION,
	ENTRY_HEADER_BYTES,
	ENTRY_NO_OP,
	entryLength,
	entryTerm,
	entryType,
	writeEntryHeader,
} from "../../core/entry.ts";
import {
	APPEND_COMMIT_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_PREVIOUS_TERM,
	APPEND_REQUEST,
	APPEND_RESPONSE,
	APPEND_RESPONSE_HINT_TERM,
	APPEND_RESPONSE_INDEX,
	APPEND_RESPONSE_ROUND,
	APPEND_RESPONSE_STATUS,
	APPEND_ROUND,
	type Message,
	PRE_VOTE_LAST_INDEX,
	PRE_VOTE_LAST_TERM,
	PRE_VOTE_REQUEST,
	PRE_VOTE_RESPONSE,
	PRE_VOTE_RESPONSE_GRANTED,
	PRE_VOTE_ROUND,
	TERM,
	TIMEOUT_NOW,
	TIMEOUT_NOW_SEQUENCE,
	TRANSFER_VOTE_REQUEST,
	TRANSFER_VOTE_SEQUENCE,
	VOTE_LAST_INDEX,
	VOTE_LAST_TERM,
	VOTE_REQUEST,
	VOTE_RESPONSE_GRANTED,
} from "../../core/raft/data/messages.ts";
import { type MembersCodec, textOfMembers } from "./members.ts";
import { Table } from "./table.ts";

/** A command is identified by its one byte, 1 to 15; 0 is a no-op or a configuration. */
const COMMANDS = 16;
/** Terms are also below this limit. */
const TERMS = 16;

/** An entry as one number: its term, the command's byte, and the members if it is a configuration. */
function entryNumber(term: number, command: number, members: number): number {
	return (members * TERMS + term) * COMMANDS + command;
}

export function termOf(entry: number): number {
	return Math.floor(entry / COMMANDS) % TERMS;
}

export function commandOf(entry: number): number {
	return entry % COMMANDS;
}

/** @returns the members of a configuration entry, 0 for any other entry */
export function membersIn(entry: number): number {
	return Math.floor(entry / (COMMANDS * TERMS));
}

/** @returns the entry in `bytes`, which has this `index` in the log */
export function readEntry(bytes: Uint8Array, offset: number, index: number, codec: MembersCodec): number {
	const length = entryLength(bytes, offset);
	const term = entryTerm(bytes, offset);
	const at = offset + ENTRY_HEADER_BYTES;
	if (entryType(bytes, offset) === ENTRY_CONFIGURATION)
		return entryNumber(term, 0, codec.read(index, bytes, at, length));
	assert(length === (entryType(bytes, offset) === ENTRY_NO_OP ? 0 : 1), "an entry that no client proposed");
	return entryNumber(term, length === 0 ? 0 : bytes[at], 0);
}

/** @returns the offset after the entry, which has this `index` in the log */
export function writeEntry(
	bytes: Uint8Array,
	offset: number,
	entry: number,
	index: number,
	codec: MembersCodec,
): number {
	const members = membersIn(entry);
	if (members > 0) {
		const size = codec.write(members, index, bytes, offset + ENTRY_HEADER_BYTES);
		writeEntryHeader(bytes, offset, ENTRY_CONFIGURATION, size, termOf(entry));
		return offset + ENTRY_HEADER_BYTES + size;
	}
	const command = commandOf(entry);
	const length = command === 0 ? 0 : 1;
	writeEntryHeader(bytes, offset, length === 0 ? ENTRY_NO_OP : ENTRY_COMMAND, length, termOf(entry));
	if (length > 0) bytes[offset + ENTRY_HEADER_BYTES] = command;
	return offset + ENTRY_HEADER_BYTES + length;
}

/** `1:a 2:noop 2:members vvl`: the term, and the command as a letter. */
export function entriesText(entries: readonly number[]): string {
	if (entries.length === 0) return "nothing";
	return entries.map((entry) => `${termOf(entry)}:${contentOf(entry)}`).join(" ");
}

function contentOf(entry: number): string {
	const members = membersIn(entry);
	if (members > 0) return `members ${textOfMembers(members)}`;
	return commandOf(entry) === 0 ? "noop" : String.fromCharCode(96 + commandOf(entry));
}

export interface Datagram {
	readonly kind: number;
	readonly from: number;
	readonly to: number;
	/** The integers of the message, by column of its kind. */
	readonly fields: readonly number[];
	readonly entries: readonly number[];
	/** The message's number after an exchange of slots, by number of the permutation; 0 until it is computed. */
	readonly renamed: Uint32Array;
}

export class Datagrams {
	readonly table = new Table<Datagram>();
	private readonly renamings: number;

	/** @param renamings number of possible orders of the slots */
	constructor(renamings: number) {
		this.renamings = renamings;
	}

	/** @returns the number of the message with the slots exchanged */
	rename(number: number, order: readonly number[]): number {
		const { kind, from, to, fields, entries } = this.table.at(number);
		return this.number(kind, order[from], order[to], fields, entries);
	}

	/** @returns the number of the message */
	number(kind: number, from: number, to: number, fields: readonly number[], entries: readonly number[]): number {
		const key = `${from},${to}|${fields.join()}|${entries.join()}`;
		return (
			this.table.find(key) ??
			this.table.add(key, { kind, from, to, fields, entries, renamed: new Uint32Array(this.renamings) })
		);
	}
}

/** Fills in a message as the decoder would. */
export function fill(message: Message, datagram: Datagram, codec: MembersCodec): void {
	message.kind = datagram.kind;
	message.sender = datagram.from;
	message.fields.fill(0);
	message.fields.set(datagram.fields);
	// In a datagram, entries do not begin at offset 0.
	message.offset = 37;
	let end = message.offset;
	let index = datagram.fields[APPEND_PREVIOUS_INDEX];
	for (const entry of datagram.entries) end = writeEntry(message.bytes, end, entry, ++index, codec);
	message.length = end - message.offset;
}

const STATUS_WORDS: readonly string[] = Object.freeze(["accepted up to", "conflict, try after", "no room,", "stale,"]);

/** @returns a message's content in words */
export function contentText({ kind, fields, entries }: Datagram): string {
	const term = fields[TERM];
	switch (kind) {
		case PRE_VOTE_REQUEST:
			return `pre-vote request for term ${term}, probe ${fields[PRE_VOTE_ROUND]}, log ends at ${fields[PRE_VOTE_LAST_INDEX]} of term ${fields[PRE_VOTE_LAST_TERM]}`;
		case PRE_VOTE_RESPONSE:
			return `pre-vote ${fields[PRE_VOTE_RESPONSE_GRANTED] === 1 ? "granted" : "refused"} in term ${term}`;
		case VOTE_REQUEST:
			return `vote request of term ${term}, log ends at ${fields[VOTE_LAST_INDEX]} of term ${fields[VOTE_LAST_TERM]}`;
		case TIMEOUT_NOW:
			return `order ${fields[TIMEOUT_NOW_SEQUENCE]} of term ${term}, to stand for election`;
		case TRANSFER_VOTE_REQUEST:
			return `vote request of term ${term} by order ${fields[TRANSFER_VOTE_SEQUENCE]}, log ends at ${fields[VOTE_LAST_INDEX]} of term ${fields[VOTE_LAST_TERM]}`;
		case APPEND_REQUEST:
			return `append of term ${term}, round ${fields[APPEND_ROUND]}: after ${fields[APPEND_PREVIOUS_INDEX]} of term ${fields[APPEND_PREVIOUS_TERM]} ${entriesText(entries)}, commit ${fields[APPEND_COMMIT_INDEX]}`;
		case APPEND_RESPONSE:
			return `answer of term ${term} to round ${fields[APPEND_RESPONSE_ROUND]}: ${STATUS_WORDS[fields[APPEND_RESPONSE_STATUS]]} ${fields[APPEND_RESPONSE_INDEX]}${fields[APPEND_RESPONSE_HINT_TERM] > 0 ? ` of term ${fields[APPEND_RESPONSE_HINT_TERM]}` : ""}`;
		default:
			return `vote ${fields[VOTE_RESPONSE_GRANTED] === 1 ? "granted" : "refused"} in term ${term}`;
	}
}
