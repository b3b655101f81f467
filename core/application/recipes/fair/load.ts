/** What a board knows about a load that follows its limit slowly, such as a car at a charger. */

/** The last part of the response time, which is reserved for the program's call of `confirm`. */
const CONFIRMING_MS = 500;
/** After such a pause between two turns, the program has missed measurements. */
const BLOCKED_MS = 1000;

/** A lowering that the program has not confirmed yet. */
interface Step {
	readonly from: number;
	readonly to: number;
	readonly byMs: number;
}

export class Load {
	/** The limit that the program was told last. */
	amount = 0;
	/** The response time: how long the load may take to follow a new limit. */
	readonly followMs: number;
	/** What the program has confirmed last. */
	reading = 0;
	private readonly tolerance: number;
	/** What the program has confirmed since the amount changed, and when. */
	measured = Infinity;
	measuredMs = 0;
	private settledMs = 0;
	/** The lowerings that are not confirmed yet, the oldest first. */
	private readonly steps: Step[] = [];
	/** Until then, the load may still be on its way up, so a low measurement proves nothing. */
	private risesUntilMs = 0;
	/** When the response time of the last confirmed lowering ends. */
	private fallsUntilMs = 0;

	constructor(followMs: number, tolerance: number) {
		this.tolerance = tolerance;
		this.followMs = followMs;
	}

	get isFalling(): boolean {
		return this.steps.length > 0;
	}

	/** The most that the load may be using. */
	get used(): number {
		return this.isFalling ? this.steps[0].from : this.amount;
	}

	/**
	 * Checks the last reading. Just after a lowering it allows three tolerances: a meter that reads low can confirm a
	 * load that is still two tolerances too high, and its next reading can err upwards by a third.
	 * @returns true if the reading is too high, or is no number
	 */
	readsTooHigh(nowMs: number): boolean {
		return !(this.reading <= this.used + (nowMs < this.fallsUntilMs ? 3 : 1) * this.tolerance);
	}

	/** When the next confirmation is due. */
	get confirmByMs(): number {
		return this.isFalling ? this.steps[0].byMs : Infinity;
	}

	/** Sets the load's limit. @param sinceMs when the load's time to respond begins */
	change(amount: number, sinceMs: number): void {
		if (amount < this.amount) this.steps.push({ from: this.amount, to: amount, byMs: sinceMs + this.followMs });
		else this.rise(sinceMs);
		this.amount = amount;
		this.measured = Infinity;
	}

	/** The load may begin to rise, because its amount has risen or its contactor closes. */
	rise(nowMs: number): void {
		this.risesUntilMs = nowMs + this.followMs - CONFIRMING_MS;
	}

	confirm(used: number, nowMs: number): void {
		this.measured = this.reading = used;
		this.measuredMs = nowMs;
	}

	/**
	 * Ends the lowerings that the program has confirmed. Call it in each turn. A reading that was taken while the load
	 * may still have been rising counts only at the end of the response time, and only if the program has not hung since.
	 * @returns true if a lowering has ended
	 */
	settle(nowMs: number): boolean {
		const { length } = this.steps;
		const isEarly = this.measuredMs < this.risesUntilMs;
		if (isEarly && nowMs > this.settledMs + BLOCKED_MS) this.measured = Infinity;
		this.settledMs = nowMs;
		while (this.isFalling && this.measured <= this.steps[0].to + this.tolerance) {
			if (isEarly && nowMs < this.confirmByMs - CONFIRMING_MS) break;
			this.fallsUntilMs = this.confirmByMs;
			this.steps.shift();
		}
		return this.steps.length < length;
	}

	/** The outputs go off, which needs no confirmation. */
	cut(): void {
		this.steps.length = 0;
		this.amount = this.reading = 0;
	}
}
