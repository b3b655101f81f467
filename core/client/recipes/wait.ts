/** Lets a recipe wait, within a time limit, until keys may have changed. The recipe then reads the keys again. */
import { COMPACTED, DONE } from "../../reasons.ts";
import { OPERATION_WATCH } from "../../wire/client-messages.ts";
import { RETRY_MS_MIN } from "../timing.ts";
import { type Driver, mayPass, type Patience, RecipeFailure } from "./driver.ts";

/** How long one member holds a watch request. Then a random member is asked, in case the last one is cut off. */
const TURN_MS = 2000;
/** How much longer the client waits for the member's answer. */
const ANSWER_MS = 3 * RETRY_MS_MIN;

export interface WaitOptions {
	/** How long to wait, in milliseconds, by default without end. With 0, the program only tries. */
	readonly waitMs?: number;
	/** When this resolves or rejects, the wait ends. */
	readonly stop?: Promise<unknown>;
	/** Gets the reason when a temporary refusal begins to delay the program, and DONE when the delay is over. */
	readonly onDelay?: (reason: number) => void;
}

export class Wait implements Patience {
	/** Is called when the option `stop` ends the wait. */
	onStop: (() => void) | undefined;
	private readonly driver: Driver;
	private readonly onDelay: WaitOptions["onDelay"];
	private endMs: number;
	private delay = DONE;
	/** Ends the present `forChange`. `Promise.race` with `stop` would leak a callback in that promise each time. */
	private wake: (() => void) | undefined;

	/** @throws TypeError that names a wrong option */
	constructor(driver: Driver, options: WaitOptions) {
		if (typeof options !== "object" || options === null) throw new TypeError("options must be an object");
		const { onDelay, stop, waitMs = Infinity } = options;
		if (Number.isNaN(Number(waitMs))) throw new TypeError("waitMs must be a number of milliseconds");
		if (onDelay && typeof onDelay !== "function") throw new TypeError("onDelay must be a function");
		if (stop && typeof stop.then !== "function") throw new TypeError("stop must be a promise");
		this.onDelay = onDelay || undefined;
		this.driver = driver;
		// A member waits for whole milliseconds.
		this.endMs = driver.nowMs() + Math.ceil(Number(waitMs));
		const end = () => {
			this.endMs = 0;
			this.wake?.();
			this.onStop?.();
		};
		if (stop) void stop.then(end, end);
	}

	get isOver(): boolean {
		return this.leftMs() <= 0;
	}

	leftMs(): number {
		return this.endMs - this.driver.nowMs();
	}

	hear(reason: number): void {
		const delay = mayPass(reason) ? reason : DONE;
		if (delay !== this.delay) this.onDelay?.(delay);
		this.delay = delay;
	}

	/**
	 * Waits until a key may have changed, or the wait is over.
	 * @param mostMs after this time it returns without a change
	 */
	forChange(key: Uint8Array, revision: number, mostMs: number): Promise<void> {
		const waitMs = Math.min(this.leftMs(), mostMs);
		return new Promise((resolve, reject) => {
			this.wake = resolve;
			changed(this.driver, key, revision, waitMs).then(resolve, reject);
		});
	}
}

/**
 * Waits until a key may have changed, at most for a time. It is not exact: if the history does not cover the
 * wait, it returns without a change.
 * @param revision the first revision that the caller has not seen
 */
async function changed(driver: Driver, key: Uint8Array, revision: number, waitMs: number): Promise<void> {
	const endMs = driver.nowMs() + waitMs;
	let first = revision;
	for (;;) {
		const turnMs = Math.min(endMs - driver.nowMs(), TURN_MS);
		if (turnMs <= 0) return;
		const answer = await driver.call(turnMs + ANSWER_MS, (client, call) => {
			const index = client.attempts.jitter.below(client.members.count);
			const watch = client.question(OPERATION_WATCH).withFirst(key, 0, key.length);
			return client.ask(call, watch.waitingFor(turnMs).at(first), index);
		});
		if (answer.reason === COMPACTED || answer.value.length > 0) return;
		if (answer.reason === DONE) first = answer.revision + 1;
		else if (!mayPass(answer.reason)) throw new RecipeFailure(answer.reason);
		else await driver.sleep(RETRY_MS_MIN);
	}
}
