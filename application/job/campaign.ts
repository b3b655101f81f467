/**
 * One board's part in `Cluster.lead`: it starts and stops the job. The boards that compete for a job form a queue
 * (place.ts). A board holds the job while both of these are true:
 *
 * 1. By the board's own clock, its lease is still alive, or within its grace if the job has only outputs (lease.ts).
 * 2. The board's view of the store has the board's key, and no older key of the queue.
 *
 * The view may be behind, but that is safe, because a new key can never get in front of an existing one. An older key
 * disappears in only two ways: its lease ends, in which case its board has already stopped by rule 1; or its board
 * deletes it after `onStop`.
 *
 * A subclass with its own `turn` may also run the job without these conditions, and then without a fencing token
 * (lone-campaign.ts).
 */
import { compare } from "../../core/bytes.ts";
import { WAITER_BYTES } from "../../core/client/keys.ts";
import type { Limits } from "../../core/limits.ts";
import { CALLBACK_START, CALLBACK_STOP } from "../../core/text/thrown.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { checkRange } from "../runtime/data.ts";
import { CLOSED, ClusterError, guarded } from "../runtime/errors.ts";
import { plus } from "../runtime/findings.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { type Failure, noteFailure } from "./failures.ts";
import { Fitness } from "./fitness.ts";
import { LEASE_SECONDS, SECONDS_MAX } from "./lease.ts";
import { type Output, type OutputOptions, Outputs } from "./output.ts";
import type { Place } from "./place.ts";
import { restProblem } from "./rests.ts";
import { SavedFaults } from "./saved-faults.ts";
import { guardStop } from "./stop-guard.ts";
import { isOnTrial } from "./trial.ts";

const CAUSE_LENGTH_MAX = 32;
const JOB_SECONDS_MIN = 2;

/** The options of `Cluster.lead`. */
export interface LeadOptions {
	/**
	 * The length of the lease, which is how long the other boards wait after the holder has died: 2 to 300. A shorter lease
	 * survives fewer faults of the network (docs/application.md). The default is 5, or 4 where a board's jobs have only outputs.
	 */
	readonly seconds?: number;
	/** What `balsa elect NAME` shows while this board holds the job. By default "board" and the board's id. */
	readonly label?: string;
	/** With `true`, the board keeps the job although `onStart` has thrown or rejected. The error is only reported. */
	readonly keepOnError?: boolean;
	/**
	 * Gives up the promise that only one board runs the job. A board that has had no majority for this many
	 * milliseconds runs the job by itself, with the fencing token 0. Use it where running is the safe state, as for a
	 * sump pump. A crash of the program still switches the job's outputs off. After a boot without a majority, the job
	 * starts no earlier than the program, which waits 15 s.
	 *
	 * With the default lease, a holder that loses its majority stops after 4 s, and starts again when this time is over.
	 * So 15,000 leaves a gap of 11 s. A value of at most 4000 leaves none, but then all boards run in each short outage.
	 * With another lease, the holder stops one second before its `seconds` are over. A board that runs alone counts an
	 * output's minimum off time only from its own last run.
	 *
	 * When the majority is back, the first living board in the queue becomes the holder without stopping, and the others
	 * stop after `seconds` + 2 seconds. If the holder's output still rests then, the machine stays off until that ends.
	 *
	 * But if any part of its program has read the store without a copy, a board restarts when the copy comes, which stops
	 * the job for some seconds. So write `cluster.isReady && cluster.get(key)`, or use `lastKnown`, which restarts only if a
	 * value has changed. A program that awaits `ready` before `lead` never starts the job after a boot without a majority.
	 */
	readonly allowManyHoldersAfterMs?: number;
	/**
	 * Is called when this board gets the job. If it throws or its promise rejects, `onStop` runs and another board gets
	 * the job.
	 * @param token a fencing token, which is larger than that of every other board that has held the job before. It is 0
	 * if the board runs the job without a majority
	 */
	onStart(token: number): unknown;
	/**
	 * Is called when this board loses or gives up the job. Switch off here what `onStart` has switched on. If it returns
	 * a promise, a planned handover waits for that promise for up to `seconds`. A board that has lost its lease cannot
	 * make the others wait, and has only one second to stop.
	 */
	onStop(): unknown;
}

/** The type of each option of `lead`, for `checkOptions`. `share` reuses most of this table. */
export const LEAD_OPTIONS: Readonly<Record<keyof LeadOptions, string>> = Object.freeze({
	seconds: "number",
	label: "string",
	keepOnError: "boolean",
	allowManyHoldersAfterMs: "number",
	onStart: "function",
	onStop: "function",
});

/** This board's handle on a job that only one board may run at a time. */
export interface Leadership {
	/**
	 * The fencing token, while this board holds the job. Otherwise it is 0, also while the job runs without a majority.
	 * If renewals fail, it is 0 a second before another board may start, and returns if one succeeds in time. A board
	 * whose program hangs through that second restarts, unless the job has outputs and no `onStop`.
	 */
	readonly token: number;
	/** True while the job runs on this board, with or without a majority. */
	readonly isRunning: boolean;
	/**
	 * Stops competing for the job. If this board holds the job, `onStop` runs first, and then the next board starts
	 * without waiting for the lease to expire.
	 */
	close(): void;
}

/** A `Leadership` that can also drive pins. `Cluster.lead` returns it. */
export interface Job extends Leadership {
	/**
	 * Opens a pin that is on only while this board holds the job. A timer below the JavaScript engine switches it off
	 * before another board can get the job, even if the program hangs. In a planned handover, the pin stays on until
	 * `onStop` has settled.
	 *
	 * When the job stops, its outputs go off in the order in which they were opened, without a pause. If that timer or a
	 * restart comes first, they go off in the order of their pin numbers.
	 *
	 * In a job without `onStop`, the pin may be on until 0.1 s before that. The printed pins of `balsa serve --app` have no
	 * such timer, and get a whole second. So do those of a chip whose sdkconfig has `CONFIG_FREERTOS_USE_TICKLESS_IDLE`,
	 * or lacks `CONFIG_ESP_TIMER_IN_IRAM`. There a pin may still go off too late during a WPA3 login.
	 * @example
	 * const pump = cluster.lead("pump").output(4);
	 * pump.follow(() => true); // The pin is high only while this board holds the job.
	 */
	output(pin: number, options?: OutputOptions): Output;
	/**
	 * Says that this board cannot do the job, for example because its sensor is dead. Once the caller has returned, the board
	 * hands the job over as with `close`, even if no other board can take it. Its outputs stay valid. A member lists the
	 * fault as the problem `JOB_FAULT`. If no board is left for the job, their faults are one such problem with the board 0.
	 *
	 * A second after its last fault has ended, the board joins the end of the queue. That backoff doubles with each further
	 * fault, up to a minute, until the board has been fit for ten minutes. The problem lasts until the backoff is over.
	 *
	 * After a restart or an update, the job has its faults again, and the board stays out for at least a minute. So clear a
	 * fault with each good reading, or with a reset button. Closing the job also ends it, and so does the failure of the
	 * update under which it began. If a fault has ended more than eight times in a few hours, a power cut within ten minutes
	 * of its end may bring it back.
	 *
	 * Where a board has several shares of one name, a fault belongs to the one with the same first output, so open that
	 * output right away. Without outputs, the order in which the program asks for them counts.
	 * @param text says what is wrong, in up to 120 bytes. `undefined` clears the fault
	 * @param cause a name of up to 32 characters. Each cause has its own fault, and so has a call without a cause
	 * @example
	 * const job = cluster.lead("heating");
	 * const celsius = undefined;
	 * job.setFault(celsius === undefined ? "no temperature" : undefined, "sensor");
	 */
	setFault(text: string | undefined, cause?: string): void;
	/** @returns the text that `setFault` has got last for this cause, also before a restart */
	faultOf(cause: string): string | undefined;
	/** The text that `setFault` has got last without a cause, also before a restart. */
	readonly fault: string | undefined;
}

/**
 * Checks the arguments that `lead` and `share` have in common.
 * @returns the length of the lease in seconds
 */
export function checkCampaign(
	verb: string,
	name: Uint8Array,
	options: Partial<LeadOptions>,
	{ keyBytes }: Limits,
): number {
	if (name.length + WAITER_BYTES > keyBytes)
		throw new RangeError(`the name for ${verb} must have at most ${keyBytes - WAITER_BYTES} bytes`);
	if (options.onStart && !options.onStop)
		throw new TypeError(`${verb} needs the options onStart and onStop together, to switch off what it switches on`);
	const { seconds = LEASE_SECONDS } = options;
	checkRange(seconds, "seconds", JOB_SECONDS_MIN, SECONDS_MAX);
	return seconds;
}

function checkCause(cause: string): void {
	if (typeof cause !== "string" || cause.length > CAUSE_LENGTH_MAX)
		throw new TypeError(`the cause of a fault must be a name of up to ${CAUSE_LENGTH_MAX} characters, such as "seal"`);
}

export class Campaign<Own extends Place = Place> implements Activity, Job {
	/** The fencing token while the board holds the job, also within the lease's grace; otherwise 0. */
	heldToken = 0;
	/** When the job began to run on this board; 0 while it does not run. */
	startedMs = 0;
	/** The job's recent failures. To save RAM, the field is created at the first failure. */
	declare failure?: Failure | undefined;
	readonly place: Own;
	readonly options: Partial<LeadOptions>;
	protected readonly runtime: Runtime;
	/** Until when the board may run the job, as of the last call of `run`. */
	private untilMs = 0;
	/** Until when the board waits for the promise of `onStop` to settle; 0 while the job is not stopping. */
	private stopsByMs = 0;
	/** The job's pins. To save RAM, the field is created with the first output. */
	declare outputs?: Outputs;
	/** It is made with the first fault, watchdog or failure. The field always exists, because each turn reads it often. */
	fitness: Fitness | undefined = undefined;
	/** The lowest number that no other open job of this name had when this one was made. The field is missing for 0. */
	declare slot?: number;
	/** True once the program itself has closed the job. */
	declare private isEnded?: true;
	/** See stop-guard.ts. To save RAM, a job with only outputs lacks the field. */
	declare guardedUntilMs?: number;
	/** True while the job waits for `balsa update` to see it (trial.ts). The field is created only on trial. */
	declare isHeld?: boolean;

	constructor(runtime: Runtime, place: Own, options: Partial<LeadOptions>) {
		this.runtime = runtime;
		this.place = place;
		this.options = options;
		while (this.hasTwin()) this.slot = (this.slot ?? 0) + 1;
		if (SavedFaults.find(runtime)?.all.length) this.fitness = new Fitness(runtime, this);
		this.fitness?.saved?.add(this, this.openJobs);
		if (isOnTrial(runtime.host)) {
			this.isHeld = true;
			place.leave();
		}
	}

	/** @returns true if another open job has the same name and slot */
	private hasTwin(): boolean {
		const { name, runtime, slot } = this;
		for (let at = 0; at < runtime.activities.length; at++) {
			const one = runtime.activities[at] as Partial<Campaign>;
			const other = one.place?.name;
			if (other && compare(other, 0, other.length, name, 0, name.length) === 0 && one.isOpen && one.slot === slot)
				return true;
		}
		return false;
	}

	private get openJobs(): Campaign[] {
		return this.runtime.activities.filter((one): one is Campaign => one instanceof Campaign && one.isOpen);
	}

	get token(): number {
		return this.runtime.calls.nowMs < this.place.lease.untilMs ? this.heldToken : 0;
	}

	/** False for a share. */
	get isExclusive(): boolean {
		return true;
	}

	get name(): Uint8Array {
		return this.place.name;
	}

	get key(): Uint8Array {
		return this.place.key;
	}

	get isOver(): boolean {
		return this.place.isClosed && !this.isStopping && !this.place.hasKey;
	}

	/** False once the program has called `close`. */
	get isOpen(): boolean {
		return !this.place.isClosed;
	}

	get isStopping(): boolean {
		return this.stopsByMs !== 0;
	}

	protected get hasOnStop(): boolean {
		return this.options.onStop !== undefined;
	}

	private get hasStarted(): boolean {
		return this.startedMs > 0;
	}

	get isRunning(): boolean {
		return this.startedMs > 0 && this.runtime.nowMs < this.untilMs;
	}

	/** True if the board leaves the job to others, because it is about to restart. */
	get yields(): boolean {
		return this.runtime.restartsFor !== undefined;
	}

	/** True while a fault, or the backoff after it or after a failed start, keeps this board from the job. */
	protected get isBarred(): boolean {
		return (this.place.standsBack || this.isHeld || this.yields || this.fitness?.isBarred) === true && this.isOpen;
	}

	addProblems(found: readonly Finding[]): readonly Finding[] {
		const { fitness, outputs } = this;
		const unfit = fitness && this.isOpen ? fitness.problem() : undefined;
		const endless = outputs && (restProblem(this, outputs) ?? outputs.problem(this.name));
		if (this.failure) noteFailure(this.runtime, this);
		return plus(unfit || endless ? plus(plus(found, unfit), endless) : found, this.problem());
	}

	problem(): Finding | undefined {
		return this.place.problem();
	}

	get fault(): string | undefined {
		return this.faultOf("");
	}

	faultOf(cause: string): string | undefined {
		checkCause(cause);
		return this.fitness?.textOf(cause);
	}

	setFault(text: string | undefined, cause = ""): void {
		if (text === null || typeof text === "boolean")
			throw new TypeError("the text of a fault must be a string, or undefined to clear the fault");
		checkCause(cause);
		// A fault that the program finds while the board winds down must be there after the restart.
		if (text === undefined ? !this.isOpen || !this.fitness : this.isEnded) return;
		this.fitness ??= new Fitness(this.runtime, this);
		// Convert an error to text. Throwing instead would crash the program just when the fault is needed.
		if (!this.fitness.set(cause, text === undefined ? text : String(text) || "fault")) return;
		// `onStop` waits for the next turn, or the rest of the caller could switch on again what it has switched off.
		if (this.isBarred && !this.hasOnStop) this.giveUp();
		this.runtime.host.wake();
	}

	output(pin: number, options: OutputOptions = {}): Output {
		if (!this.isOpen && !this.outputs?.find(pin)) throw new ClusterError(CLOSED, "output");
		if (!this.outputs) {
			this.outputs = new Outputs(this.runtime, this);
			if (this.hasStarted) this.outputs.untilMs = this.untilMs;
		}
		const isNew = !this.outputs.find(pin);
		const output = this.outputs.open(pin, options, this.fitness?.wasStalled);
		if (options.watchdogMs !== undefined) {
			this.fitness ??= new Fitness(this.runtime, this);
			this.runtime.host.wake();
		}
		if (isNew && this.fitness) this.findFaults(this.fitness);
		return output;
	}

	noteInterrupt(): void {
		const { allowManyHoldersAfterMs, onStop } = this.options;
		if (this.isExclusive && !onStop && allowManyHoldersAfterMs === undefined) this.place.allowGrace();
	}

	/** A new pin may show that a saved fault is this job's, or that it is not. */
	private findFaults(fitness: Fitness): void {
		const wasFit = fitness.textOf() === undefined;
		fitness.saved?.assign(this.openJobs);
		if (wasFit && fitness.textOf() !== undefined) this.outputs?.cut();
		this.runtime.host.wake();
	}

	usesPin(pin: number): boolean {
		return this.isOpen && this.outputs?.find(pin) !== undefined;
	}

	close(): void {
		this.endFaults();
		this.place.close();
		this.resign();
	}

	/** Only the program's own `close` of a job ends its faults, and no restart or failure that closes the `Cluster`. */
	protected endFaults(): void {
		if (this.runtime.closings > 0) return;
		this.isEnded = true;
		this.fitness?.saved?.endAll(this);
	}

	turn(nowMs: number): number {
		this.place.look();
		const dueMs = this.run(nowMs, this.place.firstUntilMs, false);
		return this.fitness && this.isOpen ? Math.min(dueMs, this.fitness.dueMs) : dueMs;
	}

	/**
	 * Starts, continues or stops the job on this board.
	 * @param untilMs until when the job may run
	 * @param needsNoToken true if the job may start although this board does not hold it
	 * @returns the latest time at which to call this method again, or Infinity
	 */
	protected run(nowMs: number, untilMs: number, needsNoToken: boolean): number {
		const { fitness, place } = this;
		this.untilMs = untilMs;
		if (fitness && this.isOpen) {
			// A short fault moves the job, even if this turn comes only after the backoff.
			if (fitness.isBarred) this.giveUp();
			fitness.look(nowMs);
		}
		const { isBarred } = this;
		if (isBarred) this.giveUp();
		if (nowMs >= untilMs || this.outputs?.extend(untilMs) === false) this.lose();
		if (this.guardedUntilMs) this.guard(nowMs < untilMs && (this.hasStarted || this.isStopping));
		if (nowMs < this.stopsByMs) return Math.min(this.stopsByMs, nowMs < untilMs ? untilMs : Infinity);
		if (this.stopsByMs !== 0) this.endStop();
		if (place.isLeaving) return isBarred ? place.stayOut(nowMs) : place.withdraw(nowMs, needsNoToken);
		const token = this.tokenAt(nowMs);
		if (this.hasStarted) this.setToken(token);
		else if (nowMs < untilMs && !isBarred && (token > 0 || (needsNoToken && this.isWilling))) {
			this.start(token, nowMs);
			this.announce(token);
		}
		// The token becomes 0 in the turn at which the grace begins.
		const endMs = place.graceMs > 0 && this.token > 0 ? place.lease.untilMs : untilMs;
		const dueMs = this.hasStarted ? Math.min(endMs, this.outputs?.restedMs ?? Infinity) : Infinity;
		return Math.min(place.write(nowMs), dueMs);
	}

	/** @returns the fencing token if the board holds the job, or may start the job now; otherwise 0 */
	protected tokenAt(nowMs: number): number {
		const { place } = this;
		return nowMs < place.firstUntilMs && (this.heldToken > 0 || place.isCurrent) ? place.position : 0;
	}

	/** @returns false while this board stops the job, or leaves the job's queue */
	protected get isWilling(): boolean {
		return this.hasStarted || this.place.isWaiting;
	}

	/**
	 * Sets the fencing token, and tells the lease whether this job depends on it, so that the lease is not revoked while
	 * the job runs.
	 */
	private setToken(token: number): void {
		if (this.heldToken === 0 && token > 0) this.place.lease.beginJob();
		if (this.heldToken > 0 && token === 0) this.place.lease.endJob();
		this.heldToken = token;
	}

	/**
	 * Records that the program has failed at this job, as when `onStart` throws. Unless the job has `keepOnError`, the
	 * board leaves the job's queue for a backoff.
	 */
	protected fail(error: unknown): void {
		this.failure = { count: (this.failure?.count ?? 0) + 1, error, atMs: this.runtime.nowMs };
		if (this.options.keepOnError) return;
		this.fitness ??= new Fitness(this.runtime, this);
		this.fitness.failToStart();
		this.resign();
	}

	protected succeed(): void {
		if (!this.failure) return;
		this.failure = undefined;
		this.fitness?.forgive();
	}

	/** Hands the job over because of a fault. It is called in each turn while the board is barred. */
	protected giveUp(): void {
		if (!this.place.hasResigned) this.resign();
	}

	private guard(isBusy: boolean): void {
		guardStop(this.runtime, this, isBusy && (this.hasOnStop || !this.outputs) ? this.untilMs : Infinity);
	}

	private lose(): void {
		this.outputs?.cut();
		if (this.hasStarted) this.stop();
	}

	private resign(): void {
		this.place.leave();
		if (this.hasStarted) this.stop();
		this.runtime.host.wake();
	}

	private start(token: number, nowMs: number): void {
		this.place.hold();
		this.startedMs = Math.max(1, nowMs);
		this.setToken(token);
		this.guard(true);
		if (this.outputs) {
			// Drive the pins only from the next turn on, so that `onStart` and the program's watch callbacks
			// can first replace outdated output values.
			this.outputs.begin(this.untilMs, token > 0);
			this.runtime.host.wake();
		}
	}

	/**
	 * Calls `onStart` and records its success or failure. The result is ignored if the job has stopped or has got another
	 * fencing token in the meantime.
	 */
	protected announce(token: number): void {
		const onEnd = (hasSucceeded: boolean, error?: unknown) => {
			if (!this.hasStarted || (this.heldToken !== token && this.heldToken > 0 && token > 0)) return;
			if (hasSucceeded) this.succeed();
			else this.fail(error);
		};
		guarded(this.runtime, CALLBACK_START, "onStart", () => this.options.onStart?.(token), onEnd);
	}

	private stop(): void {
		const { options, runtime } = this;
		const byMs = runtime.nowMs + 1000 * this.place.lease.seconds;
		if (this.heldToken === 0) this.place.lease.beginJob();
		this.heldToken = this.startedMs = 0;
		this.stopsByMs = byMs;
		const onEnd = () => this.stopsByMs === byMs && this.endStop();
		guarded(runtime, CALLBACK_STOP, "onStop", () => options.onStop?.(), onEnd);
	}

	private endStop(): void {
		this.outputs?.cut();
		this.guard(false);
		this.place.release();
		this.stopsByMs = 0;
		this.place.lease.endJob();
	}
}
