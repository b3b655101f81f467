/** Sends a post as platform/moddable/alerts/post.c does, for emulated boards and for members that are processes. */
import { request as plain } from "node:http";
import { request as secure } from "node:https";
import { NO_CONNECTION, NO_STATUS, NO_TLS, NO_URL, type Poster, UNDER_WAY } from "../../application/alerts/post.ts";

const TIMEOUT_MS = 10_000;
const HEADERS = {
	"User-Agent": "balsa",
	"Content-Type": "application/json",
	"X-Template": "yes",
	"X-Message": "{{.message}}",
};

/** @returns the outcome. It never rejects, because an error may name the URL */
export function post(url: string, body: Uint8Array, timeoutMs = TIMEOUT_MS): Promise<number> {
	if (url === "") return Promise.resolve(NO_URL);
	const isPlain = url.startsWith("http:");
	return new Promise<number>((resolve) => {
		let failure = NO_CONNECTION;
		const options = { method: "POST", headers: HEADERS, agent: false, signal: AbortSignal.timeout(timeoutMs) };
		const request = (isPlain ? plain : secure)(url, options, (answer) => {
			resolve(answer.statusCode ?? NO_STATUS);
			request.destroy();
		});
		request.on("socket", (socket) => {
			socket.once("connect", () => (failure = isPlain ? NO_STATUS : NO_TLS));
			socket.once("secureConnect", () => (failure = NO_STATUS));
		});
		// The event "close" follows each error.
		request.on("error", () => {}).on("close", () => resolve(failure));
		request.end(body);
	}).catch(() => NO_CONNECTION);
}

export class NodePoster implements Poster {
	#outcome = NO_STATUS;

	postBegin(url: string, body: Uint8Array): boolean {
		if (this.#outcome === UNDER_WAY) return false;
		this.#outcome = UNDER_WAY;
		void post(url, body).then((outcome) => (this.#outcome = outcome));
		return true;
	}

	postOutcome(): number {
		return this.#outcome;
	}
}
