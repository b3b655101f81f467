/** Computes how much of a shared budget this board's load may use. campaign.ts explains why that is safe. */
import type { View } from "../../access/view.ts";
import { type ClaimPlace, readClaims } from "./claim.ts";
import { Division, type Limit, type Waiter } from "./division.ts";
import type { Totals } from "./totals.ts";

/**
 * Without the option `tolerance`, a load counts as drawing too much only if its excess is above both 10 % of the shared
 * capacity and 2 units (such as amperes), to rule out a meter's error.
 */
const CLEAR_SHARE = 0.1;
const CLEAR_AMOUNT = 2;

export class Allocation {
	fair = 0;
	/**
	 * How much of the shared budget this board may use: the amount that it has reserved, or 0 while all boards'
	 * reservations together exceed a limit, such as a fuse, that applies to its load.
	 */
	granted = 0;
	/** When the shared budget's capacity, such as a stored meter reading, becomes too old to trust (`maxAgeMs`). */
	freshUntilMs = 0;
	/** The store's revision when the shared budget was last divided. */
	revision = 0;
	/** The store's change counter (`View.changes`) when the shared budget was last divided. */
	changes = 0;
	/** The consumption above which this board's load overloads a limit, such as a fuse, by more than a meter's error. */
	private overload = Infinity;
	/** The allowance for meter error: a load counts as overloading a fuse only if it is this far above its share. */
	private margin = 0;
	/** A fingerprint of the boards that share the budget and their maximum demands, so that `review` detects a change. */
	private demand = "";

	/** Resets this board's share of the budget to 0, as when its reservation has expired and the division is unknown. */
	forget(): void {
		this.fair = this.granted = this.changes = 0;
		this.overload = Infinity;
	}

	/**
	 * Checks whether the device that this board controls (its load) consumes too much of a shared budget.
	 * @param bound the load's consumption as the program last passed it to `confirm`; Infinity if there is none
	 * @returns true if the load draws more than `amount` and overloads a limit, each by more than a meter's error
	 */
	isClearlyExceeded(bound: number, amount: number): boolean {
		return bound < Infinity && bound > Math.max(this.overload, amount + this.margin);
	}

	/**
	 * Recomputes this board's share of a budget, such as a fuse's current, after the store has changed. If the capacity
	 * dipped since the last call, other boards may have seen that and count on this board to cut its consumption too.
	 * @returns the amount to which this board's load must therefore drop before it may rise again: its lowest share at
	 * those interim capacities or, if that is unknown, what the others' reservations leave; Infinity if it need not drop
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
