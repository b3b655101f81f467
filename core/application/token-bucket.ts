/** A rate limit: a burst at once, and then one for each pause. */
export class TokenBucket {
	/** When the pauses of all that was spent will have passed. */
	paidMs = 0;
	private readonly pauseMs: number;

	constructor(pauseMs: number) {
		this.pauseMs = pauseMs;
	}

	/** @returns from when one more fits into a burst of this size */
	freeMs(burst: number): number {
		return this.paidMs - (burst - 1) * this.pauseMs;
	}

	/** @param debtMax forgives what is owed beyond so many pauses */
	spend(nowMs: number, count = 1, debtMax = Infinity): void {
		this.paidMs = Math.min(Math.max(this.paidMs, nowMs) + count * this.pauseMs, nowMs + debtMax * this.pauseMs);
	}
}
