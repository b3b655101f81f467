/** The SDK's module `timer`, on a clock that the caller drives. */

interface Timer {
	readonly callback: (timer: Timer) => void;
	dueMs: number;
	repeatMs: number;
}

export class Timers {
	nowMs = 0;
	private readonly timers: Timer[] = [];

	get isDue(): boolean {
		for (const { dueMs } of this.timers) if (dueMs <= this.nowMs) return true;
		return false;
	}

	set(callback: Timer["callback"], delayMs = 0, repeatMs = 0): Timer {
		const timer = { callback, dueMs: this.nowMs + delayMs, repeatMs };
		this.timers.push(timer);
		return timer;
	}

	repeat(callback: Timer["callback"], repeatMs: number): Timer {
		return this.set(callback, repeatMs, repeatMs);
	}

	/** @param delayMs without it, the timer waits until it is scheduled again */
	schedule(timer: Timer, delayMs = Infinity, repeatMs = 0): void {
		timer.dueMs = this.nowMs + delayMs;
		timer.repeatMs = repeatMs;
	}

	clear(timer?: Timer | null): void {
		if (!timer) return;
		timer.dueMs = Infinity;
		if (this.timers.includes(timer)) this.timers.splice(this.timers.indexOf(timer), 1);
	}

	/** Calls each timer that is due, once. As in the SDK, one that is set meanwhile waits for the next call. */
	fire(): void {
		for (const timer of this.timers.filter(({ dueMs }) => dueMs <= this.nowMs)) {
			if (timer.dueMs > this.nowMs) continue;
			timer.dueMs = timer.repeatMs === 0 ? Number.NaN : this.nowMs + timer.repeatMs;
			timer.callback(timer);
			// A timer that does not repeat ends, unless its callback has scheduled it.
			if (Number.isNaN(timer.dueMs)) this.clear(timer);
		}
	}
}
