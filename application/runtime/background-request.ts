/**
 * A request that Balsa repeats by itself, such as a lease renewal. After a refusal, a member waits until the store has
 * changed before it tries again, because each refused request is a log entry that wears the flash. A client cannot see
 * the store change, so it backs off instead.
 */
import type { Call } from "../../core/client/call.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import {
	DONE,
	FORBIDDEN,
	KEY_NOT_FOUND,
	KEY_TOO_LARGE,
	LEASE_NOT_FOUND,
	reasonName,
	VALUE_TOO_LARGE,
} from "../../core/reasons.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { Request } from "../access/call-queue.ts";
import { NO_STATE } from "../access/view.ts";
import { isLasting } from "./errors.ts";
import type { Runtime } from "./runtime.ts";

const REFUSED_PAUSE_MS = 250;
const REFUSED_PAUSE_MS_MAX = 60_000;

/** @returns the next pause of an exponential backoff */
export function doubled(pauseMs: number, leastMs: number, mostMs: number): number {
	return Math.min(Math.max(2 * pauseMs, leastMs), mostMs);
}

export abstract class BackgroundRequest extends Request {
	protected readonly runtime: Runtime;
	protected dueMs = 0;
	/**
	 * The store's change counter (`Side.changes`) when this request was last sent. After a refusal, a member delays the
	 * retry while the counter is the same, because the cluster would probably refuse again.
	 */
	private changes = 0;
	/** Why the last request was refused; DONE if it was not. */
	refusal = DONE;
	/** The backoff before a refused request is repeated. Only a client board, which is not a member, uses it. */
	declare private backoffMs?: number;

	constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
	}

	override get isUrgent(): boolean {
		return true;
	}

	/** It is no field, because a board has many of these requests, and each field takes a slot. */
	protected get isUnderWay(): boolean {
		return this.deadlineMs > 0;
	}

	/** Names the request in a message on the console. */
	protected abstract get subject(): string;

	/**
	 * Names the request together with its arguments, for a message about a refusal that the arguments may have caused.
	 */
	protected get details(): string {
		return this.subject;
	}

	/**
	 * Makes the request if it is due.
	 * @returns when the request will be due, or Infinity if it waits for something other than time
	 */
	protected attempt(nowMs: number, timeoutMs = TIMEOUT_MS): number {
		const { calls, side } = this.runtime;
		if (this.deadlineMs > 0 || !calls.link.hasLeader) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		const changes = side.changes === NO_STATE ? this.changes : side.changes;
		const isInVain = side.isMember && this.refusal !== DONE && changes === this.changes;
		// Retry a refused request after a minute even if the store has not changed, because a full session table can gain
		// room without such a change.
		if (isInVain && nowMs < this.dueMs + REFUSED_PAUSE_MS_MAX) return Infinity;
		this.changes = changes;
		calls.add(this, nowMs + timeoutMs);
		return Infinity;
	}

	end(reason: number, call: Call | null): void {
		const refusal = isLasting(reason) && reason !== LEASE_NOT_FOUND && reason !== KEY_NOT_FOUND ? reason : DONE;
		if (refusal !== DONE && refusal !== this.refusal) this.warn(refusal);
		this.refusal = refusal;
		this.deadlineMs = 0;
		const { nowMs, side } = this.runtime;
		this.dueMs = isLasting(reason) ? nowMs + REFUSED_PAUSE_MS : 0;
		if (!side.isMember) {
			this.backoffMs = refusal === DONE ? 0 : doubled(this.backoffMs ?? 0, REFUSED_PAUSE_MS, REFUSED_PAUSE_MS_MAX);
			if (reason !== DONE) this.dueMs = nowMs + (this.backoffMs || REFUSED_PAUSE_MS);
		}
		this.ended(reason, call);
	}

	problem(): Finding | undefined {
		// Do not report an old refusal: a request that was not repeated after the longest backoff is no longer needed.
		if (this.refusal === DONE || this.runtime.nowMs > this.dueMs + REFUSED_PAUSE_MS_MAX + TIMEOUT_MS) return undefined;
		return { code: "WRITE_REFUSED", name: this.details, text: reasonName(this.refusal) };
	}

	private warn(reason: number): void {
		const { host } = this.runtime;
		if (reason === FORBIDDEN || reason === KEY_TOO_LARGE || reason === VALUE_TOO_LARGE)
			host.print(`${reasonName(reason)}: the cluster refuses ${this.details}, which keeps trying`);
		else host.print(`${this.subject} waits for room in the cluster: ${reasonName(reason)}`);
	}

	protected abstract ended(reason: number, call: Call | null): void;
}
