/** Measures whether clients are served all the time: records when any member acknowledged a write. */
import { waitFor } from "../../../host/emulator/expect.ts";

/** Interruptions of the service, in milliseconds, one for each time that an action was repeated. */
export interface Interruptions {
	readonly count: number;
	readonly median: number;
	readonly p90: number;
	readonly longest: number;
	readonly all: readonly number[];
}

export class Service {
	/** In ascending order. */
	readonly #acknowledgedMs: number[] = [];
	readonly #enough: number;

	/** @param enough number of acknowledgements in a row after which clients count as served again */
	constructor(enough: number) {
		this.#enough = enough;
	}

	/** Call this for each acknowledged write. */
	readonly acknowledged = (): void => {
		this.#acknowledgedMs.push(performance.now());
	};

	get count(): number {
		return this.#acknowledgedMs.length;
	}

	/**
	 * Runs an action and waits until writes are acknowledged after it.
	 * @returns the longest time without any acknowledgement that overlaps the action, in milliseconds
	 */
	async interruptionBy(work: () => Promise<unknown>, limitMs: number): Promise<number> {
		const from = Math.max(0, this.count - 1);
		await work();
		const done = this.count;
		await waitFor(
			"writes to be acknowledged again",
			limitMs,
			() => this.count,
			(count) => count >= done + this.#enough,
			(count) => `${count - done} of them`,
		);
		return this.longest(from);
	}

	/** @returns the longest pause since acknowledgement number `from`, in milliseconds */
	longest(from: number): number {
		let longest = 0;
		for (let at = from + 1; at < this.count; at++)
			longest = Math.max(longest, this.#acknowledgedMs[at] - this.#acknowledgedMs[at - 1]);
		return Math.round(longest);
	}
}

export function interruptionsOf(milliseconds: readonly number[]): Interruptions {
	const sorted = [...milliseconds].sort((one, other) => one - other);
	const quantile = (part: number) => sorted[Math.max(0, Math.ceil(part * sorted.length) - 1)] ?? 0;
	return {
		count: sorted.length,
		median: quantile(0.5),
		p90: quantile(0.9),
		longest: quantile(1),
		all: milliseconds,
	};
}
