/**
 * Paces a board's posts while they fail. A new post is tried at once, because the server may be back, or may have
 * refused only the earlier posts. Of the posts that have failed, one is retried after each pause.
 *
 * Boards that reach a failing server take turns at retrying, because it may notify the owner of each try despite the
 * error. To stay in step without messages, they all restart their backoff when the number of such boards changes.
 */
import { doubled } from "../runtime/background-request.ts";

export const RETRY_MS_MIN = 5000;
export const RETRY_MS_MAX = 300_000;
/** The backoff after three failed posts. From then on, the board reports that it cannot send them. */
export const FAILING_MS = 4 * RETRY_MS_MIN;
/**
 * How many new posts may skip the backoff for their first try. The limit keeps a flapping alarm from
 * flooding a server that never answers.
 */
const FIRST_TRIES_MAX = 16;

export class Backoff {
	private pauseMs = 0;
	private retryMs = 0;
	private firstTries = 0;
	/** How many boards take turns at retrying failed posts. */
	private boards = 1;
	/** This board's index among the boards that take turns at retrying. */
	private index = 0;
	/** The number of backoff pauses so far, which decides whose turn it is to retry. */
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

	/**
	 * Makes the boards whose posts reach the server but fail there retry in round-robin order.
	 * @param ids of those boards. If this board is not one of them, it retries on its own schedule
	 */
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
		// Count the pause from when the retry was due, and not from when it failed, so that all boards keep one schedule.
		const isInStep = this.boards > 1 && nowMs < this.retryMs + RETRY_MS_MAX;
		this.retryMs = (isInStep ? this.retryMs : nowMs) + this.pauseMs;
	}
}
