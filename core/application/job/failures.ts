/** Finds a job that keeps failing to start. */
import type { Finding } from "../../wire/problems";
import { textOf } from "../data";
import type { Runtime } from "../runtime";
import { firstWaiter } from "./waiters";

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
export class FailureWatch {
	private readonly runtime: Runtime;
	private readonly name: Uint8Array;
	private forgiven = 0;
	/** Identifies the job's holder at the last check, by the revision at which it joined the job's queue; 0 for none. */
	private holder = 0;
	/** Since when the same board has held the job, as far as this board has seen. */
	private heldSinceMs = 0;
	/** When the job started on this board, as of the last check for problems; 0 if it was not running. */
	private startedMs = 0;
	/** How long the job ran before its last failure. */
	private failedAfterMs = 0;

	constructor(runtime: Runtime, name: Uint8Array) {
		this.runtime = runtime;
		this.name = name;
	}

	problem(failure: Failure, startedMs: number): Finding | undefined {
		if (this.startedMs > 0 && failure.atMs >= this.startedMs) this.failedAfterMs = failure.atMs - this.startedMs;
		this.startedMs = startedMs;
		// `forgiven` counts the old failures to ignore. A total below it means that a successful start has reset the total.
		if (failure.count < this.forgiven) this.forgiven = 0;
		if (failure.count > this.forgiven && this.hasRun(failure.atMs)) this.forgiven = failure.count;
		if (failure.count < this.forgiven + FAILURES_MIN) return undefined;
		return { code: "JOB_FAILS", name: textOf(this.name), text: errorText(failure.error) };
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
		const { name, runtime } = this;
		// Without a leader, this board's copy of the store may show the job as held by a board that stopped long ago.
		if (!runtime.calls.link.hasLeader) return 0;
		return firstWaiter(runtime.view(name), name)?.createRevision ?? 0;
	}
}
