/** The SDK's module `embedded:io/analog`, as its _analog.c behaves on an ESP32. */
import { freePin, giveBack, Io, type Options, take } from "./io";
import wiring from "./wiring";

const RESOLUTION = 12;
const READING_MAX = 2 ** RESOLUTION - 1;
/** By attenuation in dB: the volts at which the SDK's reading is largest. That is below the 3.3 V of the supply. */
const FULL_SCALES: Readonly<Record<number, number>> = { 0: 0.95, 2.5: 1.25, 6: 1.75, 12: 2.45 };

interface AnalogOptions extends Options {
	readonly pin: number;
	readonly esp32?: { readonly attenuation?: number };
}

export default class Analog extends Io {
	readonly #pin: number;
	readonly #fullScale: number;

	constructor(options: AnalogOptions) {
		super(options, "number");
		const pin = freePin(options.pin);
		// These are the pins that have a converter on at least one chip of the family.
		if (pin > 20 && !(pin >= 25 && pin <= 27) && !(pin >= 32 && pin <= 39))
			throw new RangeError(`not analog pin: no ESP32 can measure pin ${pin}; a C6 has pins 0 to 6 for that`);
		this.#pin = pin;
		this.#fullScale = FULL_SCALES[options.esp32?.attenuation ?? 12];
		if (this.#fullScale === undefined) throw new RangeError("bad attenuation: it must be 0, 2.5, 6 or 12");
		take(pin);
	}

	get resolution(): number {
		return RESOLUTION;
	}

	read(): number {
		this.checkOpen();
		return Math.max(0, Math.min(Math.floor((wiring.volts(this.#pin) / this.#fullScale) * READING_MAX), READING_MAX));
	}

	protected onClose(): void {
		giveBack(this.#pin);
	}
}
