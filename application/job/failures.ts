/** Finds a job that keeps failing to start. */
import type { Finding } from "../../core/wire/problems.ts";
import { textOf } from "../runtime/data.ts";
import { indexOfSource, keepSource, type ProblemSource, sourcesOf } from "../runtime/problem-sources.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { firstWaiter } from "./waiters.ts";

/** A failed job counts as recovered once a board has held it this much longer than it ran before its last failure. */
const RUNS_MS = 10_000;
/**
 * A job is reported as failing only after this many failures, because a program may throw once on purpose, to leave the
 * job to another board.
 */
const FAILURES_MIN = 2;

/** The failures of a job since its last successful start. */
export interface Failure {
	readonly count: number;
	/** The exception or rejection of the latest failure. */
	readonly error: unknown;
	readonly atMs: number;
}

/** What this file needs of the class of that name, which imports it. */
interface Campaign {
	readonly name: Uint8Array;
	readonly startedMs: number;
	readonly isOver: boolean;
	readonly failure?: Failure | undefined;
}

function errorText(thrown: unknown): string {
	try {
		return String(thrown);
	} catch {
		return "an object";
	}
}

/**
 * Reports a job that keeps failing on this board. Past failures are disregarded once any board has run the job for a
 * while, because the job may never return to this board to succeed here.
 */
class FailedJob implements ProblemSource {
	readonly code = "JOB_FAILS";
	readonly name: string;
	readonly campaign: Campaign;
	private readonly runtime: Runtime;
	private forgiven = 0;
	/** Identifies the job's holder at the last check, by the revision at which it joined the job's queue; 0 for none. */
	private holder = 0;
	/** Since when the same board has held the job, as far as this board has seen. */
	private heldSinceMs = 0;
	/** When the job started on this board, as of the last check for problems; 0 if it was not running. */
	private startedMs = 0;
	/** How long the job ran before its last failure. */
	private failedAfterMs = 0;

	constructor(runtime: Runtime, campaign: Campaign) {
		this.runtime = runtime;
		this.campaign = campaign;
		this.name = textOf(campaign.name);
	}

	get untilMs(): number {
		return this.campaign.isOver || !this.campaign.failure ? 0 : Infinity;
	}

	problem(): Finding | undefined {
		const { failure, startedMs } = this.campaign;
		if (!failure) return undefined;
		if (this.startedMs > 0 && failure.atMs >= this.startedMs) this.failedAfterMs = failure.atMs - this.startedMs;
		this.startedMs = startedMs;
		// `forgiven` counts the old failures to ignore. A total below it means that a successful start has reset the total.
		if (failure.count < this.forgiven) this.forgiven = 0;
		if (failure.count > this.forgiven && this.hasRun(failure.atMs)) this.forgiven = failure.count;
		if (failure.count < this.forgiven + FAILURES_MIN || this.isCausedByLoad) return undefined;
		return { code: this.code, name: this.name, text: errorText(failure.error) };
	}

	/** True if this `share` job fails because its equipment draws too much power, which LOAD_EXCEEDS already reports. */
	private get isCausedByLoad(): boolean {
		return indexOfSource(this.runtime, "LOAD_EXCEEDS", this.name) >= 0;
	}

	private hasRun(failedMs: number): boolean {
		const { nowMs } = this.runtime;
		const holder = this.firstWaiter();
		if (holder !== this.holder || holder === 0) this.heldSinceMs = nowMs;
		this.holder = holder;
		const sinceMs = Math.max(this.startedMs || this.heldSinceMs, failedMs);
		return nowMs >= sinceMs + this.failedAfterMs + RUNS_MS;
	}

	/**
	 * @returns the store revision at which the board that holds the job became a candidate for it, or 0 if no holder is
	 * known. A `share` job has no single holder, because each board runs its own equipment
	 */
	private firstWaiter(): number {
		const { campaign, runtime } = this;
		// Without a leader, this board's copy of the store may show the job as held by a board that stopped long ago.
		if (!runtime.calls.link.hasLeader) return 0;
		return firstWaiter(runtime.view(campaign.name), campaign.name)?.createRevision ?? 0;
	}
}

/** Begins to track a job that has failed. */
export function noteFailure(runtime: Runtime, campaign: Campaign): void {
	for (let at = 0, sources = sourcesOf(runtime); at < sources.length; at++)
		if ((sources[at] as FailedJob).campaign === campaign) return;
	const source = new FailedJob(runtime, campaign);
	// If the program has two jobs with the same name, only one of them is tracked at a time.
	if (indexOfSource(runtime, source.code, source.name) < 0) keepSource(runtime, source);
}
