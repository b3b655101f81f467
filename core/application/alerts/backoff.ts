/**
 * Paces a board's posts while they fail. Each post gets its first try at once, because the server may be back, or may only
 * dislike another post. Of the posts that have failed, one is retried after each pause.
 *
 * Boards that reach a failing server take turns, because it may deliver each try. They need no message for that: all of them
 * count the pauses from the moment at which their group has last changed.
 */
import { doubled } from "../background-request";

export const RETRY_MS_MIN = 5000;
export const RETRY_MS_MAX = 300_000;
/** The pause after three failures, from which on the posts count as failing. */
export const FAILING_MS = 4 * RETRY_MS_MIN;
/** Further posts wait for a retry, so that a flapping alarm cannot flood a server that never answers. */
const FIRST_TRIES_MAX = 16;

export class Backoff {
	private pauseMs = 0;
	private retryMs = 0;
	private firstTries = 0;
	/** How many boards take turns, this board's index among them, and the pauses so far. */
	private boards = 1;
	private index = 0;
	private turn = 0;

	get isFailing(): boolean {
		return this.pauseMs >= FAILING_MS;
	}

	get allowsFirstTry(): boolean {
		return this.firstTries < FIRST_TRIES_MAX;
	}

	allowsRetry(nowMs: number): boolean {
		if (nowMs >= this.retryMs && this.turn % this.boards !== this.index) this.pause(nowMs);
		return nowMs >= this.retryMs;
	}

	failed(isRetry: boolean, nowMs: number): void {
		if (isRetry || !this.allowsFirstTry || !this.isFailing) this.pause(nowMs);
		if (!isRetry) this.firstTries++;
	}

	reset(retryMs = 0): void {
		this.pauseMs = this.firstTries = 0;
		this.retryMs = retryMs;
	}

	/** @param ids of the boards that reach the server in vain. If this board is none of them, it retries by itself */
	takeTurns(ids: readonly number[], id: number, nowMs: number): void {
		const boards = ids.includes(id) ? ids.length : 1;
		this.index = Math.max(0, ids.indexOf(id));
		if (boards === this.boards) return;
		this.boards = boards;
		this.turn = 0;
		if (!this.isFailing) return;
		this.pauseMs = FAILING_MS;
		this.retryMs = nowMs + FAILING_MS;
	}

	private pause(nowMs: number): void {
		this.turn++;
		this.pauseMs = doubled(this.pauseMs, RETRY_MS_MIN, RETRY_MS_MAX);
		// To stay in step with the others, the time of the try itself must not count.
		const isInStep = this.boards > 1 && nowMs < this.retryMs + RETRY_MS_MAX;
		this.retryMs = (isInStep ? this.retryMs : nowMs) + this.pauseMs;
	}
}
