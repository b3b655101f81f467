/**
 * The format of a log entry. An entry has the same bytes in the RAM log, in a datagram and in flash. So the leader
 * encodes it once, and after that it is only copied. The index is not stored: it follows from the entry's position.
 *
 *   0      1       2        4        8
 *   | type | tag   | length | term   | payload …
 *     u8     u8      u16      u32      `length` bytes, numbers little-endian
 *
 * The last `tag` bytes of the payload say who has sent a command of one's own, and for which kind of state machine
 * (core/replica/calls/command-filter.ts). Every other entry has none.
 */

/** Bytes before the payload. */
export const ENTRY_HEADER_BYTES = 8;

/** The first entry of every leader's term (Raft §8). It has no payload. */
export const ENTRY_NO_OP = 0;
/** A command of the state machine. */
export const ENTRY_COMMAND = 1;
/** A configuration of the cluster: members, timing and cluster level. */
export const ENTRY_CONFIGURATION = 2;
/** Replaces a command in the log of a witness: it keeps the term and has no payload. */
export const ENTRY_WITHHELD = 3;

export function entryType(bytes: Uint8Array, offset: number): number {
	return bytes[offset];
}

/** @returns bytes of the payload */
export function entryLength(bytes: Uint8Array, offset: number): number {
	return bytes[offset + 2] + bytes[offset + 3] * 0x100;
}

/** @returns bytes of the payload without its tag, which is what a state machine gets */
export function commandLength(bytes: Uint8Array, offset: number): number {
	return entryLength(bytes, offset) - bytes[offset + 1];
}

export function setTagLength(bytes: Uint8Array, offset: number, length: number): void {
	bytes[offset + 1] = length;
}

export function entryTerm(bytes: Uint8Array, offset: number): number {
	return bytes[offset + 4] + bytes[offset + 5] * 0x100 + bytes[offset + 6] * 0x10000 + bytes[offset + 7] * 0x1000000;
}

export function writeEntryHeader(bytes: Uint8Array, offset: number, type: number, length: number, term: number): void {
	// Length is u16 and term is u32, so shifts are exact, and unlike Math.floor they cost no call.
	bytes[offset] = type;
	bytes[offset + 1] = 0;
	bytes[offset + 2] = length & 0xff;
	bytes[offset + 3] = length >>> 8;
	bytes[offset + 4] = term & 0xff;
	bytes[offset + 5] = (term >>> 8) & 0xff;
	bytes[offset + 6] = (term >>> 16) & 0xff;
	bytes[offset + 7] = term >>> 24;
}
