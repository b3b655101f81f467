/**
 * One board's part in `fairShare`. A board may always use its safe amount, and must reserve (claim) anything more. Each
 * board has a key in the queue of `share`, which states its range and its claim:
 *
 *   fuse/r00000000002a = 16 of 6-16, board 1     its program must lower to 10, and has not confirmed that yet
 *   fuse/r000000000031 = 10 of 6-16, board 2
 *   fuse/r000000000033 = 10 of 6-16, board 3     waits, because the claims are 36 of 32
 *   fuse/total = 32
 *
 * Loads that obey never exceed the total by more than their tolerances, under these conditions:
 *
 * 1. A load is within its board's claim or its safe amount. A claim falls only after the program has confirmed the lower
 *    amount, a confirmation does not count while the load may still be rising, and the outputs go off if
 *    the confirmation is late.
 * 2. A board raises its amount only to a claim that it has written, and only if its copy of the store has that write,
 *    and shows that all claims and safe amounts fit into the total. Of all boards that have
 *    raised, the one with the latest copy has seen the claims of the others. So the loads fit.
 * 3. A claim outlasts its load. A board that cannot renew lowers to its safe amount, while the cluster keeps its
 *    lease until the load has had its response time to ramp down. The board does not revoke the lease meanwhile,
 *    nor at its next boot.
 * 4. A waiter of `share` counts if it is older. A younger one does not start, because it cannot parse a claim as
 *    a number, and takes it for the whole budget.
 *
 * When the total falls, the claims exceed it, so by condition 2 no board that knows the new total raises its amount.
 * The loads fit again after the lease and the response time:
 *
 * 5. A board relies on a renewal only once its copy has the revision in the renewal's answer. So within the
 *    lease, it sees the new total or falls back as in condition 3.
 * 6. Boards that see the new total with the same waiters lower to fair amounts, which add up to it. A board that has
 *    missed that state could compute another division. It lowers to what the claims of the others leave instead.
 *
 * With several limits, such as mains phases, 1 to 6 hold for each of them:
 *
 * 7. One key has a load's claim on all its limits, so a load never holds some limits while it waits for others. A raise
 *    needs room on each, and a safe amount counts only if each limit lists it. A claim on unknown limits
 *    counts on all.
 * 8. A fair amount depends on all totals. So for condition 6, a board that finds several totals changed lowers for each
 *    intermediate state.
 *
 * Loads and meters may fail:
 *
 * 9. A reading confirms an amount only within the tolerance. For condition 1, the end of an output's minimum off
 *    time counts as a raise.
 * 10. A load that reads higher for the response time loses its outputs, also if it pauses in between or the
 *    program hangs meanwhile. The load is then locked out for at least ten response times. Without a
 *    tolerance, a confirmation may be a mere upper bound, so it counts only if it clearly overloads a limit.
 * 11. A board relies on a total only while it is fresh, and then falls back as in condition 3.
 *
 * Two boards may have one id, and the division has room for only one of them:
 *
 * 12. A board that has been removed or replaced lowers to 0, and then leaves the queue (member/roster.ts).
 */

import { CALLBACK_START } from "../../../core/text/thrown.ts";
import type { Finding } from "../../../core/wire/problems.ts";
import { Campaign } from "../../job/campaign.ts";
import { isRetired, wasRetired } from "../../member/roster.ts";
import { findLasting, noteLasting } from "../../problems/lasting.ts";
import { checkRange, textOf } from "../../runtime/data.ts";
import { guarded } from "../../runtime/errors.ts";
import { keepSource } from "../../runtime/problem-sources.ts";
import type { Runtime } from "../../runtime/runtime.ts";
import { Allocation } from "./allocation.ts";
import { ClaimPlace } from "./claim.ts";
import type { Limit } from "./division.ts";
import { Excess } from "./excess.ts";
import { Load } from "./load.ts";
import { Totals } from "./totals.ts";

/** How often `fairShare` extends the deadline at which its output pins switch off by themselves. */
const TURN_MS = 250;
/** Once a `fairShare` has run this long without a failure, its delay for restarting after a failure is reset. */
const PROVEN_MS = 600_000;
/** A meter counts as silent after this long without a reading. After twice this time, that is reported as a problem. */
const SILENT_MS = 15_000;

export interface FairTerms {
	readonly total: number;
	readonly least: number;
	readonly most: number;
	readonly limits: readonly Limit[];
	/** The limits of the shared budget, such as the phases of a fuse, from which this board's electrical load draws. */
	readonly uses: readonly Limit[];
	readonly tolerance: number | undefined;
	readonly seconds: number;
	readonly followSeconds: number;
	onAmount(amount: number): unknown;
}

export class FairCampaign extends Campaign<ClaimPlace> {
	readonly terms: FairTerms;
	private readonly load: Load;
	private readonly totals: Totals;
	private readonly allocation = new Allocation();
	/** Tracks how long the load has drawn too much. To save RAM, the field is created at the first excess. */
	declare private excess?: Excess;
	/**
	 * This board's previous, closed `fairShare` of the same budget, while its electrical load may still be ramping down.
	 * Until it has stopped, the new share may draw nothing without a reservation.
	 */
	private earlier: FairCampaign | undefined;
	most: number;
	private isLeaving = false;
	private isReplaced: boolean;
	/** Until when the load may draw more than its safe amount (the amount allowed even without a Raft majority). */
	private trustedUntilMs = 0;
	/** True while the board's lease must not be revoked, because the load may draw power that this lease reserves. */
	private needsLease = false;

	constructor(runtime: Runtime, name: Uint8Array, terms: FairTerms, earlier: FairCampaign | undefined) {
		super(runtime, new ClaimPlace(runtime, name, terms.seconds, terms), {});
		this.place.claimant = this;
		this.terms = terms;
		this.load = new Load(1000 * terms.followSeconds, terms.tolerance ?? 0);
		this.totals = new Totals(runtime, name, terms);
		this.earlier = earlier;
		this.most = terms.most;
		this.isReplaced = wasRetired(runtime.host);
	}

	/** `onAmount` switches the load off, as `onStop` does. */
	protected override get hasOnStop(): boolean {
		return true;
	}

	get amount(): number {
		return this.load.amount;
	}

	override get isExclusive(): boolean {
		return false;
	}

	/** The safe amount needs no copy of the store. */
	override get yields(): boolean {
		return this.runtime.isSuspended;
	}

	override get isOpen(): boolean {
		return !this.isLeaving;
	}

	override get isStopping(): boolean {
		return super.isStopping || (this.isLeaving && !this.place.isClosed);
	}

	confirm(used: number): void {
		if (typeof used !== "number") throw new TypeError("confirm needs the amount that the load uses, as a number");
		this.load.confirm(used, this.runtime.nowMs);
		if (this.noteExcess(this.runtime.nowMs) || this.load.isFalling) this.runtime.host.wake();
	}

	ask(most: number): void {
		checkRange(most, "most", this.terms.least, this.terms.total);
		if (most !== this.most) this.runtime.host.wake();
		this.most = most;
	}

	override problem(): Finding | undefined {
		if (this.terms.tolerance !== undefined && this.isOpen) this.watchMeter();
		const found = this.totals.problem(this.allocation.freshUntilMs);
		// If the store has refused a write, report that rather than STALE_TOTAL, which says that the budget's total is out
		// of date.
		return found?.code === "SHARE_TOTAL" ? found : (super.problem() ?? found);
	}

	private watchMeter(): void {
		const { load, runtime } = this;
		if (runtime.nowMs < load.measuredMs + SILENT_MS) return;
		// Expect readings only while the load is on, because a meter behind an open contactor may have no power.
		const isOn = load.used > 0 && (this.outputs?.restedMs ?? Infinity) === Infinity;
		const name = textOf(this.name);
		// A meter that was well when its load went off raises no doubt, which would hold back the end for another load.
		const isListed = findLasting(runtime, "STALE_LOAD", name, this)?.isPending === false;
		if (!isOn && !isListed && load.measuredMs > 0) return;
		noteLasting(runtime, "STALE_LOAD", name, "confirm() is not called", isOn ? SILENT_MS : Infinity, this);
	}

	override close(): void {
		this.isLeaving = true;
		this.endFaults();
		if (this.excess) this.excess.untilMs = 0;
		this.runtime.host.wake();
	}

	override turn(nowMs: number): number {
		this.place.look();
		this.giveWay(nowMs);
		const untilMs = this.decide(nowMs);
		const dueMs = Math.min(this.run(nowMs, untilMs, this.amount > 0 || this.safeAmount > 0), nowMs + TURN_MS);
		if (this.isLeaving && !this.place.isClosed && this.load.used === 0) super.close();
		return nowMs < this.trustedUntilMs ? Math.min(dueMs, this.trustedUntilMs) : dueMs;
	}

	/** Does nothing, because a fair share calls `onAmount` instead of `onStart`. */
	protected override announce(): void {}

	protected override get isWilling(): boolean {
		return !this.isReplaced && !this.isBarred && super.isWilling;
	}

	/** Leaves the queue only once the load is off. Until then, `adjust` lowers the amount, and the claim stays. */
	protected override giveUp(): void {
		if (this.place.isWaiting && this.load.used === 0) super.giveUp();
	}

	private giveWay(nowMs: number): void {
		const { place } = this;
		this.isReplaced = isRetired(this.runtime.host, this.isReplaced);
		if (!this.isReplaced) return;
		place.barredUntilMs = Math.max(place.barredUntilMs, nowMs + TURN_MS);
		if (place.isWaiting && this.load.used === 0) place.leave();
	}

	private get safeAmount(): number {
		const { uses } = this.terms;
		let amount = Infinity;
		for (let at = 0; at < uses.length; at++) amount = Math.min(amount, uses[at].safe[this.runtime.host.id] ?? 0);
		return amount;
	}

	/** How much of the shared budget this board's load may draw even without a Raft majority. */
	private get floor(): number {
		if (!this.earlier?.isStopping) this.earlier = undefined;
		return this.earlier ? 0 : Math.min(this.safeAmount, this.most);
	}

	get claim(): number {
		return Math.max(this.load.used, this.isLeaving ? 0 : Math.min(this.allocation.fair, this.most));
	}

	/**
	 * Updates how much this board's electrical load may draw.
	 * @returns until when the output pins that power the load may be on
	 */
	private decide(nowMs: number): number {
		const { load, place } = this;
		this.follow(nowMs);
		if (this.outputs && this.startedMs > 0 && nowMs >= this.outputs.restedMs) load.rise(nowMs);
		// A load that has failed is switched on again after a backoff. Reset that backoff only once the load has obeyed a
		// lower limit or has run for long, because a faulty load starts without an error too.
		const isProven = load.settle(nowMs) || (this.startedMs > 0 && nowMs >= this.startedMs + PROVEN_MS);
		if (isProven) this.succeed();
		if (this.excess && nowMs >= this.excess.overflowsMs) this.bar(this.excess, nowMs);
		if (nowMs >= load.confirmByMs) this.drop();
		this.adjust(nowMs);
		this.noteExcess(nowMs);
		this.keepLease(load.used > this.safeAmount);
		if (load.used === 0) return 0;
		const followedMs = this.reliedUntilMs(nowMs + place.lease.reliedMs) + load.followMs;
		return Math.min(load.confirmByMs, followedMs, this.excess?.overflowsMs ?? Infinity);
	}

	/**
	 * Recomputes this board's part of the shared budget from the store, and until when the board may rely on that part.
	 */
	private follow(nowMs: number): void {
		const { allocation, place } = this;
		const { lease } = place;
		// If this board has lost its reservation of power, treat it as ending now, unless it had already expired.
		// Backdating the end would shorten the time that the electrical load gets to ramp down.
		const endedMs = Math.min(this.trustedUntilMs, nowMs);
		if (nowMs >= place.firstUntilMs) {
			this.trustedUntilMs = endedMs;
			return allocation.forget();
		}
		const view = this.runtime.view(this.name);
		const hasNews = view.reach(place.position) && view.changes !== allocation.changes;
		const bound = hasNews ? allocation.review(view, place, this.terms.limits, this.totals) : Infinity;
		const renewedUntilMs = view.reach(lease.revision) ? lease.untilMs : this.trustedUntilMs;
		this.trustedUntilMs = Math.max(endedMs, Math.min(renewedUntilMs, allocation.freshUntilMs));
		if (hasNews) this.lowerTo(bound, nowMs);
	}

	/**
	 * @returns `timeMs`, or the expiry of this board's reservation of power if that is earlier. The expiry is ignored
	 * while the electrical load's limit is within the safe amount, which needs no reservation
	 */
	private reliedUntilMs(timeMs: number): number {
		return this.amount > this.safeAmount ? Math.min(timeMs, this.trustedUntilMs) : timeMs;
	}

	private keepLease(isNeeded: boolean): void {
		if (isNeeded && !this.needsLease) this.place.lease.beginJob();
		if (!isNeeded && this.needsLease) this.place.lease.endJob();
		this.needsLease = isNeeded;
	}

	/**
	 * Moves the electrical load's limit towards its fair part of the shared budget. The limit falls at once, but rises
	 * only as far as this board has reserved capacity in the store.
	 */
	private adjust(nowMs: number): void {
		if (this.isLeaving || !this.isWilling) return this.amount > 0 ? this.tell(0, nowMs) : undefined;
		const fair = nowMs < this.trustedUntilMs ? Math.min(this.allocation.fair, this.most) : 0;
		this.lowerTo(fair, nowMs);
		const granted = this.allocation.revision >= this.place.writtenRevision ? this.allocation.granted : 0;
		const allowed = Math.max(this.floor, Math.min(fair, granted));
		if (allowed > this.amount && !this.load.isFalling) this.tell(allowed, nowMs);
	}

	private lowerTo(limit: number, nowMs: number): void {
		const amount = Math.max(this.floor, limit >= this.terms.least ? limit : 0);
		if (amount < this.amount) this.tell(amount, nowMs);
	}

	private tell(amount: number, nowMs: number): void {
		this.load.change(amount, amount < this.amount ? this.reliedUntilMs(nowMs) : nowMs);
		// If the program's `onAmount` fails, the load may not have got its new limit, so switch the load off.
		const onEnd = (hasSucceeded: boolean, error?: unknown) => {
			if (!hasSucceeded && this.load.used > 0) this.stopAtOnce(error);
		};
		guarded(this.runtime, CALLBACK_START, "onAmount", () => this.terms.onAmount(amount), onEnd);
	}

	/**
	 * Switches the electrical load off because its limit was lowered and the program has not called `confirm` in time to
	 * show that the load obeys. That is reported as an error, unless the `fairShare` is being closed.
	 */
	private drop(): void {
		if (this.isLeaving) return this.load.cut();
		const error = new Error(`${this.place.details} has lowered its amount, but confirm() has not reported it in time`);
		this.runtime.host.print(
			`${error.message}, so the outputs are off. Check the load, the calls of confirm, and followSeconds`,
		);
		this.stopAtOnce(error);
	}

	/** Tracks for how long the electrical load has drawn more than it is allowed. Returns true if it does so now. */
	private noteExcess(nowMs: number): boolean {
		const { allocation, load } = this;
		const hasMeter = this.terms.tolerance !== undefined;
		const isTooHigh = hasMeter
			? load.readsTooHigh(nowMs)
			: load.used > 0 && allocation.isClearlyExceeded(load.measured, load.used);
		if (isTooHigh) this.excess ??= new Excess(textOf(this.name), load.followMs);
		this.excess?.note(isTooHigh, nowMs);
		return isTooHigh;
	}

	/** Switches off a load that has drawn too much for too long, and locks it out for a while. */
	private bar(excess: Excess, nowMs: number): void {
		const { load, place, runtime } = this;
		if (this.isLeaving) return load.cut();
		const text = `measured ${Math.round(10 * load.reading) / 10}, allowed ${load.used}`;
		const returnsMs = excess.overflow(text, load.used > 0, nowMs);
		keepSource(runtime, excess);
		if (load.used === 0) return;
		place.barredUntilMs = returnsMs;
		const error = new Error(`the load of ${place.details} draws too much (${text})`);
		runtime.host.print(`${error.message}, so the outputs are off. Check the load, its meter, and the option tolerance`);
		this.stopAtOnce(error);
	}

	private stopAtOnce(error: unknown): void {
		const wasOn = this.amount > 0;
		this.load.cut();
		this.fail(error);
		if (wasOn) guarded(this.runtime, CALLBACK_START, "onAmount", () => this.terms.onAmount(0));
	}
}
