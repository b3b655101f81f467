/**
 * The keys through which the boards and `balsa alerts` work together.
 *
 *   balsa/alerts/url/problems   a sealed URL: the id of the cluster key 1 | nonce 13 | the encrypted URL | tag 8
 *   balsa/alerts/url/alive      the same for the sign of life
 *   balsa/alerts/trial          "problems" or "alive" asks for a trial message; "2 200" says that board 2 got status 200
 *   balsa/alerts/posted         the problems that have been posted (sheet.ts)
 *   balsa/alerts/site/NAME      the text of an alarm of the site (../problems/site-alarms.ts)
 *
 * The store brings the URLs to each member, also to one that joins later. Only a holder of the cluster key can open them.
 */
import { bytesOf } from "../../client/recipes/names";
import { type Cipher, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../ports";
import { textFrom } from "../../text/utf8";

export type Purpose = "problems" | "alive";
export const URLS = "balsa/alerts/url/";
export const TRIAL = "balsa/alerts/trial";
export const POSTED = "balsa/alerts/posted";

const NONCE_AT = 1;
const TEXT_AT = NONCE_AT + NONCE_BYTES;
/** A sealed URL fits into a value of every profile. */
export const URL_BYTES_MAX = 256 - TEXT_AT - SEAL_TAG_BYTES;

/** The cluster's id is no part of it, so the URLs outlast a recovery or a restore that keeps the cluster key. */
function keyFrom(cipher: Cipher, secret: Uint8Array): Uint8Array | undefined {
	const key = new Uint8Array(KEY_BYTES);
	return cipher.derive(secret, bytesOf("balsa"), bytesOf("alerts"), key) === false ? undefined : key;
}

/** @returns undefined if the cipher has run out of memory */
export function sealUrl(
	cipher: Cipher,
	secret: { readonly id: number; readonly bytes: Uint8Array },
	random: () => number,
	url: string,
): Uint8Array | undefined {
	const [key, text] = [keyFrom(cipher, secret.bytes), bytesOf(url)];
	const sealed = new Uint8Array(TEXT_AT + text.length + SEAL_TAG_BYTES);
	sealed[0] = secret.id;
	for (let at = NONCE_AT; at < TEXT_AT; at++) sealed[at] = random();
	if (!key || cipher.seal(key, 0, sealed, NONCE_AT, NONCE_AT, TEXT_AT, text, 0, text.length) === false)
		return undefined;
	return sealed;
}

/** @returns "" if the URL was not sealed with this secret, or the cipher has run out of memory */
export function openUrl(cipher: Cipher, secret: Uint8Array, sealed: Uint8Array): string {
	const [key, bytes] = [keyFrom(cipher, secret), sealed.slice()];
	const length = sealed.length - TEXT_AT - SEAL_TAG_BYTES;
	const isOpen = key && length > 0 && cipher.open(key, 0, bytes, NONCE_AT, NONCE_AT, TEXT_AT, length, TEXT_AT);
	return isOpen ? textFrom(bytes, TEXT_AT, length) : "";
}
