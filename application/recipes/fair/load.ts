/** Tracks the allowed and measured draw of an electrical load that obeys a new limit slowly, like a charging car. */

/**
 * An electrical load has `followSeconds` to obey a new limit. This much at the end of that time is reserved for the
 * program to report the measured draw with `confirm`.
 */
const CONFIRMING_MS = 500;
/** If two turns are further apart than this, the program has hung and missed measurements. */
const BLOCKED_MS = 1000;

/** A reduction of the load's allowed draw that the program has not confirmed yet. */
interface Step {
	readonly from: number;
	readonly to: number;
	readonly byMs: number;
}

export class Load {
	/** How much the electrical load may draw, as last passed to the program's `onAmount`. */
	amount = 0;
	/** The response time: how long the load may take to follow a new limit. */
	readonly followMs: number;
	/** The electrical load's last measured draw, from `confirm`. Unlike `measured`, it is kept when the limit changes. */
	reading = 0;
	private readonly tolerance: number;
	/** The load's consumption as last passed to `confirm`; Infinity if there was no call since its limit changed. */
	measured = Infinity;
	/** When the program last reported the load's consumption with `confirm`. */
	measuredMs = 0;
	private settledMs = 0;
	/** The reductions of the load's allowed draw that the program has not confirmed yet, the oldest first. */
	private readonly steps: Step[] = [];
	/** Until this time, the electrical load may be ramping up, so a low reading does not prove that it obeys a limit. */
	private risesUntilMs = 0;
	/** Until this time, the load may still be ramping down, although the program has confirmed its lower limit. */
	private fallsUntilMs = 0;

	constructor(followMs: number, tolerance: number) {
		this.tolerance = tolerance;
		this.followMs = followMs;
	}

	get isFalling(): boolean {
		return this.steps.length > 0;
	}

	/**
	 * The most that the electrical load may be drawing now. After its limit is lowered, the old limit counts until a
	 * meter reading confirms the drop.
	 */
	get used(): number {
		return this.isFalling ? this.steps[0].from : this.amount;
	}

	/**
	 * Compares the last reading with the load's allowed draw plus `tolerance`, the meter's error. Just after a reduction
	 * the margin is tripled: the reading that confirmed it may have used the margin, and the meter may have erred low
	 * then and high now.
	 * @returns true if the reading is too high, or is no number
	 */
	readsTooHigh(nowMs: number): boolean {
		return !(this.reading <= this.used + (nowMs < this.fallsUntilMs ? 3 : 1) * this.tolerance);
	}

	/**
	 * When the program must have confirmed, with a meter reading, that the electrical load obeys the oldest pending
	 * reduction of its limit; Infinity if none is pending.
	 */
	get confirmByMs(): number {
		return this.isFalling ? this.steps[0].byMs : Infinity;
	}

	/**
	 * Sets the amount that the electrical load may draw.
	 * @param sinceMs when the load's time to respond begins
	 */
	change(amount: number, sinceMs: number): void {
		if (amount < this.amount) this.steps.push({ from: this.amount, to: amount, byMs: sinceMs + this.followMs });
		else this.rise(sinceMs);
		this.amount = amount;
		this.measured = Infinity;
	}

	/** Notes that the load may begin to draw more, because its allowed draw has risen or its contactor closes. */
	rise(nowMs: number): void {
		this.risesUntilMs = nowMs + this.followMs - CONFIRMING_MS;
	}

	confirm(used: number, nowMs: number): void {
		this.measured = this.reading = used;
		this.measuredMs = nowMs;
	}

	/**
	 * Removes the pending reductions of the load's limit that a reading has confirmed. Call it in each turn.
	 * A reading that was taken while the load may still have been ramping up counts only just before the
	 * reduction's deadline, and only if the program has not hung since.
	 * @returns true if a reduction was removed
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

	/** Sets the load's allowed draw to 0 because its power is switched off. The program need not confirm that. */
	cut(): void {
		this.steps.length = 0;
		this.amount = this.reading = 0;
	}
}
