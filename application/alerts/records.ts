/**
 * The keys through which the boards and `balsa alerts` work together.
 *
 *   balsa/alerts/url/problems   the encrypted URL for problems (core/secure/sealed-note.ts)
 *   balsa/alerts/url/alive      the encrypted URL for heartbeats
 *   balsa/alerts/trial          "problems" or "alive" asks for a trial message; "2 200" says that board 2 got status 200
 *   balsa/alerts/posted         the problems that have been posted (shards.ts)
 *   balsa/alerts/senders        the ids of the members that have called `sendAlerts`, such as "2 3"
 *   balsa/alerts/site/NAME      the text of an alarm of the site (../problems/site-alarms.ts)
 *
 * The store brings the URLs to each member, also to one that joins later. Decrypting them takes the cluster key.
 */

import { textFrom } from "../../core/bytes.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { Cipher } from "../../core/ports.ts";
import { NOTE_OVERHEAD_BYTES, openNote, sealNote } from "../../core/secure/sealed-note.ts";

export type Purpose = "problems" | "alive";
export const URLS = "balsa/alerts/url/";
export const TRIAL = "balsa/alerts/trial";
export const POSTED = "balsa/alerts/posted";
export const SENDERS = "balsa/alerts/senders";

const SEALED_FOR = "alerts";
/** The longest URL that, once encrypted, fits into a stored value in every memory profile. */
export const URL_BYTES_MAX = 256 - NOTE_OVERHEAD_BYTES;

/**
 * Encrypts a URL with a cluster key.
 * @returns undefined if the cipher has run out of memory
 */
export function sealUrl(
	cipher: Cipher,
	secret: { readonly id: number; readonly bytes: Uint8Array },
	random: () => number,
	url: string,
): Uint8Array | undefined {
	return sealNote(cipher, secret, SEALED_FOR, random, bytesOf(url));
}

/**
 * Decrypts a URL.
 * @returns "" if it was not encrypted with this secret, or the cipher has run out of memory
 */
export function openUrl(cipher: Cipher, secret: Uint8Array, sealed: Uint8Array): string {
	const bytes = openNote(cipher, secret, SEALED_FOR, sealed);
	return bytes ? textFrom(bytes, 0, bytes.length) : "";
}
