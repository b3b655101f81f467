/**
 * A lease that a board keeps for as long as it needs one. The board renews the lease, and gets a new one if it has
 * ended. All jobs and ephemeral keys with the same `seconds` share one lease, because a cluster has only a few.
 *
 *   the board    sends ──▶ │ relies on the lease ─────────────────▶ │ MARGIN_MS │
 *   its outputs            │ may be on ─────────────────────────────────────────▶ │
 *   the leader        takes the request │ counts `seconds`, and the drift ──────────▶ │ deletes its keys
 *
 * A job that has only outputs needs little of the margin, because an interrupt switches them off. So where such jobs are
 * alone on a lease of the default length, the board asks for a second less, and they still outlast the same silence.
 *
 * If a board's renewals arrive but the answers do not, the board would keep a lease alive that it cannot use, and block
 * the other boards. So a board revokes a lease on which it cannot rely any more. Renewing allocates nothing.
 *
 * core/replica/kv/lease-clock.ts argues why this is safe.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { grant, revoke } from "../../core/client/store-calls.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { GRANT, REVOKE } from "../../core/command.ts";
import { DONE, LEASE_LIMIT, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import { KEEP_ALIVE_EXACT, KEEP_ALIVE_HOLDER, OPERATION_KEEP_ALIVE } from "../../core/wire/client-messages.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { isPassing } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";

/** The board stops relying on a lease this long before the cluster may end it, because its turn may come late. */
const MARGIN_MS = 1000;
/** So much of the margin goes to a job that has only outputs. The rest is five periods of their interrupt. */
export const GRACE_MS = 900;
/** The speeds of two clocks that each drift by up to 1 % differ by less than this factor. */
export const DRIFT = 1.021;
/** The length of a lease, unless the program chooses another. */
export const LEASE_SECONDS = 5;
export const SECONDS_MIN = 3;
export const SECONDS_MAX = 300;
/** How many times the board renews the lease within `reliedMs`, the time for which one successful renewal is good. */
const RENEWALS = 4;
/**
 * The interval while a job runs under a shortened lease. With a longer one, the job would stop on lossy Wi-Fi as often as
 * under a lease of five seconds. A shorter one would add more than a tenth to an idle second.
 */
const SHORTENED_RENEWAL_MS = 775;

export class Lease extends BackgroundRequest implements Activity {
	/** The id of the lease; 0 while the board has no lease. */
	id = 0;
	/** The time until which the board may rely on the lease, by the board's own clock. */
	untilMs = 0;
	/** The store's revision at the last grant or renewal. Renewals pause while the local replica lags behind it. */
	revision = 0;
	/** The store's revision when the lease was granted. */
	grantRevision = 0;
	/** How many job candidates, queue workers and sets of ephemeral keys on this board use this lease. */
	private holders = 0;
	/**
	 * How many jobs run under this lease, each until the end of its `onStop`. The lease is not revoked while a job runs.
	 */
	private jobs = 0;
	/** True from the decision to revoke the lease until the lease is gone. */
	isEnding = false;
	/** The length that its users have asked for. */
	readonly seconds: number;
	/** The length at the last grant. A user that comes later shares a shortened lease, because a cluster has only a few. */
	grantedSeconds: number;
	/** For how long after `untilMs` a renewal may still keep a job's outputs on. */
	graceMs = 0;
	/**
	 * The Raft term of the lease's last grant, renewal or extra try. An overdue renewal gets one extra try in each newer
	 * term, because the election may have caused the delay.
	 */
	private term = 0;
	/** Until when the board tries to renew the lease. */
	private renewsUntilMs = 0;
	/** True once a job uses the lease. The cluster then counts only its length, and not at least two election timeouts. */
	isExact = false;
	/**
	 * Extra seconds for which the cluster keeps the lease, so that the equipment that a job drives can ramp down. To save
	 * RAM, the field is missing if it would be 0.
	 */
	declare private followSeconds?: number;

	constructor(runtime: Runtime, seconds: number) {
		super(runtime);
		this.seconds = this.grantedSeconds = seconds;
	}

	/**
	 * Finds or makes a lease of this length, and counts one more holder.
	 * @param isTaken returns true for a lease that the caller cannot share
	 * @param followSeconds the cluster keeps the lease for so much longer, although the board does not rely on that time
	 */
	static hold(runtime: Runtime, seconds: number, isTaken = (_: Lease) => false, followSeconds = 0): Lease {
		const isAlike = (one: Lease) => one.seconds === seconds && (one.followSeconds ?? 0) === followSeconds;
		const fits = (one: Activity): one is Lease => one instanceof Lease && isAlike(one) && !isTaken(one);
		const lease = runtime.activities.find(fits) ?? runtime.begin(new Lease(runtime, seconds));
		if (followSeconds > 0) lease.followSeconds = followSeconds;
		lease.holders++;
		return lease;
	}

	/** Removes one user of the lease. The lease is revoked once nothing uses it. */
	release(): void {
		this.holders--;
		this.runtime.host.wake();
	}

	beginJob(): void {
		this.jobs++;
	}

	endJob(): void {
		this.jobs--;
		this.runtime.host.wake();
	}

	/** Renews the lease at once, for example after a suspend in which the computer's clock stood still. */
	hurry(): void {
		this.dueMs = 0;
	}

	/** True while the board may rely on the lease. */
	get isAlive(): boolean {
		return this.runtime.nowMs < this.untilMs;
	}

	/**
	 * True if this board should hand over the Raft leadership because it runs a job under this lease. If the board then
	 * fails, no election delays the job's failover.
	 */
	get holdsJob(): boolean {
		return this.jobs > 0;
	}

	get isWanted(): boolean {
		return this.holders > 0 || this.jobs > 0;
	}

	get isOver(): boolean {
		return !this.isWanted && this.id === 0 && !this.isUnderWay;
	}

	override get neededByMs(): number {
		if (this.id === 0 || this.isEnding) return Infinity;
		return this.runtime.calls.nowMs < this.untilMs ? this.untilMs : this.renewsUntilMs;
	}

	protected get subject(): string {
		return "a lease";
	}

	override problem(): Finding | undefined {
		const found = super.problem();
		if (!found || this.refusal !== LEASE_LIMIT) return found;
		// A program with one lease is not to blame. Others have the rest, or they are left over from many elections.
		const hasOther = this.runtime.activities.some((one) => one instanceof Lease && one.isWanted && one !== this);
		return { ...found, text: hasOther ? "LEASE_LIMIT: give all jobs the same seconds" : "LEASE_LIMIT: none is free" };
	}

	/** How long the board may rely on the lease after it has sent a renewal that succeeds. */
	get reliedMs(): number {
		return this.grantedSeconds * 1000 - MARGIN_MS;
	}

	/** Does nothing, because the lease is revoked when its last user on this board calls `release`. */
	close(): void {}

	turn(nowMs: number): number {
		const { isWanted } = this;
		if (this.id === 0 && !isWanted) return Infinity;
		if (this.id !== 0 && !this.isEnding && (!isWanted || (nowMs >= this.renewsUntilMs && this.givesWay(nowMs))))
			this.abandon();
		if (this.isEnding) return this.revoke(nowMs);
		// Do not renew while this board's copy of the store lags behind. The board would never see that it is first in a
		// job's queue, and would block the other boards.
		if (!this.runtime.side.keepsUp(this.revision)) return Infinity;
		if (this.id === 0) return this.attempt(nowMs);
		const leftMs = this.renewsUntilMs - nowMs;
		return leftMs > 0 ? this.attempt(nowMs, Math.min(leftMs, TIMEOUT_MS)) : Infinity;
	}

	/**
	 * Decides whether to give up a lease that could not be renewed in time. If the same leader was there all along, the
	 * fault lies with this board. After an election, the whole cluster may have been affected, and the new leader has
	 * restarted the time of every lease anyway. So the board gets one more chance to renew in each term.
	 */
	private givesWay(nowMs: number): boolean {
		const term = this.runtime.side.termSince(this.renewsUntilMs);
		if (term < 0) return false;
		if (term <= this.term) return true;
		this.term = term;
		this.renewsUntilMs = nowMs + (this.reliedMs + this.graceMs) / 2;
		return false;
	}

	private abandon(): void {
		this.isEnding = true;
		this.untilMs = 0;
		this.dueMs = 0;
		// Ask for another turn, so that jobs that ran earlier in this turn notice that the lease is given up.
		this.runtime.host.wake();
	}

	private revoke(nowMs: number): number {
		if (this.jobs > 0 || this.isUnderWay) return Infinity;
		if (!this.runtime.side.hasEnded(this.id)) return this.attempt(nowMs);
		this.forget();
		return nowMs;
	}

	private forget(): void {
		this.id = 0;
		this.untilMs = 0;
		this.dueMs = 0;
		this.isEnding = false;
	}

	/** @returns true if all its holders are jobs with only outputs and the default length */
	private mayBeShorter(): boolean {
		const isHasty = ({ place }: Activity & { place?: { lease: Lease; isHasty: boolean } }) =>
			place?.lease === this && place.isHasty;
		return this.holders > 0 && this.runtime.activities.filter(isHasty).length === this.holders;
	}

	begin(client: Client, call: number): number {
		if (this.id === 0) {
			this.grantedSeconds = this.mayBeShorter() ? this.seconds - 1 : this.seconds;
			return grant(client, call, this.grantedSeconds + (this.followSeconds ?? 0));
		}
		const { holdsJob, host, nowMs, side } = this.runtime;
		if (this.isEnding && this.jobs === 0) {
			// Mark the client session as just used, so that no round trip to check it delays the revocation and the job's
			// failover. A member needs no such check, because its own store shows whether the session was evicted.
			const { session } = client.attempts;
			if (side.isMember && this.isWanted && session.offer === 0) session.used(nowMs);
			return revoke(client, call, this.id);
		}
		const flags = (this.isExact ? KEEP_ALIVE_EXACT : 0) | (holdsJob ? KEEP_ALIVE_HOLDER : 0);
		return client.ask(call, client.question(OPERATION_KEEP_ALIVE, side.isMember ? host.id : 0).at(this.id, flags));
	}

	protected ended(reason: number, call: Call | null): void {
		const isRevoked = call?.command === REVOKE && (reason === DONE || !isPassing(reason));
		if (isRevoked || reason === LEASE_NOT_FOUND) return this.forget();
		if (reason !== DONE || call === null || this.isEnding) return;
		this.untilMs = call.sentMs + this.reliedMs;
		this.renewsUntilMs = this.untilMs + this.graceMs;
		const isHurried = this.holdsJob && this.grantedSeconds < this.seconds;
		this.dueMs = call.sentMs + (isHurried ? SHORTENED_RENEWAL_MS : (1000 * this.seconds - MARGIN_MS) / RENEWALS);
		this.revision = call.revision;
		this.term = call.term;
		if (call.command !== GRANT) return;
		this.id = call.lease;
		this.grantRevision = call.revision;
		// Only a renewal can make a lease exact. Until then, the cluster keeps it for at least 4.8 s.
		if (this.isExact && this.grantedSeconds < LEASE_SECONDS) this.hurry();
		const { activities, side } = this.runtime;
		// Save the ids of the leases, so that the next boot can revoke them. Leave out leases that must outlive a reboot,
		// so that a job's equipment has time to ramp down.
		side.noteLeases(activities.map((one) => (one instanceof Lease && !one.followSeconds ? one.id : 0)));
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
		const ids = this.isOver ? undefined : runtime.side.notedLeases();
		if (ids === undefined) return Infinity;
		this.isOver = true;
		// A `Lease` that nothing uses revokes itself. With a length of 0 seconds, `Lease.hold` never picks it for reuse.
		for (const id of ids) runtime.begin(new Lease(runtime, 0)).id = id;
		return Infinity;
	}
}
