/** The results of the client for Node.js: plain values, copied from records and datagrams that are reused. */

import { readIntegers } from "../../../core/bytes.ts";
import { MembersPage } from "../../../core/client/administration.ts";
import type { Call } from "../../../core/client/call.ts";
import { isTooLong } from "../../../core/client/paths.ts";
import { BAD_REQUEST, DONE } from "../../../core/reasons.ts";
import { ADDRESS_COLUMNS, requestId } from "../../../core/wire/client-messages.ts";
import { PAGE_BROKEN, PAGE_PAIR, PageReader } from "../../../core/wire/page.ts";
import { PEER_NAMES } from "../../../core/wire/status.ts";
import { BadNumber } from "../arguments.ts";
import { MEMBERS_MAX, Membership } from "./membership.ts";
import { STATUS_NAMES } from "./status-columns.ts";

/** The result of a call. Numbers that do not apply to the call are 0. */
export interface Answer {
	/** A number of core/reasons.ts. */
	readonly reason: number;
	/** Id of the member that answered, 0 when none did. */
	readonly member: number;
	/** The Raft leader's term, as the answering member saw it. */
	readonly term: number;
	/** The store's revision, as the answering member saw it. */
	readonly revision: number;
	readonly session: number;
	/** For a read: the revision at which the key was created. */
	readonly createRevision: number;
	/** For a read: the revision of the key's last change. */
	readonly modRevision: number;
	/** For a read: how many times the key has been set since it was created. */
	readonly version: number;
	/** Id of the key's lease, or of the new one; 0 for none. */
	readonly lease: number;
	/** The value of a get. */
	readonly value: Uint8Array;
	/** Id of the leader that the answering node knows, 0 for none. */
	readonly leader: number;
	/** For a read from one member: milliseconds since that member last heard from a leader. */
	readonly ageMs: number;
	/** For a read from one member: the index of the last log entry that the member has applied. */
	readonly index: number;
	/** True if the network seems to drop long datagrams: a member answers short ones, but not this request. */
	readonly isTooLong: boolean;
	/** If the time ran out: why the last attempt failed, a number of core/reasons.ts. */
	readonly lastRefusal: number;
	/** Id of the request, for `balsa trace --id`. */
	readonly requestId: number;
	/** If the client has refused the call as BAD_REQUEST: which argument is wrong, and what it must be. */
	readonly problem?: string;
}

/** A key with its value in a range. */
export interface Pair {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	readonly createRevision: number;
	readonly modRevision: number;
	readonly version: number;
	/** Id of the key's lease, 0 for none. */
	readonly lease: number;
}

export interface CountAnswer extends Answer {
	/** Keys that were counted or deleted. */
	readonly count: number;
}

export interface RangeAnswer extends Answer {
	/** With `keysOnly`, all values are empty. */
	readonly pairs: readonly Pair[];
	/** False if others wrote so much meanwhile that the pairs are of different revisions. */
	readonly isOneState: boolean;
	/** True when there are more pairs than the limit allowed. */
	readonly more: boolean;
}

/** A member's status by the names of core/wire/status.ts. */
export type Status = { readonly [name: string]: number };

/** A leader's knowledge of one member, by the names of core/wire/status.ts. */
export type Peer = { readonly [name: string]: number };

export interface PeersAnswer extends Answer {
	readonly peers: readonly Peer[];
}

export interface StatusAnswer extends Answer {
	readonly status?: Status;
}

export interface MembersAnswer extends Answer {
	/** The members; undefined when the call failed. */
	readonly membership?: Membership;
}

/** The answer to a call that succeeds without asking any member. */
export const EMPTY_ANSWER: Answer = {
	reason: DONE,
	member: 0,
	term: 0,
	revision: 0,
	session: 0,
	createRevision: 0,
	modRevision: 0,
	version: 0,
	lease: 0,
	value: new Uint8Array(0),
	leader: 0,
	ageMs: 0,
	index: 0,
	isTooLong: false,
	lastRefusal: DONE,
	requestId: 0,
};

export function refusal(reason: number): Answer {
	return { ...EMPTY_ANSWER, reason };
}

/**
 * Turns a BadNumber into the answer BAD_REQUEST.
 * @throws any other error again
 */
export function badRequest(error: unknown): Answer {
	if (!(error instanceof BadNumber)) throw error;
	return { ...refusal(BAD_REQUEST), problem: error.message };
}

/**
 * Copies a call's answer, because its record and datagram are reused.
 * @param nonceLow of the client
 */
export function answerOf(call: Call, nonceLow: number): Answer {
	return {
		reason: call.reason,
		member: call.member,
		term: call.term,
		revision: call.revision,
		session: call.session,
		createRevision: call.createRevision,
		modRevision: call.modRevision,
		version: call.version,
		lease: call.lease,
		leader: call.leader,
		ageMs: call.ageMs,
		index: call.index,
		isTooLong: isTooLong(call),
		lastRefusal: call.lastRefusal,
		requestId: requestId(nonceLow, call.request),
		value: call.answer.slice(call.answerOffset, call.answerOffset + call.answerLength),
	};
}

/** @returns the number of keys in an answer. The wire carries it in the field `version`, which is therefore cleared */
export function countOf(call: Call | undefined): { count: number; version: number } {
	return { count: call?.reason === DONE ? call.count : 0, version: 0 };
}

export function pairsOf(call: Call): Pair[] {
	const reader = new PageReader();
	const bytes = call.answer;
	reader.begin(call.answerOffset, call.answerLength);
	const pairs: Pair[] = [];
	let found = reader.next(bytes);
	for (; found === PAGE_PAIR; found = reader.next(bytes))
		pairs.push({
			key: bytes.slice(reader.keyOffset, reader.keyOffset + reader.keyLength),
			value: bytes.slice(reader.valueOffset, reader.valueOffset + reader.valueLength),
			createRevision: reader.createRevision,
			modRevision: reader.modRevision,
			version: reader.version,
			lease: reader.lease,
		});
	if (found === PAGE_BROKEN) throw new Error("a node sent a page of a range that is not in its one encoding");
	return pairs;
}

/** Decodes an answer that is a sequence of integers. It stops at the first item that is not an integer. */
export function integersOf(call: Call): number[] {
	const integers: number[] = [];
	const number = new DataView(new ArrayBuffer(8));
	const end = call.answerOffset + call.answerLength;
	for (let at = call.answerOffset; at >= 0 && at < end;) {
		at = readIntegers(call.answer, at, end, number, 0, 1);
		if (at >= 0) integers.push(number.getFloat64(0, true));
	}
	return integers;
}

/** Divides integers into rows. It drops an incomplete row. */
export function rowsOf(integers: readonly number[], columns: number): number[][] {
	return Array.from({ length: Math.floor(integers.length / columns) }, (_, row) =>
		integers.slice(row * columns, (row + 1) * columns),
	);
}

/** Names the numbers of a row. It ignores those that this version does not know. A node of an older version sends fewer. */
export function named(names: readonly string[], row: readonly number[]): { [name: string]: number } {
	return Object.fromEntries(row.slice(0, names.length).map((number, column) => [names[column], number]));
}

export function statusOf(call: Call): Status {
	return named(STATUS_NAMES, integersOf(call));
}

export function peersOf(call: Call): Peer[] {
	return rowsOf(integersOf(call), PEER_NAMES.length).map((row) => named(PEER_NAMES, row));
}

/**
 * Reads the members in an answer.
 * @throws Error when they are not encoded as they should be
 */
export function membersOf(call: Call | undefined): { membership?: Membership } {
	if (call?.reason !== DONE) return {};
	const page = new MembersPage(MEMBERS_MAX);
	if (!page.read(call.answer, call.answerOffset, call.answerLength))
		throw new Error("a node sent a members page that is not in its one encoding");
	return { membership: new Membership(page, call.leader, call.term) };
}

/** Reads where a node reaches the other members now. A node with an older build sends other bytes, or none. */
export function addressesOf(call: Call | undefined): { addresses: { id: number; address: number; port: number }[] } {
	if (call?.reason !== DONE) return { addresses: [] };
	const fields = new Float64Array(ADDRESS_COLUMNS);
	const end = call.answerOffset + call.answerLength;
	const read = (at: number, count: number) => readIntegers(call.answer, at, end, new DataView(fields.buffer), 0, count);
	const addresses = [];
	let at = read(call.answerOffset, 2);
	if (fields[0] !== 0) return { addresses: [] };
	while (at >= 0 && at < end) {
		at = read(at, ADDRESS_COLUMNS);
		if (at >= 0) addresses.push({ id: fields[0], address: fields[1], port: fields[2] });
	}
	return { addresses };
}
