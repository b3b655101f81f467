/**
 * A client without I/O: the driver puts in verbs and datagrams, and takes out datagrams and answers. It is the same on
 * a board and on a host. The driver owns the socket and the clock.
 *
 * Before each input (a verb or `receive`) the driver sets the time with `tick`. After it, the driver drains both
 * outputs:
 *
 *   while (client.nextDatagram()) network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
 *   while ((answered = client.nextAnswer()) !== null) …
 *
 * A verb that returns DONE gets exactly one answer. Any other return value is the reason of an immediate refusal, and
 * no answer follows. A verb checks its arguments before it queues the call, and returns BAD_REQUEST for a wrong one.
 */
import { assert } from "../assert";
import { CLOSE, COMMANDS, COMPARE_AND_PUT, DELETE, PUT, PUT_LEASED, REGISTER, U48_MAX } from "../command";
import { BAD_REQUEST, BUSY, DONE, REQUEST_TOO_LARGE, UNREACHABLE } from "../reasons";
import {
	OPERATION_GET,
	OPERATION_RANGE,
	OPERATION_STATUS,
	OPERATION_WATCH,
	OPERATION_WRITE,
	REQUEST_NUMBER,
	responseKind,
	STATUS_RESPONSE,
} from "../wire/client-messages";
import { CLIENT_ID } from "../wire/frame";
import { Attempts } from "./attempts";
import { ANSWERED, type Call, DUE, FREE, RESTING, WAITING } from "./call";
import { Datagrams } from "./datagrams";
import { Endpoints, NO_ENDPOINT } from "./endpoints";
import type { Leader } from "./leader";
import { type ClientLimits, isSlice, isWhole } from "./limits";
import { Question } from "./question";
import { onDeadline, onResponse, onSilence, onStatus, patienceMs } from "./retry-policy";
import { TIMEOUT_MS } from "./timing";

/** The limit of a request is a u16 on the wire. Its operation and its flags are bytes. */
const LIMIT_MAX = 0xffff;
const BYTE_MAX = 0xff;

export class Client {
	readonly members: Endpoints;
	/**
	 * How long a call may take from its verb to its answer, in milliseconds. It applies to calls that begin from now on.
	 */
	timeoutMs = TIMEOUT_MS;

	/** Result of `nextDatagram`: send `datagram[0, datagramLength)` to this address and port (see `Network`). */
	readonly datagram: Uint8Array;
	datagramLength = 0;
	sendAddress = 0;
	sendPort = 0;

	/** Encodes and decodes datagrams, and counts dropped ones by reason. */
	readonly datagrams: Datagrams;
	/** The calls under way, and the member that each asks. */
	readonly attempts: Attempts;
	readonly leader: Leader;
	private readonly asked: Question;

	/**
	 * @param clusterHigh and clusterLow the cluster's 64-bit id, which seeds the tag of every datagram
	 * @param nonceHigh and nonceLow 64 random bits, different for each client and each start
	 * @param seed of the pseudo-random choice of members and of the jitter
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
	 * @param lease the one to attach the key to: it is deleted when the lease ends. 0 detaches the key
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
	 * @param revision the one at which to read, 0 for the latest. The answer is COMPACTED if the history does not reach it
	 */
	get(call: number, key: Uint8Array, keyOffset: number, keyLength: number, revision = 0): number {
		return this.ask(call, this.question(OPERATION_GET).withFirst(key, keyOffset, keyLength).at(revision));
	}

	/**
	 * Reads the keys from `from` to `to` exclusive, linearizably. An empty `to` means no end.
	 * @param limit the most pairs in the answer, 0 for as many as one datagram holds; `more` in the answer tells that
	 * pairs were left out
	 * @param revision as for `get`; a next page with the revision of the first one is of the same state
	 * @param flags KEYS_ONLY or COUNT_ONLY (core/store/view.ts), or 0; `version` in the answer is the number of keys.
	 * With `Limits.commandKeys`, a count stops at so many. Then `more` is set, and the only pair has the next key to count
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
		const place = this.members.placeOf(member);
		return place === NO_ENDPOINT ? BAD_REQUEST : this.ask(call, this.question(OPERATION_STATUS), place);
	}

	/** Advances the clock, which may end the wait for an answer, a pause or a whole call. */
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
	 * Takes a datagram, `bytes[0, length)`. The client drops and counts datagrams that are not for it or answer no call.
	 * An answer's strings stay in `bytes`, so the driver must not reuse them until it has drained `nextAnswer`.
	 *
	 * The source address does not matter: the nonce of 64 random bits shows that the datagram answers this client.
	 */
	receive(bytes: Uint8Array, length: number): void {
		const kind = this.datagrams.read(bytes, length);
		if (kind < 0) return;
		const { attempts } = this;
		const response = this.datagrams.response;
		const call = attempts.underWay(response.fields[REQUEST_NUMBER]);
		// A node that was never formatted has no id, so the answer counts as the asked member's.
		const { sender } = this.datagrams.frame;
		const place = sender === CLIENT_ID && call !== null ? call.target : this.members.placeOf(sender);
		if (place === NO_ENDPOINT || call === null || kind !== responseKind(call.operation)) {
			if (call !== null && kind === STATUS_RESPONSE && attempts.paths.echoed(call, place)) return;
			// Mark: a client gets an answer to a call that has ended
			attempts.lateAnswers++;
			return;
		}
		attempts.paths.heard(call, place);
		call.answer = bytes;
		call.member = this.members.ids[place];
		if (kind === STATUS_RESPONSE) onStatus(attempts, call, response);
		else onResponse(attempts, call, response, place);
	}

	/** @returns true if there is a datagram to send; call again until there is none */
	nextDatagram(): boolean {
		const { attempts } = this;
		const call = attempts.nextDue();
		if (call === null) return false;
		const receiver = this.members.ids[call.target];
		this.sendAddress = this.members.addresses[call.target];
		this.sendPort = this.members.ports[call.target];
		if (!call.hasAskedStatus && attempts.paths.asksStatus(call)) {
			call.hasAskedStatus = true;
			this.datagramLength = this.datagrams.writeStatus(call, receiver);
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

	/** @returns the next call that has its answer, to be read before the next input; null if there is none */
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
	 * Queues a command. The verbs, and core/client/store-calls.ts, explain the commands.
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
		this.attempts.queue(record);
		return DONE;
	}

	/** @returns the client's question, cleared, for `ask` */
	question(operation: number, limit = 0): Question {
		const { asked, datagram } = this;
		asked.operation = operation;
		asked.limit = limit;
		return asked.withFirst(datagram, 0, 0).withSecond(datagram, 0, 0).at(0).waitingFor(0);
	}

	/** Begins a call that is not a write. @param place of the member that is asked first; the leader's if left out */
	ask(call: number, question: Question, place = this.leader.first()): number {
		const { first, firstLength, firstOffset, second, secondLength, secondOffset } = question;
		const { flags, limit, notBefore, operation, revision } = question;
		if (!isWhole(operation, BYTE_MAX) || !isWhole(limit, LIMIT_MAX) || !isWhole(flags, BYTE_MAX)) return BAD_REQUEST;
		if (!isWhole(notBefore, U48_MAX) || !isWhole(revision, U48_MAX)) return BAD_REQUEST;
		if (!isSlice(first, firstOffset, firstLength) || !isSlice(second, secondOffset, secondLength)) return BAD_REQUEST;
		if (this.check() !== DONE) return this.check();
		if (!isWhole(place, this.members.count - 1)) return BAD_REQUEST;
		const record = this.attempts.free(false);
		if (record === null) return BUSY;
		if (!record.load(first, firstOffset, firstLength, second, secondOffset, secondLength)) return REQUEST_TOO_LARGE;
		record.take(call, operation, 0, this.attempts.nowMs + this.timeoutMs);
		record.limit = limit;
		record.notBefore = notBefore;
		record.atRevision = revision;
		record.flags = flags;
		this.attempts.begin(record, place);
		return DONE;
	}

	/** As `ask`, with the parts of the question one by one. Released programs may call it. */
	read(
		call: number,
		operation: number,
		place: number,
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
		return this.ask(call, question, place);
	}

	/** Checks what every call needs: a time at which it ends, and a member to ask. */
	private check(): number {
		if (typeof this.timeoutMs !== "number" || !(this.timeoutMs <= Infinity)) return BAD_REQUEST;
		return this.members.count === 0 ? UNREACHABLE : DONE;
	}
}
