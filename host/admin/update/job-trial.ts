/** Judges whether one job runs on the new image, from what the updated boards report during one board's trial. */
import type { JobState } from "../../../platform/node/client/records";

/** A job counts as tried after it has run for so long, and as dead after it has failed everywhere for so long. */
const JOB_MS = 5000;
/** A key that stays in the queue for so long is not a leftover of the restart. */
export const SETTLE_MS = 2000;
/** How much longer than the last look a run may have lasted before it failed. */
const UNSEEN_MS = 1000;

/** One updated board's part in the job. */
export interface Contender extends JobState {
	readonly id: number;
	/** False if the board does not answer, so that the other fields are old. */
	readonly isCurrent: boolean;
}

/**
 * - "runs": an updated board has run the job for long enough.
 * - "elsewhere": a board without the new image holds the job, so there is nothing to wait for.
 * - "fails": no updated board can run the job.
 * - "open": none of these yet.
 */
export type JobVerdict = "runs" | "elsewhere" | "fails" | "open";

export class JobTrial {
	verdict: JobVerdict = "open";
	/** The latest failure that speaks against the image. */
	culprit: Contender | undefined;
	readonly #beganMs: number;
	readonly #isLast: boolean;
	#before: readonly Contender[] = [];
	#lookedMs = Infinity;
	/** The longest run that has ended in a failure, as when an async `onStart` rejects late. A good run must outlast it. */
	#failedRunMs = 0;
	/** The sum of short runs without a fault, for a job that the program passes from board to board. */
	#ranMs = 0;
	#failingSinceMs = Infinity;
	#othersSinceMs = Infinity;

	/**
	 * @param beganMs failures before this time belong to an earlier trial
	 * @param isLast true if no later trial can judge the job
	 */
	constructor(beganMs: number, isLast: boolean) {
		this.#beganMs = beganMs;
		this.#isLast = isLast;
	}

	/** True if the job speaks against the image although the time is over before a verdict. */
	get isDoubtful(): boolean {
		const failsLate = this.#failedRunMs >= UNSEEN_MS && !this.#before.some((one) => this.#outlasts(one));
		return this.verdict === "open" && (this.#failingSinceMs < Infinity || failsLate);
	}

	/** @param hasOthers true if the job's queue has a key that is not of an updated board */
	see(contenders: readonly Contender[], hasOthers: boolean, nowMs: number): void {
		const current = contenders.filter(({ isCurrent }) => isCurrent);
		this.#noteFailures(current, nowMs);
		const isRunning = current.some(({ runningMs }) => runningMs > 0);
		const isFlawless = contenders.every(({ failure, isCurrent }) => isCurrent && !failure);
		this.#ranMs = isFlawless ? this.#ranMs + (isRunning ? Math.max(0, nowMs - this.#lookedMs) : 0) : 0;
		this.#othersSinceMs = hasOthers && !isRunning ? Math.min(this.#othersSinceMs, nowMs) : Infinity;
		const isElsewhere = nowMs >= this.#othersSinceMs + SETTLE_MS;
		// While old boards run a share, the updated ones may only be declining it. A later trial tells.
		const isFailing = this.#failsOnAll(current) && (this.#isLast || !isElsewhere);
		this.#failingSinceMs = isFailing ? Math.min(this.#failingSinceMs, nowMs) : Infinity;
		if (this.#hasRun(current)) this.verdict = "runs";
		else if (isFailing) this.verdict = nowMs >= this.#failingSinceMs + JOB_MS ? "fails" : "open";
		else this.verdict = isElsewhere ? "elsewhere" : "open";
		this.#before = current;
		this.#lookedMs = nowMs;
	}

	#noteFailures(current: readonly Contender[], nowMs: number): void {
		for (const contender of current) {
			const { failure, id } = contender;
			if (!failure?.isMistake || failure.ageMs > nowMs - this.#beganMs) continue;
			const before = this.#before.find((one) => one.id === id);
			const isNew = failure.ageMs < (before?.failure?.ageMs ?? Infinity);
			if (isNew || this.culprit === undefined) this.culprit = contender;
			if (isNew) this.#failedRunMs = Math.max(this.#failedRunMs, before?.runningMs ?? 0);
		}
	}

	/** A board keeps its failure while the next `onStart` is pending, which may be for as long as it holds the job. */
	#failsOnAll(current: readonly Contender[]): boolean {
		const fails = (one: Contender) => one.failure?.isMistake && !this.#outlasts(one);
		return this.culprit !== undefined && current.length > 0 && current.every(fails);
	}

	#outlasts({ runningMs }: Contender): boolean {
		return runningMs > this.#failedRunMs + UNSEEN_MS;
	}

	#hasRun(current: readonly Contender[]): boolean {
		return this.#ranMs >= JOB_MS || current.some(({ runningMs }) => runningMs >= this.#failedRunMs + JOB_MS);
	}
}
