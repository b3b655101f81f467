/**
 * Whether a board that is alive can do a job. It has a fault while the program says so, or while an output's watchdog has
 * expired. A failed start is a fault that ends at once, and is neither saved nor listed. After either, the board stays out
 * of the job's queue for a backoff:
 *
 *   FIT ── fault ──▶ FAULTY ── its end ──▶ RECOVERING ── backoff ──▶ FIT
 *    └──── failed start ─────────────────▶ RETRYING ──── backoff ──▶ FIT
 */
import type { Finding } from "../../core/wire/problems.ts";
import { doubled } from "../runtime/background-request.ts";
import { textOf } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { WATCHDOG } from "./fault-setting.ts";
import type { Place } from "./place.ts";
import { isRestored, type Load, SavedFaults } from "./saved-faults.ts";

const FIT = 0;
const RETRYING = 1;
const RECOVERING = 2;
const FAULTY = 3;

const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 60_000;
/** The backoff is reset only once the board has been fit for this long. */
const PROVEN_MS = 600_000;

export interface StandingFault {
	/** "" for the fault without a cause. */
	readonly cause: string;
	readonly text: string;
	/** True if the fault began under the running image. */
	readonly isNew: boolean;
}

export class Fitness {
	/** When `look` must be called again. */
	dueMs = Infinity;
	/** The fault of an output's watchdog, in the form of `Campaign.failure`, because it speaks against an update. */
	stall: { readonly error: string; readonly atMs: number } | undefined = undefined;
	/** The board's faults; undefined while this job has had none. */
	saved: SavedFaults | undefined;
	private readonly runtime: Runtime;
	private readonly job: Load & { readonly place: Place };
	private readonly madeMs: number;
	private state = FIT;
	/** The text of the latest fault, which the problem keeps during the backoff. */
	private text = "";
	private backoffMs = 0;
	/** When the board may join the job's queue again. */
	private returnsMs = 0;

	constructor(runtime: Runtime, job: Fitness["job"]) {
		this.runtime = runtime;
		this.job = job;
		this.madeMs = runtime.nowMs;
		this.saved = SavedFaults.find(runtime);
	}

	get isBarred(): boolean {
		return this.state !== FIT;
	}

	/** True if a watchdog had expired before this boot, so that a new output must begin with an expired one. */
	get wasStalled(): boolean {
		return this.textOf(WATCHDOG) !== undefined;
	}

	/** The program's faults, the oldest first. */
	get faults(): StandingFault[] {
		const own = this.saved?.all.filter(({ owner, text }) => owner === this.job && text) ?? [];
		return own.map(({ cause, inherited, text }) => ({ cause, text: text as string, isNew: inherited === undefined }));
	}

	/** @param cause undefined for any of the program's */
	textOf(cause?: string): string | undefined {
		return this.saved?.standing(this.job, cause)?.text;
	}

	/** @returns true if the fault has begun or ended */
	set(cause: string, text: string | undefined): boolean {
		const isNews = !text !== !this.textOf(cause);
		// The backoff counts from the last look that has found a fault.
		if (isNews) this.look(this.runtime.nowMs);
		this.note(cause, text);
		if (isNews) this.look(this.runtime.nowMs);
		return isNews;
	}

	private note(cause: string, text: string | undefined): void {
		if (text !== undefined) this.saved ??= SavedFaults.of(this.runtime);
		this.saved?.set(this.job, cause, text);
	}

	/** Call it in each turn. It allocates nothing while nothing changes. */
	look(nowMs: number): void {
		this.watchOutputs(nowMs);
		const fault = this.saved?.standing(this.job);
		// A program that debounces its sensor calls itself fit for a while after each boot.
		if (fault && isRestored(fault)) this.returnsMs = Math.max(this.returnsMs, this.madeMs + BACKOFF_MS_MAX);
		const text = fault?.text ?? this.stall?.error;
		if (text) {
			this.text = text;
			this.bar(FAULTY, nowMs);
		} else if (this.state !== FIT) {
			this.state = nowMs < this.returnsMs ? Math.min(this.state, RECOVERING) : FIT;
			if (this.state !== FIT) this.dueMs = this.returnsMs;
		}
	}

	private watchOutputs(nowMs: number): void {
		const output = this.job.outputs?.mostUrgent();
		this.dueMs = output?.fedUntilMs ?? Infinity;
		if (output && (output.wasLate || nowMs >= this.dueMs)) {
			this.stall ??= { error: output.stallText, atMs: nowMs };
			output.wasLate = false;
		} else this.stall = undefined;
		if (this.stall || this.saved) this.note(WATCHDOG, this.stall && "");
	}

	failToStart(): void {
		this.bar(RETRYING, this.runtime.nowMs);
	}

	/** Call it when a job that has failed to start has succeeded. */
	forgive(): void {
		if (this.state === FIT) this.backoffMs = 0;
	}

	private bar(state: number, nowMs: number): void {
		if (this.state !== FAULTY) {
			const isProven = nowMs >= this.returnsMs + PROVEN_MS;
			this.backoffMs = doubled(isProven ? 0 : this.backoffMs, BACKOFF_MS_MIN, BACKOFF_MS_MAX);
		}
		this.state = Math.max(this.state, state);
		this.dueMs = this.returnsMs = Math.max(this.returnsMs, nowMs + this.backoffMs);
	}

	problem(): Finding | undefined {
		if (this.state < RECOVERING) return undefined;
		const { place } = this.job;
		const name = textOf(place.name);
		const isSaved = this.saved?.retryMs === Infinity;
		const reasons = this.faults.map((one) => one.text).join("; ") || this.text;
		const text = isSaved ? reasons : `a restart would forget: ${reasons}`;
		const { hasStandby } = place;
		if (hasStandby === false) return { code: "JOB_FAULT", name, text, isStopped: true };
		return hasStandby && isSaved
			? { code: "JOB_FAULT", name, text, isWarning: true }
			: { code: "JOB_FAULT", name, text };
	}
}
