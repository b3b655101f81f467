/**
 * The encrypted frames between clients and nodes. To detect replays, a node issues each client a "ticket": a unique
 * number with which the client begins the nonce of each frame. The node accepts only its recent tickets, so it has to
 * remember only the last few clients (visitors.ts):
 *
 *   client                                             node 3
 *     a request, any ticket      ───────────────▶      did not issue it in this boot, or the row has a later one
 *                                ◀───────────────      TICKET: repeats the end of the nonce, and has a new ticket
 *     the request, new ticket    ───────────────▶      takes it once
 *
 *   head 10 | ticket 8 | counter 4 | encrypted: body, CRC | tag 8            of a client
 *   head 10 | id 1 | incarnation 2 | boot 4 | random 1 | counter 4 | …       of a node: no other boot has this nonce
 *
 * A node issues each ticket once, so two clients that share a key never use the same nonce. A client that has no ticket
 * uses a nonce of 96 random bits, and its FIRST_TICKET repeats them all. Each direction has a key of its own. The
 * cipher needs a nonce of 13 bytes, so the 12 bytes above are preceded by the last byte of the head. In a client's
 * frame, that is the low byte of the node's incarnation.
 */
import { type Cipher, KEY_BYTES, SEAL_TAG_BYTES } from "../ports.ts";
import { BODY_OFFSET } from "../wire/frame.ts";
import { PLAIN } from "./handshake.ts";

export const CLIENT_NONCE_BYTES = 12;
export const TICKET_BYTES = 8;
export const COUNTER_MAX = 0xffffffff;
const NONCE_AT = BODY_OFFSET - 1;
const TEXT_AT = BODY_OFFSET + CLIENT_NONCE_BYTES;
/** First byte of a frame that issues a ticket. Its plaintext is the end of the client's nonce, then the ticket. */
export const TICKET = 0x15;
/**
 * The same for a client that has no ticket yet. Its plaintext is the client's whole nonce, then the ticket's number.
 */
export const FIRST_TICKET = 0x19;
/**
 * A client asks for a FIRST_TICKET by naming this as the node's incarnation. A node of an older release answers with a
 * TICKET.
 */
export const NO_TICKET = 0xffff;
/** A ticket is the node's id, the last two bytes of its boot, and a number of this many bytes. */
export const TICKET_NUMBER_BYTES = 5;
/** Offset of those two bytes of the boot in a node's frame. */
export const BOOT_AT = BODY_OFFSET + 5;
/** Offset in a client's nonce of the bytes that a TICKET frame echoes. */
export const ECHO_AT = 4;
export const ECHO_BYTES = CLIENT_NONCE_BYTES - ECHO_AT;
export const TICKET_FRAME_BYTES = TEXT_AT + ECHO_BYTES + TICKET_BYTES + SEAL_TAG_BYTES;
/** Halves of a client's key: for frames to nodes, and for frames to clients. */
export const TO_NODE = 0;
export const TO_CLIENT = KEY_BYTES;

/** Reads a number, most significant byte first. A view would be an object for each datagram. */
export function readUint32(bytes: Uint8Array, at: number): number {
	return bytes[at] * 0x1000000 + bytes[at + 1] * 0x10000 + bytes[at + 2] * 256 + bytes[at + 3];
}

/** Writes the lower 32 bits of a number, most significant byte first. */
export function writeUint32(target: Uint8Array, at: number, value: number): void {
	for (let i = 0; i < 4; i++) target[at + i] = value >>> (24 - 8 * i);
}

/**
 * Seals `source[BODY_OFFSET, length)` into `target`, where head and nonce already are.
 * @param half TO_NODE or TO_CLIENT
 * @returns bytes of the frame in `target`; 0 if the cipher ran out of memory, and then the frame is lost
 */
export function sealText(
	cipher: Cipher,
	key: Uint8Array,
	half: number,
	target: Uint8Array,
	source: Uint8Array,
	length: number,
): number {
	const text = length - BODY_OFFSET;
	if (cipher.seal(key, half, target, BODY_OFFSET, NONCE_AT, TEXT_AT, source, BODY_OFFSET, text) === false) return 0;
	return TEXT_AT + text + SEAL_TAG_BYTES;
}

/**
 * Verifies and decrypts the frame in `buffer[0, length)`, and leaves the plaintext after the head.
 * @param half TO_NODE or TO_CLIENT
 * @returns the offset after the plaintext; 0 if the frame was not sealed with this key
 */
export function openText(cipher: Cipher, key: Uint8Array, half: number, buffer: Uint8Array, length: number): number {
	const text = length - TEXT_AT - SEAL_TAG_BYTES;
	if (text <= 0 || !cipher.open(key, half, buffer, BODY_OFFSET, NONCE_AT, TEXT_AT, text, BODY_OFFSET)) return 0;
	return text + BODY_OFFSET;
}

/** Restores the head of the plain frame: clears the key id, and the user id or incarnation at offset `at`. */
export function restoreHead(buffer: Uint8Array, at: number): void {
	buffer[0] = PLAIN;
	buffer[1] = 0;
	buffer[at] = buffer[at + 1] = 0;
}
