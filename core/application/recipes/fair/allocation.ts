/** What the claims and totals in a board's copy allow its load. campaign.ts has the argument. */
import type { View } from "../../view";
import { type ClaimPlace, readClaims } from "./claim";
import { Division, type Limit, type Waiter } from "./division";
import type { Totals } from "./totals";

/** Without a tolerance, only an excess beyond both of these is clearly no error of the meter. */
const CLEAR_SHARE = 0.1;
const CLEAR_AMOUNT = 2;

export class Allocation {
	fair = 0;
	/** The board's claim if all claims on its limits fit, and otherwise 0. */
	granted = 0;
	/** Until when the totals are fresh. */
	freshUntilMs = 0;
	/** The revision and `View.changes` at the last review. */
	revision = 0;
	changes = 0;
	/** A load clearly overloads a limit if it is above `overload`, and more than `margin` above its own amount. */
	private overload = Infinity;
	private margin = 0;
	/** All that the fair amounts depended on, apart from the totals. */
	private demand = "";

	/** The board has lost its place, so it knows nothing of the others. */
	forget(): void {
		this.fair = this.granted = this.changes = 0;
		this.overload = Infinity;
	}

	/** @param bound what the program has confirmed; Infinity if it has not */
	isClearlyExceeded(bound: number, amount: number): boolean {
		return bound < Infinity && bound > Math.max(this.overload, amount + this.margin);
	}

	/**
	 * Computes the division again, after the store has changed.
	 * @returns the amount to which the board must lower first, because of totals that it has not followed one by one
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
