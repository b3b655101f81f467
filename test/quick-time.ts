/**
 * A clock for tests whose members and commands run in this process, on real sockets and files. It skips ahead while they
 * all wait, so elections, leases and time limits keep their lengths and cost about a tenth. It moves `performance.now` and
 * the timers. `Date` and `AbortSignal.timeout` keep the real time.
 */
import { addAbortListener } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import type { TimerOptions } from "node:timers";
import promises from "node:timers/promises";

/** The most that is skipped in each idle millisecond. */
const SKIP_MS_MAX = 10;
/** Child processes, and requests to the threads of Node.js, which need their real time. */
const OF_OTHERS = /^ProcessWrap|^FSReq|^GetAddrInfo/;

const REAL = { setTimeout, setInterval, clearTimeout, clearInterval };
const realSleep = promises.setTimeout;
const realNow = performance.now.bind(performance);
const realOrigin = performance.timeOrigin;
/** It outlasts a suite, because that clock must never go back. */
let skippedMs = 0;

/** Gives the calling suite that clock. Call it before the suite's hooks. */
export function useQuickTime(): void {
	before(function () {
		// Added only now, it comes after the suite's own hooks.
		this.runnable().parent?.afterAll(start());
	});
}

/** Real timers that ring early once the clock has skipped to their time. */
class Timers {
	readonly #pending = new Map<NodeJS.Timeout, { readonly dueMs: number; readonly ring: () => void }>();

	set(repeats: boolean, callback: (...given: unknown[]) => void, delayMs = 1, ...given: unknown[]): NodeJS.Timeout {
		const ring = () => {
			if (!this.#pending.delete(timer)) return;
			if (repeats) timer.refresh();
			else timer.unref();
			callback(...given);
		};
		const timer = (repeats ? REAL.setInterval : REAL.setTimeout)(ring, delayMs);
		const refresh = timer.refresh.bind(timer);
		timer.refresh = () => {
			this.#pending.set(timer, { dueMs: performance.now() + Math.max(1, delayMs), ring });
			return refresh();
		};
		return timer.refresh();
	}

	clear(timer: NodeJS.Timeout): void {
		this.#pending.delete(timer);
		REAL.clearTimeout(timer);
	}

	/** Skips time, but not beyond the next timer, and rings those that are due. */
	skip(limitMs: number): void {
		const byTime = [...this.#pending].sort(([, one], [, other]) => one.dueMs - other.dueMs);
		skippedMs += Math.max(0, Math.min(limitMs, (byTime[0]?.[1].dueMs ?? 0) - performance.now()));
		// Promises run between two timers, and may clear the second.
		for (const [timer, entry] of byTime)
			if (entry.dueMs <= performance.now()) setImmediate(() => this.#pending.get(timer) === entry && entry.ring());
	}
}

function sleep<Value>(delayMs: number, value: Value, { ref = true, signal }: TimerOptions = {}): Promise<Value> {
	const { promise, reject, resolve } = Promise.withResolvers<Value>();
	const timer = setTimeout(resolve, delayMs, value);
	if (!ref) timer.unref();
	const listener = signal && addAbortListener(signal, () => reject(signal.reason));
	return promise.finally(() => {
		clearTimeout(timer);
		listener?.[Symbol.dispose]();
	});
}

/** @returns a function that ends the skipping */
function start(): () => void {
	const timers = new Timers();
	let idleMs = performance.nodeTiming.idleTime;
	const ticker = REAL.setInterval(() => {
		// On loopback, a datagram arrives before its sender goes on. So nothing is under way once the loop has waited.
		const hasWaited = performance.nodeTiming.idleTime > idleMs;
		idleMs = performance.nodeTiming.idleTime;
		timers.skip(hasWaited && !process.getActiveResourcesInfo().some((name) => OF_OTHERS.test(name)) ? SKIP_MS_MAX : 0);
	}, 1);
	const clear = timers.clear.bind(timers);
	const [setTimeout, setInterval] = [false, true].map((repeats) => timers.set.bind(timers, repeats));
	performance.now = () => realNow() + skippedMs;
	// The sum of both is the time of day, also in later suites of this process.
	Object.defineProperty(performance, "timeOrigin", { get: () => realOrigin - skippedMs, configurable: true });
	install({ setTimeout, setInterval, clearTimeout: clear, clearInterval: clear }, sleep);
	return () => {
		REAL.clearInterval(ticker);
		install(REAL, realSleep);
	};
}

function install(globals: Record<keyof typeof REAL, unknown>, setTimeout: unknown): void {
	Object.assign(globalThis, globals);
	Object.assign(promises, { setTimeout });
	syncBuiltinESMExports();
}
