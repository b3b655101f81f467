/** The SDK's module `embedded:io/analog`, as its _analog.c behaves on an ESP32. */

import chip from "./chip.ts";
import { choiceOf, isAmong, MODES } from "./gpio.ts";
import { freePin, giveBack, Io, type Options, take } from "./io.ts";
import wiring from "./wiring";

const RESOLUTION = 12;
const READING_MAX = 2 ** RESOLUTION - 1;
/** By attenuation in dB: the volts at which the SDK's reading is largest. That is below the 3.3 V of the supply. */
const FULL_SCALES: Readonly<Record<number, number>> = { 0: 0.95, 2.5: 1.25, 6: 1.75, 12: 2.45 };

interface AnalogOptions extends Options {
	readonly pin: number;
	readonly esp32?: { readonly attenuation?: number; readonly calibrated?: boolean };
}

/** By pin: the full scale of each open input that is calibrated. */
const calibrated: Record<number, number> = {};

/** Two pins with the same result share a converter on each chip that can measure both. */
function converterOf(pin: number): number {
	return Number(pin > 10) + Number(pin >= 32);
}

/** The SDK calibrates each converter once, for the attenuation of its first input. */
function calibrate(pin: number, fullScale: number): void {
	for (const other of Object.keys(calibrated).map(Number))
		if (converterOf(other) === converterOf(pin) && calibrated[other] !== fullScale)
			wiring.platform.onMistake(`pin ${pin} would read wrong on a chip; give it the attenuation of pin ${other}`);
	calibrated[pin] = fullScale;
}

export default class Analog extends Io {
	readonly #pin: number;
	readonly #fullScale: number;

	constructor(options: AnalogOptions) {
		super(options, "number");
		const pin = freePin(options.pin, MODES.Input);
		if (!isAmong(chip.analogPins, pin))
			throw new RangeError(
				chip.name
					? `not analog pin: pin ${pin} has no converter that works beside Wi-Fi; ${choiceOf(chip.analogPins)}`
					: `not analog pin: no ESP32 can measure pin ${pin}; a C6 has pins 0 to 6 for that`,
			);
		this.#pin = pin;
		this.#fullScale = FULL_SCALES[options.esp32?.attenuation ?? 12];
		if (this.#fullScale === undefined) throw new RangeError("bad attenuation: it must be 0, 2.5, 6 or 12");
		if (options.esp32?.calibrated ?? true) calibrate(pin, this.#fullScale);
		take(pin);
	}

	get resolution(): number {
		return RESOLUTION;
	}

	read(): number {
		this.checkOpen();
		return Math.max(0, Math.min(Math.floor(wiring.measure(this.#pin, this.#fullScale) * READING_MAX), READING_MAX));
	}

	protected onClose(): void {
		delete calibrated[this.#pin];
		giveBack(this.#pin);
	}
}
