/**
 * The sign of life, which says that all is well. Each board posts its own, because agreeing on one sender would need a
 * write to the store for each.
 */
import { doubled } from "../runtime/background-request.ts";
import { FAILING_MS, RETRY_MS_MAX } from "./backoff.ts";
import type { Courier } from "./courier.ts";
import { isDelivered, type Post } from "./post.ts";
import type { Url } from "./urls.ts";

const PERIOD_MS = 300_000;

export class Heartbeat {
	dueMs = 0;
	private backoffMs = 0;

	send(courier: Courier, url: Url, post: Post, startMs: number): void {
		courier.send(url, post, startMs, (outcome, nowMs) => {
			this.backoffMs = isDelivered(outcome) ? 0 : doubled(this.backoffMs, FAILING_MS, RETRY_MS_MAX);
			this.dueMs = nowMs + (this.backoffMs || PERIOD_MS);
		});
	}
}
