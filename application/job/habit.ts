/**
 * How the program writes one output. A loop repeats its level, so its silence means that it has ended. A constant holds however
 * old it is, and so does a level that is written only when it changes, until an error ends code that awaits a call. Writes in the callbacks of watches and jobs are
 * not counted, because those pause in every outage.
 */
import type { Runtime } from "../runtime/runtime.ts";

/** Each repeated level counts up, and each change counts down. From this count on, the writer is taken for a loop. */
const REPEATS_OF_LOOP = 2;
const REPEATS_MAX = 8;
/** One long pause, as in an outage, raises the expected gap only this far beyond four times its length. */
const GAP_STEP_MS = 15_000;
/** A long gap is forgotten within this many times its length. */
const MEMORY = 16;
/** An error may have ended a loop that had written within this time before it, because a call takes a while to fail. */
const CALL_MS_MAX = 60_000;
/** After a longer pause, a changed level is taken for the answer to an event, and not for the next round of a loop. */
const ROUND_MS_MAX = 75_000;
const PATIENCE_MS_MIN = 5000;

/** It is a base class, because an object of its own would cost RAM. Most outputs need few of the fields. */
export class Habit {
	/** When the program last wrote the output, or opened it. */
	writtenMs: number;
	/** The longest recent time between two writes; undefined while all writes have come right after the opening. */
	declare gapMs?: number;
	declare repeats?: number;
	/** Some programs repeat only "on". */
	declare private repeatsOff?: true;
	/**
	 * Set if the last write may be a round of a loop that awaits a call in each round, with what has become of that call
	 * (first-await.ts). Such a chain begins with a boolean right after the opening, or with a repeated "on".
	 */
	declare round?: "written" | "awaited" | "failed" | "ended" | undefined;
	/** The last error of an awaited call that followed no write. If nobody catches it, the round has "ended". */
	declare awaitedError?: unknown;
	/** The last level. Unlike `isWanted`, it stays if the write is void. */
	declare private wasOn?: boolean;
	/** Only for a job with `onStart`. The first write after the job has stopped is not counted, because a loop ends late. */
	declare private standbyWrites?: number;
	declare private wasHolding?: boolean;

	constructor(nowMs: number) {
		this.writtenMs = nowMs;
	}

	private get isLoop(): boolean {
		return (this.repeats ?? 0) >= REPEATS_OF_LOOP;
	}

	/** True if the program may change the level at any time, and never repeats it. */
	get isChanging(): boolean {
		return !this.isLoop && (this.gapMs !== undefined || this.round === "awaited");
	}

	noteUncaught(error: unknown): void {
		if (this.awaitedError && [error, Object(error).cause].includes(this.awaitedError)) this.round = "ended";
	}

	/** True if the program writes only while its board holds the job, as a loop does that `onStart` begins. */
	protected get isOnlyWhileHolding(): boolean {
		return this.wasHolding !== undefined && (this.standbyWrites ?? 0) < (this.isLoop ? 2 : 1);
	}

	/** @returns true if the runtime has had no turn since the last write, so that the same code may still be running */
	isJustWritten({ calls }: Runtime): boolean {
		return calls.nowMs <= this.writtenMs;
	}

	/** @returns true if the level is the same as last time */
	protected noteLevel(runtime: Runtime, level: number | boolean): boolean {
		const isRepeat = this.wasOn === Boolean(level);
		this.wasOn = Boolean(level);
		if (!this.isJustWritten(runtime)) this.noteRound(runtime.nowMs, isRepeat);
		else if (this.gapMs === undefined && typeof level === "boolean") this.round ??= "written";
		return isRepeat;
	}

	private noteRound(nowMs: number, isRepeat: boolean): void {
		const { gapMs = 0, repeats = 0, round, wasOn } = this;
		const sinceMs = nowMs - this.writtenMs;
		const limitMs = this.isLoop ? 4 * gapMs + GAP_STEP_MS : sinceMs;
		this.gapMs = Math.max(Math.min(sinceMs, limitMs), gapMs - sinceMs / MEMORY);
		this.writtenMs = nowMs;
		this.repeats = isRepeat ? Math.min(repeats + 1, REPEATS_MAX) : Math.max(repeats - 1, 0);
		if (isRepeat && !wasOn && this.isLoop) this.repeatsOff = true;
		const goesOn = round !== undefined && round !== "written" && sinceMs <= ROUND_MS_MAX;
		if (goesOn || (isRepeat && wasOn)) this.round = "written";
		else if (round) this.round = undefined;
	}

	protected noteRole(isHolding: boolean): void {
		if (!isHolding && !this.wasHolding) this.standbyWrites = Math.min((this.standbyWrites ?? 0) + 1, 2);
		this.wasHolding = isHolding;
	}

	/** @returns how long to wait for a write, if an uncaught error at `errorMs` may have ended the loop; else Infinity */
	protected patienceMs({ calls }: Runtime, errorMs: number): number {
		const pauseMs = Math.ceil(2 * (this.gapMs ?? 0));
		if (this.round === "ended") return Math.max(Math.min(pauseMs, 2 * ROUND_MS_MAX), PATIENCE_MS_MIN);
		if (!(this.round === "failed" || (this.isLoop && (this.wasOn || this.repeatsOff)))) return Infinity;
		if (errorMs < this.writtenMs || errorMs > this.writtenMs + pauseMs + CALL_MS_MAX) return Infinity;
		// The loop may be alive, and wait for calls whose errors it catches.
		return Math.max(pauseMs, PATIENCE_MS_MIN) + (calls.count > 0 ? 2 * calls.timeoutMs : 0);
	}
}
