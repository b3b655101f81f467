/**
 * A job with the option `allowManyHoldersAfterMs`, which a board also runs while it has no majority:
 *
 *   majority     ────────┤                                  ├──────────────────────
 *   the holder   ═══════════╡      ╞════════════════════════════════════════════════   gets its token back
 *   a waiter                       ╞══════════════════════════════════════╡
 *                        ├─ after ─┤                        ├─ settling ──┤
 *
 * A waiter is a standby board in the queue for the job, and the token is the fencing token of the job's holder.
 * When the majority is back, the first waiter of the queue may be a board that has died meanwhile. So the other boards
 * keep running the job until the dead board's lease must have expired. By then the first living board of the queue
 * holds the job, without having stopped.
 *
 * A board that has been removed from the cluster lacks a majority for good, so it never runs the job by itself.
 */
import { DONE } from "../../core/reasons.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { isRetired, wasRetired } from "../member/roster.ts";
import { textOf } from "../runtime/data.ts";
import { troubleOf } from "../runtime/errors.ts";
import { plus } from "../runtime/findings.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { Campaign, type LeadOptions } from "./campaign.ts";
import { DRIFT, LEASE_SECONDS } from "./lease.ts";
import type { Place } from "./place.ts";

/** The time allowed for the next board in the job's queue to take over after the holder's lease has expired. */
const HANDOVER_MS = 1500;
/** How often the board extends the deadline at which the job's output pins switch off by themselves. */
const TURN_MS = 250;
/** After an outage or a full store has failed `onStart`, the program has this long to show that it still writes an output. */
const PROOF_MS = 10_000;

export class LoneCampaign extends Campaign {
	/**
	 * True while the board may run the job without a fencing token, because it lacks a majority or did until recently.
	 */
	private isAlone = false;
	private readonly afterMs: number;
	/** When this board is last known to have reached a cluster majority. `allowManyHoldersAfterMs` counts from then. */
	private majorityMs: number;
	/** When this board gained or regained contact with a majority of the cluster; Infinity while it has no contact. */
	private backMs = Infinity;
	private isRetired: boolean;
	/** A failure of `onStart` that counts only if no write follows it. */
	declare private doubt?: { readonly error: unknown; readonly atMs: number } | undefined;

	constructor(runtime: Runtime, place: Place, options: Partial<LeadOptions>) {
		super(runtime, place, options);
		this.afterMs = options.allowManyHoldersAfterMs ?? 0;
		runtime.hasLoneJob = true;
		this.isRetired = wasRetired(runtime.host);
		// Count from when the board lost its leader, so that calling `lead` again does not restart the wait of
		// `allowManyHoldersAfterMs`.
		this.majorityMs = Math.min(runtime.nowMs, runtime.calls.link.leaderlessSinceMs ?? Infinity);
	}

	/** Running is this job's safe state. */
	override get yields(): boolean {
		return false;
	}

	override addProblems(found: readonly Finding[]): readonly Finding[] {
		if (!this.isAlone || this.startedMs === 0 || this.heldToken > 0) return super.addProblems(found);
		const text = "other boards may run the job too";
		return super.addProblems(plus(found, { code: "JOB_WITHOUT_MAJORITY", name: textOf(this.name), text }));
	}

	override turn(nowMs: number): number {
		const { afterMs, place } = this;
		const { reliedMs } = place.lease;
		place.look();
		if (this.doubt) this.settle(this.doubt.error, this.doubt.atMs, nowMs);
		const hasToken = this.tokenAt(nowMs) > 0;
		this.isRetired = isRetired(this.runtime.host, this.isRetired);
		this.followMajority(nowMs, hasToken);
		if (this.isRetired) this.isAlone = false;
		// If `allowManyHoldersAfterMs` is no longer than the lease lasts, a holder that loses its majority keeps running
		// the job without a gap.
		const goesOn = this.isAlone || (hasToken && afterMs <= reliedMs && !this.isRetired);
		return Math.min(this.run(nowMs, goesOn ? nowMs + reliedMs : place.firstUntilMs, this.isAlone), nowMs + TURN_MS);
	}

	/** This job is meant to run through an outage, which fails each write to the store that `onStart` awaits. */
	protected override fail(error: unknown): void {
		if (this.outputs && !this.options.keepOnError && troubleOf(error)) this.doubt = { error, atMs: this.runtime.nowMs };
		else super.fail(error);
	}

	/** Keeps the job if the program has written an output since `onStart` failed. Otherwise that may have ended its loop. */
	private settle(error: unknown, atMs: number, nowMs: number): void {
		if (this.startedMs > 0 && this.startedMs <= atMs && (this.outputs?.writtenMs ?? 0) <= atMs) {
			if (nowMs < atMs + PROOF_MS) return;
			super.fail(error);
		}
		this.doubt = undefined;
	}

	/**
	 * Tracks whether this board can reach a majority of the cluster. Only an answer to a lease request proves that,
	 * because a board may hear the leader without being able to reach it.
	 */
	private followMajority(nowMs: number, hasToken: boolean): void {
		const { lease } = this.place;
		if (lease.isAlive || (lease.refusal !== DONE && this.runtime.calls.link.hasLeader)) {
			this.majorityMs = lease.isAlive ? lease.untilMs - lease.reliedMs : nowMs;
			this.backMs = Math.min(this.backMs, nowMs);
			const settlingMs = 1000 * DRIFT * Math.max(lease.seconds, LEASE_SECONDS) + HANDOVER_MS;
			if (hasToken || nowMs >= this.backMs + settlingMs) this.isAlone = false;
		} else {
			this.backMs = Infinity;
			this.isAlone ||= nowMs >= this.majorityMs + this.afterMs;
		}
	}
}
