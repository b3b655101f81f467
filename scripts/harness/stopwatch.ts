/** Measures how long a command takes, and says when to print its progress. */

const PROGRESS_MS = 5000;

export class Stopwatch {
	readonly #startMs = performance.now();
	#toldMs = this.#startMs;

	get seconds(): number {
		return (performance.now() - this.#startMs) / 1000;
	}

	/** @returns how many of `count` things were done in a second */
	rate(count: number): number {
		return Math.round(count / this.seconds);
	}

	/** @returns true once in five seconds */
	isDue(): boolean {
		const nowMs = performance.now();
		if (nowMs - this.#toldMs < PROGRESS_MS) return false;
		this.#toldMs = nowMs;
		return true;
	}
}
