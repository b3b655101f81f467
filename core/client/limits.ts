/** Every capacity of a client. Its constructor allocates all memory. */
import { DATAGRAM_BYTES } from "../limits.ts";

/**
 * The most bytes that a command needs besides its key and value: the session prefix (core/opening.ts) and CBOR heads.
 */
export const COMMAND_OVERHEAD_BYTES = 48;

export interface ClientLimits {
	/** The most members that the client can list. */
	readonly members: number;
	/** The most writes that are queued or in flight. The store applies them in the order in which they were started. */
	readonly writes: number;
	/** How many writes may be in flight at once, up to 16; by default 1 (docs/internals/design.md#a-window-of-writes). */
	readonly window?: number;
	/** The most reads and status requests in flight. */
	readonly reads: number;
	/** Bytes of one call's key and value together. */
	readonly requestBytes: number;
}

/** For a board of profile M: its largest put, and a few calls at once. */
export const BOARD_CLIENT_LIMITS: ClientLimits = Object.freeze({ members: 7, writes: 4, reads: 2, requestBytes: 640 });

/** @returns true for an integer from 0 to `most`. A datagram cannot encode other numbers */
export function isWhole(number: number, most: number): boolean {
	return Number.isInteger(number) && number >= 0 && number <= most;
}

/** Checks that `bytes[offset, +length)` lies within `bytes`. It does not call `isWhole`, to save stack on a board. */
export function isSlice(bytes: Uint8Array, offset: number, length: number): boolean {
	if (typeof bytes !== "object" || bytes === null) return false;
	const areWhole = Number.isInteger(offset) && Number.isInteger(length);
	return areWhole && offset >= 0 && length >= 0 && offset + length <= bytes.length;
}

/** Bytes of a member's id, address and port, and of what the client knows about the path to it. */
const MEMBER_BYTES = 1 + 4 + 2 + 4;

/** @returns the bytes of the client's buffers (chunks in XS), without its objects' slots and the codec's fixed rows */
export function clientFootprint(limits: ClientLimits): number {
	const { members, writes, reads, requestBytes } = limits;
	return (
		DATAGRAM_BYTES + COMMAND_OVERHEAD_BYTES + requestBytes + (writes + reads) * requestBytes + members * MEMBER_BYTES
	);
}
