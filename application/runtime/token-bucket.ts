/** A rate limit. Each action spends a token, and the bucket regains one token per `pauseMs` until it is full. */
export class TokenBucket {
	/** When the bucket is full again. Each token that is spent adds `pauseMs` to this time. */
	paidMs = 0;
	private readonly pauseMs: number;

	constructor(pauseMs: number) {
		this.pauseMs = pauseMs;
	}

	/** @returns the earliest time at which a bucket with a capacity of `burst` tokens has a token to spend */
	freeMs(burst: number): number {
		return this.paidMs - (burst - 1) * this.pauseMs;
	}

	/**
	 * Takes tokens, even from an empty bucket, whose level then goes negative.
	 * @param debtMax the level drops to at most this many tokens below full
	 */
	spend(nowMs: number, count = 1, debtMax = Infinity): void {
		this.paidMs = Math.min(Math.max(this.paidMs, nowMs) + count * this.pauseMs, nowMs + debtMax * this.pauseMs);
	}
}
