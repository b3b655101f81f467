/**
 * The "opening": a prefix that opens a client session, available from cluster level 3 on
 * (docs/internals/design.md#sessions). With it, a client needs no separate round trip to register. In a log entry, it
 * either precedes a command or stands alone instead of a REGISTER. It is a CBOR byte string, most significant bytes
 * first:
 *
 *   | 0x4a | owner 2 | nonce 8 | command …
 *
 * The command runs in the session with this owner and nonce. The store opens that session if it does not exist. The
 * command's session field then holds a log index that was committed before the client first sent the command.
 */

/** The first byte of an opening: the CBOR head of a byte string of 10 bytes. */
export const OPENING = 0x4a;
export const OPENING_BYTES = 11;
/** The owner of sessions in a cluster without a cluster key. */
export const NO_OWNER = 0;
/** The owner for clients that hold the cluster key. Any owner but these two is the id of a user. */
export const CLUSTER_OWNER = 0xffff;
/** A session stores its owner and the high half of its nonce in one number: `owner * OWNER_UNIT + nonceHigh`. */
export const OWNER_UNIT = 0x100000000;

const OWNER_AT = 1;
const HIGH_AT = 3;
const LOW_AT = 7;

function read(bytes: Uint8Array, from: number, to: number): number {
	let number = 0;
	for (let at = from; at < to; at++) number = number * 256 + bytes[at];
	return number;
}

/** Writes an opening without an owner at the start of `target`. */
export function writeOpening(target: Uint8Array, nonceHigh: number, nonceLow: number): void {
	target[0] = OPENING;
	setOwner(target, 0, NO_OWNER);
	for (let at = 0; at < 4; at++) {
		target[HIGH_AT + at] = nonceHigh >>> (24 - 8 * at);
		target[LOW_AT + at] = nonceLow >>> (24 - 8 * at);
	}
}

/** Sets the owner in an opening. The leader overwrites whatever the client has sent. */
export function setOwner(bytes: Uint8Array, offset: number, owner: number): void {
	bytes[offset + OWNER_AT] = owner >>> 8;
	bytes[offset + OWNER_AT + 1] = owner;
}

/** @returns the owner and the high half of the nonce, as `Session.nonceHigh` stores them */
export function openingHigh(bytes: Uint8Array, offset: number): number {
	return read(bytes, offset + OWNER_AT, offset + LOW_AT);
}

export function openingLow(bytes: Uint8Array, offset: number): number {
	return read(bytes, offset + LOW_AT, offset + OPENING_BYTES);
}
