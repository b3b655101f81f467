/** The SDK's module `timer` on the emulated board. */
import { milliseconds } from "../board";

interface Timer {
	readonly callback: (timer: Timer) => void;
	/** NaN during the last call of its callback. */
	dueMs: number;
	repeatMs: number;
}

export class Timers {
	/** null is a timer that was cleared. Only `fire` removes it, because callbacks clear timers too. */
	readonly #timers: (Timer | null)[] = [];

	set(callback: Timer["callback"], delayMs = 0, repeatMs = 0): Timer {
		if (typeof callback !== "function") throw new TypeError("a timer needs a function as its first argument");
		const timer = { callback, dueMs: 0, repeatMs: 0 };
		this.#timers.push(timer);
		this.schedule(timer, delayMs, repeatMs);
		return timer;
	}

	repeat(callback: Timer["callback"], repeatMs: number): Timer {
		return this.set(callback, repeatMs, repeatMs);
	}

	/** @param delayMs without it, the timer waits until it is scheduled again */
	schedule(timer: Timer, delayMs?: number, repeatMs = 0): void {
		if (!this.#timers.includes(timer)) throw new Error("the timer has ended; set a new one");
		// As in the SDK, a text such as a key's value counts as its number.
		timer.dueMs = delayMs === undefined ? Infinity : milliseconds() + (delayMs | 0);
		timer.repeatMs = repeatMs | 0;
	}

	clear(timer: Timer | null = null): void {
		const at = this.#timers.indexOf(timer);
		if (at >= 0) this.#timers[at] = null;
	}

	/** Holds up the whole board, as on a chip. */
	delay(delayMs: number): void {
		for (const endMs = milliseconds() + (delayMs | 0); milliseconds() < endMs; );
	}

	/** Calls each timer that is due, once. A timer that is set meanwhile waits for the next call. */
	fire(): void {
		const timers = this.#timers;
		const nowMs = milliseconds();
		for (let at = 0, count = timers.length; at < count; at++) {
			const timer = timers[at];
			if (timer === null || timer.dueMs > nowMs) continue;
			timer.dueMs = timer.repeatMs === 0 ? Number.NaN : nowMs + timer.repeatMs;
			timer.callback(timer);
			if (Number.isNaN(timer.dueMs)) timers[at] = null;
		}
		for (let at = timers.indexOf(null); at >= 0; at = timers.indexOf(null)) timers.splice(at, 1);
	}

	/** Milliseconds until the next timer is due, or Infinity. */
	get idleMs(): number {
		let dueMs = Infinity;
		for (let at = 0; at < this.#timers.length; at++) dueMs = Math.min(dueMs, this.#timers[at]?.dueMs ?? Infinity);
		return dueMs - milliseconds();
	}
}
