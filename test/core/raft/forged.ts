/** A node without a cluster, and the entries and messages that a test makes up. */
import type { Configuration } from "../../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, writeEntryHeader } from "../../../core/entry.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { Message } from "../../../core/raft/data/messages.ts";
import { Raft } from "../../../core/raft/raft.ts";
import { ENCODING } from "./encoding.ts";

/** @returns a node that has not started */
export function loneRaft(id: number, configuration: Configuration, seed = 1): Raft {
	const trace = { event: () => {} };
	return new Raft({ limits: PROFILE_S, configuration, id, incarnation: 1, seed, encoding: ENCODING, trace });
}

/** @returns an entry as a datagram holds it */
export function entryOf(term: number, payload: readonly number[] | Uint8Array, type = ENTRY_COMMAND): number[] {
	const header = new Uint8Array(ENTRY_HEADER_BYTES);
	writeEntryHeader(header, 0, type, payload.length, term);
	return [...header, ...payload];
}

/** @returns a message whose bytes lie behind others, as in a datagram */
export function messageOf(entries: readonly (readonly number[])[]): Message {
	const bytes = entries.flat();
	const message = new Message(new Uint8Array(3000));
	message.offset = 11;
	message.length = bytes.length;
	message.bytes.set(bytes, message.offset);
	return message;
}

/** @param fields the columns after the kind */
export function messageFrom(slot: number, kind: number, fields: readonly number[], bytes: readonly number[]): Message {
	const message = messageOf([bytes]);
	message.kind = kind;
	message.sender = slot;
	message.fields.set([kind, ...fields]);
	return message;
}
