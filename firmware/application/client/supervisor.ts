/** The supervisor of a client board. After a failure, the board sleeps before it tries again, to spare its battery. */

import type { ClusterOptions } from "../../../application/options.ts";
import type { Runtime } from "../../../application/runtime/runtime.ts";
import { RESET_DEEP_SLEEP } from "../../../core/text/resets.ts";
import type { TextStore } from "../../board/settings.ts";
import { BY_OUTAGE, type Platform } from "../failures.ts";
import { COPY_MS } from "../postponed.ts";
import { Supervisor } from "../supervisor.ts";

/** A setting: how many wakings in a row have failed. It stops at FAILED_MAX, so a lasting failure does not wear the flash. */
const FAILED = "failed";
const FAILED_MAX = 4;
/** The sleep after the first failed waking. Each further one doubles it, up to 16 minutes. */
const RETRY_MS = 60_000;
/** A setting: the program puts the board to sleep, so it may run on a battery. */
const SLEEPS = "sleeps";

export interface ClientPlatform extends Platform {
	/** The board boots when the time is over. */
	deepSleep(milliseconds: number): void;
}

export class ClientSupervisor extends Supervisor {
	declare protected readonly platform: ClientPlatform;
	private options: ClusterOptions = {};
	/** When the program's failure ends this waking. */
	private endMs = Infinity;
	/** False after a power-on, and once the board has stayed awake for long, as one on mains power does. */
	private hasJustSlept = this.resetReason === RESET_DEEP_SLEEP;

	constructor(platform: ClientPlatform, store: TextStore, resetReason: number) {
		super(platform, store, resetReason);
		if (this.count === 0 && !this.hasJustSlept) this.noteIfPossible("", FAILED);
	}

	get failedWakings(): number {
		return Number(this.store.read(FAILED));
	}

	/** True if this waking cannot succeed any more, or has used up its time. */
	hasFailed(nowMs: number): boolean {
		return nowMs >= Math.min(this.endMs, this.options.awakeMs ?? Infinity);
	}

	/** Sleeps as the program has asked. */
	sleep(milliseconds: number): void {
		this.noteIfPossible("", FAILED);
		this.noteIfPossible("1", SLEEPS);
		this.platform.deepSleep(milliseconds);
	}

	/** Ends a waking that has failed. After an outage, a board that never sleeps only restarts. */
	startAgain(): void {
		const maySleep = this.hasJustSlept || (this.options.awakeMs ?? this.options.retryMs) || this.store.read(SLEEPS);
		if (maySleep || this.isLeftOut) return this.sleepAfterFailure();
		this.print("the board restarts, because its program has crashed");
		this.resume(BY_OUTAGE, "");
		this.platform.restart();
	}

	private sleepAfterFailure(): void {
		const { failedWakings } = this;
		const sleepMs = this.options.retryMs ?? RETRY_MS << failedWakings;
		this.print(`the program has not finished this waking, and starts again after a sleep of ${sleepMs / 1000} s`);
		this.noteIfPossible(String(Math.min(failedWakings + 1, FAILED_MAX)), FAILED);
		this.platform.deepSleep(sleepMs);
	}

	override attach(runtime: Runtime, options: ClusterOptions): void {
		this.supervise(runtime);
		this.options = options;
	}

	/** Nobody can ask a client board for its error, so it is not worth a write. */
	override onCrash(): void {
		this.endResumption();
	}

	override recover(): void {
		if (this.hasJustSlept) this.sleepAfterFailure();
		else super.recover();
	}

	override calm(): void {
		this.hasJustSlept = false;
		this.noteIfPossible("", FAILED);
		this.noteIfPossible("", SLEEPS);
		super.calm();
	}

	/** A watchdog or a stack overflow restarts the board without `recover`. */
	protected override get mustLeaveOut(): boolean {
		return this.isLooping || (this.count > 0 && this.failedWakings > 0);
	}

	protected override onLeftOut(): void {
		this.print("the program has crashed too often, and is left out of this waking");
		this.endMs = 0;
	}

	protected override get mayStartAhead(): boolean {
		return false;
	}

	/**
	 * A client cannot tell an outage from a busy cluster, so no such error counts as a crash in a row. It ends the waking,
	 * which lets a `sleep` in a `finally` and a visitor at the console finish first.
	 */
	protected override postpones(runtime: Runtime): boolean {
		runtime.restartsFor = "error";
		runtime.host.wake();
		// A board that stays awake must not restart many times a minute.
		this.endMs = this.hasJustSlept ? 0 : COPY_MS;
		return true;
	}
}
