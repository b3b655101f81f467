/**
 * Bodies of datagrams. Each message is one array in deterministic CBOR: a row of integers, then
 * its byte strings. The codec writes into and reads from the caller's buffer, and one native call
 * handles a whole row. It accepts exactly what it writes, so each message has one encoding.
 */
import { writeStringHeader } from "../byte-string.ts";
import { copy, NO_ROOM, OUT_OF_RANGE, readRecord, SHAPE_BYTES, UNKNOWN_KIND, writeArray } from "../bytes.ts";
import type { Message } from "../raft/data/messages.ts";
import {
	APPEND_REQUEST,
	FETCH_RESPONSE,
	HELLO,
	RECEIVED_COLUMNS_MAX as MEMBER_COLUMNS_MAX,
	PRE_VOTE_REQUEST,
	SNAPSHOT_REQUEST,
} from "../raft/data/messages.ts";
import type { ClientMessage } from "./client-messages.ts";
import { isPeerMessage, READ_REQUEST, READ_RESPONSE, REQUEST, RESPONSE, STATUS_RESPONSE } from "./client-messages.ts";
import { DROP_CBOR, DROP_KIND, DROP_RANGE } from "./drops.ts";
import { BODY_LIMIT, BODY_OFFSET } from "./frame.ts";
import { COLUMNS_MAX, KINDS, LAYOUTS, type Layouts } from "./schema.ts";

/**
 * `shapes` packs the counts of a kind into one number, columns + 16 × strings, because each read of a typed array costs
 * the interpreter about 400 instructions.
 */
const STRING = 16;

/**
 * Makes the table for `readRecord` that accepts only some kinds of messages.
 * @param kinds in ascending order
 */
function shapesOf(layouts: Layouts, kinds: readonly number[]): Uint8Array {
	const shapes = new Uint8Array((kinds[kinds.length - 1] + 1) * SHAPE_BYTES);
	for (const kind of kinds) {
		const layout = layouts[kind];
		shapes[kind * SHAPE_BYTES] = layout.bits.length;
		shapes[kind * SHAPE_BYTES + 1] = layout.strings;
		shapes.set(layout.bits, kind * SHAPE_BYTES + 2);
	}
	return shapes;
}

/** @param result of `readRecord`, negative */
function dropReason(result: number): number {
	return result === OUT_OF_RANGE ? DROP_RANGE : result === UNKNOWN_KIND ? DROP_KIND : DROP_CBOR;
}

/** @returns all kinds of messages between members; numbers without a layout are left out */
function memberKinds(layouts: Layouts): number[] {
	const kinds: number[] = [];
	for (let kind = PRE_VOTE_REQUEST; kind < KINDS; kind++) {
		if (layouts[kind] !== undefined && isPeerMessage(kind)) kinds.push(kind);
	}
	return kinds;
}

export class Codec {
	/** By kind, for writing. */
	private readonly shapes = new Uint8Array(KINDS);
	/** By kind, for reading: one table for each sort of sender, with the kinds that it may send. */
	private readonly fromMembers: Uint8Array;
	private readonly fromClients: Uint8Array;
	private readonly fromNodes: Uint8Array;

	/** @param layouts another set for tests of builds that speak another level */
	constructor(layouts: Layouts = LAYOUTS) {
		this.fromMembers = shapesOf(layouts, memberKinds(layouts));
		this.fromClients = shapesOf(layouts, [REQUEST, READ_REQUEST]);
		this.fromNodes = shapesOf(layouts, [RESPONSE, STATUS_RESPONSE, READ_RESPONSE]);
		for (let kind = 0; kind < KINDS; kind++) {
			const layout = layouts[kind];
			if (layout !== undefined) this.shapes[kind] = layout.bits.length + layout.strings * STRING;
		}
	}

	/**
	 * Writes a message at BODY_OFFSET up to its first byte string. The caller then writes the string's `length` bytes
	 * at the returned offset.
	 * @param row its integers in wire order from index `from`, kind first
	 * @param length of the first string; ignored if the message has none
	 * @returns the offset after the written bytes, or NO_ROOM if they and the string do not fit into a datagram
	 */
	encode(target: Uint8Array, kind: number, row: DataView, from: number, length: number): number {
		const shape = this.shapes[kind];
		return writeArray(target, BODY_OFFSET, BODY_LIMIT, row, from, shape & 15, shape >>> 4, length);
	}

	/**
	 * Writes a client's message at BODY_OFFSET: a REQUEST or READ_REQUEST with its two byte strings.
	 * @param message `fields` holds the columns, kind included
	 * @returns the offset after the body, for `Frame.seal`, or NO_ROOM
	 */
	encodeRequest(
		target: Uint8Array,
		message: ClientMessage,
		first: Uint8Array,
		firstOffset: number,
		firstLength: number,
		second: Uint8Array,
		secondOffset: number,
		secondLength: number,
	): number {
		let at = this.encode(target, message.fields[0], message.row, 0, firstLength);
		if (at === NO_ROOM) return NO_ROOM;
		copy(target, at, first, firstOffset, firstLength);
		at = writeStringHeader(target, at + firstLength, BODY_LIMIT, secondLength);
		if (at === NO_ROOM) return NO_ROOM;
		copy(target, at, second, secondOffset, secondLength);
		return at + secondLength;
	}

	/**
	 * Writes a node's answer to a client at BODY_OFFSET: a RESPONSE, READ_RESPONSE or STATUS_RESPONSE. Its byte string
	 * is a value, a page of a range (page.ts) or a status, which is a CBOR sequence of unsigned integers as
	 * `writeIntegers` writes it.
	 * @param message `fields` holds the columns, kind included
	 * @param bytes may be `target` itself if the string lies after the offset to which it is moved
	 * @returns the offset after the body, for `Frame.seal`, or NO_ROOM
	 */
	encodeResponse(
		target: Uint8Array,
		message: ClientMessage,
		bytes: Uint8Array,
		offset: number,
		length: number,
	): number {
		const at = this.encode(target, message.fields[0], message.row, 0, length);
		if (at === NO_ROOM) return NO_ROOM;
		copy(target, at, bytes, offset, length);
		return at + length;
	}

	/**
	 * Reads a member's message in `message.bytes[BODY_OFFSET, end)`.
	 * @returns its kind, or the reason to drop it; `message` is then undefined
	 */
	decodeMember(message: Message, end: number): number {
		const row = message.row;
		const kind = readRecord(message.bytes, BODY_OFFSET, end, row, MEMBER_COLUMNS_MAX, this.fromMembers);
		if (kind < 0) return dropReason(kind);
		message.kind = kind;
		if (kind === APPEND_REQUEST || kind === SNAPSHOT_REQUEST || kind === HELLO || kind === FETCH_RESPONSE) {
			message.offset = message.fields[MEMBER_COLUMNS_MAX];
			message.length = message.fields[MEMBER_COLUMNS_MAX + 1];
		} else message.length = 0;
		return kind;
	}

	/**
	 * Reads a client's message.
	 * @returns REQUEST, READ_REQUEST, or the reason to drop it
	 */
	decodeRequest(bytes: Uint8Array, end: number, message: ClientMessage): number {
		const kind = readRecord(bytes, BODY_OFFSET, end, message.row, COLUMNS_MAX, this.fromClients);
		if (kind < 0) return dropReason(kind);
		message.offset = message.fields[COLUMNS_MAX];
		message.length = message.fields[COLUMNS_MAX + 1];
		message.secondOffset = message.fields[COLUMNS_MAX + 2];
		message.secondLength = message.fields[COLUMNS_MAX + 3];
		return kind;
	}

	/**
	 * Reads a node's answer to a client.
	 * @returns RESPONSE, READ_RESPONSE, STATUS_RESPONSE, or the reason to drop it
	 */
	decodeResponse(bytes: Uint8Array, end: number, message: ClientMessage): number {
		const kind = readRecord(bytes, BODY_OFFSET, end, message.row, COLUMNS_MAX, this.fromNodes);
		if (kind < 0) return dropReason(kind);
		message.offset = message.fields[COLUMNS_MAX];
		message.length = message.fields[COLUMNS_MAX + 1];
		message.secondOffset = message.secondLength = 0;
		return kind;
	}
}
