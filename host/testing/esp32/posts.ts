/** The natives of platform/moddable/alerts on a simulated chip. They record the posts, and send nothing. */
import { NO_CONNECTION, NO_STATUS, type Post, type Poster, UNDER_WAY } from "../../../application/alerts/post.ts";

/** A handshake and a request. */
const POST_MS = 2500;
const POSTS_MAX = 1000;

/** Stands for the servers of one chip. */
export class PostServer {
	/** The last posts that were answered with status 200. */
	readonly posts: Post[] = [];
	/** Gets each post that reaches a server. @returns its outcome */
	answer: (post: Post, url: string) => number = () => 200;

	/** @returns the natives of one boot. A post arrives at once, so a power cut can fall between it and its answer */
	natives(chip: { readonly isOnline: boolean; readonly uptimeMs: number }): Poster {
		let [outcome, endMs] = [NO_STATUS, 0];
		return {
			postBegin: (url, body) => {
				const post: Post = JSON.parse(Buffer.from(body).toString());
				outcome = chip.isOnline ? this.answer(post, url) : NO_CONNECTION;
				endMs = chip.uptimeMs + POST_MS;
				if (outcome === 200 && this.posts.push(post) > POSTS_MAX) this.posts.shift();
				return true;
			},
			postOutcome: () => (chip.uptimeMs < endMs ? UNDER_WAY : outcome),
		};
	}
}
