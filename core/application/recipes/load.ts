/** What a board knows about a load that follows its limit slowly, such as a car at a charger. */

/** The end of the following time is left for the confirmation to arrive. */
const CONFIRMING_MS = 500;

/** A lowering that the program has not confirmed yet. */
interface Step {
	readonly from: number;
	readonly to: number;
	readonly byMs: number;
}

export class Load {
	/** The limit that the program was told last. */
	amount = 0;
	/** What the program has confirmed since then. */
	measured = Infinity;
	readonly followMs: number;
	/** The oldest first. */
	private readonly steps: Step[] = [];
	/** Until then, the load may still be on its way up, so a low measurement proves nothing. */
	private risesUntilMs = 0;

	constructor(followMs: number) {
		this.followMs = followMs;
	}

	get isFalling(): boolean {
		return this.steps.length > 0;
	}

	/** The most that the load may be using. */
	get used(): number {
		return this.isFalling ? this.steps[0].from : this.amount;
	}

	/** When the next confirmation is due. */
	get confirmByMs(): number {
		return this.isFalling ? this.steps[0].byMs : Infinity;
	}

	/** @param sinceMs the following time counts from then */
	change(amount: number, sinceMs: number): void {
		if (amount < this.amount) this.steps.push({ from: this.amount, to: amount, byMs: sinceMs + this.followMs });
		else this.risesUntilMs = sinceMs + this.followMs - CONFIRMING_MS;
		this.amount = amount;
		this.measured = Infinity;
	}

	/**
	 * Ends the lowerings that the program has confirmed.
	 * @returns true if there was one
	 */
	settle(nowMs: number): boolean {
		const { length } = this.steps;
		if (nowMs < this.risesUntilMs) return false;
		while (this.isFalling && this.measured <= this.steps[0].to) this.steps.shift();
		return this.steps.length < length;
	}

	/** The outputs go off, which needs no confirmation. */
	cut(): void {
		this.steps.length = 0;
		this.amount = 0;
	}
}
