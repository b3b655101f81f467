/** An alert's HTTP post: its body, the interface that sends it, and its outcome. */
import { relayed } from "../../core/text/problem-report.ts";

/** The JSON body of an alert, which a board sends by HTTP POST to the user's URL. */
export interface Post {
	/** One line for a person, such as "cellar: too warm (board 2)". */
	readonly message: string;
	/** A problem has `begun` or `ended`. `alive` is a heartbeat, and `trial` is a trial message from `balsa alerts`. */
	readonly state: "begun" | "ended" | "alive" | "trial";
	/**
	 * The id of the board that has the problem, or that sends the heartbeat or trial message; 0 for a problem of the whole
	 * site.
	 */
	readonly board: number;
	/** The problem's code, such as "ALARM" or "NO_ANSWER". */
	readonly code?: string;
	/** The problem's name, such as the name of an alarm. */
	readonly name?: string;
	/** True if this post repeats an earlier one, because the problem is still active. `state` is then `begun`. */
	readonly reminder?: boolean;
}

// The outcome of sending an alert is an HTTP status, or one of these codes. platform/moddable/alerts/post.c has the
// same numbers.

export const UNDER_WAY = 0;
export const NO_URL = 1;
export const NO_MEMORY = 2;
export const NO_CONNECTION = 3;
export const NO_TLS = 4;
export const NO_STATUS = 5;

const WORDS = Object.freeze([
	"no URL is set; run `balsa alerts --url`",
	"the board is short of memory",
	"the server cannot be reached",
	"the TLS handshake fails; the server's certificate may not be trusted",
	"the server does not answer",
]);

/** The HTTP client that sends alerts. It makes one POST request at a time, and never blocks. */
export interface Poster {
	/**
	 * Starts the HTTP POST request that sends an alert.
	 * @param url "" if none is set. A simulated board records the request even then
	 * @returns false if the previous request is still in progress
	 */
	postBegin(url: string, body: Uint8Array): boolean;
	/** @returns the HTTP status of the latest alert request, an error code such as NO_TLS, or UNDER_WAY while it runs */
	postOutcome(): number;
}

/**
 * @returns true for an HTTP status of 2xx. A redirect counts as a failure, because following it would hand the message
 * to a server that the user has not named
 */
export function isDelivered(outcome: number): boolean {
	return outcome >= 200 && outcome < 300;
}

/**
 * @returns true if the server may have received the alert's HTTP request. That includes status 504, with which a proxy
 * reports a timeout
 */
export function mayHaveArrived(outcome: number): boolean {
	return isDelivered(outcome) || outcome === NO_STATUS || outcome === 504;
}

export function outcomeText(outcome: number): string {
	return WORDS[outcome - NO_URL] ?? `the server answers with status ${outcome}`;
}

/**
 * @returns true if the error text of a failed alert says that the HTTP server was reached but failed, so that sending
 * from another board would probably fail too
 */
export function blamesServer(text: string): boolean {
	return text.includes(" answer");
}

/** @returns the text with spaces in place of line breaks and other control characters */
export function flat(text: string): string {
	// biome-ignore lint/suspicious/noControlCharactersInRegex: it looks for them
	return text.replace(/[\0-\x1f\x7f-\x9f\u2028\u2029]/g, " ");
}

/** @returns a problem's name in one line, shortened as it is when the leader passes it to other boards */
export function tidy(name: string): string {
	return flat(relayed({ name, text: "" }).name);
}
