/** What the store needs to know of the cluster's level (core/raft/data/levels.ts). */

/** From this level on, a write can open its session (opening.ts), and a transaction needs room only for its result. */
export const OPENINGS_LEVEL = 3;

/** The head of an empty array in CBOR. */
const ARRAY = 0x80;

/** @param level below 24, so that CBOR has it in one byte @returns true if an encoded configuration has at least that level */
export function hasLevel(bytes: Uint8Array, offset: number, level: number): boolean {
	return bytes[offset] >= ARRAY && bytes[offset + 1] >= level;
}
