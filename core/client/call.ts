/**
 * The record of one call of a client, from its start to its answer. The client creates the records once and reuses
 * them.
 */
import { assert } from "../assert.ts";
import { copy } from "../bytes.ts";
import { GRANT, TRANSACTION } from "../command.ts";
import { DONE, UNREACHABLE } from "../reasons.ts";
import type { ClientMessage } from "../wire/client-messages.ts";
import {
	isPaged,
	OPERATION_KEEP_ALIVE,
	OPERATION_LEASE,
	OPERATION_WRITE,
	READ_RESPONSE,
	READ_RESPONSE_AGE_MS,
	READ_RESPONSE_INDEX,
	READ_RESPONSE_LEASE,
	RESPONSE_CREATE_REVISION,
	RESPONSE_LEADER,
	RESPONSE_MOD_REVISION,
	RESPONSE_MORE,
	RESPONSE_REVISION,
	RESPONSE_SESSION,
	RESPONSE_TERM,
	RESPONSE_VERSION,
} from "../wire/client-messages.ts";

/** The record is free. */
export const FREE = 0;
/** The call is a write that waits for earlier writes. Nothing of it was sent. */
export const QUEUED = 1;
/** The call's datagram must be sent now. */
export const DUE = 2;
/** The call's datagram was sent, and the client waits for the answer until `timerMs`. */
export const WAITING = 3;
/** A member refused the call for now. The client sends it again at `timerMs`. */
export const RESTING = 4;
/** The call has its answer, but the driver has not taken it yet. */
export const ANSWERED = 5;
/** The call is a write whose attempt failed. It is sent again when the oldest write makes progress. */
export const HELD = 6;

/**
 * In the flags of a write that the leader has refused before the log for lack of room. A late copy would still be applied
 * once there is room. So the call now sends a fence: a command without effect, which uses up the write's sequence number.
 */
export const FENCED = 1 << 24;
/** In the flags of a write that a person has asked for (`Client.writesForPerson`). */
export const BY_PERSON = 1 << 25;

export class Call {
	phase = FREE;
	/** The caller's own number for the call. The answer carries it. */
	call = 0;

	/** The operation of the client protocol that is sent. */
	operation = 0;
	/**
	 * For a write, its operation in core/command.ts; REGISTER if the caller wants only a session; 0 for any other call.
	 */
	command = 0;
	/** The key (or start of a range) and the value (or end of a range), one after the other. */
	readonly bytes: Uint8Array;
	firstLength = 0;
	secondLength = 0;
	/** A write's fourth integer (core/command.ts), such as the revision that a compare-and-put expects, or a lease id. */
	expected = 0;
	/**
	 * Depends on the operation: the most pairs of a range, the id of a transfer's target, or the number of a drain order.
	 */
	limit = 0;
	/**
	 * For a read, the revision that the member's store must reach first. For a watch, how many milliseconds it may wait.
	 */
	notBefore = 0;
	/** For a read, the revision at which to read, 0 for the latest. For a watch, the first revision wanted. */
	atRevision = 0;
	/**
	 * The flags of a read (core/range-flags.ts) or of a watch (core/watch-flags.ts). For a write or a change of the
	 * members, one bit for each member index: the members that may have accepted an earlier attempt. A write may also have
	 * FENCED and BY_PERSON.
	 */
	flags = 0;

	/** Number of the request. All attempts carry the same one, so an answer to any of them counts. */
	request = 0;
	/** Sequence number of a write in its session. */
	sequence = 0;

	/** Index in `Endpoints` of the member that is asked. */
	target = 0;
	/** Attempts so far with this request number. */
	attempts = 0;
	/** When the request was sent for the first time, by the client's clock. The time of a lease counts from then. */
	sentMs = 0;
	/** Leader hints followed since the last pause. */
	hops = 0;
	/** How long the next attempt waits for its answer, or the next pause lasts, before jitter. */
	retryMs = 0;
	timerMs = 0;
	deadlineMs = 0;

	/** How many attempts got no answer. */
	silences = 0;
	/**
	 * One bit for each member index: the members that left an attempt unanswered and have not answered the call since.
	 */
	silent = 0;
	/** One bit for each member index: the silent members that did answer a status request. */
	echoed = 0;
	/** True if a status request was sent as part of this attempt. */
	hasAskedStatus = false;

	/**
	 * The answer's reason, a number of `core/reasons`. Before the answer: the reason to report if the time runs out and
	 * the call had no effect.
	 */
	reason = UNREACHABLE;
	/** If the time ran out: why the last attempt failed, although an earlier one may have had an effect. Else DONE. */
	lastRefusal = DONE;
	/** Id of the member that answered, 0 if none did. */
	member = 0;
	/** Id of the leader that the answering node knows, 0 if it knows none. */
	leader = 0;
	/** The leader's term, as the answering node saw it. */
	term = 0;
	/** The store's revision, as the answering node saw it. */
	revision = 0;
	session = 0;
	createRevision = 0;
	modRevision = 0;
	version = 0;
	/** For reads: id of the key's lease, 0 for none. For a GRANT: id of the new lease. */
	lease = 0;
	/** For reads: milliseconds since the member last heard from a leader. */
	ageMs = 0;
	/** For reads: the index of the last log entry that the member has applied. */
	index = 0;
	/** True if a range has more pairs: the next page begins after the last key. */
	more = false;
	/**
	 * Holds the value or page, at `answer[answerOffset, +answerLength)`. It is the driver's receive buffer, so the bytes
	 * are valid only until the driver reuses that buffer.
	 */
	answer: Uint8Array;
	answerOffset = 0;
	answerLength = 0;

	/** @param requestBytes room for key and value together */
	constructor(requestBytes: number) {
		this.bytes = new Uint8Array(requestBytes);
		this.answer = this.bytes;
	}

	/** How many keys a range has, or a DELETE_RANGE or REVOKE has deleted. */
	get count(): number {
		return this.version;
	}

	/** For `keepAlive` and `timeToLive`: the full time of the lease. Else 0. */
	get leaseSeconds(): number {
		return this.operation === OPERATION_KEEP_ALIVE || this.operation === OPERATION_LEASE ? this.createRevision : 0;
	}

	/** For `keepAlive` and `timeToLive`: the time until the leader ends the lease. Else 0. */
	get leaseRemainingMs(): number {
		return this.leaseSeconds > 0 ? this.modRevision : 0;
	}

	/** True if the comparisons of a TRANSACTION held, so that its first list of operations was applied. */
	get holds(): boolean {
		return this.command === TRANSACTION && this.reason === DONE && this.version === 1;
	}

	/** True for a command to a state machine of one's own (commands.ts). */
	get isProposal(): boolean {
		return this.operation === OPERATION_WRITE && this.command === 0;
	}

	/** @returns true while the call waits for the network or the clock, under its request number */
	isUnderWay(): boolean {
		return this.phase === DUE || this.phase === WAITING || this.phase === RESTING || this.phase === HELD;
	}

	/** Prepares the record for a new call and clears the last answer. */
	take(call: number, operation: number, command: number, deadlineMs: number): void {
		this.call = call;
		this.operation = operation;
		this.command = command;
		this.deadlineMs = deadlineMs;
		this.expected = 0;
		this.limit = 0;
		this.notBefore = 0;
		this.atRevision = 0;
		this.flags = 0;
		this.lease = 0;
		this.ageMs = 0;
		this.index = 0;
		this.sequence = 0;
		this.attempts = 0;
		this.lastRefusal = DONE;
		this.member = 0;
		this.leader = 0;
		this.term = 0;
		this.revision = 0;
		this.session = 0;
		this.createRevision = 0;
		this.modRevision = 0;
		this.version = 0;
		this.more = false;
		this.answerOffset = 0;
		this.answerLength = 0;
	}

	/**
	 * Copies the call's strings.
	 * @returns false if there is no room for them
	 */
	load(
		first: Uint8Array,
		firstOffset: number,
		firstLength: number,
		second: Uint8Array,
		secondOffset: number,
		secondLength: number,
	): boolean {
		if (firstLength + secondLength > this.bytes.length) return false;
		copy(this.bytes, 0, first, firstOffset, firstLength);
		copy(this.bytes, firstLength, second, secondOffset, secondLength);
		this.firstLength = firstLength;
		this.secondLength = secondLength;
		return true;
	}

	/** Copies the fields of a RESPONSE or READ_RESPONSE. Its bytes stay in the datagram. */
	keep(response: ClientMessage): void {
		const fields = response.fields;
		this.leader = fields[RESPONSE_LEADER];
		this.term = fields[RESPONSE_TERM];
		this.revision = fields[RESPONSE_REVISION];
		const isRead = fields[0] === READ_RESPONSE;
		this.session = isRead ? 0 : fields[RESPONSE_SESSION];
		this.ageMs = isRead ? fields[READ_RESPONSE_AGE_MS] : 0;
		this.index = isRead ? fields[READ_RESPONSE_INDEX] : 0;
		this.lease = isRead && !isPaged(this.operation) ? fields[READ_RESPONSE_LEASE] : 0;
		this.createRevision = fields[RESPONSE_CREATE_REVISION];
		if (this.command === GRANT) this.lease = this.createRevision;
		this.modRevision = fields[RESPONSE_MOD_REVISION];
		this.version = fields[RESPONSE_VERSION];
		this.more = fields[RESPONSE_MORE] === 1;
		this.answerOffset = response.offset;
		this.answerLength = response.length;
	}

	/** Ends the call with its answer. Each call gets exactly one. */
	finish(reason: number): void {
		assert(this.phase !== FREE && this.phase !== ANSWERED, "a call is answered twice");
		this.reason = reason;
		this.phase = ANSWERED;
	}
}
