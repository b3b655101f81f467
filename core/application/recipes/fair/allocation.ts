/** Computes how much of a shared budget this board's load may use. campaign.ts explains why that is safe. */
import type { View } from "../../view";
import { type ClaimPlace, readClaims } from "./claim";
import { Division, type Limit, type Waiter } from "./division";
import type { Totals } from "./totals";

/**
 * Without the option `tolerance`, a load counts as drawing too much only if its excess is above both 10 % of the shared
 * capacity and 2 units (such as amperes), to rule out a meter's error.
 */
const CLEAR_SHARE = 0.1;
const CLEAR_AMOUNT = 2;

export class Allocation {
	fair = 0;
	/** The amount that this board has reserved (its claim), or 0 if all claims together exceed a limit that it uses. */
	granted = 0;
	/** When the budget's capacity in the store, such as a meter's value, becomes older than `maxAgeMs`. */
	freshUntilMs = 0;
	/** The store's revision when the shared budget was last divided. */
	revision = 0;
	/** The store's change counter (`View.changes`) when the shared budget was last divided. */
	changes = 0;
	/** The consumption above which this board's load overloads a limit, such as a fuse, by more than a meter's error. */
	private overload = Infinity;
	/** A load counts as overloading a fuse only if it also draws this much more than it is allowed. */
	private margin = 0;
	/** A fingerprint of the queued boards and their demands at the last call of `review`, to detect a change. */
	private demand = "";

	/** Resets the allocation, as when the board has lost its place in the queue and so knows nothing of the other loads. */
	forget(): void {
		this.fair = this.granted = this.changes = 0;
		this.overload = Infinity;
	}

	/**
	 * @param bound the load's consumption as last passed to `confirm`; Infinity if there is none
	 * @returns true if the load draws more than `amount` and overloads a limit, each by more than a meter's error
	 */
	isClearlyExceeded(bound: number, amount: number): boolean {
		return bound < Infinity && bound > Math.max(this.overload, amount + this.margin);
	}

	/**
	 * Divides the budget among the boards again, after the store has changed.
	 * @returns the amount to which the load must drop before it may rise again, in case the budget's capacity was lower
	 * at some time since the last call; Infinity if it need not drop
	 */
	review(view: View, { name, position }: ClaimPlace, limits: readonly Limit[], totals: Totals): number {
		const claims = readClaims(view, name, position, limits);
		const own = claims.waiters.find((waiter) => waiter.position === position);
		const demand = [claims.foreign, ...claims.waiters.map((waiter) => `${waiter.position} ${waiter.most}`)].join();
		const steps = totals.look(view);
		const hasMissed = steps === undefined || (steps.length > 0 && demand !== this.demand);
		this.forget();
		this.demand = demand;
		this.changes = view.changes;
		this.revision = view.revision;
		this.freshUntilMs = totals.freshUntilMs;
		if (own === undefined) return 0;
		const { present } = totals;
		const division = new Division(claims, limits, present);
		const unclaimed = division.unclaimed(own.uses);
		this.fair = division.fairOf(own);
		this.granted = unclaimed >= 0 ? own.claim : 0;
		this.noteOverload(division, own);
		if (hasMissed) return own.claim + unclaimed;
		let bound = Infinity;
		for (const step of steps)
			if (step.join() !== present.join()) bound = Math.min(bound, new Division(claims, limits, step).fairOf(own));
		return bound;
	}

	private noteOverload(division: Division, own: Waiter): void {
		for (const limit of own.uses) {
			const margin = Math.max(CLEAR_AMOUNT, CLEAR_SHARE * division.totalOf(limit));
			const overload = division.roomOf(own, limit) + margin;
			if (overload < this.overload) [this.overload, this.margin] = [overload, margin];
		}
	}
}
