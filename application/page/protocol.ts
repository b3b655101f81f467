/**
 * The HTTP protocol between a board, its web page and `balsa page`. A page may query a board that runs another release,
 * so fields may be added, but never changed or removed.
 *
 *   GET  /                                   the page itself, for everybody
 *   GET  /state?token=                       a `State` in JSON
 *   POST /control?token=&key=&value=&seen=   sets an entity; `seen` is the `uptimeMs` of the state that the person saw
 *   POST /seen?token=&seen=                  ends the reminders of the problems in that state
 *
 * Status 503 says that the board has no majority. Its header `balsa-members` has the addresses of the members.
 * A board without a leader answers /state with 503 and a `LoneState`, if the token is valid.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { Cipher } from "../../core/ports.ts";
import type { Problem } from "../../core/wire/problems.ts";
import type { Entity } from "./entity.ts";

/**
 * The key that stores the salt of the access tokens in the page's links. A new value revokes all links, and while this
 * key is missing no link is valid.
 */
export const LINKS_KEY = "balsa/page";
const TOKEN_BYTES = 16;

export interface State {
	/** The site's name in mDNS, without ".local". */
	readonly name: string;
	readonly uptimeMs: number;
	readonly mayWrite: boolean;
	/** The cluster's members. A member's IP address is "" if the answering board does not know it. */
	readonly members: readonly { readonly id: number; readonly name?: string; readonly address: string }[];
	/** The ids of the members that miss the leader's heartbeats. They get the problem NO_ANSWER only much later. */
	readonly unheard?: readonly number[];
	/**
	 * So long after the request, the board knew that the leader had heard each other member within three seconds. It is
	 * missing if the board has waited for that in vain.
	 */
	readonly waitedMs?: number;
	/** True just after a boot or an outage. The record of an output may then say "on", although its pin has long been off. */
	readonly isSettling?: boolean;
	/** True if the site's owner will get a reminder alert for at least one of the active problems. */
	readonly reminds?: boolean;
	readonly problems: readonly (Problem & {
		/** The board's uptime when the owner tapped "Seen" for this problem; negative if the board does not know when. */
		readonly seenUptimeMs?: number;
	})[];
	/** The controls and sensors that the web page shows, each with the current value of its store key. */
	readonly entities: readonly (Entity & {
		readonly value?: string;
		/** The label of the board that holds the job in the field `job`, or else the job that drives this output. */
		readonly holder?: string;
		/**
		 * For an entity that shows an output pin, the fencing token of the board that holds the job which drives the pin; 0
		 * if no board does.
		 */
		readonly front?: number;
	})[];
	/** The event log, in the format of ../events/lines.ts. It is present only if the program calls `keepEvents`. */
	readonly events?: string;
	/** True if this board has events that are overdue, as when the limit on writes holds them back. */
	readonly hasLateEvents?: boolean;
}

/** The state that a board reports while it has no leader, and so cannot ask the other boards. */
export interface LoneState {
	readonly board: { readonly id: number; readonly name?: string };
	/** The members that the board last knew of. */
	readonly members: State["members"];
	/** The board's own problems, and the problems of the site. */
	readonly problems: readonly Problem[];
	/** The jobs that the board runs. `title` is the display name of the first entity that is declared for the job. */
	readonly jobs: readonly {
		readonly name: string;
		readonly title?: string;
		readonly outputs: readonly { readonly pin: number; readonly isOn: boolean }[];
	}[];
}

/**
 * Derives the two access tokens of the page's links with HKDF, so that neither reveals the client key or the other
 * token. Links last for years, so the derivation must never change.
 * @param clientKey the key that authenticates clients (core/secure/keys.ts)
 * @returns the token for reading and the one for writing; undefined if the cipher has run out of memory
 */
export function tokensOf(cipher: Cipher, clientKey: Uint8Array, salt: Uint8Array): [string, string] | undefined {
	const bytes = new Uint8Array(2 * TOKEN_BYTES);
	if (cipher.derive(clientKey, salt, bytesOf(LINKS_KEY), bytes) === false) return undefined;
	let digits = "";
	for (let at = 0; at < bytes.length; at++) digits += (0x100 + bytes[at]).toString(16).slice(1);
	return [digits.slice(0, 2 * TOKEN_BYTES), digits.slice(2 * TOKEN_BYTES)];
}
