/**
 * Bytes that only a holder of the cluster key can write or read, whichever way they travel:
 *
 *   the id of the cluster key 1 | nonce 13 | the encrypted bytes | tag 8
 *
 * Each purpose has a key of its own. The cluster's id is no part of it, so a note outlasts a recovery or a restore.
 */
import { type Cipher, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../ports.ts";

const NONCE_AT = 1;
const TEXT_AT = NONCE_AT + NONCE_BYTES;
export const NOTE_OVERHEAD_BYTES = TEXT_AT + SEAL_TAG_BYTES;

function ascii(text: string): Uint8Array {
	const bytes = new Uint8Array(text.length);
	for (let at = 0; at < bytes.length; at++) bytes[at] = text.charCodeAt(at);
	return bytes;
}

function keyFrom(cipher: Cipher, secret: Uint8Array, purpose: string): Uint8Array | undefined {
	const key = new Uint8Array(KEY_BYTES);
	return cipher.derive(secret, ascii("balsa"), ascii(purpose), key) === false ? undefined : key;
}

/** @returns undefined if the cipher has run out of memory */
export function sealNote(
	cipher: Cipher,
	secret: { readonly id: number; readonly bytes: Uint8Array },
	purpose: string,
	random: () => number,
	text: Uint8Array,
): Uint8Array | undefined {
	const key = keyFrom(cipher, secret.bytes, purpose);
	const sealed = new Uint8Array(text.length + NOTE_OVERHEAD_BYTES);
	sealed[0] = secret.id;
	for (let at = NONCE_AT; at < TEXT_AT; at++) sealed[at] = random();
	if (!key || cipher.seal(key, 0, sealed, NONCE_AT, NONCE_AT, TEXT_AT, text, 0, text.length) === false)
		return undefined;
	return sealed;
}

/** @returns undefined if the note was sealed with another secret or purpose, or the cipher has run out of memory */
export function openNote(
	cipher: Cipher,
	secret: Uint8Array,
	purpose: string,
	sealed: Uint8Array,
): Uint8Array | undefined {
	const key = keyFrom(cipher, secret, purpose);
	const bytes = sealed.slice();
	const length = sealed.length - NOTE_OVERHEAD_BYTES;
	const isOpen = key && length > 0 && cipher.open(key, 0, bytes, NONCE_AT, NONCE_AT, TEXT_AT, length, TEXT_AT);
	return isOpen ? bytes.subarray(TEXT_AT, TEXT_AT + length) : undefined;
}
