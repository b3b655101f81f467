/**
 * Members that speak the real wire protocol over one plain state: the cluster as clients see it. There is no consensus:
 * the member that a test makes leader applies a command at once. Sessions follow the thesis (§6.3).
 */

import { writeIntegers } from "../../../core/bytes.ts";
import {
	CLOSE,
	COMMANDS,
	COMPARE_AND_PUT,
	Command,
	CommandReader,
	DELETE,
	KEY_OFFSET,
	NONCE_HIGH,
	NONCE_LOW,
	NUMBER,
	PUT,
	PUT_LEASED,
	REGISTER,
	SEQUENCE,
	SESSION,
} from "../../../core/command.ts";
import { ROLE_VOTER } from "../../../core/configuration.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { DATAGRAM_BYTES, PROFILE_M } from "../../../core/limits.ts";
import {
	COMPACTED,
	DONE,
	KEY_NOT_FOUND,
	NO_LEADER,
	NOT_LEADER,
	reasonName,
	SEQUENCE_STALE,
	SESSION_EXPIRED,
} from "../../../core/reasons.ts";
import type { Reply as StoreReply } from "../../../core/reply.ts";
import { Range } from "../../../core/store/range.ts";
import { Store } from "../../../core/store/store.ts";
import * as wire from "../../../core/wire/client-messages.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { ACCEPTED } from "../../../core/wire/drops.ts";
import { BODY_OFFSET, Frame } from "../../../core/wire/frame.ts";
import {
	STATUS_COLUMNS,
	STATUS_ID,
	STATUS_LEADER,
	STATUS_MEMBER_ROLE,
	STATUS_ROLE,
	STATUS_TERM,
} from "../../../core/wire/status.ts";

export const CLUSTER_HIGH = 0x8f0c9a3b;
export const CLUSTER_LOW = 0x5d17e642;

/** Large enough that no test fills it by mistake. */
const LIMITS = Object.freeze({ ...PROFILE_M, keys: 1024, keyBytes: 255, liveBytes: 0x80000, valueBytes: 1024 });

interface Pair {
	createRevision: number;
	modRevision: number;
	version: number;
}

interface Session {
	sequence: number;
	reply: Reply;
	usedAt: number;
}

export interface Reply {
	reason: number;
	leader?: number;
	revision?: number;
	session?: number;
	pair?: Pair;
	/** A range has more pairs; or the lease of a key. */
	more?: number;
	bytes?: Uint8Array;
}

/** What a member does with a request: a reply, SILENT, or undefined to serve it. */
export const SILENT = "silent";
export type Override = (member: number, request: Request) => Reply | typeof SILENT | undefined;

export interface Request {
	operation: number;
	number: number;
	limit: number;
	revision: number;
	flags: number;
	first: Uint8Array;
	second: Uint8Array;
	command?: { operation: number; session: number; sequence: number; key: string; value: string };
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

export class FakeCluster {
	/** Id of the leader, or 0 for none. `hint` is the leader that the other members name. */
	leader = 1;
	hint: number | undefined;
	term = 1;
	/** Steps of the test's own clock, which measures the age of sessions. */
	now = 0;
	override: Override = () => undefined;
	readonly store = new Store(LIMITS);
	readonly sessions = new Map<number, Session>();
	readonly nonces = new Map<string, number>();
	/** Every command that changed the state, in order: the value that was put, or "delete KEY". */
	readonly applied: string[] = [];
	/** The same commands with their times: the key's value from then on, or undefined when it was deleted. */
	readonly changes: { at: number; key: string; value: string | undefined }[] = [];
	readonly requests: { member: number; request: Request }[] = [];
	#index = 0;
	/** The store's one session. The sessions of clients are in `sessions`, where tests can end them. */
	readonly #session: number;
	#sequence = 0;
	readonly #command = new Command();
	readonly #frames = new Map<number, Frame>();
	readonly #codec = new Codec();
	readonly #message = new wire.ClientMessage();

	constructor() {
		const entry = new Uint8Array(DATAGRAM_BYTES);
		this.#command.operation = REGISTER;
		this.#session = this.#apply(entry, this.#command.write(entry, 0, entry.length, entry, entry)).session;
	}

	/** @returns the member's answer to a datagram, or undefined when it does not answer */
	handle(member: number, datagram: Uint8Array): Uint8Array | undefined {
		let frame = this.#frames.get(member);
		if (frame === undefined) this.#frames.set(member, (frame = new Frame(CLUSTER_HIGH, CLUSTER_LOW, member, 1, 15)));
		if (frame.check(datagram, datagram.length) !== ACCEPTED) return undefined;
		const message = this.#message;
		if (this.#codec.decodeRequest(datagram, frame.bodyEnd, message) < 0) return undefined;
		const request = requestOf(datagram, message);
		this.requests.push({ member, request });
		const reply = this.override(member, request) ?? this.#serve(member, request);
		return reply === SILENT ? undefined : this.#answer(frame, member, message, request, reply);
	}

	expire(session: number): void {
		this.sessions.delete(session);
	}

	#serve(member: number, request: Request): Reply {
		if (wire.responseKind(request.operation) === wire.STATUS_RESPONSE) return { reason: DONE };
		if (this.leader === 0) return { reason: NO_LEADER };
		if (member !== this.leader) return { reason: NOT_LEADER, leader: this.hint ?? this.leader };
		if (wire.requestKind(request.operation) === wire.READ_REQUEST) return this.#read(request);
		return this.apply(request.first);
	}

	apply(bytes: Uint8Array): Reply {
		const command = commandOf(bytes);
		this.#index++;
		if (command.operation === REGISTER) return this.#register(command.nonce);
		const session = this.sessions.get(command.session);
		if (session === undefined) return { reason: command.operation === CLOSE ? DONE : SESSION_EXPIRED };
		session.usedAt = this.now;
		if (command.sequence === session.sequence) return session.reply;
		if (command.sequence < session.sequence) return { reason: SEQUENCE_STALE };
		session.sequence = command.sequence;
		if (command.operation === CLOSE) this.sessions.delete(command.session);
		session.reply = command.operation === CLOSE ? { reason: DONE } : this.#change(command);
		return session.reply;
	}

	#register(nonce: string): Reply {
		const known = this.nonces.get(nonce);
		if (known !== undefined && this.sessions.has(known)) return { reason: DONE, session: known };
		this.nonces.set(nonce, this.#index);
		this.sessions.set(this.#index, { sequence: 0, reply: { reason: DONE }, usedAt: this.now });
		return { reason: DONE, session: this.#index };
	}

	/** Gives the command to the store, in the one session that the store has. */
	#change(command: ParsedCommand): Reply {
		const { store } = this;
		const { key, number, operation, value } = command;
		Object.assign(this.#command, { operation, number, session: this.#session, sequence: ++this.#sequence });
		Object.assign(this.#command, { keyLength: key.length, valueLength: value.length });
		const entry = new Uint8Array(DATAGRAM_BYTES);
		const length = this.#command.write(entry, 0, entry.length, key, value);
		const refusal = store.check(entry, 0, length);
		if (refusal !== DONE) return { reason: refusal, revision: store.revision };
		const { reason, revision, createRevision, modRevision, version } = this.#apply(entry, length);
		if (reason === DONE && [PUT, PUT_LEASED, COMPARE_AND_PUT].includes(operation))
			this.#changed(text(key), text(value));
		if (reason === DONE && operation === DELETE) this.#changed(text(key), undefined);
		return { reason, revision, pair: { createRevision, modRevision, version } };
	}

	#apply(entry: Uint8Array, length: number): StoreReply {
		return this.store.apply(this.store.appliedIndex + 1, ENTRY_COMMAND, entry, 0, length);
	}

	/** Sets a key without a client. */
	put(key: string, value: Uint8Array): void {
		const bytes = Uint8Array.from(Buffer.from(key));
		const { reason } = this.#change({
			operation: PUT,
			nonce: "",
			session: 0,
			sequence: 0,
			number: 0,
			key: bytes,
			value,
		});
		if (reason !== DONE) throw new Error(reasonName(reason));
	}

	#changed(key: string, value: string | undefined): void {
		this.applied.push(value ?? `delete ${key}`);
		this.changes.push({ at: this.now, key, value });
	}

	/** Reads as core/replica/kv/reads.ts does. */
	#read(request: Request): Reply {
		const { keys, history, revision, view } = this.store;
		const { first, second } = request;
		const reason = view.check(request.revision, revision);
		if (reason !== DONE) return { reason, revision: reason === COMPACTED ? history.compacted : revision };
		if (request.operation === wire.OPERATION_GET) {
			if (!view.get(first, 0, first.length, request.revision)) return { reason: KEY_NOT_FOUND, revision };
			const { createRevision, lease, modRevision, valueLength, valueOffset, version } = view.found;
			const bytes = keys.bytes.slice(valueOffset, valueOffset + valueLength);
			return { reason: DONE, revision, pair: { createRevision, modRevision, version }, more: lease, bytes };
		}
		const range = new Range(first);
		range.set(Buffer.concat([first, second]), 0, first.length, first.length, second.length);
		if (second.length === 0) range.setOpen();
		const page = new Uint8Array(1300);
		const end = view.range(range, request.revision, request.limit, request.flags, page, 0, page.length);
		const pair = { createRevision: 0, modRevision: 0, version: view.count };
		return { reason: DONE, revision, pair, more: view.isMore ? 1 : 0, bytes: page.slice(0, end) };
	}

	#answer(frame: Frame, member: number, message: wire.ClientMessage, request: Request, reply: Reply): Uint8Array {
		const isStatus = request.operation === wire.OPERATION_STATUS;
		const fields = message.fields;
		fields[0] = wire.responseKind(request.operation);
		fields[wire.RESPONSE_REASON] = reply.reason;
		fields[wire.RESPONSE_LEADER] = reply.leader ?? this.leader;
		fields[wire.RESPONSE_TERM] = this.term;
		fields[wire.RESPONSE_REVISION] = reply.revision ?? 0;
		fields[wire.RESPONSE_SESSION] = reply.session ?? 0;
		fields[wire.RESPONSE_CREATE_REVISION] = reply.pair?.createRevision ?? 0;
		fields[wire.RESPONSE_MOD_REVISION] = reply.pair?.modRevision ?? 0;
		fields[wire.RESPONSE_VERSION] = reply.pair?.version ?? 0;
		fields[wire.RESPONSE_MORE] = reply.more ?? 0;
		fields.fill(0, wire.RESPONSE_COLUMNS, wire.READ_RESPONSE_COLUMNS);
		const bytes = isStatus ? this.#status(member) : (reply.bytes ?? new Uint8Array(0));
		const datagram = new Uint8Array(DATAGRAM_BYTES);
		frame.begin(datagram, -1);
		const end = this.#codec.encodeResponse(datagram, message, bytes, 0, bytes.length);
		if (end < BODY_OFFSET) throw new Error("a response does not fit its datagram");
		return datagram.slice(0, frame.seal(datagram, end));
	}

	#status(member: number): Uint8Array {
		const numbers = new Float64Array(STATUS_COLUMNS);
		numbers[STATUS_ID] = member;
		numbers[STATUS_ROLE] = member === this.leader ? 3 : 0;
		numbers[STATUS_MEMBER_ROLE] = ROLE_VOTER;
		numbers[STATUS_TERM] = this.term;
		numbers[STATUS_LEADER] = this.leader;
		const bytes = new Uint8Array(STATUS_COLUMNS * 9);
		return bytes.slice(0, writeIntegers(bytes, 0, bytes.length, new DataView(numbers.buffer), 0, STATUS_COLUMNS));
	}
}

function requestOf(datagram: Uint8Array, message: wire.ClientMessage): Request {
	const first = datagram.slice(message.offset, message.offset + message.length);
	const request: Request = {
		operation: message.fields[wire.REQUEST_OPERATION],
		number: message.fields[wire.REQUEST_NUMBER],
		limit: message.fields[wire.REQUEST_LIMIT],
		revision: message.fields[wire.READ_REQUEST_REVISION],
		flags: message.fields[wire.READ_REQUEST_FLAGS],
		first,
		second: datagram.slice(message.secondOffset, message.secondOffset + message.secondLength),
	};
	if (request.operation > wire.OPERATION_WRITE) return request;
	const { operation, session, sequence, key, value } = commandOf(first);
	request.command = { operation, session, sequence, key: text(key), value: text(value) };
	return request;
}

interface ParsedCommand {
	operation: number;
	nonce: string;
	session: number;
	sequence: number;
	number: number;
	key: Uint8Array;
	value: Uint8Array;
}

function commandOf(bytes: Uint8Array): ParsedCommand {
	const reader = new CommandReader();
	const operation = reader.read(bytes, 0, bytes.length);
	if (operation === 0) throw new Error("a command is not in its canonical encoding");
	const row = reader.row;
	const column = KEY_OFFSET;
	const part = (isThere: boolean, from: number) =>
		isThere ? bytes.slice(row[from], row[from] + row[from + 1]) : new Uint8Array(0);
	return {
		operation,
		nonce: operation === REGISTER ? `${row[NONCE_HIGH]}/${row[NONCE_LOW]}` : "",
		session: operation === REGISTER ? 0 : row[SESSION],
		sequence: operation === REGISTER ? 0 : row[SEQUENCE],
		number: operation === REGISTER ? 0 : row[NUMBER],
		key: part(COMMANDS[operation].strings > 0, column),
		value: part(COMMANDS[operation].strings > 1, column + 2),
	};
}
