/** The SDK's module `embedded:io/pwm`, as its _pwm.c behaves on an ESP32. */

import chip from "./chip.ts";
import { checkRange, freePin, giveBack, Io, type Options, resetOutput, take } from "./io.ts";
import wiring from "./wiring";

const CHANNELS = 6;
/** Outputs with the same frequency and resolution share a timer. */
const TIMERS = 4;
/** The counter needs this clock for `hz` cycles of 2 ** `resolution` steps. */
const CLOCK_HZ_MAX = 80_000_000;

interface PwmOptions extends Options {
	readonly pin?: number;
	readonly hz?: number;
	readonly resolution?: number;
	/** An open output, which the new one replaces. */
	readonly from?: PWM;
}

const opened: PWM[] = [];

export default class PWM extends Io {
	readonly #pin: number;
	readonly #hz: number;
	readonly #resolution: number;
	/** The steps of a cycle for which the pin is high. */
	#steps = 0;
	/** True if another output has taken over the pin. */
	#isReplaced = false;

	constructor(options: PwmOptions) {
		super(options, "number");
		const { from, hz = from?.hz ?? 1024, resolution = from?.resolution ?? 10 } = options;
		this.#pin = from ? from.#pin : freePin(options.pin);
		this.#resolution = checkRange(resolution | 0, "resolution", 1, chip.pwmBits);
		const highestHz = Math.floor(CLOCK_HZ_MAX / 2 ** this.#resolution);
		this.#hz = checkRange(hz | 0, "hz for this resolution", chip.pwmLowestHz[this.#resolution - 8] ?? 1, highestHz);
		if (!from && opened.length === CHANNELS)
			throw new Error(`no ledc channel: only ${CHANNELS} PWM outputs can be open`);
		const timers = [this, ...opened].flatMap((each) => (each === from ? [] : `${each.#hz} ${each.#resolution}`));
		if (new Set(timers).size > TIMERS)
			throw new RangeError(`no timer: the PWM outputs can have only ${TIMERS} different pairs of hz and resolution`);
		if (from) {
			from.#isReplaced = true;
			from.close();
		}
		opened.push(this);
		take(this.#pin);
		this.#drive(from ? from.#steps : 0);
	}

	get hz(): number {
		this.checkOpen();
		return this.#hz;
	}

	get resolution(): number {
		this.checkOpen();
		return this.#resolution;
	}

	write(value: number): void {
		const most = 2 ** this.resolution - 1;
		const steps = checkRange(value | 0, "value", 0, most);
		// The largest value keeps the pin high for the whole cycle.
		this.#drive(steps === most ? most + 1 : steps);
	}

	#drive(steps: number): void {
		this.#steps = steps;
		wiring.drive(this.#pin, Math.min(steps / 2 ** this.#resolution, 1));
	}

	protected onClose(): void {
		opened.splice(opened.indexOf(this), 1);
		if (!this.#isReplaced) resetOutput(this.#pin);
		giveBack(this.#pin);
	}
}
