/** Every capacity of a client. Its constructor allocates all memory. */
import { DATAGRAM_BYTES } from "../limits";

/** The most bytes that a command's opening, array head, integers and string headers take. */
export const COMMAND_OVERHEAD_BYTES = 48;

export interface ClientLimits {
	readonly members: number;
	/** Writes that wait or are under way. The store applies them in the order of their verbs. */
	readonly writes: number;
	/** How many of them are sent without waiting for an answer, up to 16; by default 1 (decision 27). */
	readonly window?: number;
	/** Reads and statuses under way. */
	readonly reads: number;
	/** Bytes of one call's key and value together. */
	readonly requestBytes: number;
}

/** For a board of profile M: its largest put, and a few calls at once. */
export const BOARD_CLIENT_LIMITS: ClientLimits = Object.freeze({ members: 7, writes: 4, reads: 2, requestBytes: 640 });

/** @returns true for a whole number from 0 to `most`. Any other one has no place in a datagram */
export function isWhole(number: number, most: number): boolean {
	return Number.isInteger(number) && number >= 0 && number <= most;
}

/** @returns true if there is a `bytes[offset, +length)`. It calls no `isWhole`, because a board's stack is short */
export function isSlice(bytes: Uint8Array, offset: number, length: number): boolean {
	if (typeof bytes !== "object" || bytes === null) return false;
	const areWhole = Number.isInteger(offset) && Number.isInteger(length);
	return areWhole && offset >= 0 && length >= 0 && offset + length <= bytes.length;
}

/** Bytes of a member's id, address and port, and of what the client knows about the path to it. */
const MEMBER_BYTES = 1 + 4 + 2 + 5;

/** @returns bytes of the client's buffers: the chunks on XS, without its objects' slots and the codec's fixed rows */
export function clientFootprint(limits: ClientLimits): number {
	const { members, writes, reads, requestBytes } = limits;
	return (
		DATAGRAM_BYTES + COMMAND_OVERHEAD_BYTES + requestBytes + (writes + reads) * requestBytes + members * MEMBER_BYTES
	);
}
