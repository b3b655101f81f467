/**
 * The queue in which a program's calls wait for a leader, and for the `Client` to have room for another call. The queue
 * allocates no memory.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { hurry } from "../../core/client/retry-policy.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { BUSY, DONE, NO_LEADER, SESSION_LIMIT } from "../../core/reasons.ts";
import type { Route } from "./host.ts";

/**
 * The pause before another attempt to open a session while the cluster's session table is full. Frequent attempts help:
 * each adds a log entry, and idle sessions become evictable as the log grows (core/store/sessions.ts).
 */
const SESSION_PAUSE_MS = 50;

/**
 * Near the time by which its answer is needed, a request is retried after 1/16 of the remaining time, but after no
 * less than HURRIED_MS_MIN.
 */
const TRIES_LEFT = 16;
const HURRIED_MS_MIN = 50;
/**
 * A leader that is silent for this long (three Raft heartbeats) is probably dead. Fast retries then stop, because they
 * would only disturb the election.
 */
export const LEADER_SILENCE_MS = 500;

/** What the queue of calls needs from the member or client on which the program runs (side.ts). */
export interface Caller {
	/** Creates the connection to the leader, which passes the leader's answers to `calls`. This method is called once. */
	route(calls: Calls): Route;
	/** @returns true if this board's copy of the store shows that the client session with this id has been evicted */
	hasEvicted(session: number): boolean;
	/**
	 * Tells whether a leader is alive.
	 * @returns the Raft term if this board has heard from a leader since `sinceMs`, otherwise -1; always 0 on a client
	 * board, which runs no Raft node
	 */
	termSince(sinceMs: number): number;
}

export abstract class Request {
	/** The next request in the queue. Only `Calls` changes `next` and `number`. */
	next: Request | null = null;
	/** The number that identifies this request's call in the `Client`; 0 until the request has begun. */
	number = 0;
	/** When the request times out. */
	deadlineMs = 0;

	/**
	 * True for Balsa's own requests, such as lease renewals. They go to the front of the queue, and are not included in
	 * `Calls.count`.
	 */
	get isUrgent(): boolean {
		return false;
	}

	/**
	 * The time after which an answer is of no use. As it nears, the request is retried faster instead of backing off.
	 * Infinity for a request without such a time.
	 */
	get neededByMs(): number {
		return Infinity;
	}

	/**
	 * False while the request cannot start even if the `Client` has room for it, for example because it lacks a lease.
	 */
	get mayBegin(): boolean {
		return true;
	}

	/**
	 * Hands this request to the `Client`, which sends it to the leader.
	 * @returns DONE if it has started, BUSY if `begin` should be called again later, or the reason for its failure
	 */
	abstract begin(client: Client, call: number): number;
	/**
	 * Is called when the request has ended. That may be while the Raft node is running, so this method must not run the
	 * user's program.
	 * @param call null if the client never started the request
	 */
	abstract end(reason: number, call: Call | null): void;
}

export class Calls {
	readonly link: Route;
	/** How many of the program's calls are queued or under way. */
	count = 0;
	/** When the queue of calls must be served next, by a call of `turn`. */
	dueMs = Infinity;
	/** The current time for request timeouts: the board's uptime at the last call of `tick`. */
	nowMs = 0;
	private first: Request | null = null;
	private numbers = 0;
	private pausedUntilMs = 0;

	constructor(caller: Caller) {
		this.link = caller.route(this);
	}

	/** The timeout of a call unless the program chooses another. */
	get timeoutMs(): number {
		return TIMEOUT_MS;
	}

	add(request: Request, deadlineMs: number): void {
		let last = request.isUrgent ? null : this.first;
		while (last?.next) last = last.next;
		request.number = 0;
		request.deadlineMs = deadlineMs;
		request.next = last === null ? this.first : null;
		if (last === null) this.first = request;
		else last.next = request;
		if (!request.isUrgent) this.count++;
	}

	private end(request: Request, reason: number, call: Call | null): void {
		let before = this.first === request ? null : this.first;
		while (before !== null && before.next !== request) before = before.next;
		if (before === null) this.first = request.next;
		else before.next = request.next;
		// Unlink the request, or a long-lived one, such as a lease, would keep all later requests in memory.
		request.next = null;
		if (!request.isUrgent) this.count--;
		request.end(reason, call);
	}

	/** Ends each request for which the client has an answer. */
	settle(client: Client): void {
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			if (call.member !== 0) client.attempts.followRoundTrip(call);
			let request = this.first;
			while (request !== null && request.number !== call.call) request = request.next;
			if (request === null) continue;
			if (call.reason === SESSION_LIMIT && !call.isProposal && this.nowMs + SESSION_PAUSE_MS < request.deadlineMs) {
				request.number = 0;
				this.pausedUntilMs = this.nowMs + SESSION_PAUSE_MS;
			} else this.end(request, call.reason, call);
		}
	}

	/** Advances the client's clock, so that the calls under way are retried or time out. */
	tick(nowMs: number): void {
		const { link } = this;
		this.nowMs = nowMs;
		link.follow?.();
		if (link.client === null) return;
		link.client.tick(nowMs);
		this.settle(link.client);
	}

	/** Begins the requests that can begin, and ends those that have waited too long. */
	turn(caller: Caller): void {
		const { link, nowMs } = this;
		const { client } = link;
		const isPaused = nowMs < this.pausedUntilMs;
		this.dueMs = isPaused ? this.pausedUntilMs : Infinity;
		if (this.first === null) return;
		if (client !== null) dropEvictedSession(client, caller);
		for (let request: Request | null = this.first, next = null; request !== null; request = next) {
			next = request.next as Request | null;
			const leftMs = request.neededByMs - nowMs;
			if (leftMs < TIMEOUT_MS && client !== null && caller.termSince(nowMs - LEADER_SILENCE_MS) >= 0)
				hurry(client.attempts, request.number, Math.max(Math.floor(leftMs / TRIES_LEFT), HURRIED_MS_MIN));
			if (request.number !== 0) continue;
			if (nowMs >= request.deadlineMs) this.end(request, link.hasLeader ? BUSY : NO_LEADER, null);
			else if (client === null || !link.hasLeader || isPaused || !request.mayBegin || !this.begin(request, client))
				this.dueMs = Math.min(this.dueMs, request.deadlineMs);
		}
		if (client === null) return;
		// If a call is ready to be sent, wake the host at once, because the next turn sends the client's datagrams.
		const isDue = link.hasLeader && client.attempts.nextDue() !== null;
		this.dueMs = isDue ? nowMs : Math.min(this.dueMs, client.nextDeadlineMs());
	}

	/**
	 * Hands a queued request to the `Client`.
	 * @returns false if the client is busy, so that the request must wait
	 */
	private begin(request: Request, client: Client): boolean {
		client.timeoutMs = request.deadlineMs - this.nowMs;
		const reason = request.begin(client, this.numbers + 1);
		if (reason === DONE) request.number = ++this.numbers;
		else if (reason !== BUSY) this.end(request, reason, null);
		return reason !== BUSY;
	}
}

/**
 * Drops the client's session if this board's copy of the store shows that it was evicted. A write in that session would
 * otherwise end as OUTCOME_UNKNOWN.
 */
function dropEvictedSession({ attempts }: Client, caller: Caller): void {
	const { id } = attempts.session;
	if (id !== 0 && caller.hasEvicted(id) && attempts.free(true) !== null) attempts.session.gone();
}
