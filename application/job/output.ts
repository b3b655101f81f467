/**
 * The pins that belong to a job. The program sets each pin's wanted level. The job gives the time until which the board
 * may rely on its lease, and the platform switches the pin off at that time, whatever the program does meanwhile.
 */
import { DRIFT_PER_MILLE } from "../../core/configuration.ts";
import type { Finding } from "../../core/wire/problems.ts";
import type { OutputDriver } from "../access/host.ts";
import { checkOptions, checkRange, textOf, WEEK_MS } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { OutputFollower } from "./follower.ts";

/** The options of `Job.output` and `Cluster.output`. */
export interface OutputOptions {
	/** With `true`, the pin is low while it is on, and high otherwise. */
	readonly activeLow?: boolean;
	/**
	 * After the output has gone off, no board switches it on again within this many milliseconds. A board that gets the
	 * job waits for the whole time, unless a `record` tells it when the output went off.
	 */
	readonly restMs?: number;
	/**
	 * What `outputRecord` of "balsa/recipes" has returned. The output then keeps its state, its running hours and its
	 * number of starts in that record.
	 */
	readonly record?: OutputRecord;
	/**
	 * If the program does not call `write` for this many milliseconds, from 1000 on, the pin goes off and the board has a fault
	 * at the job until the next `write` (see `Job.setFault`). Standby boards are watched too, so write on every board. The
	 * first `write` is due this long after the pin was opened. An output of `Cluster.output` lists the same problem.
	 */
	readonly watchdogMs?: number;
}

/** An output pin's state, running hours and number of starts, as stored in the cluster. `outputRecord` returns it. */
export interface OutputRecord {
	/**
	 * The output's state; "resting" means within its minimum off time. It is "unknown" while this board has no leader,
	 * and after a board has lost or given up the job without recording "off".
	 */
	readonly state: "on" | "off" | "resting" | "unknown";
	/** The hours that the output has been on, at all boards together. Undefined until the cluster has stored them. */
	readonly hours: number | undefined;
	/** How many times the output was switched on. Undefined until the cluster has stored a record of the output. */
	readonly starts: number | undefined;
}

/**
 * The internal type of what `outputRecord` returns: an output's stored state and counters, plus a factory for the pin
 * object that updates them. Only the factory refers to that object's class, so firmware that never calls `outputRecord`
 * omits the class.
 */
export interface OutputMaker extends OutputRecord {
	makeOutput(outputs: Outputs, pin: number, offLevel: number, restMs: number): RestingOutput;
}

/** A pin that Balsa switches off if the program fails. `Job.output` and `Cluster.output` return it. */
export interface Output {
	/**
	 * Calls a function now and then, and writes its result. That happens on every board, whether it holds the job or not. The
	 * first call comes right after the caller has returned. The function must not be `async`. If it throws, the pin goes
	 * off and the program crashes. A second call of `follow` replaces the function.
	 * @param level returns the level, as `write` takes it
	 * @param everyMs the time between two calls, by default 1000
	 * @example
	 * const pump = cluster.lead("pump").output(4);
	 * pump.follow(() => cluster.get("pump/mode") !== "off");
	 */
	follow(level: () => number | boolean | undefined, everyMs?: number): void;
	/**
	 * Says whether the device on the pin should be on. The level stays until the next write, and applies whenever this board
	 * holds the job. In a job with `onStart`, it begins off at each start, unless the job has `allowManyHoldersAfterMs`.
	 * @throws `Error` if the output follows a function
	 * @param level 1 or `true` for on, and 0, `false` or `undefined` for off, also if the pin is active low
	 */
	write(level: number | boolean | undefined): void;
	/** True while this board holds the job, and the option `restMs` keeps the pin off. */
	readonly isResting?: boolean;
	/** True while the pin really is on, so that the machine should run. Compare it with a contact for run feedback. */
	readonly isOn: boolean;
}

/** An erase of the flash can hold the program up for much of a second. */
const WATCHDOG_MS_MIN = 1000;
const FOLLOW_MS = 1000;
/** An output that a job's start has left off for so long is listed as a warning. */
const LEFT_OFF_MS = 60_000;

/** The job whose pins these are, or its stand-in for a pin of this board (own-output.ts). */
export interface Owner {
	readonly options: { readonly onStart?: unknown; readonly allowManyHoldersAfterMs?: number };
	readonly heldToken: number;
	readonly isOpen: boolean;
	/** True while the pins must stay off, for example because the board is about to restart. */
	readonly yields: boolean;
	/** Is called when a pin has been opened whose deadline an interrupt keeps. */
	noteInterrupt?(): void;
}

export class JobOutput implements Output {
	readonly pin: number;
	readonly offLevel: number;
	isWanted = false;
	/** When the program last wrote the output; 0 if it never has. */
	writtenMs = 0;
	/** When the watchdog expires; Infinity without `watchdogMs`. */
	fedUntilMs = Infinity;
	declare follower?: OutputFollower;
	/** When a start of the job dropped the level "on", unless the program has written the output since. */
	declare droppedMs?: number | undefined;
	declare watchdogMs?: number;
	/** True if a `write` has come after the watchdog had expired, and the job has not noticed that yet. */
	declare wasLate?: boolean;
	declare readonly record?: OutputRecord;
	/** When the pin switches off by itself unless it is driven again; 0 once it has been switched off. */
	protected onUntilMs = 0;
	readonly outputs: Outputs;

	constructor(outputs: Outputs, pin: number, offLevel: number) {
		this.outputs = outputs;
		this.pin = pin;
		this.offLevel = offLevel;
	}

	follow(level: () => number | boolean | undefined, everyMs = FOLLOW_MS): void {
		if (typeof level !== "function") throw new TypeError("follow needs a function that returns the level");
		checkRange(everyMs, "the period of follow", 1, WEEK_MS);
		if (everyMs >= (this.watchdogMs ?? Infinity))
			throw new RangeError(`the period of follow must be shorter than the watchdogMs of pin ${this.pin}`);
		const { runtime } = this.outputs;
		this.follower = runtime.begin(new OutputFollower(runtime, this, level, everyMs));
	}

	write(level: number | boolean | undefined): void {
		if (this.follower) throw new Error(`pin ${this.pin} follows a function; put the condition into that function`);
		this.set(level);
	}

	set(level: number | boolean | undefined): void {
		// Reject strings: a program may pass a value from the store, and "0" or "off" is truthy and would switch the pin
		// on.
		if (typeof level !== "number" && typeof level !== "boolean" && level !== undefined)
			throw new TypeError(`the level of pin ${this.pin} must be 0, 1, false or true, and not of type ${typeof level}`);
		const { host, nowMs } = this.outputs.runtime;
		if (nowMs >= this.fedUntilMs) {
			this.wasLate = true;
			host.wake();
		}
		if (this.fedUntilMs !== Infinity) this.fedUntilMs = nowMs + (this.watchdogMs as number);
		this.droppedMs &&= undefined;
		this.writtenMs = nowMs;
		this.isWanted = Boolean(level);
		this.outputs.apply(this);
	}

	/** True once the pin can never go on again through this object. */
	get isClosed(): boolean {
		return !this.outputs.owner.isOpen && this.outputs.untilMs === 0;
	}

	/** Says why the watchdog has expired. */
	get stallText(): string {
		return `the program does not write pin ${this.pin} in time`;
	}

	get isOn(): boolean {
		return this.outputs.runtime.nowMs < this.onUntilMs;
	}

	get restMs(): number {
		return 0;
	}

	/** When the output's minimum off time ends; 0 if no minimum off time is running. */
	get restedMs(): number {
		return 0;
	}

	get isResting(): boolean {
		return this.outputs.untilMs !== 0 && this.outputs.runtime.nowMs < this.restedMs;
	}

	/** Starts the minimum off time, if the output has one. */
	rest(): void {}

	cut(driver: OutputDriver): void {
		this.setPin(driver, 0);
	}

	/**
	 * Sets the pin to the level that the program last wrote. A pin that is on switches off by itself at `untilMs`.
	 * @returns false if this call is too late: the pin's previous switch-off deadline has already passed
	 */
	drive(driver: OutputDriver, untilMs: number): boolean {
		return this.setPin(driver, this.isWanted ? untilMs : 0);
	}

	protected setPin(driver: OutputDriver, untilMs: number): boolean {
		const deadlineMs = Math.min(untilMs, this.fedUntilMs);
		const isInTime = driver.drive(this.pin, deadlineMs);
		this.onUntilMs = isInTime ? deadlineMs : 0;
		return isInTime;
	}
}

/**
 * An output with a minimum off time, which the code calls its rest. It is a subclass, so that other outputs need no RAM
 * for the extra fields.
 */
export class RestingOutput extends JobOutput {
	private readonly lengthMs: number;
	protected endMs = 0;
	protected isDriven = false;

	constructor(outputs: Outputs, pin: number, offLevel: number, restMs: number) {
		super(outputs, pin, offLevel);
		const { owner, runtime } = outputs;
		this.lengthMs = restMs;
		// The pin has been off since the boot, unless it was open before. A holder may have got the job only just now.
		this.endMs = this.restEndMs(owner.heldToken > 0 || runtime.openedPins & (1 << pin) ? runtime.nowMs : 0);
	}

	override get restMs(): number {
		return this.lengthMs;
	}

	override get restedMs(): number {
		return this.endMs;
	}

	/** Whether the pin may switch on once its minimum off time is over. A subclass overrides it to add conditions. */
	protected get mayStart(): boolean {
		return true;
	}

	/** @returns when a minimum off time that starts at `offMs` ends, with a margin for clock drift and rounding */
	restEndMs(offMs: number): number {
		return offMs + Math.ceil((this.lengthMs * (1000 + DRIFT_PER_MILLE)) / 1000) + 2;
	}

	override rest(): void {
		this.isDriven = false;
		this.endMs = this.restEndMs(this.outputs.runtime.nowMs);
	}

	override cut(driver: OutputDriver): void {
		super.cut(driver);
		if (this.isDriven) this.rest();
	}

	override drive(driver: OutputDriver, untilMs: number): boolean {
		return this.driveIfRested(driver, untilMs);
	}

	/**
	 * Sets the pin to the wanted level, but keeps it off during its minimum off time. Subclasses call this instead of
	 * `super.drive`, because the build cannot optimize a method that uses `super`.
	 */
	protected driveIfRested(driver: OutputDriver, untilMs: number): boolean {
		const wasOn = this.isDriven;
		if (this.endMs !== 0 && this.outputs.runtime.nowMs >= this.restedMs) this.endMs = 0;
		this.isDriven = this.isWanted && this.endMs === 0 && (wasOn || this.mayStart);
		const isInTime = this.setPin(driver, this.isDriven ? untilMs : 0);
		if (wasOn && !this.isDriven) this.rest();
		return isInTime;
	}
}

/** @returns what an activity uses a pin for, and what to do about it */
function useOf(user: Activity): string {
	if ("place" in user) return "an output of another job; close that job first, or choose another pin";
	return `${"outputs" in user ? "an output of this board" : "a fault contact"}; choose another pin`;
}

/** All outputs of one job. Only `open` and `forget` allocate. */
export class Outputs {
	/** Until when the outputs may be on; 0 while the board does not hold the job. */
	untilMs = 0;
	readonly runtime: Runtime;
	readonly owner: Owner;
	all: JobOutput[] = [];
	private readonly driver: OutputDriver;

	constructor(runtime: Runtime, owner: Owner) {
		const driver = runtime.host.outputs;
		if (!driver) throw new TypeError("output needs the pins of a board; in a process, use onStart and onStop");
		this.runtime = runtime;
		this.owner = owner;
		this.driver = driver;
	}

	/** When the program last wrote one of the outputs. */
	get writtenMs(): number {
		let lastMs = 0;
		for (let at = 0; at < this.all.length; at++) lastMs = Math.max(lastMs, this.all[at].writtenMs);
		return lastMs;
	}

	/** @returns a warning if the job runs, and the program has not written again what the job's start has dropped */
	problem(name: Uint8Array): Finding | undefined {
		for (let at = 0; this.untilMs !== 0 && at < this.all.length; at++) {
			const { droppedMs = Infinity, pin } = this.all[at];
			if (this.runtime.nowMs < droppedMs + LEFT_OFF_MS) continue;
			const text = `pin ${pin} is off since the job started; write it in onStart, or use follow`;
			return { code: "PROGRAM_ERROR", name: textOf(name), text, isWarning: true };
		}
		return undefined;
	}

	/**
	 * The earliest time at which the minimum off time of one of these outputs ends; Infinity if no such time is running.
	 */
	get restedMs(): number {
		let firstMs = Infinity;
		for (let at = 0; at < this.all.length; at++) firstMs = Math.min(firstMs, this.all[at].restedMs || Infinity);
		return firstMs;
	}

	/** @returns the output whose watchdog expires first, or one that was written too late */
	mostUrgent(): JobOutput | undefined {
		let first: JobOutput | undefined;
		for (let at = 0; at < this.all.length; at++) {
			const output = this.all[at];
			if (output.wasLate) return output;
			if (output.fedUntilMs < (first?.fedUntilMs ?? Infinity)) first = output;
		}
		return first;
	}

	/**
	 * Enables the outputs when the job starts.
	 * @param takesOver true if another board may have had the outputs on until now, so that their minimum off times start
	 * again
	 */
	begin(untilMs: number, takesOver: boolean): void {
		this.untilMs = untilMs;
		const { allowManyHoldersAfterMs, onStart } = this.owner.options;
		for (let at = 0; at < this.all.length; at++) {
			const output = this.all[at];
			if (takesOver) output.rest();
			// A level from the job's last run would skip what `onStart` does first, such as the purge of a burner.
			if (!onStart || allowManyHoldersAfterMs !== undefined || output.follower || !output.isWanted) continue;
			output.isWanted = false;
			output.droppedMs = this.runtime.nowMs;
		}
	}

	find(pin: number): JobOutput | undefined {
		return this.all.find((output) => output.pin === pin);
	}

	/**
	 * Opens a pin as an output. A pin that is already open stays as it is, so a program may open it in each `onStart`.
	 * @param isStalled true if a watchdog begins expired
	 */
	open(pin: number, options: OutputOptions, isStalled = false): Output {
		if (!(Number.isInteger(pin) && pin >= 0)) throw new TypeError("output needs the number of a pin, such as 4");
		checkOptions(options, { activeLow: "boolean", restMs: "number", record: "object", watchdogMs: "number" });
		const { activeLow, restMs = 0, watchdogMs } = options;
		const record = options.record as OutputMaker | undefined;
		if (record && !record.makeOutput) throw new TypeError("the option record must come from outputRecord");
		checkRange(restMs, "restMs", 0, WEEK_MS);
		if (watchdogMs !== undefined) checkRange(watchdogMs, "watchdogMs", WATCHDOG_MS_MIN, WEEK_MS);
		const offLevel = activeLow ? 1 : 0;
		const known = this.find(pin);
		if (known) {
			const other =
				(known.offLevel !== offLevel && "activeLow") ||
				(known.restMs !== restMs && "restMs") ||
				(known.record !== record && "record") ||
				(known.watchdogMs !== watchdogMs && "watchdogMs");
			if (other) throw new Error(`pin ${pin} is open already with another ${other}; give the same option each time`);
			return known;
		}
		const others = this.runtime.activities as (Activity & { readonly outputs?: Outputs })[];
		const user = others.find((one) => one.usesPin?.(pin));
		if (user) throw new Error(`pin ${pin} is ${useOf(user)}`);
		if (this.driver.open(pin, offLevel)) this.owner.noteInterrupt?.();
		const Kind = restMs > 0 ? RestingOutput : JobOutput;
		const output = record?.makeOutput(this, pin, offLevel, restMs) ?? new Kind(this, pin, offLevel, restMs);
		if (watchdogMs !== undefined) {
			output.watchdogMs = watchdogMs;
			output.fedUntilMs = isStalled ? 0 : this.runtime.nowMs + watchdogMs;
		}
		// A job that is closed, but has not stopped yet, must leave the pin alone.
		for (const { outputs } of others) outputs?.forget(pin);
		this.all.push(output);
		this.runtime.openedPins |= 1 << pin;
		return output;
	}

	/** Removes a pin from this job's outputs, because another job has opened the pin. */
	forget(pin: number): void {
		if (this.find(pin)) this.all = this.all.filter((output) => output.pin !== pin);
	}

	/**
	 * Postpones the time at which the job's pins switch off by themselves, after the job's lease has been renewed.
	 * @returns false if a pin's previous deadline has already passed, so that the job must stop
	 */
	extend(untilMs: number): boolean {
		if (this.untilMs === 0) return true;
		this.untilMs = untilMs;
		for (let at = 0; at < this.all.length; at++) if (!this.all[at].drive(this.driver, untilMs)) return false;
		return true;
	}

	/** Switches all pins off until the job starts again. */
	cut(): void {
		if (this.untilMs === 0) return;
		for (let at = 0; at < this.all.length; at++) this.all[at].cut(this.driver);
		this.untilMs = 0;
	}

	/**
	 * Drives an output's pin, but only while the job runs, because the pin may otherwise belong to another job by now.
	 */
	apply(output: JobOutput): boolean {
		if (this.owner.yields) this.cut();
		const { all, driver, untilMs } = this;
		return untilMs === 0 || !all.includes(output) || output.drive(driver, untilMs);
	}
}
