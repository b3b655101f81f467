/**
 * Schedules a client's calls from their start to their answer: which record is free, which write goes next, and which
 * member a call asks next. Members are named by their index in `Endpoints`.
 *
 * The window is how many writes may be in flight at once.
 */
import { assert } from "../assert.ts";
import { CLOSE, REGISTER, WINDOW } from "../command.ts";
import { BUSY, DONE, UNREACHABLE } from "../reasons.ts";
import { type ClientMessage, OPERATION_REGISTER, OPERATION_WRITE, WRITE_BY_PERSON } from "../wire/client-messages.ts";
import { BY_PERSON, Call, DUE, FREE, HELD, QUEUED, RESTING } from "./call.ts";
import type { Endpoints } from "./endpoints.ts";
import { Leader } from "./leader.ts";
import { type ClientLimits, COMMAND_OVERHEAD_BYTES } from "./limits.ts";
import { Paths } from "./paths.ts";
import { Session } from "./session.ts";
import { Jitter, RETRY_MS_MAX, RETRY_MS_MIN } from "./timing.ts";

/** After OUT_OF_ORDER, so many writes are sent one at a time before the client widens its window again. */
const WRITES_ALONE = 64;

export class Attempts {
	/** The call records. All from `used` on are free, so a search costs only as much as there are calls under way. */
	readonly calls: Call[] = [];
	used = 0;
	readonly leader: Leader;
	readonly paths: Paths;
	readonly session: Session;
	readonly jitter: Jitter;
	nowMs = 0;
	/** Each unanswered attempt doubles the timeout of the next attempt, up to this limit. */
	patienceMsMax = RETRY_MS_MAX;
	/** Valid answers that no call waits for: duplicates, late answers, and answers to abandoned attempts. */
	lateAnswers = 0;
	/** The rules of commands.ts. Its first command sets them, so that a client of the store needs none of that code. */
	declare lanes?: {
		fillLane(attempts: Attempts): void;
		onLaneResponse(attempts: Attempts, call: Call, response: ClientMessage, memberIndex: number): boolean;
	};
	private readonly members: Endpoints;
	private readonly writes: number;
	/** Unanswered writes, oldest first: those in flight, then those that were not sent yet. */
	private readonly pending: Call[];
	private waiting = 0;
	/** The largest window. */
	private readonly window: number;
	/** The current window. A value below 1 counts the writes that must still be sent one at a time. */
	private width: number;
	private request = 0;

	/**
	 * @param nonceLow of the first session to register
	 * @param seed of the pseudo-random choice of members and of the jitter
	 */
	constructor(limits: ClientLimits, members: Endpoints, nonceLow: number, seed: number) {
		this.members = members;
		this.paths = new Paths(limits.members);
		this.jitter = new Jitter(seed);
		this.leader = new Leader(members, this.jitter);
		this.session = new Session(nonceLow);
		this.writes = limits.writes;
		for (let i = 0; i < limits.writes + limits.reads; i++) this.calls.push(new Call(limits.requestBytes));
		this.pending = this.calls.slice(0, limits.writes);
		this.window = this.width = limits.window ?? 1;
		assert(this.window >= 1 && this.window <= WINDOW, "a window has 1 to 16 writes");
	}

	/** Makes room for so many reads at a time. */
	allowReads(count: number): void {
		while (this.calls.length < this.writes + count) this.calls.push(new Call(this.calls[0].bytes.length));
	}

	/**
	 * Finds a free record. Writes have their own limit, so a full write queue leaves room for reads.
	 * @returns null if the limit for this kind of call is reached
	 */
	free(isWrite: boolean): Call | null {
		const { calls } = this;
		while (this.used > 0 && calls[this.used - 1].phase === FREE) this.used--;
		let left = isWrite ? this.writes : calls.length - this.writes;
		let index = this.used;
		for (let i = this.used - 1; i >= 0; i--) {
			if (calls[i].phase === FREE) index = i;
			else if ((calls[i].command !== 0) === isWrite) left--;
		}
		if (left === 0) return null;
		if (index === this.used) this.used++;
		return calls[index];
	}

	/** @returns the call under way with that request number, or null */
	underWay(request: number): Call | null {
		for (let i = 0; i < this.used; i++) {
			const call = this.calls[i];
			if (call.request === request && call.isUnderWay()) return call;
		}
		return null;
	}

	/** Puts a loaded write at the end of the queue. */
	queue(call: Call): void {
		this.pending[this.waiting++] = call;
		call.phase = QUEUED;
		call.reason = BUSY;
		this.sendWrites();
	}

	/** Removes an answered write from the queue. */
	private leave(call: Call): void {
		const { pending } = this;
		this.waiting--;
		for (let at = pending.indexOf(call); at < this.waiting; at++) pending[at] = pending[at + 1];
	}

	/** Sends the oldest write, and as many behind it as the window allows. */
	sendWrites(): void {
		const { leader, pending, session } = this;
		while (this.waiting > 0 && pending[0].phase === QUEUED) {
			this.beginWrite(pending[0]);
			if (!pending[0].isUnderWay()) this.leave(pending[0]);
		}
		if (this.waiting === 0) return;
		const oldest = pending[0];
		if (oldest.phase === HELD) this.ask(oldest, leader.first());
		// A write that was never sent is known to have had no effect. So later writes wait while the oldest is failing.
		const isProgressing = oldest.phase !== RESTING && oldest.target === leader.place && session.isOpen();
		if (!isProgressing || oldest.command === CLOSE) return;
		for (let at = 1; at < this.waiting; at++) {
			const call = pending[at];
			const isNew = call.phase === QUEUED;
			if ((isNew ? session.sequence + 1 : call.sequence) - oldest.sequence >= this.width) return;
			if (call.phase === HELD) this.ask(call, oldest.target);
			if (!isNew) continue;
			if (call.command === REGISTER || call.command === CLOSE || session.isSpent()) return;
			this.beginCommand(call, oldest.target);
		}
	}

	/** @returns by how many sequence numbers a write in flight follows the oldest write; 0 for any other call */
	positionOf(call: Call): number {
		return call.command === 0 ? 0 : call.sequence - this.pending[0].sequence;
	}

	/**
	 * Makes a later write wait for the oldest write, because only the oldest write searches for the leader.
	 * @returns false if the call is the oldest write, or no write
	 */
	hold(call: Call): boolean {
		if (this.positionOf(call) === 0) return false;
		call.phase = HELD;
		if (this.width > 1) this.width = 1;
		return true;
	}

	/**
	 * Sends the next writes one at a time, because each write that the store refuses as OUT_OF_ORDER wastes a log entry.
	 */
	narrow(): void {
		this.width = 1 - WRITES_ALONE;
	}

	/** @returns the next call whose datagram must be sent, writes in their order; or null */
	nextDue(): Call | null {
		const { calls, pending } = this;
		for (let at = 0; at < this.waiting; at++) if (pending[at].phase === DUE) return pending[at];
		for (let at = 0; at < this.used; at++) if (calls[at].phase === DUE) return calls[at];
		return null;
	}

	/** Begins the oldest write. It may need a session first, or it may end without a datagram. */
	private beginWrite(call: Call): void {
		const session = this.session;
		if (session.isSpent()) session.gone();
		const isWrite = call.command !== CLOSE && call.command !== REGISTER;
		if (isWrite) session.doubt(this.nowMs);
		else if (call.command === CLOSE && session.isFleeting()) session.gone();
		const isOpen = session.isOpen();
		if (this.nowMs >= call.deadlineMs) call.finish(call.reason);
		else if (isOpen ? call.command === REGISTER : call.command === CLOSE && !session.mayBeOpen()) {
			call.session = session.id;
			call.finish(DONE);
		} else if (isOpen) this.beginCommand(call, this.leader.first());
		else {
			call.operation = OPERATION_REGISTER;
			call.limit = isWrite ? COMMAND_OVERHEAD_BYTES + call.firstLength + call.secondLength : 0;
			this.begin(call, this.leader.first());
		}
	}

	/** Sends the call's command in the open session to the member at `memberIndex`. */
	beginCommand(call: Call, memberIndex: number): void {
		call.operation = OPERATION_WRITE;
		call.limit = (call.flags & BY_PERSON) === 0 ? 0 : WRITE_BY_PERSON;
		call.session = this.session.offer || this.session.id;
		call.sequence = this.session.nextSequence();
		this.begin(call, memberIndex);
	}

	/** @returns the number for a new request */
	nextRequest(): number {
		this.request = (this.request + 1) % 0x100000000;
		return this.request;
	}

	/** Sends the call's request for the first time, to the member at `memberIndex`. */
	begin(call: Call, memberIndex: number): void {
		assert(this.members.count > 0, "a client without members");
		call.request = this.nextRequest();
		call.silences = 0;
		call.silent = 0;
		call.echoed = 0;
		call.target = memberIndex;
		call.attempts = 0;
		call.hops = 0;
		call.retryMs = RETRY_MS_MIN;
		call.reason = UNREACHABLE;
		call.phase = DUE;
	}

	/** Asks the member at `memberIndex` at once. */
	ask(call: Call, memberIndex: number): void {
		call.target = memberIndex;
		call.phase = DUE;
	}

	/** Waits for about `ms` milliseconds, then asks the member at `memberIndex`. */
	rest(call: Call, memberIndex: number, ms: number): void {
		call.target = memberIndex;
		call.hops = 0;
		call.timerMs = this.nowMs + this.jitter.around(ms);
		call.phase = RESTING;
	}

	/**
	 * Adapts the longest wait for an answer to about two round trips, so that a call on a lossy link gets many attempts.
	 * A slow answer may be the answer to a retry, so the estimate rises slowly but falls at once.
	 * @param call has just been answered
	 */
	followRoundTrip(call: Call): void {
		const fittingMs = Math.min(Math.max(2 * (this.nowMs - call.sentMs), RETRY_MS_MIN), RETRY_MS_MAX);
		this.patienceMsMax = Math.min(fittingMs, (3 * this.patienceMsMax + fittingMs) >> 2);
	}

	/** Ends the call with its answer. If it was a write, the next writes are sent. */
	answer(call: Call, reason: number): void {
		call.finish(reason);
		if (call.isProposal) this.lanes?.fillLane(this);
		if (call.command === 0) return;
		if (call === this.pending[0]) this.session.used(this.nowMs);
		if (call.command !== CLOSE) this.session.ended(call.sequence, reason);
		if (this.width < this.window) this.width++;
		this.leave(call);
		this.sendWrites();
	}
}
