/**
 * Applies each command of a state machine of one's own once, however often its client sends it (Raft thesis §6.3;
 * docs/internals/design.md#commands-of-ones-own).
 *
 * Each lane of a client (core/client/commands.ts) has a session in the store's kind of table. But a state of one's own may
 * fill a snapshot alone, so this table is only in RAM. Each member learns it from the entries that it applies. Members
 * may thus know different sessions, so only the leader decides, and keeps copies out of the log:
 *
 *   client                        leader
 *   command                  →    reserves a session
 *                            ←    offer: its applied index
 *   command, offer           →    appends the command with a tag, unless the session was used after the offer
 *                            ←    reply, which the session keeps for a copy
 *
 * A copy can only be in an entry after the offer. The leader knows all of those: it has applied the entries of earlier
 * terms, and each unapplied entry has a call, which a copy joins. If it has forgotten one, it refuses the command.
 */
import { copy, readIntegers, writeIntegers } from "../../bytes.ts";
import { commandLength, ENTRY_COMMAND, ENTRY_HEADER_BYTES, entryLength, entryType } from "../../entry.ts";
import { KINDS_LEVEL, TAGS_LEVEL } from "../../level.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES, type Limits } from "../../limits.ts";
import { OWNER_UNIT } from "../../opening.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import type { Raft } from "../../raft/raft.ts";
import { BUSY, DONE, NOT_READY, REQUEST_TOO_LARGE, SESSION_EXPIRED } from "../../reasons.ts";
import type { Reply } from "../../reply.ts";
import type { StateMachine } from "../../state-machine.ts";
import { IDLE_MS, type Session } from "../../store/session.ts";
import { Sessions } from "../../store/sessions.ts";
import {
	LANES,
	NONCE_HIGH,
	NONCE_LOW,
	REQUEST_LIMIT,
	REQUEST_NUMBER,
	RESPONSE_OFFER,
} from "../../wire/client-messages.ts";
import { DescribedMachine } from "../described-machine.ts";
import { KIND_BYTES, writeKind } from "../snapshot/kind.ts";
import type { Answers } from "./answers.ts";

/**
 * A tag begins with the head of the command's request: its nonce, its number, its operation and its lane, in CBOR. A
 * command without a lane lacks that part. From KINDS_LEVEL on, the tag ends with the kind of the state machine.
 */
const TAG_INTEGERS = REQUEST_LIMIT;
const TAG_BYTES_MAX = 19 + KIND_BYTES;
/** The column of `CommandFilter.fields` that a tag leaves free. */
const OFFER = 0;

/** @returns the limits of a node whose log has room for the longest command and its tag */
export function withTags(limits: Limits): Limits {
	const most = DATAGRAM_BYTES - APPEND_OVERHEAD_BYTES - ENTRY_HEADER_BYTES;
	const commandBytes = Math.min(limits.commandBytes + TAG_BYTES_MAX, most);
	const logBytes = Math.max(limits.logBytes, DATAGRAM_BYTES + ENTRY_HEADER_BYTES + commandBytes);
	return { ...limits, commandBytes, logBytes, untaggedBytes: limits.commandBytes };
}

/** The ways to go on with a client's write (requests.ts). */
interface Writes {
	readonly answers: Answers;
	append(bytes: Uint8Array, offset: number, length: number): void;
	answerWrite(call: number, reply: Reply, index: number): void;
	refuseWrite(reason: number): void;
}

export class CommandFilter {
	/**
	 * A session's `request` is the number of the request whose reply it keeps, and `sequence` the highest number that it
	 * has seen. No applied entry after its `lastIndex` has a command of its lane.
	 */
	private readonly sessions: Sessions;
	/** The highest index that was applied. A state that is rebuilt from its snapshot goes back, and this does not. */
	private index = 0;
	/** True if a client has found no session since one was last given up. */
	private isCrowded = false;
	private readonly fields = new Float64Array(1 + TAG_INTEGERS);
	private readonly row = new DataView(this.fields.buffer);
	private readonly raft: Raft;
	private readonly machine: StateMachine;
	private readonly writes: Writes;

	constructor(raft: Raft, machine: StateMachine, writes: Writes) {
		this.raft = raft;
		this.machine = machine;
		this.writes = writes;
		this.sessions = new Sessions({ ...raft.limits, sessions: raft.limits.sessions + LANES });
		this.sessions.hasOpenings = true;
		for (const session of this.sessions.table) session.usedMs = -Infinity;
		if (machine instanceof DescribedMachine && machine.answer.length > 0) this.keepAnswers(machine.answer.length);
	}

	private keepAnswers(length: number): void {
		const { table } = this.sessions;
		const all = new ArrayBuffer(table.length * length);
		for (let at = 0; at < table.length; at++) table[at].answer = new Uint8Array(all, at * length, length);
	}

	/** @returns true for a command that would take the room of its tag */
	isTooLong(length: number): boolean {
		return length > (this.raft.limits.untaggedBytes ?? Infinity);
	}

	/** At the leader, handles a request whose command the state machine has checked. */
	receive(bytes: Uint8Array): void {
		const { raft, writes } = this;
		const { fields, length, secondLength, secondOffset } = writes.answers.request;
		if (this.isTooLong(length)) return writes.refuseWrite(REQUEST_TOO_LARGE);
		// A client of an earlier release names no lane.
		if (fields[REQUEST_LIMIT] === 0 || raft.configuration.level < TAGS_LEVEL) return this.append(bytes, 0);
		if (this.index < raft.termStartIndex) return writes.refuseWrite(NOT_READY);
		const hasOffer = readIntegers(bytes, secondOffset, secondOffset + secondLength, this.row, OFFER, 1) > 0;
		const session = this.reserve(fields, hasOffer);
		if (session === null) writes.refuseWrite(BUSY);
		else if (!hasOffer) writes.answers.replyNumber(RESPONSE_OFFER, this.index, NOT_READY);
		else if (this.fields[OFFER] >= session.lastIndex) this.append(bytes, TAG_INTEGERS);
		else if (fields[REQUEST_NUMBER] === session.request) this.repeat(session);
		else writes.refuseWrite(SESSION_EXPIRED);
	}

	/**
	 * Finds the request's session, or gives it an idle one. If there are too few, the lanes take turns: a lane that asks
	 * for its next offer has had its last reply, so its session can go to a client that waits.
	 * @returns null if the request must wait
	 */
	private reserve(fields: Float64Array, hasOffer: boolean): Session | null {
		const session = this.sessions.withNonce(laneOf(fields), fields[NONCE_LOW]);
		if (session === undefined) {
			this.isCrowded = this.raft.nowMs - this.idlest().usedMs < IDLE_MS;
			if (this.isCrowded) return null;
		} else if (this.isCrowded && !hasOffer && fields[REQUEST_NUMBER] > session.sequence) {
			session.usedMs = -Infinity;
			this.isCrowded = false;
			return null;
		}
		return this.use(fields);
	}

	/** @returns a free session, or else the one that has been idle longest */
	private idlest(): Session {
		const { table } = this.sessions;
		let idlest = table[0];
		for (let at = 1; at < table.length; at++) if (table[at].usedMs < idlest.usedMs) idlest = table[at];
		return idlest;
	}

	/** Notes a request or a tag in its session. A new session may evict another. */
	private use(fields: Float64Array): Session {
		const { sessions } = this;
		let session = sessions.withNonce(laneOf(fields), fields[NONCE_LOW]);
		if (session === undefined) {
			if (sessions.count === sessions.table.length) sessions.close(this.idlest());
			session = sessions.begin(sessions.opened + 1, laneOf(fields), fields[NONCE_LOW]);
			session.request = -1;
			session.lastIndex = sessions.forgottenIndex;
		}
		session.sequence = Math.max(session.sequence, fields[REQUEST_NUMBER]);
		session.usedMs = this.raft.nowMs;
		return session;
	}

	/**
	 * Proposes the request's command. The tag is written behind it, over the rest of the datagram.
	 * @param integers of the request's head that the tag gets
	 */
	private append(bytes: Uint8Array, integers: number): void {
		const { log } = this.raft;
		const { lastIndex } = log;
		const { length, offset, row } = this.writes.answers.request;
		const at = writeIntegers(bytes, offset + length, bytes.length - KIND_BYTES, row, NONCE_HIGH, integers);
		if (at < 0) return this.writes.refuseWrite(REQUEST_TOO_LARGE);
		const end = this.endTag(bytes, at);
		this.writes.append(bytes, offset, end - offset);
		if (log.lastIndex > lastIndex) this.raft.tagProposal(end - offset - length);
	}

	/** Proposes a command of the application on this node. @returns as `Raft.propose` */
	propose(bytes: Uint8Array, offset: number, length: number, call: number): number {
		const { buffer } = this.writes.answers.responder;
		copy(buffer, 0, bytes, offset, length);
		const end = this.endTag(buffer, length);
		const reason = this.raft.propose(ENTRY_COMMAND, buffer, 0, end, call);
		if (reason === DONE) this.raft.tagProposal(end - length);
		return reason;
	}

	/** Writes the kind at `bytes[at]`, if the level has kinds. @returns the offset after the tag */
	private endTag(bytes: Uint8Array, at: number): number {
		const { kind } = this.machine;
		return kind === 0 || this.raft.configuration.level < KINDS_LEVEL ? at : writeKind(bytes, at, kind);
	}

	/** Answers a copy of the session's last command. */
	private repeat(session: Session): void {
		const { answers } = this.writes;
		const call = answers.open(false);
		if (call === NO_CALL) return this.writes.refuseWrite(BUSY);
		answers.recorder?.arrived(call, this.raft.nowMs);
		this.writes.answerWrite(call, session, session.session);
	}

	/**
	 * Applies the entry at `bytes[at]` to the state machine, without its tag.
	 * @returns the reply. That of a tagged command has its index as `session`, which tells the client that it is final
	 */
	apply(index: number, bytes: Uint8Array, at: number): Reply {
		const start = at + ENTRY_HEADER_BYTES;
		const length = commandLength(bytes, at);
		const reply = this.machine.apply(index, entryType(bytes, at), bytes, start, length);
		if (index <= this.index) return reply;
		if (index > this.index + 1) this.forgetUpTo(index - 1);
		this.index = index;
		const end = start + entryLength(bytes, at);
		if (readIntegers(bytes, start + length, end, this.row, NONCE_HIGH, TAG_INTEGERS) < 0) return reply;
		const session = this.use(this.fields);
		session.request = this.fields[REQUEST_NUMBER];
		session.set(reply.reason, reply.revision);
		session.createRevision = reply.createRevision;
		session.modRevision = reply.modRevision;
		session.version = reply.version;
		if (session.answer && reply.answer) copy(session.answer, 0, reply.answer, 0, session.answer.length);
		session.lastIndex = session.session = index;
		return session;
	}

	/** Notes that a snapshot has replaced the entries up to `index`. Any lane may have had a command there. */
	private forgetUpTo(index: number): void {
		const { sessions } = this;
		sessions.forgottenIndex = index;
		for (let at = 0; at < sessions.count; at++) sessions.table[at].lastIndex = index;
	}
}

/** @returns the high half of the nonce of a request or a tag, with its lane in the place of a session's owner */
function laneOf(fields: Float64Array): number {
	return fields[REQUEST_LIMIT] * OWNER_UNIT + fields[NONCE_HIGH];
}
