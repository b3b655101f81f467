/**
 * A client of the store that does no I/O itself, so the same code runs on a board and on a host. A driver owns the
 * socket and the clock. It starts calls and passes in received datagrams, and it takes out datagrams to send and
 * answers.
 *
 * The inputs are `receive` and the methods that start a call, such as `put` and `get`. Before each input the driver
 * sets the time with `tick`. After each input it drains both outputs:
 *
 *   while (client.nextDatagram()) network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
 *   while ((answered = client.nextAnswer()) !== null) …
 *
 * A method that starts a call takes `call`, a number of the caller's choice that the answer carries. If the method
 * returns DONE, exactly one answer follows. Any other result is the reason of an immediate refusal, such as BAD_REQUEST
 * for a wrong argument, and no answer follows.
 */
import { assert } from "../assert.ts";
import { CLOSE, COMMANDS, COMPARE_AND_PUT, DELETE, PUT, PUT_LEASED, REGISTER, U48_MAX } from "../command.ts";
import { BAD_REQUEST, BUSY, DONE, REQUEST_TOO_LARGE, UNREACHABLE } from "../reasons.ts";
import {
	OPERATION_GET,
	OPERATION_RANGE,
	OPERATION_STATUS,
	OPERATION_WATCH,
	OPERATION_WRITE,
} from "../wire/client-messages.ts";
import { Attempts } from "./attempts.ts";
import { ANSWERED, BY_PERSON, type Call, DUE, FREE, RESTING, WAITING } from "./call.ts";
import { Datagrams } from "./datagrams.ts";
import { Endpoints, NO_ENDPOINT } from "./endpoints.ts";
import type { Leader } from "./leader.ts";
import { type ClientLimits, isSlice, isWhole } from "./limits.ts";
import { Question } from "./question.ts";
import { onDatagram, onDeadline, onSilence, patienceMs } from "./retry-policy.ts";
import { TIMEOUT_MS } from "./timing.ts";

/** The limit of a request is a u16 on the wire. Its operation and its flags are bytes. */
const LIMIT_MAX = 0xffff;
const BYTE_MAX = 0xff;

export class Client {
	/** The members' ids and addresses. Add at least one with `members.set` before the first call. */
	readonly members: Endpoints;
	/** How long a call may take, with all its retries, in milliseconds. A change applies only to later calls. */
	timeoutMs = TIMEOUT_MS;
	/**
	 * True if later writes may take the store's spare room, so that a person can switch a pump off in a full store.
	 * @internal
	 */
	writesForPerson = false;

	/** The datagram that `nextDatagram` has prepared, in `datagram[0, datagramLength)`. */
	readonly datagram: Uint8Array;
	datagramLength = 0;
	/** The IPv4 address to send `datagram` to, as an unsigned number (see `Network`). */
	sendAddress = 0;
	/** The UDP port to send `datagram` to. */
	sendPort = 0;

	/** Encodes and decodes datagrams, and counts dropped ones by reason. */
	readonly datagrams: Datagrams;
	/** The calls under way, and the member that each asks. */
	readonly attempts: Attempts;
	readonly leader: Leader;
	private readonly asked: Question;

	/**
	 * Creates a client and allocates all its memory.
	 * @param clusterHigh the upper 32 bits of the cluster's 64-bit id, which seeds the tag of every datagram
	 * @param clusterLow the lower 32 bits of that id
	 * @param nonceHigh 32 random bits, different for each client and each start
	 * @param nonceLow 32 more random bits
	 * @param seed seeds the pseudo-random choice of members and the jitter of retries
	 * @throws RangeError if a half of the nonce is not an unsigned integer
	 */
	constructor(
		limits: ClientLimits,
		clusterHigh: number,
		clusterLow: number,
		nonceHigh: number,
		nonceLow: number,
		seed: number,
	) {
		assert(limits.members >= 1 && limits.writes >= 1 && limits.reads >= 1, "a client without room for a call");
		if (!isWhole(nonceHigh, U48_MAX) || !isWhole(nonceLow, U48_MAX))
			throw new RangeError("nonceHigh and nonceLow must be whole numbers without a sign: give 32 random bits for each");
		this.members = new Endpoints(limits.members);
		this.attempts = new Attempts(limits, this.members, (nonceLow + 1) % 0x100000000, seed);
		this.leader = this.attempts.leader;
		this.datagrams = new Datagrams(clusterHigh, clusterLow, nonceHigh, nonceLow, limits.requestBytes);
		this.datagram = this.datagrams.datagram;
		this.asked = new Question(this.datagram);
	}

	/** Registers a session if there is none. The first write also does this. The answer carries `session`. */
	register(call: number): number {
		return this.write(call, REGISTER, 0, this.datagram, 0, 0, this.datagram, 0, 0);
	}

	/**
	 * Sets a key. The answer carries `revision`, `createRevision` and `version`.
	 * @param lease id of a lease to attach the key to, so that the key is deleted when the lease ends; 0 for no lease
	 */
	put(
		call: number,
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		value: Uint8Array,
		valueOffset: number,
		valueLength: number,
		lease = 0,
	): number {
		const command = lease === 0 ? PUT : PUT_LEASED;
		return this.write(call, command, lease, key, keyOffset, keyLength, value, valueOffset, valueLength);
	}

	/** Deletes a key. The answer is KEY_NOT_FOUND if the key does not exist. */
	delete(call: number, key: Uint8Array, keyOffset: number, keyLength: number): number {
		return this.write(call, DELETE, 0, key, keyOffset, keyLength, key, 0, 0);
	}

	/**
	 * Sets a key only if its modification revision is `expected`; 0 means that the key must not exist. Otherwise the
	 * answer is CONFLICT, with the revision found as `modRevision`.
	 */
	compareAndPut(
		call: number,
		expected: number,
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		value: Uint8Array,
		valueOffset: number,
		valueLength: number,
	): number {
		return this.write(call, COMPARE_AND_PUT, expected, key, keyOffset, keyLength, value, valueOffset, valueLength);
	}

	/** Closes the session, if there is one, after all earlier writes. This frees its room in the store at once. */
	close(call: number): number {
		return this.write(call, CLOSE, 0, this.datagram, 0, 0, this.datagram, 0, 0);
	}

	/**
	 * Reads a key linearizably. The answer carries the value, `createRevision`, `modRevision`, `version` and `lease`.
	 * @param revision the revision at which to read, 0 for the latest. The answer is COMPACTED if the history no longer
	 * holds that revision
	 */
	get(call: number, key: Uint8Array, keyOffset: number, keyLength: number, revision = 0): number {
		return this.ask(call, this.question(OPERATION_GET).withFirst(key, keyOffset, keyLength).at(revision));
	}

	/**
	 * Reads the keys from `from` to `to` exclusive, linearizably. An empty `to` means no end. The answer is one page of
	 * pairs, and its `version` is the number of keys.
	 * @param limit the most pairs in the answer, 0 for as many as fit into one datagram. The answer's `more` is true if
	 * pairs were left out
	 * @param revision as for `get`. To read further pages from the same state, pass the revision of the first page
	 * @param flags KEYS_ONLY or COUNT_ONLY (core/range-flags.ts), or 0. If the members have `Limits.commandKeys`, a count
	 * stops at that many keys. Then `more` is true, and the page's only pair has the key at which to go on counting
	 */
	range(
		call: number,
		limit: number,
		from: Uint8Array,
		fromOffset: number,
		fromLength: number,
		to: Uint8Array,
		toOffset: number,
		toLength: number,
		revision = 0,
		flags = 0,
	): number {
		const question = this.question(OPERATION_RANGE, limit).withFirst(from, fromOffset, fromLength);
		return this.ask(call, question.withSecond(to, toOffset, toLength).at(revision, flags));
	}

	/** Asks the member with that id for its status, whether it leads or not. */
	status(call: number, member: number): number {
		const memberIndex = this.members.placeOf(member);
		return memberIndex === NO_ENDPOINT ? BAD_REQUEST : this.ask(call, this.question(OPERATION_STATUS), memberIndex);
	}

	/**
	 * Sets the client's time, and fires the timers that are due: timeouts of attempts, backoffs and deadlines of calls.
	 */
	tick(nowMs: number): void {
		const { attempts } = this;
		assert(nowMs >= attempts.nowMs, "the clock went back");
		attempts.nowMs = nowMs;
		for (let i = 0; i < attempts.used; i++) {
			const call = attempts.calls[i];
			if (call.phase === FREE || call.phase === ANSWERED) continue;
			if (nowMs >= call.deadlineMs) onDeadline(attempts, call);
			else if (call.phase === WAITING && nowMs >= call.timerMs) onSilence(attempts, call);
			else if (call.phase === RESTING && nowMs >= call.timerMs) call.phase = DUE;
		}
	}

	/** @returns when `tick` must be called next, in milliseconds; Infinity if no call is under way */
	nextDeadlineMs(): number {
		const { calls, used } = this.attempts;
		let next = Infinity;
		for (let i = 0; i < used; i++) {
			const call = calls[i];
			if (call.phase === FREE || call.phase === ANSWERED) continue;
			next = Math.min(next, call.deadlineMs);
			if (call.phase === WAITING || call.phase === RESTING) next = Math.min(next, call.timerMs);
		}
		return next;
	}

	/**
	 * Handles the received datagram `bytes[0, length)`. Datagrams that are for another client, or that answer no call,
	 * are dropped and counted. An answer's strings stay in `bytes`, so the driver must not reuse the buffer until it has
	 * drained `nextAnswer`.
	 *
	 * The source address does not matter: the nonce of 64 random bits shows that the datagram answers this client.
	 */
	receive(bytes: Uint8Array, length: number): void {
		const kind = this.datagrams.read(bytes, length);
		if (kind >= 0) onDatagram(this, kind, bytes);
	}

	/**
	 * Prepares the next datagram to send, in `datagram`, `datagramLength`, `sendAddress` and `sendPort`.
	 * @returns false if there is nothing to send
	 */
	nextDatagram(): boolean {
		const { attempts } = this;
		const call = attempts.nextDue();
		if (call === null) return false;
		const receiver = this.members.ids[call.target];
		this.sendAddress = this.members.addresses[call.target];
		this.sendPort = this.members.ports[call.target];
		if (!call.hasAskedStatus && attempts.paths.asksStatus(call)) {
			call.hasAskedStatus = true;
			this.datagramLength = this.datagrams.writeAboutNode(call.request, receiver, OPERATION_STATUS, 0);
			return true;
		}
		const pageBytes = attempts.paths.bytesFor(call);
		this.datagramLength = this.datagrams.write(call, attempts.session, attempts.positionOf(call), receiver, pageBytes);
		call.hasAskedStatus = false;
		call.phase = WAITING;
		if (call.attempts++ === 0) call.sentMs = attempts.nowMs;
		call.timerMs = attempts.nowMs + attempts.jitter.around(patienceMs(attempts, call));
		if (call.operation === OPERATION_WATCH) call.timerMs += call.notBefore;
		return true;
	}

	/**
	 * Takes the next call that has ended. Read its fields before the next input, because the record is reused.
	 * @returns null if there is none
	 */
	nextAnswer(): Call | null {
		const { calls, used } = this.attempts;
		for (let i = 0; i < used; i++) {
			const call = calls[i];
			if (call.phase !== ANSWERED) continue;
			call.phase = FREE;
			return call;
		}
		return null;
	}

	/**
	 * Queues any command. Prefer `put`, `delete` and the functions of core/client/store-calls.ts, which describe theirs.
	 * @param number the command's fourth integer (core/command.ts), 0 if it has none
	 */
	write(
		call: number,
		command: number,
		number: number,
		key: Uint8Array,
		keyOffset: number,
		keyLength: number,
		value: Uint8Array,
		valueOffset: number,
		valueLength: number,
	): number {
		if (command === 0 || !isWhole(command, COMMANDS.length - 1) || !isWhole(number, U48_MAX)) return BAD_REQUEST;
		if (!isSlice(key, keyOffset, keyLength) || !isSlice(value, valueOffset, valueLength)) return BAD_REQUEST;
		if (this.check() !== DONE) return this.check();
		const record = this.attempts.free(true);
		if (record === null) return BUSY;
		if (!record.load(key, keyOffset, keyLength, value, valueOffset, valueLength)) return REQUEST_TOO_LARGE;
		record.take(call, OPERATION_WRITE, command, this.attempts.nowMs + this.timeoutMs);
		record.expected = number;
		if (this.writesForPerson) record.flags = BY_PERSON;
		this.attempts.queue(record);
		return DONE;
	}

	/** Clears and returns the client's one reusable `Question`. Fill it in, and pass it to `ask`. */
	question(operation: number, limit = 0): Question {
		const { asked, datagram } = this;
		asked.operation = operation;
		asked.limit = limit;
		return asked.withFirst(datagram, 0, 0).withSecond(datagram, 0, 0).at(0).waitingFor(0);
	}

	/**
	 * Starts a call that is not a write.
	 * @param memberIndex index in `members` of the member to ask first; by default the leader, if it is known
	 */
	ask(call: number, question: Question, memberIndex = this.leader.first()): number {
		const { first, firstLength, firstOffset, second, secondLength, secondOffset } = question;
		const { flags, limit, notBefore, operation, revision } = question;
		if (!isWhole(operation, BYTE_MAX) || !isWhole(limit, LIMIT_MAX) || !isWhole(flags, BYTE_MAX)) return BAD_REQUEST;
		if (!isWhole(notBefore, U48_MAX) || !isWhole(revision, U48_MAX)) return BAD_REQUEST;
		if (!isSlice(first, firstOffset, firstLength) || !isSlice(second, secondOffset, secondLength)) return BAD_REQUEST;
		if (this.check() !== DONE) return this.check();
		if (!isWhole(memberIndex, this.members.count - 1)) return BAD_REQUEST;
		const record = this.attempts.free(false);
		if (record === null) return BUSY;
		if (!record.load(first, firstOffset, firstLength, second, secondOffset, secondLength)) return REQUEST_TOO_LARGE;
		record.take(call, operation, 0, this.attempts.nowMs + this.timeoutMs);
		record.limit = limit;
		record.notBefore = notBefore;
		record.atRevision = revision;
		record.flags = flags;
		this.attempts.begin(record, memberIndex);
		return DONE;
	}

	/** Does the same as `ask`, with the fields of the question as separate arguments. */
	read(
		call: number,
		operation: number,
		memberIndex: number,
		limit: number,
		first: Uint8Array,
		firstOffset: number,
		firstLength: number,
		second: Uint8Array,
		secondOffset: number,
		secondLength: number,
		notBefore = 0,
		revision = 0,
		flags = 0,
	): number {
		const question = this.question(operation, limit).withFirst(first, firstOffset, firstLength);
		question.withSecond(second, secondOffset, secondLength).waitingFor(notBefore).at(revision, flags);
		return this.ask(call, question, memberIndex);
	}

	/** Checks what every call needs: a valid timeout, and a member to ask. */
	private check(): number {
		if (typeof this.timeoutMs !== "number" || !(this.timeoutMs <= Infinity)) return BAD_REQUEST;
		return this.members.count === 0 ? UNREACHABLE : DONE;
	}
}
