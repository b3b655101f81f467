/** The module `timer` as a program gets it. It keeps track of the program's timers, apart from those of the firmware. */
import { intervalOf, type Timer, type Timers } from "../../../platform/simulated/timers.ts";
import type { TimerKind, Usage } from "./usage.ts";

/** The ordinary faults of a run leave enough time for shorter timers. */
const SLOW_MS = 10_000;
/** The time between two timers that fire early. It is enough for a write. */
const HASTENED_MS = 200;

type Callback = Timer["callback"];

export class ProgramTimers {
	/** The timers that have not ended. Only a slow one has a kind. */
	readonly running = new Map<Timer, TimerKind | null>();
	readonly #callbacks = new WeakMap<Timer, Callback>();
	readonly #timers: Timers;
	readonly #usage: Usage;
	readonly #caller: () => string;

	/** @param caller returns the line of the program that runs now */
	constructor(timers: Timers, usage: Usage, caller: () => string) {
		this.#timers = timers;
		this.#usage = usage;
		this.#caller = caller;
	}

	set(callback: Callback, delayMs = 0, repeatMs = 0): Timer {
		const noted = typeof callback === "function" ? (timer: Timer) => this.#call(callback, timer) : callback;
		const timer = this.#timers.set(noted, delayMs, repeatMs);
		this.#callbacks.set(timer, callback);
		this.running.set(timer, this.#kindOf(timer, delayMs, repeatMs));
		return timer;
	}

	repeat(callback: Callback, repeatMs: number): Timer {
		const intervalMs = intervalOf(repeatMs);
		return this.set(callback, intervalMs, intervalMs);
	}

	schedule(timer: Timer, ...times: number[]): void {
		this.#timers.schedule(timer, ...times);
		this.running.set(timer, this.#kindOf(timer, ...times));
	}

	clear(timer: Timer): void {
		this.#timers.clear(timer);
		this.running.delete(timer);
	}

	delay(delayMs: number): void {
		this.#timers.delay(delayMs);
	}

	/** Lets the slow timers fire now, in their order. */
	hasten(): void {
		const slow = [...this.running].flatMap(([timer, kind]) => (kind ? timer : []));
		slow.sort((one, other) => one.dueMs - other.dueMs);
		for (const [at, timer] of slow.entries()) this.#timers.schedule(timer, HASTENED_MS * at, timer.repeatMs);
	}

	#call(callback: Callback, timer: Timer): void {
		const kind = this.running.get(timer);
		if (kind) kind.hasFired = true;
		this.#usage.timerCalls++;
		try {
			callback(timer);
		} finally {
			if (timer.repeatMs === 0) this.running.delete(timer);
		}
	}

	#kindOf(timer: Timer, firstMs = 0, repeatMs = 0): TimerKind | null {
		const delayMs = Math.max(firstMs, repeatMs);
		if (!(delayMs >= SLOW_MS)) return null;
		if (delayMs >= 2 ** 31) {
			this.#usage.warn(
				`the timer at ${this.#caller()} fires too early, because its delay overflows after 24.8 days. Count days instead`,
			);
			return null;
		}
		// Finding the line is slow, and a program may restart a timeout many times a second.
		const name = `${this.#callbacks.get(timer)} ${Math.round(Math.log2(delayMs))}`;
		const kind = this.#usage.timers.get(name) ?? { name, where: this.#caller(), delayMs, hasFired: false };
		this.#usage.timers.set(name, kind);
		return kind;
	}
}
