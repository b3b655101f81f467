/** Keeps the times for the checks of promises.ts, so that those need no state. */
import type { Boards } from "../../host/testing/boards.ts";
import { seconds } from "../../host/testing/faults/duration.ts";
import { STEP_MS, type World } from "./world.ts";

export interface SitePromise {
	readonly sentence: string;
	/** True if it is also checked after each write to a pin. */
	readonly isInstant?: boolean;
	/** The time between two checks, if it is more than a step. */
	readonly everyMs?: number;
	check(world: World, boards: Boards, judge: Judge): void;
}

export class Broken extends Error {
	readonly promise: number;

	constructor(promise: number, message: string) {
		super(message);
		this.promise = promise;
	}
}

/** Judges one promise. */
export class Judge {
	/** The last time at which something was wrong, but still had time to come right. */
	pendingMs = 0;
	readonly promise: SitePromise;
	readonly #number: number;
	readonly #world: World;
	readonly #latched = new Set<string>();
	readonly #spans = new Map<string, { firstMs: number; lastMs: number }>();
	readonly #values = new Map<string, { readonly value: unknown; readonly sinceMs: number }>();

	constructor(number: number, promise: SitePromise, world: World) {
		this.#number = number;
		this.promise = promise;
		this.#world = world;
	}

	fail(what: string): never {
		const { nowMs } = this.#world;
		throw new Broken(
			this.#number,
			`promise ${this.#number} is broken at ${seconds(nowMs)}: ${what}\n"${this.promise.sentence}"`,
		);
	}

	/** Call it in each step in which something is the case. @returns for how long it has been the case */
	lasted(what: string): number {
		const { nowMs } = this.#world;
		let span = this.#spans.get(what);
		if (!span || span.lastMs < nowMs - (this.promise.everyMs ?? STEP_MS))
			this.#spans.set(what, (span = { firstMs: nowMs, lastMs: nowMs }));
		span.lastMs = nowMs;
		return nowMs - span.firstMs;
	}

	/**
	 * Something is wrong in this step, which the promise allows for a time.
	 * @param isAwaited false if the run may end meanwhile
	 */
	allow(milliseconds: number, what: string, isAwaited = true): void {
		const lastedMs = this.lasted(what);
		// A restless pump is off for a moment in each turn, which may fall on a step again and again.
		if (lastedMs > 0 && isAwaited) this.pendingMs = this.#world.nowMs;
		if (lastedMs > milliseconds) this.fail(`${what} for more than ${seconds(milliseconds)}`);
	}

	/** @returns true from a step with `set` until one with `reset` */
	latch(name: string, set: boolean, reset: boolean): boolean {
		if (reset) this.#latched.delete(name);
		else if (set) this.#latched.add(name);
		return this.#latched.has(name);
	}

	/** @returns for how long the value before this one had lasted; undefined if the value is the same, or the first */
	changed(name: string, value: unknown): number | undefined {
		const { nowMs } = this.#world;
		const before = this.#values.get(name);
		if (before?.value === value) return undefined;
		this.#values.set(name, { value, sinceMs: before ? nowMs : -Infinity });
		return before && nowMs - before.sinceMs;
	}
}
