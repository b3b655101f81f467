/**
 * One board's part in `fairShare`. Each board has a key in the queue of `share`, which states its range and its claim:
 *
 *   fuse/r00000000002a = 16 of 6-16, board 1     has been told 10, but has not confirmed it yet
 *   fuse/r000000000031 = 10 of 6-16, board 2
 *   fuse/r000000000033 = 10 of 6-16, board 3     waits, because the claims are 36 of 32
 *   fuse/total = 32
 *
 * The loads never exceed the total, under these conditions. Each names its mutants (scripts/verify/mutants):
 *
 * 1. A load is within its board's claim or its safe amount. A claim falls only after the program has confirmed the lower
 *    amount (350), a confirmation does not count while the load may still be rising (350b), and the outputs go off if it
 *    is late (350c).
 * 2. A board raises its amount only to a claim that it has written, and only if its copy has that write (350d), and shows
 *    that all claims and safe amounts fit into the total (350e, 350f). Of all boards that have raised, the one with the
 *    latest copy has seen the claims of the others. So the loads fit.
 * 3. A claim outlasts its load. A board that cannot renew lowers to its safe amount (350g), while the cluster keeps its
 *    lease for the following time longer (350h). The board does not revoke it meanwhile (350m), nor at its next boot (350i).
 * 4. A waiter of `share` counts if it is older (350j). A younger one does not start, because a claim is no number.
 *
 * When the total falls, the claims exceed it, so by 2 nobody who knows of that raises. The loads fit again after the
 * lease and the following time:
 *
 * 5. A board relies on a renewal only once its copy has the revision of that answer (350k). So within the lease, it sees
 *    the new total or falls back by 3.
 * 6. Boards that see the new total with the same waiters lower to fair amounts, which add up to it. A board that has
 *    missed that state could compute another division. It lowers to what the claims of the others leave instead (350l).
 */
import { keyOf } from "../../../client/recipes/names";
import { CALLBACK_START } from "../../../text/thrown";
import type { Finding } from "../../../wire/problems";
import { Campaign } from "../../campaign";
import { checkRange, textOf } from "../../data";
import { guarded } from "../../errors";
import type { Runtime } from "../../runtime";
import type { View } from "../../view";
import { ClaimPlace } from "./claim";
import { Division, type SafeAmounts, sumOf } from "./division";
import { Load } from "./load";

/** The outputs' deadline moves on this often. */
const TURN_MS = 250;
/** After running for so long, a board that has failed begins with the shortest backoff again. */
const PROVEN_MS = 600_000;

export interface FairTerms {
	readonly total: number;
	readonly least: number;
	readonly most: number;
	readonly safe: SafeAmounts;
	readonly seconds: number;
	readonly followSeconds: number;
	onAmount(amount: number): unknown;
}

export class FairCampaign extends Campaign<ClaimPlace> {
	/** What is wrong with the total in the store; "" if nothing is. */
	private trouble = "";
	readonly terms: FairTerms;
	private readonly load: Load;
	/** An earlier share of this board with the same name, whose load may still use the safe amount. */
	private earlier: FairCampaign | undefined;
	most: number;
	private isLeaving = false;
	/** Until when the board may use more than its safe amount. */
	private trustedUntilMs = 0;
	/** True while this share keeps the lease from being revoked. */
	private needsLease = false;

	// What the board has seen at its last look into its copy.
	private seenChanges = 0;
	private seenRevision = 0;
	private seenTerms = "";
	private seenTotal = { modRevision: 0, version: 0 };
	private fair = 0;
	/** The board's claim if all claims fit, and otherwise 0. */
	private granted = 0;

	constructor(runtime: Runtime, name: Uint8Array, terms: FairTerms, earlier: FairCampaign | undefined) {
		super(runtime, new ClaimPlace(runtime, name, terms.seconds, terms), {});
		this.place.claimant = this;
		this.terms = terms;
		this.load = new Load(1000 * terms.followSeconds);
		this.earlier = earlier;
		this.most = terms.most;
	}

	get amount(): number {
		return this.load.amount;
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
		if (this.load.isFalling) this.runtime.host.wake();
	}

	ask(most: number): void {
		checkRange(most, "most", this.terms.least, this.terms.total);
		this.most = most;
		this.runtime.host.wake();
	}

	override problem(): Finding | undefined {
		return this.trouble === "" ? super.problem() : { code: "SHARE_TOTAL", name: textOf(this.name), text: this.trouble };
	}

	override close(): void {
		this.isLeaving = true;
		this.runtime.host.wake();
	}

	override turn(nowMs: number): number {
		this.place.look();
		const untilMs = this.decide(nowMs);
		const dueMs = Math.min(this.run(nowMs, untilMs, this.amount > 0 || this.safeAmount > 0), nowMs + TURN_MS);
		if (this.isLeaving && !this.place.isClosed && this.load.used === 0) super.close();
		return nowMs < this.trustedUntilMs ? Math.min(dueMs, this.trustedUntilMs) : dueMs;
	}

	/** `onAmount` takes the place of `onStart`. */
	protected override announce(): void {}

	private get safeAmount(): number {
		return this.terms.safe[this.runtime.host.id] ?? 0;
	}

	/** What the board may use without a majority. */
	private get floor(): number {
		if (!this.earlier?.isStopping) this.earlier = undefined;
		return this.earlier ? 0 : Math.min(this.safeAmount, this.most);
	}

	get claim(): number {
		return Math.max(this.load.used, this.isLeaving ? 0 : Math.min(this.fair, this.most));
	}

	/** @returns until when the outputs may be on */
	private decide(nowMs: number): number {
		const { load, place } = this;
		const { lease } = place;
		const isFirst = nowMs < place.firstUntilMs;
		const view = this.runtime.view(this.name);
		if (!isFirst) this.trustedUntilMs = Math.min(this.trustedUntilMs, nowMs);
		else if (view.reach(lease.revision)) this.trustedUntilMs = lease.untilMs;
		if (!isFirst) this.fair = this.granted = this.seenChanges = 0;
		else if (view.reach(this.place.position) && view.changes !== this.seenChanges) this.review(view, nowMs);
		// A start proves nothing, because a board that never confirms starts well each time.
		const isProven = load.settle(nowMs) || (this.startedMs > 0 && nowMs >= this.startedMs + PROVEN_MS);
		if (isProven) this.succeed();
		if (nowMs >= load.confirmByMs) this.drop();
		this.adjust(nowMs);
		this.keepLease(load.used > this.safeAmount);
		if (load.used === 0) return 0;
		return Math.min(load.confirmByMs, this.reliedUntilMs(nowMs + lease.reliedMs) + load.followMs);
	}

	/** @returns the given time, or an earlier one if the present amount depends on the lease */
	private reliedUntilMs(timeMs: number): number {
		return this.amount > this.safeAmount ? Math.min(timeMs, this.trustedUntilMs) : timeMs;
	}

	private keepLease(isNeeded: boolean): void {
		if (isNeeded && !this.needsLease) this.place.lease.beginJob();
		if (!isNeeded && this.needsLease) this.place.lease.endJob();
		this.needsLease = isNeeded;
	}

	/** Computes the division again, after the store has changed. */
	private review(view: View, nowMs: number): void {
		const entry = view.get(keyOf(this.name, "/total"));
		const { modRevision = 0, version = 0 } = entry ?? {};
		const total = this.totalOf(entry && textOf(entry.value));
		const division = new Division(view, this.name, this.place.position, this.terms.safe, total);
		const { own, terms, unclaimed } = division;
		const isOneStep = terms === this.seenTerms && version === this.seenTotal.version + 1;
		if (modRevision !== this.seenTotal.modRevision && !isOneStep) this.lowerTo((own?.claim ?? 0) + unclaimed, nowMs);
		this.seenChanges = view.changes;
		this.seenRevision = view.revision;
		this.seenTerms = terms;
		this.seenTotal = { modRevision, version };
		this.fair = division.fair;
		this.granted = unclaimed >= 0 ? (own?.claim ?? 0) : 0;
	}

	/** @param text the value of the key, which can only lower the total */
	private totalOf(text: string | undefined): number {
		const { safe, total } = this.terms;
		const [stated, least] = [text === undefined ? total : Math.floor(Number(text.trim() || Number.NaN)), sumOf(safe)];
		const isBad = Number.isNaN(stated) || (stated < least && least > 0);
		const reason = Number.isNaN(stated) ? "is no number" : "is below the sum of the safe amounts";
		const trouble = isBad ? `the key ${textOf(this.name)}/total ${reason}, so it counts as ${least}` : "";
		if (isBad && trouble !== this.trouble) this.runtime.host.print(trouble);
		this.trouble = trouble;
		return Math.max(least, Math.min(stated || 0, total));
	}

	/** Lowers the amount at once, and raises it as far as that is safe. */
	private adjust(nowMs: number): void {
		if (this.isLeaving || !this.isWilling(nowMs)) return this.amount > 0 ? this.tell(0, nowMs) : undefined;
		const fair = nowMs < this.trustedUntilMs ? Math.min(this.fair, this.most) : 0;
		this.lowerTo(fair, nowMs);
		const granted = this.seenRevision >= this.place.writtenRevision ? this.granted : 0;
		const allowed = Math.max(this.floor, Math.min(fair, granted));
		if (allowed > this.amount && !this.load.isFalling) this.tell(allowed, nowMs);
	}

	private lowerTo(limit: number, nowMs: number): void {
		const amount = Math.max(this.floor, limit >= this.terms.least ? limit : 0);
		if (amount < this.amount) this.tell(amount, nowMs);
	}

	private tell(amount: number, nowMs: number): void {
		this.load.change(amount, amount < this.amount ? this.reliedUntilMs(nowMs) : nowMs);
		// After an exception, the load may still have its old limit.
		const onEnd = (hasSucceeded: boolean, error?: unknown) => {
			if (!hasSucceeded && this.load.used > 0) this.stopAtOnce(error);
		};
		guarded(this.runtime, CALLBACK_START, "onAmount", () => this.terms.onAmount(amount), onEnd);
	}

	/** The following time is over. A share that is closed needs no confirmation, because its outputs go off anyway. */
	private drop(): void {
		if (this.isLeaving) return this.load.cut();
		const error = new Error(`${this.place.details} has lowered its amount, but confirm() has not reported it in time`);
		this.runtime.host.print(
			`${error.message}, so the outputs are off. Check the load, the calls of confirm, and followSeconds`,
		);
		this.stopAtOnce(error);
	}

	private stopAtOnce(error: unknown): void {
		const wasOn = this.amount > 0;
		this.load.cut();
		this.fail(error);
		if (wasOn) guarded(this.runtime, CALLBACK_START, "onAmount", () => this.terms.onAmount(0));
	}
}
