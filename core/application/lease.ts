/**
 * A lease that a board keeps for as long as it wants one: it renews the lease, and gets another when that has ended. All
 * campaigns and ephemeral keys with the same `seconds` share it, because a cluster has few leases.
 *
 *   the board    sends ──▶ │ relies on the lease ─────────────────▶ │ MARGIN_MS │
 *   the leader        takes the request │ counts `seconds`, and the drift ──────────▶ │ deletes its keys
 *
 * A board whose requests arrive while their answers do not would keep a lease alive that it cannot use, and block the other
 * boards. So it revokes a lease on which it can no longer rely. Renewing allocates nothing.
 */
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { keepAlive } from "../client/leases";
import { grant, revoke } from "../client/store-calls";
import { TIMEOUT_MS } from "../client/timing";
import { GRANT, REVOKE } from "../command";
import { DONE, LEASE_NOT_FOUND } from "../reasons";
import { leaderAgeMs } from "../replica/calls/node-reads";
import type { Member } from "../replica/member";
import { NO_LEASE } from "../store/leases";
import type { Store } from "../store/store";
import { Chore } from "./chore";
import { isPassing } from "./errors";
import { notedLeases, noteLeases } from "./lease-notes";
import type { Activity, Runtime } from "./runtime";

/** The board gives up so long before the cluster may. That is how late its turn may come. */
const MARGIN_MS = 1000;
/** The time of a lease unless the program chooses another. */
export const LEASE_SECONDS = 5;
export const SECONDS_MIN = 3;
export const SECONDS_MAX = 300;
/** The board renews so many times within the time for which it relies on one answer. */
const RENEWALS = 4;

export class Lease extends Chore implements Activity {
	/** 0 while the board has none. */
	id = 0;
	/** The board may rely on the lease until then, by its own clock. */
	untilMs = 0;
	/** The cluster's revision at the last answer. */
	revision = 0;
	/** How many campaigns and sets of ephemeral keys want a lease. */
	holders = 0;
	/** How many jobs run under it, until the end of their `onStop`. It is not revoked before that. */
	jobs = 0;
	/** True from the decision to revoke it until it is gone. */
	isEnding = false;
	readonly seconds: number;
	/** The term of the last answer or of the last chance, and until when the board tries to renew. */
	private term = 0;
	private renewsUntilMs = 0;

	constructor(runtime: Runtime, seconds: number) {
		super(runtime);
		this.seconds = seconds;
	}

	/** @param isTaken tells the leases that the caller cannot share @returns a lease that has one more holder */
	static hold(runtime: Runtime, seconds: number, isTaken = (_: Lease) => false): Lease {
		const fits = (one: Activity): one is Lease => one instanceof Lease && one.seconds === seconds && !isTaken(one);
		const lease = runtime.activities.find(fits) ?? runtime.begin(new Lease(runtime, seconds));
		lease.holders++;
		return lease;
	}

	get isOver(): boolean {
		return this.holders === 0 && this.jobs === 0 && this.id === 0 && !this.isUnderWay;
	}

	protected get subject(): string {
		return "a lease";
	}

	private get reliedMs(): number {
		return this.seconds * 1000 - MARGIN_MS;
	}

	/** It ends when its holders have left. */
	close(): void {}

	turn(nowMs: number, store: Store | null): number {
		const member = this.runtime.host.node?.member;
		const isWanted = this.holders > 0 || this.jobs > 0;
		if (!member || (this.id === 0 && !isWanted)) return Infinity;
		if (this.id !== 0 && !this.isEnding && (!isWanted || (nowMs >= this.renewsUntilMs && this.givesWay(nowMs, member))))
			this.abandon();
		if (this.isEnding) return this.revoke(nowMs, store);
		// A board whose copy does not follow would never see that its turn has come, and would block the others.
		if (member.machine.revision < this.revision || (store === null && !member.work.isMidway)) return Infinity;
		if (this.id === 0) return this.attempt(nowMs, store);
		const leftMs = this.renewsUntilMs - nowMs;
		return leftMs > 0 ? this.attempt(nowMs, store, Math.min(leftMs, TIMEOUT_MS)) : Infinity;
	}

	/**
	 * Judges a lease that has run out. If the same leader was there all the time, the fault is this board's. After an election
	 * it may be the whole cluster's, and the new leader has given each lease its full time anyway. So the board gets one chance
	 * in each term.
	 */
	private givesWay(nowMs: number, { raft }: Member): boolean {
		if (raft.nowMs - leaderAgeMs(raft) < this.renewsUntilMs) return false;
		if (raft.term <= this.term) return true;
		this.term = raft.term;
		this.renewsUntilMs = nowMs + this.reliedMs / 2;
		return false;
	}

	private abandon(): void {
		this.isEnding = true;
		this.untilMs = 0;
		this.dueMs = 0;
		// The campaigns with earlier turns must learn this.
		this.runtime.host.wake();
	}

	private revoke(nowMs: number, store: Store | null): number {
		if (this.jobs > 0 || this.isUnderWay) return Infinity;
		const isGone = store !== null && store.appliedIndex >= this.id && store.leases.find(this.id) === NO_LEASE;
		if (!isGone) return this.attempt(nowMs, store);
		this.forget();
		return nowMs;
	}

	private forget(): void {
		this.id = 0;
		this.untilMs = 0;
		this.dueMs = 0;
		this.isEnding = false;
	}

	begin(client: Client, call: number): number {
		if (this.id === 0) return grant(client, call, this.seconds);
		return this.isEnding && this.jobs === 0 ? revoke(client, call, this.id) : keepAlive(client, call, this.id);
	}

	protected ended(reason: number, call: Call | null): void {
		const isRevoked = call?.command === REVOKE && (reason === DONE || !isPassing(reason));
		if (isRevoked || reason === LEASE_NOT_FOUND) return this.forget();
		if (reason !== DONE || call === null || this.isEnding) return;
		this.untilMs = this.renewsUntilMs = call.sentMs + this.reliedMs;
		this.dueMs = call.sentMs + this.reliedMs / RENEWALS;
		this.revision = call.revision;
		this.term = call.term;
		if (call.command !== GRANT) return;
		this.id = call.lease;
		const { activities, host } = this.runtime;
		noteLeases(
			host,
			activities.map((one) => (one instanceof Lease ? one.id : 0)),
		);
	}
}

/** Revokes the leases of this board's last boot as soon as the node runs. Nothing relies on them any more. */
export class LastBoot implements Activity {
	isOver = false;
	private readonly runtime: Runtime;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	close(): void {
		this.isOver = true;
	}

	turn(): number {
		const { runtime } = this;
		if (this.isOver || !runtime.host.node?.member) return Infinity;
		this.isOver = true;
		// Such a lease has no holder, and its `seconds` keep each new holder away.
		for (const id of notedLeases(runtime.host)) runtime.begin(new Lease(runtime, 0)).id = id;
		return Infinity;
	}
}
