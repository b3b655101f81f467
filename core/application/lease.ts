/**
 * A lease that a board keeps for as long as it wants one: it renews the lease, and gets another when that has ended.
 *
 *   the board    sends ──▶ │ relies on the lease ─────────────────▶ │ MARGIN_MS │
 *   the leader        takes the request │ counts `seconds`, and the drift ──────────▶ │ deletes its keys
 *
 * Renewing allocates nothing.
 */
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { keepAlive } from "../client/leases";
import { grant, revoke } from "../client/store-calls";
import { TIMEOUT_MS } from "../client/timing";
import { DONE, LEASE_NOT_FOUND, reasonName } from "../reasons";
import type { Store } from "../store/store";
import { Request } from "./calls";
import { isLasting } from "./errors";
import type { Runtime } from "./runtime";

/** The board gives up so long before the cluster may. That is how late its turn may come. */
const MARGIN_MS = 1000;
export const SECONDS_MIN = 3;
export const SECONDS_MAX = 300;
/** The board renews so many times within the time for which it relies on one answer. */
const RENEWALS = 4;
/** The client repeats a request ever more slowly, and the lease counts from its first copy. So a new request is better. */
const RENEWAL_TIMEOUT_MS = 700;
const REFUSED_PAUSE_MS = 250;

/** A request that its owner makes again and again. After a refusal it waits for a change, because each one wears the flash. */
export abstract class Chore extends Request {
	protected readonly runtime: Runtime;
	protected isUnderWay = false;
	protected dueMs = 0;
	/** How often the store had changed before the last request, and why that was refused; else DONE. */
	private changes = 0;
	private refusal = DONE;
	private readonly subject: string;

	/** @param subject what waits, for the operator */
	constructor(runtime: Runtime, subject: string) {
		super();
		this.runtime = runtime;
		this.subject = subject;
	}

	/** Makes the request if it is due. @returns when it will be, or Infinity if time alone does not make it due */
	protected attempt(nowMs: number, store: Store | null, timeoutMs: number): number {
		const { calls } = this.runtime;
		const changes = store === null ? this.changes : store.revision + store.leases.changes;
		if (this.isUnderWay || !calls.link.hasLeader) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		// Sessions make room as the log grows, which `changes` does not show.
		if (this.refusal !== DONE && changes === this.changes && nowMs < this.dueMs + 6 * TIMEOUT_MS) return Infinity;
		this.changes = changes;
		this.isUnderWay = true;
		calls.add(this, nowMs + timeoutMs, true);
		return Infinity;
	}

	end(reason: number, call: Call | null): void {
		const refusal = isLasting(reason) && reason !== LEASE_NOT_FOUND ? reason : DONE;
		if (refusal !== DONE && refusal !== this.refusal)
			this.runtime.host.print(`${this.subject} waits for room in the cluster: ${reasonName(reason)}`);
		this.refusal = refusal;
		this.isUnderWay = false;
		this.dueMs = isLasting(reason) ? this.runtime.nowMs + REFUSED_PAUSE_MS : 0;
		this.ended(reason, call);
	}

	protected abstract ended(reason: number, call: Call | null): void;
}

export class Lease extends Chore {
	/** 0 while the board has none. */
	id = 0;
	/** The board may rely on the lease until then, by its own clock. */
	untilMs = 0;
	/** The cluster's revision at the last answer. */
	revision = 0;
	private readonly seconds: number;
	private isWanted = true;
	/** True if the request under way ends the lease. */
	private isRevoking = false;

	constructor(runtime: Runtime, subject: string, seconds: number) {
		super(runtime, subject);
		this.seconds = seconds;
	}

	get isOver(): boolean {
		return !this.isWanted && this.id === 0 && !this.isUnderWay;
	}

	/** Revokes the lease in the next turns. If the cluster does not answer, the lease ends by itself. */
	close(): void {
		this.isWanted = false;
		this.dueMs = 0;
		this.runtime.host.wake();
	}

	/** As `Activity.turn`. */
	turn(nowMs: number, store: Store | null): number {
		if (!this.isWanted) return this.id === 0 ? Infinity : this.attempt(nowMs, store, TIMEOUT_MS);
		// A board whose copy does not follow would never see that its turn has come, and would block the others.
		const member = this.runtime.host.node?.member;
		if (!member || member.machine.revision < this.revision || (store === null && !member.work.isMidway))
			return Infinity;
		return this.attempt(nowMs, store, this.id === 0 ? TIMEOUT_MS : RENEWAL_TIMEOUT_MS);
	}

	begin(client: Client, call: number): number {
		if (this.id === 0) return grant(client, call, this.seconds);
		this.isRevoking = !this.isWanted;
		return this.isRevoking ? revoke(client, call, this.id) : keepAlive(client, call, this.id);
	}

	protected ended(reason: number, call: Call | null): void {
		if (this.isRevoking || reason === LEASE_NOT_FOUND) {
			this.id = 0;
			this.untilMs = 0;
			this.dueMs = 0;
		} else if (reason === DONE && call !== null) {
			const reliedMs = this.seconds * 1000 - MARGIN_MS;
			if (this.id === 0) this.id = call.lease;
			this.untilMs = call.sentMs + reliedMs;
			this.revision = call.revision;
			if (this.isWanted) this.dueMs = call.sentMs + reliedMs / RENEWALS;
		}
	}
}
