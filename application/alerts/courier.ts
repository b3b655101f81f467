/** Hands one post at a time to the platform's HTTP client, and waits for its outcome. */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { NO_STATUS, NO_URL, type Post, type Poster, UNDER_WAY } from "./post.ts";
import type { Url } from "./urls.ts";

/** The timeout of a post, in case the HTTP client hangs in spite of its own timeouts. */
const POST_MS_MAX = 60_000;

type OnOutcome = (outcome: number, nowMs: number) => void;

export class Courier {
	/** While a post is under way: when it times out. Otherwise: the earliest time to send the next. */
	untilMs = 0;
	/** Set once a post has failed for want of a URL. That never happens where a board prints or records such a post. */
	declare needsUrl?: true;
	private readonly poster: Poster;
	private onOutcome: OnOutcome | undefined = undefined;

	constructor(poster: Poster) {
		this.poster = poster;
	}

	get isBusy(): boolean {
		return this.onOutcome !== undefined;
	}

	isFree(nowMs: number): boolean {
		return !this.onOutcome && nowMs >= this.untilMs;
	}

	send(url: Url, post: Post, nowMs: number, onOutcome: OnOutcome): void {
		if (!this.poster.postBegin(url.text, bytesOf(JSON.stringify(post)))) return onOutcome(NO_STATUS, nowMs);
		this.onOutcome = onOutcome;
		this.untilMs = nowMs + POST_MS_MAX;
	}

	/** @returns true if the post that was under way has just finished or timed out */
	poll(nowMs: number): boolean {
		const { onOutcome } = this;
		if (!onOutcome) return false;
		const outcome = this.poster.postOutcome();
		if (outcome === UNDER_WAY && nowMs < this.untilMs) return false;
		this.onOutcome = undefined;
		this.untilMs = 0;
		if (outcome === NO_URL) this.needsUrl = true;
		onOutcome(outcome || NO_STATUS, nowMs);
		return true;
	}
}
