/**
 * Makes a board that drains (core/raft/hand-over.ts) the last standby of a job:
 *
 * - While it holds the job, it hands over as soon as the next board in the queue has renewed its lease. The key alone
 *   proves nothing, because it outlasts a dead board.
 * - Otherwise it stays out of the queue until the queue is empty.
 *
 * So a drained board never waits behind a holder, and two of them cannot pass a job back and forth. The other boards need
 * not know who drains, because this one only deletes and writes its own key, as after a fault.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { EXCLUDING, spelledLease } from "../../core/client/keys.ts";
import { DONE } from "../../core/reasons.ts";
import { OPERATION_LEASE } from "../../core/wire/client-messages.ts";
import { NO_STATE } from "../access/view.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { DRIFT, type Lease } from "./lease.ts";
import { isSimulated, waitersIn } from "./waiters.ts";

/** The queue must stay empty for this long, so that the other boards come first when all return from an outage. */
const EMPTY_MS = 500;
/** The pause between two questions about the standby's lease. */
const ASK_MS = 250;
/**
 * A job may come back because the standby fails at it, and each try stops the machine. So the next try waits, four times
 * as long each time, until the job has stayed away for PROVEN_MS.
 */
const RETRY_MS_MIN = 5000;
const RETRY_MS_MAX = 86_400_000;
const PROVEN_MS = 600_000;

/** What this file needs of the class of that name, which imports it. */
interface Place {
	readonly name: Uint8Array;
	readonly lease: Lease;
	readonly isHeld: boolean;
	readonly hasResigned: boolean;
	readonly simulation: object | undefined;
}

export class Drain extends BackgroundRequest {
	/** When `standsBack` must be called again. */
	looksMs = Infinity;
	private lookedAt = NO_STATE;
	/** The lease of the first other board in the queue; 0 for none. */
	private other = 0;
	private isFirst = false;
	/** When the board may join the empty queue; Infinity while the queue is not known to be empty. */
	private joinsMs = Infinity;
	/** The lease that was asked about last, and the term of the leader that has answered. */
	private asked = 0;
	private term = 0;
	/** A time by which that lease ends unless it is renewed. */
	private endsMs = 0;
	/** The lease whose renewal the last answer has shown; 0 for none. */
	private renewed = 0;
	private retryMs = 0;
	/** When the board last handed the job over; Infinity once the job has come back. */
	private leftMs = Infinity;

	/** Call it in each turn. @returns true if the board must hand the job over, or stay out of its queue */
	standsBack(place: Place): boolean {
		const { nowMs } = this.runtime;
		this.read(place);
		this.looksMs = Infinity;
		if (place.isHeld) return this.handsOver(nowMs);
		// Without a majority nobody can tell who is left, and a job with `allowManyHoldersAfterMs` must run.
		const { isAlive } = place.lease;
		const isEmpty = isAlive && this.other === 0 && !this.isFirst;
		this.joinsMs = isEmpty ? Math.min(this.joinsMs, nowMs + EMPTY_MS) : Infinity;
		if (nowMs >= this.joinsMs || !isAlive || (this.isFirst && !place.hasResigned)) return false;
		this.looksMs = this.joinsMs;
		return true;
	}

	private read({ lease, name, simulation }: Place): void {
		const view = this.runtime.view(name);
		if (view.changes === NO_STATE || view.changes === this.lookedAt) return;
		this.lookedAt = view.changes;
		let own = Infinity;
		let first = Infinity;
		this.other = 0;
		for (const waiter of waitersIn(view, name, EXCLUDING)) {
			const id = spelledLease(waiter.key);
			if (id === lease.id) own = waiter.createRevision;
			else if (waiter.createRevision < first && (simulation || !isSimulated(waiter))) {
				first = waiter.createRevision;
				this.other = id;
			}
		}
		this.isFirst = own < first;
	}

	private handsOver(nowMs: number): boolean {
		if (this.leftMs < Infinity) {
			const isProven = nowMs >= this.leftMs + PROVEN_MS;
			this.retryMs = isProven ? 0 : Math.min(Math.max(4 * this.retryMs, RETRY_MS_MIN), RETRY_MS_MAX);
			this.dueMs = nowMs + this.retryMs;
			this.leftMs = Infinity;
		}
		if (this.other === 0 || !this.isFirst) return false;
		if (this.renewed !== this.other) {
			this.looksMs = this.attempt(nowMs);
			return false;
		}
		this.asked = this.renewed = 0;
		this.leftMs = nowMs;
		return true;
	}

	protected get subject(): string {
		return "a drain";
	}

	begin(client: Client, call: number): number {
		if (this.asked !== this.other) this.term = 0;
		this.asked = this.other;
		return client.ask(call, client.question(OPERATION_LEASE).at(this.asked));
	}

	protected ended(reason: number, call: Call | null): void {
		const { host, nowMs } = this.runtime;
		this.dueMs = nowMs + ASK_MS;
		if (reason !== DONE || call === null || call.leaseRemainingMs === 0) return;
		// A new leader gives each lease its whole time again, which is no sign of life.
		if (call.term !== this.term) this.endsMs = nowMs + DRIFT * call.leaseRemainingMs;
		else if (call.sentMs + call.leaseRemainingMs > this.endsMs) this.renewed = this.asked;
		this.term = call.term;
		host.wake();
	}
}
