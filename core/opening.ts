/**
 * The opening of a session, from level 3 on (decision 40). It stands before a command in an entry, or alone in place of a
 * REGISTER. It is a CBOR byte string, most significant bytes first:
 *
 *   | 0x4a | owner 2 | nonce 8 | command …
 *
 * The command runs in the session with this owner and nonce, which the store opens if it has none. In place of its
 * session, the command has an index that was committed before the client first sent it.
 */

/** The first byte. */
export const OPENING = 0x4a;
export const OPENING_BYTES = 11;
/** The owner in a cluster without a key; and the one that stands for the cluster's key. Any other is the id of a user. */
export const NO_OWNER = 0;
export const CLUSTER_OWNER = 0xffff;
/** A session keeps its owner above the high half of its nonce. */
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

/** Only the leader names the owner. */
export function setOwner(bytes: Uint8Array, offset: number, owner: number): void {
	bytes[offset + OWNER_AT] = owner >>> 8;
	bytes[offset + OWNER_AT + 1] = owner;
}

/** @returns the owner and the high half of the nonce, as `Session.nonceHigh` has them */
export function openingHigh(bytes: Uint8Array, offset: number): number {
	return read(bytes, offset + OWNER_AT, offset + LOW_AT);
}

export function openingLow(bytes: Uint8Array, offset: number): number {
	return read(bytes, offset + LOW_AT, offset + OPENING_BYTES);
}
