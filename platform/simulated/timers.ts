/** The SDK's module `timer`, as its modTimer.c behaves on an ESP32. */

export interface Timer {
	readonly callback: (timer: Timer) => void;
	dueMs: number;
	/** 0 for a timer that ends after its next call. */
	repeatMs: number;
	/** True if the timer was due when `fire` began, and has not been called since. */
	isFiring: boolean;
}

export interface TimerClock {
	/** Since the boot. */
	milliseconds(): number;
	/** Holds up the whole board. */
	delay(milliseconds: number): void;
}

/** @returns the interval that `Timer.repeat` takes for a given one */
export function intervalOf(repeatMs: number): number {
	return (repeatMs | 0) > 0 ? repeatMs : 1;
}

export class Timers {
	readonly #clock: TimerClock;
	/** null is a timer that was cleared. Only `fire` removes it, because callbacks clear timers too. */
	readonly #timers: (Timer | null)[] = [];

	constructor(clock: TimerClock) {
		this.#clock = clock;
	}

	set(callback: Timer["callback"], delayMs = 0, repeatMs = 0): Timer {
		if (typeof callback !== "function") throw new TypeError("a timer needs a function as its first argument");
		const timer = { callback, dueMs: 0, repeatMs: 0, isFiring: false };
		this.#timers.push(timer);
		this.schedule(timer, delayMs, repeatMs);
		return timer;
	}

	repeat(callback: Timer["callback"], repeatMs: number): Timer {
		const intervalMs = intervalOf(repeatMs);
		return this.set(callback, intervalMs, intervalMs);
	}

	/** @param times the delay, and the interval after it. Without both, the timer waits until it is scheduled again */
	schedule(timer: Timer, ...times: number[]): void {
		this.setTimes(timer, times);
	}

	/** As `schedule`, for a caller that has the times in an array. Spreading it would leave garbage in XS. */
	setTimes(timer: Timer, times: readonly number[]): void {
		if (!timer || !this.#timers.includes(timer)) throw new Error("the timer has ended; set a new one");
		const isPaused = times.length === 0;
		// As in the SDK, a text such as a key's value counts as its number.
		timer.dueMs = isPaused ? Infinity : this.#clock.milliseconds() + (times[0] | 0);
		timer.repeatMs = isPaused ? -1 : times[1] | 0;
		if (isPaused) timer.isFiring = false;
	}

	clear(timer: Timer | null = null): void {
		const at = this.#timers.indexOf(timer);
		if (at >= 0) this.#timers[at] = null;
	}

	delay(delayMs: number): void {
		if (!(delayMs >= 0 && delayMs <= 0x7fffffff)) throw new RangeError("invalid delay: give 0 or more milliseconds");
		this.#clock.delay(delayMs | 0);
	}

	/**
	 * Calls each timer that is due. A timer that is set meanwhile waits for the next call.
	 * @param callsMax how often a repeating timer that is behind may be called, for a caller that comes only now and then
	 */
	fire(callsMax = 1): void {
		const timers = this.#timers;
		const nowMs = this.#clock.milliseconds();
		// Most often only one timer is due, and on an emulated board each pass over all of them counts.
		let first = 0;
		let end = 0;
		for (let at = timers.length; at-- > 0;) {
			const timer = timers[at];
			if (timer === null || !(timer.dueMs <= nowMs || timer.isFiring)) continue;
			timer.isFiring = true;
			first = at;
			end ||= at + 1;
		}
		for (let at = first; at < end; at++)
			for (let calls = 0; calls < callsMax && timers[at]?.isFiring; calls++) this.#call(at, nowMs);
		for (let at = timers.indexOf(null); at >= 0; at = timers.indexOf(null)) timers.splice(at, 1);
	}

	#call(at: number, nowMs: number): void {
		const timer = this.#timers[at] as Timer;
		const { callback } = timer;
		// The interval counts from when the call was due, so a repeating timer does not drift.
		const nextMs = timer.dueMs + timer.repeatMs;
		timer.dueMs = nextMs;
		timer.isFiring = false;
		try {
			callback(timer);
		} finally {
			// This also ends a timer whose callback has scheduled it again without an interval.
			if (timer.repeatMs === 0) this.#timers[at] = null;
		}
		timer.isFiring = timer.dueMs === nextMs && nextMs <= nowMs;
	}

	/** How many timers have not ended. */
	get count(): number {
		let count = 0;
		for (let at = 0; at < this.#timers.length; at++) if (this.#timers[at] !== null) count++;
		return count;
	}

	/** Milliseconds until the next timer is due, or Infinity. */
	get idleMs(): number {
		let dueMs = Infinity;
		for (let timers = this.#timers, at = timers.length; at-- > 0;) {
			const timer = timers[at];
			if (timer !== null && timer.dueMs < dueMs) dueMs = timer.dueMs;
		}
		return dueMs - this.#clock.milliseconds();
	}
}
