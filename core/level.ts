/** What the store needs to know of the cluster's level (core/raft/data/levels.ts). */

/** From this level on, a write can open its session (opening.ts), and a transaction needs room only for its result. */
export const OPENINGS_LEVEL = 3;
/** From this level on, a lease may be shorter than two election timeouts (core/replica/kv/lease-clock.ts). */
export const SHORT_LEASES_LEVEL = 4;
/** From this level on, the leader passes the members' problems on (core/replica/calls/problem-relay.ts). */
export const PROBLEMS_LEVEL = 5;
/** From this level on, members report more kinds of problem (core/wire/problems.ts). */
export const SITE_LEVEL = 6;
/** From this level on, a closed session refuses each of its writes that arrives late (core/store/sessions.ts). */
export const OPERATIONS_LEVEL = 7;
/** From this level on, members report that they are alive but unfit, and a removed member leaves the queues of jobs. */
export const FITNESS_LEVEL = 8;
/** The highest level that this build speaks. */
export const HIGHEST_LEVEL = FITNESS_LEVEL;

/** The head of an empty array in CBOR. */
const ARRAY = 0x80;

/** @returns the level of an encoded configuration. CBOR has one below 24 in one byte, and any higher one counts as 24 */
export function levelOf(bytes: Uint8Array, offset: number): number {
	return bytes[offset] >= ARRAY ? bytes[offset + 1] : 1;
}
