/** The SDK's module `timer`, on a clock that the caller drives. */

interface Timer {
	readonly callback: () => void;
	dueMs: number;
	repeatMs: number;
}

export class Timers {
	nowMs = 0;
	private readonly timers: Timer[] = [];

	set(callback: () => void, delayMs = 0, repeatMs = 0): Timer {
		const timer = { callback, dueMs: this.nowMs + delayMs, repeatMs };
		this.timers.push(timer);
		return timer;
	}

	schedule(timer: Timer, delayMs: number, repeatMs = 0): void {
		timer.dueMs = this.nowMs + delayMs;
		timer.repeatMs = repeatMs;
	}

	/** Calls each timer that is due, once. As in the SDK, one that is set meanwhile waits for the next call. */
	fire(): void {
		for (const timer of this.timers.filter(({ dueMs }) => dueMs <= this.nowMs)) {
			if (timer.repeatMs === 0) this.timers.splice(this.timers.indexOf(timer), 1);
			timer.dueMs = this.nowMs + timer.repeatMs;
			timer.callback();
		}
	}
}
