/** Judges whether one job starts on the new image, from what the updated boards report. */
import type { JobState } from "../../../platform/node/client/records.ts";

/** A job counts as tried after it has run for so long. */
const RUN_MS = 5000;
/** How much longer than the last look a run may have lasted before it failed. */
const UNSEEN_MS = 1000;

/** One updated board's part in the job. */
export interface Contender extends JobState {
	readonly id: number;
}

export class JobTrial {
	/** True if an updated board has run the job for long enough. */
	hasRun = false;
	/** The latest failure, while the job fails on all contenders. */
	culprit: Contender | undefined;
	#before: readonly Contender[] = [];
	#lookedMs = Infinity;
	/** The longest run that has ended in a failure, as when an async `onStart` rejects late. A good run must outlast it. */
	#failedRunMs = 0;
	/** The sum of short runs without a failure, for a job that the program passes from board to board. */
	#ranMs = 0;

	see(contenders: readonly Contender[], nowMs: number): void {
		const ageOf = ({ failure }: Contender) => failure?.ageMs ?? Infinity;
		for (const before of this.#before)
			if (contenders.some((one) => one.id === before.id && ageOf(one) < ageOf(before)))
				this.#failedRunMs = Math.max(this.#failedRunMs, before.runningMs);
		const runningMs = Math.max(0, ...contenders.map((one) => one.runningMs));
		const stepMs = runningMs > 0 ? Math.max(0, nowMs - this.#lookedMs) : 0;
		this.#ranMs = contenders.some(({ failure }) => failure) ? 0 : this.#ranMs + stepMs;
		this.hasRun = this.#ranMs >= RUN_MS || runningMs >= this.#failedRunMs + RUN_MS;
		// A board keeps its failure while the next `onStart` is pending, which may be for as long as it holds the job.
		const fails = runningMs <= this.#failedRunMs + UNSEEN_MS && contenders.every(({ failure }) => failure?.isMistake);
		this.culprit = fails ? [...contenders].sort((one, other) => ageOf(one) - ageOf(other))[0] : undefined;
		this.#before = contenders;
		this.#lookedMs = nowMs;
	}
}
