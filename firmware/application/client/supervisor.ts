/** The supervisor of a client board. After a failure, the board sleeps before it tries again, to spare its battery. */

import type { ClusterOptions } from "../../../application/options.ts";
import type { Runtime } from "../../../application/runtime/runtime.ts";
import { RESET_DEEP_SLEEP } from "../../../core/text/resets.ts";
import type { TextStore } from "../../board/settings.ts";
import { type Platform, Supervisor } from "../supervisor.ts";

/** A setting: how many wakings in a row have failed. It stops at FAILED_MAX, so a lasting failure does not wear the flash. */
const FAILED = "failed";
const FAILED_MAX = 4;
/** The sleep after the first failed waking. Each further one doubles it, up to 16 minutes. */
const RETRY_MS = 60_000;
/** How often the supervisor looks whether a program that has failed has anything left to run. */
const LOOK_MS = 100;

export interface ClientPlatform extends Platform {
	/** Counts the timers, inputs and sockets that may still call JavaScript. */
	callbackCount(): number;
	/** The board boots when the time is over. */
	deepSleep(milliseconds: number): void;
}

export class ClientSupervisor extends Supervisor {
	declare protected readonly platform: ClientPlatform;
	private options: ClusterOptions = {};
	private hasEnded = false;
	declare private isLooking?: true;
	/** The part of `callbackCount` that is not the program's. */
	private ownCallbacks: number;
	/** False after a power-on, and once the board has stayed awake for long, as one on mains power does. */
	private hasJustSlept = this.resetReason === RESET_DEEP_SLEEP;

	constructor(platform: ClientPlatform, store: TextStore, resetReason: number) {
		super(platform, store, resetReason);
		this.ownCallbacks = platform.callbackCount();
		if (this.count === 0 && !this.hasJustSlept) this.noteIfPossible("", FAILED);
	}

	get failedWakings(): number {
		return Number(this.store.read(FAILED));
	}

	/** True if this waking cannot succeed any more, or has used up its time. */
	hasFailed(nowMs: number): boolean {
		return this.hasEnded || nowMs >= (this.options.awakeMs ?? Infinity);
	}

	/** Runs a function whose timers and sockets belong to Balsa, and last until the next boot. */
	owning<Result>(act: () => Result): Result {
		const before = this.platform.callbackCount();
		const result = act();
		this.ownCallbacks += this.platform.callbackCount() - before;
		return result;
	}

	/** Sleeps as the program has asked. */
	sleep(milliseconds: number): void {
		this.noteIfPossible("", FAILED);
		this.platform.deepSleep(milliseconds);
	}

	sleepAfterFailure(): void {
		const { failedWakings } = this;
		const sleepMs = this.options.retryMs ?? RETRY_MS << failedWakings;
		this.print(`the program has not finished this waking, and starts again after a sleep of ${sleepMs / 1000} s`);
		this.noteIfPossible(String(Math.min(failedWakings + 1, FAILED_MAX)), FAILED);
		this.platform.deepSleep(sleepMs);
	}

	override attach(runtime: Runtime, options: ClusterOptions): void {
		this.runtime = runtime;
		this.options = options;
	}

	/** Nobody can ask a client board for its error, so it is not worth a write. */
	override onCrash(): void {}

	override recover(): void {
		if (this.hasJustSlept) this.sleepAfterFailure();
		else super.recover();
	}

	override calm(): void {
		this.hasJustSlept = false;
		this.noteIfPossible("", FAILED);
		super.calm();
	}

	/** A watchdog or a stack overflow restarts the board without `recover`. */
	protected override get mustLeaveOut(): boolean {
		return this.isLooping || (this.count > 0 && this.failedWakings > 0);
	}

	protected override onLeftOut(): void {
		this.print("the program has crashed too often, and is left out of this waking");
		this.hasEnded = true;
	}

	/** The error may have ended the program before its `sleep`. The waking has failed once nothing is left to run. */
	protected override onExcused(): void {
		if (this.isLooking) return;
		const { platform } = this;
		let idleLooks = 0;
		const look = () => {
			const isQuiet = platform.callbackCount() <= this.ownCallbacks;
			// The runtime forgets a call that has ended only in its next turn.
			if (isQuiet) this.runtime?.host.wake();
			const isBusy = this.runtime?.activities.some(({ isPassive }) => !isPassive);
			idleLooks = isQuiet && !isBusy ? idleLooks + 1 : 0;
			// At the first look, the job of a promise may still be waiting.
			if (idleLooks === 2) this.hasEnded = true;
		};
		this.isLooking = true;
		this.owning(() => platform.timers.set(look, LOOK_MS, LOOK_MS));
	}
}
