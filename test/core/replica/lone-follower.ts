/**
 * One whole replica whose peers are played by the test. The test writes each of their datagrams, and so decides what
 * the follower receives and in which order.
 */
import assert from "node:assert/strict";
import { PUT, REGISTER } from "../../../core/command.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, ENTRY_NO_OP, writeEntryHeader } from "../../../core/entry.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { DATAGRAM_BYTES, type Limits, limitsFingerprint } from "../../../core/limits.ts";
import {
	APPEND_REQUEST,
	COLUMNS_MAX,
	HELLO,
	HELLO_ANSWERS,
	HELLO_ASKS,
	HELLO_KNOWN_BOOT,
	HELLO_PURPOSE,
	Message,
	RECEIVED_COLUMNS_MAX,
	SNAPSHOT_REQUEST,
} from "../../../core/raft/data/messages.ts";
import { firstFingerprint, formatNode } from "../../../core/replica/format.ts";
import type { Member } from "../../../core/replica/member.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { ACCEPTED } from "../../../core/wire/drops.ts";
import { BODY_OFFSET, Frame } from "../../../core/wire/frame.ts";
import { portsWith } from "../../../sim/bench/node.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { SimulatedNetwork } from "../../../sim/world/network.ts";
import { encode } from "../store/machine.ts";

/** A row that the follower sent. */
export interface Answer {
	readonly kind: number;
	readonly to: number;
	readonly fields: readonly number[];
}

const PORT = 7000;
const SELF = 1;
const MEMBERS = 3;

/** @returns an entry as logs and datagrams hold it */
export function entry(type: number, term: number, payload: Uint8Array): Uint8Array {
	const bytes = new Uint8Array(ENTRY_HEADER_BYTES + payload.length);
	writeEntryHeader(bytes, 0, type, payload.length, term);
	bytes.set(payload, ENTRY_HEADER_BYTES);
	return bytes;
}

export function noOp(term: number): Uint8Array {
	return entry(ENTRY_NO_OP, term, new Uint8Array(0));
}

export function register(term: number): Uint8Array {
	return entry(ENTRY_COMMAND, term, encode({ operation: REGISTER, nonceHigh: 1, nonceLow: 2 }));
}

export function put(term: number, session: number, sequence: number, key: string, value: string): Uint8Array {
	return entry(ENTRY_COMMAND, term, encode({ operation: PUT, session, sequence }, key, value));
}

export class LoneFollower {
	nowMs = 0;
	flash: MemoryFlash;
	replica!: Replica;
	readonly answers: Answer[] = [];
	readonly configuration: Configuration;
	private readonly limits: Limits;
	private readonly network = new SimulatedNetwork(SELF, PORT, (address, _port, datagram) =>
		this.hear(address, datagram.bytes),
	);
	private readonly frames: Frame[] = [];
	private readonly codec = new Codec();

	constructor(limits: Limits, flashBytes: number, level = HIGHEST_LEVEL) {
		this.limits = limits;
		const configuration = Object.assign(new Configuration(limits.members), { level });
		this.configuration = configuration;
		for (let id = 1; id <= MEMBERS; id++) configuration.add(id, 1, ROLE_VOTER, id, PORT);
		for (let id = 1; id <= MEMBERS; id++) {
			const frame = new Frame(1, 2, id, 1, limits.members);
			frame.setMembers(configuration);
			frame.setShared(limitsFingerprint(limits), firstFingerprint(configuration));
			this.frames.push(frame);
		}
		this.flash = new MemoryFlash(flashBytes, 4096);
		formatNode(this.flash, limits, { clusterHigh: 1, clusterLow: 2, id: SELF, incarnation: 1 }, configuration);
		this.boot();
	}

	get member(): Member {
		assert.ok(this.replica.member);
		return this.replica.member;
	}

	/** Cuts the follower's power and restarts it. */
	boot(): void {
		this.flash = this.flash.copy();
		const clock = { milliseconds: () => this.nowMs };
		const ports = portsWith(this.flash, { network: this.network, clock, entropy: { random32: () => 7 } });
		this.replica = new Replica(ports, this.limits);
	}

	/** Delivers a datagram of the member `from`; the next turn reads it. */
	send(from: number, row: readonly number[], bytes: Uint8Array): void {
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		const fields = new Float64Array(RECEIVED_COLUMNS_MAX);
		fields.set(row);
		const at = this.codec.encode(buffer, row[0], new DataView(fields.buffer), 0, bytes.length);
		assert.ok(at > 0);
		buffer.set(bytes, at);
		this.arrive(from, buffer, at + bytes.length);
	}

	/** Delivers a datagram of the member `from` with arbitrary bytes as its body. */
	sendBody(from: number, body: readonly number[]): void {
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		buffer.set(body, BODY_OFFSET);
		this.arrive(from, buffer, BODY_OFFSET + body.length);
	}

	private arrive(from: number, buffer: Uint8Array, end: number): void {
		const frame = this.frames[from - 1];
		const length = frame.wrap(buffer, SELF - 1, end);
		this.network.arrive({ fromAddress: from, fromPort: PORT, bytes: buffer.slice(0, length) });
	}

	/** @param previous index and term of the entry before the first one */
	sendAppend(
		from: number,
		term: number,
		previous: readonly [number, number],
		commit: number,
		entries: Uint8Array[],
	): void {
		this.send(from, [APPEND_REQUEST, term, previous[0], previous[1], commit, 1], Buffer.concat(entries));
	}

	/** @param name index, term, size and hash of the snapshot */
	sendChunk(from: number, term: number, name: readonly number[], offset: number, bytes: Uint8Array): void {
		this.send(from, [SNAPSHOT_REQUEST, term, 1, ...name, offset], bytes);
	}

	/** Delivers an append of the leader `from`, and runs the turn that reads it. */
	append(from: number, term: number, previous: readonly [number, number], commit: number, entries: Uint8Array[]): void {
		this.sendAppend(from, term, previous, commit, entries);
		this.turn();
	}

	turn(): number {
		return this.replica.turn();
	}

	/** Runs turns until the replica reports that it may sleep. */
	settle(): void {
		for (let turns = 0; this.turn() === 0; turns++) assert.ok(turns < 10_000, "the replica always has more to do");
	}

	/** @returns the value of a key in the follower's store, or undefined */
	value(key: string): string | undefined {
		const { store } = this.member;
		if (!store.view.get(Buffer.from(key), 0, key.length, 0)) return undefined;
		const { valueLength, valueOffset } = store.view.found;
		return Buffer.from(store.keys.bytes.subarray(valueOffset, valueOffset + valueLength)).toString();
	}

	private hear(to: number, bytes: Uint8Array): void {
		// A node that hears no leader also asks at its own address, which another member may have by now.
		if (to === SELF) return;
		const frame = this.frames[to - 1];
		assert.equal(frame.check(bytes, bytes.length), ACCEPTED);
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		buffer.set(bytes);
		const message = new Message(buffer);
		const kind = this.codec.decodeMember(message, frame.bodyEnd);
		assert.ok(kind > 0);
		if (kind === HELLO) this.answerHello(to, message);
		else this.answers.push({ kind, to, fields: Array.from(message.fields.subarray(0, COLUMNS_MAX)) });
	}

	/** Answers as a member that agrees with the follower. A node votes only for members that have answered it. */
	private answerHello(from: number, question: Message): void {
		if (question.fields[HELLO_PURPOSE] !== HELLO_ASKS) return;
		const row = question.fields.slice();
		row[HELLO_PURPOSE] = HELLO_ANSWERS;
		row[HELLO_KNOWN_BOOT] = 0;
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		const end = this.codec.encode(buffer, HELLO, new DataView(row.buffer), 0, 0);
		const frame = this.frames[from - 1];
		frame.beginHello(buffer, SELF - 1);
		const length = frame.seal(buffer, end);
		this.network.arrive({ fromAddress: from, fromPort: PORT, bytes: buffer.slice(0, length) });
	}
}
