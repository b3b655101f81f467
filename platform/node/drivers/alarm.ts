/**
 * A timer whose deadline moves with each datagram. A new timer of Node.js for each would cost as much as the datagram
 * itself, so the alarm only moves to an earlier time. It may ring early: its owner then sets it again.
 */
export class Alarm {
	readonly #ring: () => void;
	#timer: NodeJS.Timeout | undefined;
	#dueMs = Infinity;

	constructor(ring: () => void) {
		this.#ring = ring;
	}

	/** Rings after so many milliseconds at the latest. */
	set(delayMs: number): void {
		const dueMs = performance.now() + delayMs;
		if (dueMs >= this.#dueMs) return;
		this.clear();
		this.#dueMs = dueMs;
		this.#timer = setTimeout(() => {
			this.#dueMs = Infinity;
			this.#ring();
		}, Math.ceil(delayMs));
	}

	clear(): void {
		clearTimeout(this.#timer);
		this.#dueMs = Infinity;
	}
}
