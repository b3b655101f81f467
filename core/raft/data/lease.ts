/**
 * The leader's latest rounds and when it opened each, for leases. The rule and its proof are in rules/lease.ts.
 */
import { Columns } from "../../columns.ts";

/** How many rounds are remembered. Only heartbeat rounds are stored, and a lease never needs more than this many. */
const ROUNDS = 16;

export class Lease {
	/** A ring of the latest rounds. */
	private readonly rounds: Float64Array;
	/** When each round of the ring was opened. */
	private readonly openedMs: Float64Array;
	private head = 0;
	/** Sequence of the latest TimeoutNow, or 0. */
	lastOrder = 0;
	/** A bit by slot: members that were sent a TimeoutNow and may still believe that it is valid. */
	targets = 0;
	/** By slot: scratch values of `heldRound` (rules/lease.ts). */
	readonly answered: Float64Array;

	constructor(slots: number) {
		const columns = new Columns(1, 8 * (2 * ROUNDS + slots));
		this.rounds = columns.float64(ROUNDS);
		this.openedMs = columns.float64(ROUNDS);
		this.answered = columns.float64(slots);
		columns.end();
	}

	/** The node starts to lead a new term. */
	reset(): void {
		this.forget();
		this.lastOrder = 0;
		this.targets = 0;
	}

	/** The clock may have stood still for a while, so no earlier round can back a lease. */
	forget(): void {
		this.rounds.fill(0);
	}

	/** Notes a round of heartbeats, or the first round of the term, that is about to leave. */
	opened(round: number, nowMs: number): void {
		this.rounds[this.head] = round;
		this.openedMs[this.head] = nowMs;
		this.head = (this.head + 1) % ROUNDS;
	}

	/** Notes a TimeoutNow to the member at `slot`. */
	order(slot: number, sequence: number): void {
		this.lastOrder = sequence;
		this.targets |= 1 << slot;
	}

	/** The slot is being reused. Its old member is no longer a voter, so a TimeoutNow sent to it cannot elect it. */
	vacated(slot: number): void {
		this.targets &= ~(1 << slot);
	}

	/** @returns when the latest round up to `held` was opened, in milliseconds; -Infinity if none is remembered */
	openedSinceMs(held: number): number {
		// Rounds ascend, and the round sought is mostly the latest or the one before it.
		let slot = this.head;
		for (let i = 0; i < ROUNDS; i++) {
			slot = slot === 0 ? ROUNDS - 1 : slot - 1;
			if (this.rounds[slot] === 0) return -Infinity;
			if (this.rounds[slot] <= held) return this.openedMs[slot];
		}
		return -Infinity;
	}
}
