/** A machine with a motor at each board, and two faults: heat, which passes, and a leak, which waits for a reset. */
export const [TOO_HOT, LEAK] = ["too hot", "the seal leaks"];

export class Mixer {
	readonly hot = new Set<number>();
	/** By id: what the program finds at its inputs in its next tick, and only then. */
	readonly pulses = new Map<number, "leak" | "reset">();
	/** By id: when the program has latched a leak that nobody has reset. */
	readonly latchedMs = new Map<number, number>();
	/** The last time at which a promise has waited for a motor to start. */
	awaitedMs = 0;
	/** The procedure that the operator has begun while all boards were latched, until somebody resets one. */
	procedure: string | undefined;

	isFit(id: number): boolean {
		return !this.hot.has(id) && !this.latchedMs.has(id);
	}

	/** The program has acted on its pulse. */
	noteSeen(id: number, nowMs: number): void {
		if (this.pulses.get(id) === "reset") this.latchedMs.delete(id);
		else if (!this.latchedMs.has(id)) this.latchedMs.set(id, nowMs);
		this.pulses.delete(id);
	}
}
