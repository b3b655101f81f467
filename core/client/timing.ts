/**
 * How long a client waits for an answer and between attempts, and its own pseudo-random sequence.
 * Many clients may lose the same leader at once. The jitter keeps them from asking the next one in step.
 */

/** How long the client waits for the first attempt's answer. Each failed attempt doubles it, up to the maximum. */
export const RETRY_MS_MIN = 250;
export const RETRY_MS_MAX = 4000;
/** Pause after NO_LEADER, a third of the shortest election timeout: short enough to find a new leader soon. */
export const NO_LEADER_REST_MS = 400;
/**
 * The shorter pause after NO_LEADER in the first RETRY_MS_MAX of a call that has met a silent member. That member was
 * probably the leader, so an election is about to end.
 */
export const ELECTION_REST_MS = 200;
/** Pause after TRANSFERRING. A transfer takes two exchanges of messages, and the old leader soon knows the next one. */
export const TRANSFERRING_REST_MS = 50;
/**
 * The wait that a watch asks for when it wants an immediate answer. A wait of 0 is reserved for a watch that has had no
 * answer yet (core/replica/kv/watches.ts).
 */
export const WAIT_MS_MIN = 1;
/** Pause of a client that waits for a free session slot. */
export const SESSION_REST_MS = 125;
/** Leader hints that the client follows before it pauses: two members may name each other. */
export const HOPS_MAX = 3;
/** How long a call may take with all its attempts, unless the caller sets another time. */
export const TIMEOUT_MS = 10000;

/** A Weyl sequence with a mixing step (splitmix, Steele et al. 2014, in 32 bits): close seeds give unlike sequences. */
export class Jitter {
	private state: number;

	/** @param seed any number; two clients need different ones, or they retry in step */
	constructor(seed: number) {
		this.state = seed >>> 0;
	}

	/** @returns an integer from 0 to `bound` - 1; `bound` from 1 to 65,536 */
	below(bound: number): number {
		this.state = (this.state + 0x9e3779b9) >>> 0;
		let mixed = Math.imul(this.state ^ (this.state >>> 16), 0x21f0aaad);
		mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
		return Math.floor((((mixed ^ (mixed >>> 15)) >>> 16) * bound) / 0x10000);
	}

	/** @returns whole milliseconds, `ms` plus or minus a quarter; `ms` at most 65,536 */
	around(ms: number): number {
		return ms - Math.trunc(ms / 4) + this.below(Math.trunc(ms / 2) + 1);
	}
}
