/** The trial message. `balsa alerts` asks for it in a key, and the board that sends it answers there (records.ts). */
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { View } from "../access/view.ts";
import type { Courier } from "./courier.ts";
import { NO_URL, type Post } from "./post.ts";
import { TRIAL } from "./records.ts";
import type { Url } from "./urls.ts";
import { WatchedKey } from "./watched-key.ts";

interface Request {
	readonly url: Url;
	readonly sinceMs: number;
	answer?: Uint8Array;
}

export class Trial extends WatchedKey {
	private request: Request | undefined = undefined;

	constructor() {
		super(TRIAL);
	}

	/** Since when a trial message waits to be sent; Infinity if none does. */
	get sinceMs(): number {
		return this.request && !this.request.answer ? this.request.sinceMs : Infinity;
	}

	/** What to write to the key, once this board has sent the message. */
	get answer(): Uint8Array | undefined {
		return this.request?.answer;
	}

	follow(view: View, problemsUrl: Url, aliveUrl: Url, nowMs: number): void {
		const asked = this.look(view);
		if (asked === undefined) return;
		const url = asked === "problems" ? problemsUrl : asked === "alive" ? aliveUrl : undefined;
		url?.unsettle();
		this.request = url && { url, sinceMs: nowMs };
	}

	send(courier: Courier, post: Post, nowMs: number): void {
		const request = this.request as Request;
		courier.send(request.url, post, nowMs, (outcome) => {
			// An emulated board reports success even if it cannot decrypt the URL.
			request.answer = bytesOf(`${post.board} ${request.url.isUnreadable ? NO_URL : outcome}`);
		});
	}
}
