/**
 * The pins that belong to a job. The program says which level it wants, the job says until when it may rely on its lease,
 * and the platform switches the pin off at that time, whatever the program does meanwhile.
 */
import { checkOptions } from "./data";
import type { OutputDriver } from "./host";

/** A pin that is on only while this board holds a job. `Job.output` returns it. */
export interface Output {
	/**
	 * Says whether the load should be on. The wish is remembered, and applies whenever this board holds the job.
	 * @param level 1 or `true` for on, and 0 or `false` for off, also if the pin is active low
	 */
	write(level: number | boolean): void;
}

class JobOutput implements Output {
	readonly pin: number;
	readonly offLevel: number;
	isWanted = false;
	private readonly outputs: Outputs;

	constructor(outputs: Outputs, pin: number, offLevel: number) {
		this.outputs = outputs;
		this.pin = pin;
		this.offLevel = offLevel;
	}

	write(level: number | boolean): void {
		// The values of keys are strings, and "0" or "off" must not switch a load on.
		if (typeof level !== "number" && typeof level !== "boolean")
			throw new TypeError(`the level of pin ${this.pin} must be 0, 1, false or true, and not of type ${typeof level}`);
		this.isWanted = Boolean(level);
		this.outputs.apply(this);
	}
}

/** All outputs of one job. Only `open` and `forget` allocate. */
export class Outputs {
	/** Until when the outputs may be on; 0 while the board does not hold the job. */
	untilMs = 0;
	private readonly driver: OutputDriver;
	private all: JobOutput[] = [];

	constructor(driver: OutputDriver | undefined) {
		if (!driver) throw new TypeError("output needs the pins of a board; in a process, use onStart and onStop");
		this.driver = driver;
	}

	find(pin: number): JobOutput | undefined {
		return this.all.find((output) => output.pin === pin);
	}

	/** A pin that is open already stays as it is, so a program may ask for it in each `onStart`. */
	open(pin: number, options: { readonly activeLow?: boolean }): Output {
		if (!(Number.isInteger(pin) && pin >= 0)) throw new TypeError("output needs the number of a pin, such as 4");
		checkOptions(options, { activeLow: "boolean" });
		const offLevel = options.activeLow ? 1 : 0;
		const known = this.find(pin);
		if (known?.offLevel === offLevel) return known;
		if (known) throw new Error(`pin ${pin} is open already with another activeLow; give the same option each time`);
		this.driver.open(pin, offLevel);
		const output = new JobOutput(this, pin, offLevel);
		this.all.push(output);
		return output;
	}

	/** Leaves a pin to another job. */
	forget(pin: number): void {
		this.all = this.all.filter((output) => output.pin !== pin);
	}

	/** Follows a renewal of the lease. @returns false if that comes too late for a pin, so that the job must stop */
	extend(untilMs: number): boolean {
		if (this.untilMs === 0) return true;
		this.untilMs = untilMs;
		for (let at = 0; at < this.all.length; at++) if (!this.apply(this.all[at])) return false;
		return true;
	}

	/** Switches all pins off until the job starts again. */
	cut(): void {
		if (this.untilMs === 0) return;
		for (let at = 0; at < this.all.length; at++) this.driver.drive(this.all[at].pin, 0);
		this.untilMs = 0;
	}

	/** Without the job it does nothing, because the pins of a job that has ended may belong to another one by now. */
	apply(output: JobOutput): boolean {
		const { all, driver, untilMs } = this;
		return untilMs === 0 || !all.includes(output) || driver.drive(output.pin, output.isWanted ? untilMs : 0);
	}
}
