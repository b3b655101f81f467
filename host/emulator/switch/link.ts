/** One direction between two endpoints, with its faults. */
import { Random } from "../../../sim/random.ts";

export interface Faults {
	/** Percentages of all frames, 0 to 100. */
	lossPercent: number;
	delayMs: number;
	/** Largest random addition to the delay. Frames still keep their order. */
	jitterMs: number;
	duplicatePercent: number;
	/** A reordered frame leaves after the next one, or after REORDER_MS if no frame follows. */
	reorderPercent: number;
	cut: boolean;
	/** Longer packets are lost, in bytes of IPv4; 0 for no limit. */
	mtuBytes: number;
}

export const NO_FAULTS: Readonly<Faults> = Object.freeze({
	lossPercent: 0,
	delayMs: 0,
	jitterMs: 0,
	duplicatePercent: 0,
	reorderPercent: 0,
	cut: false,
	mtuBytes: 0,
});

/** Counts the outcomes of a link's frames. */
export interface LinkCounters {
	sent: number;
	lost: number;
	cut: number;
	duplicated: number;
	reordered: number;
	/** Dropped, because too many frames were waiting. */
	overflow: number;
	/** Lost, because they were longer than the path carries. */
	long: number;
}

export interface Time {
	/** Milliseconds of a monotonic clock. */
	now(): number;
	after(milliseconds: number, callback: () => void): void;
}

/** Largest number of frames that wait on one link. */
export const WAITING_MAX = 1024;
export const REORDER_MS = 50;

interface Waiting {
	readonly dueMs: number;
	readonly deliver: () => void;
}

export class Link {
	faults: Faults = { ...NO_FAULTS };
	readonly counters: LinkCounters = { sent: 0, lost: 0, cut: 0, duplicated: 0, reordered: 0, overflow: 0, long: 0 };
	readonly #random: Random;
	readonly #time: Time;
	readonly #waiting: Waiting[] = [];
	#timerRuns = false;
	#held: (() => void) | undefined;

	/** @param seed decides, together with the order of the frames, what happens to each frame */
	constructor(seed: number, time: Time) {
		this.#random = new Random(seed);
		this.#time = time;
	}

	/**
	 * @param deliver called once for each copy that arrives, when it arrives
	 * @param packetBytes size of its IPv4 packet, 0 for a frame without one
	 * @returns false if a fault has lost the frame
	 */
	send(deliver: () => void, packetBytes = 0): boolean {
		const { faults, counters } = this;
		counters.sent += 1;
		// The random numbers are drawn in the same order for every outcome, so one fault does not change the sequence
		// of another.
		const isLost = this.#happens(faults.lossPercent);
		const isDoubled = this.#happens(faults.duplicatePercent);
		const isLate = this.#happens(faults.reorderPercent);
		if (faults.cut) {
			counters.cut += 1;
			return false;
		}
		if (faults.mtuBytes > 0 && packetBytes > faults.mtuBytes) {
			counters.long += 1;
			return false;
		}
		if (isLost) {
			counters.lost += 1;
			return false;
		}
		if (isDoubled) counters.duplicated += 1;
		if (isLate && this.#held === undefined) {
			this.#hold(deliver);
			if (isDoubled) this.#pass(deliver);
			return true;
		}
		this.#pass(deliver);
		if (isDoubled) this.#pass(deliver);
		this.#release();
		return true;
	}

	/** @returns at least 0, less than 1 */
	#fraction(): number {
		return this.#random.next() / 2 ** 32;
	}

	#happens(percent: number): boolean {
		return this.#fraction() * 100 < percent;
	}

	#hold(deliver: () => void): void {
		this.counters.reordered += 1;
		this.#held = deliver;
		this.#time.after(REORDER_MS, () => {
			if (this.#held === deliver) this.#release();
		});
	}

	#release(): void {
		const held = this.#held;
		this.#held = undefined;
		if (held !== undefined) this.#pass(held);
	}

	#pass(deliver: () => void): void {
		const { delayMs, jitterMs } = this.faults;
		if (delayMs === 0 && jitterMs === 0 && this.#waiting.length === 0) {
			deliver();
			return;
		}
		if (this.#waiting.length >= WAITING_MAX) {
			this.counters.overflow += 1;
			return;
		}
		// A frame that is due before earlier frames waits for them, which keeps the order.
		const dueMs = this.#time.now() + delayMs + jitterMs * this.#fraction();
		this.#waiting.push({ dueMs, deliver });
		this.#wait();
	}

	#wait(): void {
		if (this.#timerRuns || this.#waiting.length === 0) return;
		this.#timerRuns = true;
		this.#time.after(Math.max(0, this.#waiting[0].dueMs - this.#time.now()), () => {
			this.#timerRuns = false;
			const now = this.#time.now();
			while (this.#waiting.length > 0 && this.#waiting[0].dueMs <= now) this.#waiting.shift()?.deliver();
			this.#wait();
		});
	}
}
