/** What a board remembers of its program's failures from one boot to the next, and what it lists of them. */
import { hasJoined } from "../../application/member/roster.ts";
import { PAUSE_MS, saveAllKeys } from "../../application/member/saved-keys.ts";
import { LOOK_MS, type Runtime } from "../../application/runtime/runtime.ts";
import {
	FIRMWARE_PHASE,
	FIRMWARE_RECEIVED_BYTES,
	FIRMWARE_RUNNING,
	type Firmware,
	PHASE_ON_TRIAL,
} from "../../core/ports.ts";
import type { ProgramState } from "../../core/replica/node-ports.ts";
import { RESET_SOFTWARE } from "../../core/text/resets.ts";
import { PROGRAM_CRASHED, PROGRAM_LEFT_OUT, PROGRAM_ROLLED_BACK } from "../../core/wire/records.ts";
import { CALM_MS, Crashes } from "../board/crashes.ts";
import type { TextStore } from "../board/settings.ts";

/**
 * A setting: why the board has restarted, if that does not count towards safe mode. It stays until the board has a leader
 * again, so that the further restarts of an outage write nothing.
 */
const RESUMED = "resumed";
export const BY_READ = "read";
export const BY_OUTAGE = "outage";
/** Follows the cause if the program has asked for a job with `allowManyHoldersAfterMs`. */
export const LONE = " lone";
/** A setting that only the next boot reads: the number of the running image, a space, and the error of its crash. */
const LAST_ERROR = "error";
/** A setting, from the first retry of a program until it runs well: how many retries count for the backoff. */
const RETRIES = "retries";
/** A setting, while a program is left out: the revision at which its last try has crashed, if it could read the store. */
const CRASH_REVISION = "crashRevision";
/** A program that is tried again is listed as left out for so long, so that a failed try closes no contact. */
const PROBATION_MS = 30_000;

/** What the supervisor needs of a kind of board. */
export interface Platform {
	readonly timers: { set(callback: () => void, delayMs?: number, repeatMs?: number): unknown };
	readonly firmware: Pick<Firmware, "state">;
	/** True if the build has found that the program names neither `radio` nor `machine`. */
	isPlain?(): boolean;
	/** Prints a line while the program has no `Cluster` yet. */
	print(line: string): void;
	restart(): void;
}

export class Failures extends Crashes {
	/** Most boots never need the fields that are only declared. */
	declare failure?: ProgramState & { readonly isWarning?: true };
	/** True if a crash of the program has caused this boot. */
	declare hasCrashed?: true;
	protected readonly platform: Platform;
	/** null until the `Cluster` is made. */
	protected runtime: Runtime | null = null;

	/** Counts this boot. Call it before the program runs, and not in a timer. */
	constructor(platform: Platform, store: TextStore, resetReason: number) {
		const isOnTrial = platform.firmware.state(FIRMWARE_PHASE) === PHASE_ON_TRIAL;
		const resumed = resetReason === RESET_SOFTWARE && !isOnTrial ? store.read(RESUMED) : "";
		super(store, resetReason, isOnTrial, resumed !== "");
		this.platform = platform;
		this.noteIfPossible(resumed, RESUMED);
		if (resumed === "" ? this.count > 0 : store.read(LAST_ERROR) !== "") this.recallCrash();
		if (this.failure && resetReason === RESET_SOFTWARE && !resumed.startsWith(BY_READ)) this.hasCrashed = true;
		if (!this.isLastTry && !this.isLooping) this.noteIfPossible("", RETRIES);
		if (!this.isLooping) this.noteIfPossible("", CRASH_REVISION);
		// The old image must not take the end of a trial for a crash of its own.
		if (isOnTrial) this.noteError("");
		else if (resumed === "") this.noteIfPossible("", LAST_ERROR);
	}

	get isLeftOut(): boolean {
		return this.failure?.kind === PROGRAM_LEFT_OUT;
	}

	get retries(): number {
		return Number(this.store.read(RETRIES));
	}

	get crashRevision(): number {
		return Number(this.store.read(CRASH_REVISION) || Infinity);
	}

	/** Call it once a second. @returns the failure for the list of problems. The restart of a retry is no new crash */
	reviewFailure({ host, nowMs }: Runtime): ProgramState | undefined {
		const { failure } = this;
		// Otherwise `lastKnown` would give the next try the value that has crashed it, although a person has corrected that.
		if (this.isLeftOut && nowMs % PAUSE_MS < LOOK_MS) saveAllKeys(host);
		if (failure?.kind !== PROGRAM_CRASHED || !this.isLastTry || this.store.read(RETRIES) === "") return failure;
		if (!hasJoined(host)) return undefined;
		if (nowMs < PROBATION_MS) return { ...failure, kind: PROGRAM_LEFT_OUT };
		delete this.failure;
		return undefined;
	}

	/** Why the board has restarted, if that does not count towards safe mode and it has had no leader since; else "". */
	protected get resumed(): string {
		return this.store.read(RESUMED);
	}

	protected get isOnTrial(): boolean {
		return this.platform.firmware.state(FIRMWARE_PHASE) === PHASE_ON_TRIAL;
	}

	/** Call it before a crash restarts the board. */
	onCrash(error: string): void {
		this.noteIfPossible("", RESUMED);
		this.noteError(error);
		const side = this.isLastTry ? this.runtime?.side : undefined;
		if (side?.isMember && side.isReady) this.noteIfPossible(`${side.applied}`, CRASH_REVISION);
	}

	override calm(): void {
		if (this.isLeftOut) return this.retry();
		super.calm();
		this.noteIfPossible("", RETRIES);
	}

	override plan(): void {
		this.noteIfPossible("", RESUMED);
		super.plan();
	}

	print(line: string): void {
		(this.runtime?.host ?? this.platform).print(line);
	}

	/** Settings that are full must not stop a board which works without the note. */
	noteIfPossible(text: string, key: string): void {
		try {
			this.note(text, key);
		} catch {
			// The next change of a setting prints the error.
		}
	}

	/** Call it before a restart that does not count towards safe mode. @param error what the next boot lists, or "" */
	protected resume(cause: string, error: string): void {
		const note = this.runtime?.hasLoneJob ? cause + LONE : cause;
		if (this.resumed === note) return;
		this.noteIfPossible(error && this.image + error, LAST_ERROR);
		this.noteIfPossible(note, RESUMED);
	}

	protected endResumption(): void {
		this.noteIfPossible("", RESUMED);
		this.noteIfPossible("", LAST_ERROR);
	}

	protected fail(kind: number, error: string): void {
		this.failure = { kind, error, atMs: this.runtime?.nowMs ?? 0 };
	}

	protected get image(): string {
		return `${this.platform.firmware.state(FIRMWARE_RUNNING)} `;
	}

	private noteError(error: string): void {
		this.noteIfPossible(this.image + error, LAST_ERROR);
	}

	private recallCrash(): void {
		const note = this.store.read(LAST_ERROR);
		const isSoftware = this.resetReason === RESET_SOFTWARE;
		const error = note.slice(note.indexOf(" ") + 1) || (isSoftware ? "" : `restart by ${this.reason}`);
		if (note !== "" && !note.startsWith(this.image)) this.fail(PROGRAM_ROLLED_BACK, error);
		// The crash of an outage says nothing against the machine, so it opens no fault contact.
		else if (this.count === 0) this.failure = { kind: PROGRAM_CRASHED, error, atMs: 0, isWarning: true };
		else this.fail(PROGRAM_CRASHED, error || "restart without a message, as when memory or stack runs out");
	}

	/**
	 * Restarts the board to try the program again, unless an update is under way.
	 * @param retries the new count for the backoff
	 * @param receivedBefore bytes of the update's image at the last look
	 */
	retry(retries = this.retries, receivedBefore = 0): void {
		const { platform } = this;
		const received = platform.firmware.state(FIRMWARE_RECEIVED_BYTES);
		if (received !== receivedBefore) return void platform.timers.set(() => this.retry(retries, received), CALM_MS);
		this.print("the board restarts to try its program again");
		if (this.runtime) saveAllKeys(this.runtime.host);
		this.onCrash(this.failure?.error ?? "");
		this.planRetry();
		this.noteIfPossible(`${retries}`, RETRIES);
		platform.restart();
	}
}
