/**
 * Reads DS18B20 thermometers in the background. Copy this file into your project (docs/sensors.md).
 *
 * It builds on the SDK's driver `onewire`, and decodes the nine bytes of a reading itself. The SDK's class DS18X20 loses
 * the sign, reads a shorted line as 0 °C, and takes one sensor in 256 for another model.
 */
// biome-ignore lint/suspicious/noTsIgnore: the import has types in the SDK's build, and none elsewhere
// @ts-ignore
import OneWire from "onewire";
import Timer from "timer";

/** So many misses in a row keep the last reading. */
const MISSES_MAX = 3;
/** A conversion takes up to 750 ms. */
const CONVERSION_MS = 800;
const SKIP_ROM = 0xcc;
const CONVERT = 0x44;
const READ_SCRATCHPAD = 0xbe;
const POWER_ON_CELSIUS = 85;

/** The driver as it is on an ESP32. Its own types have a Uint8Array for each ArrayBuffer. */
interface Bus {
	reset(): boolean;
	select(id: ArrayBuffer): void;
	write(byte: number): void;
	read(count: number): ArrayBuffer;
	search(): ArrayBuffer[];
	close(): void;
}
const Driver = OneWire as unknown as {
	new (options: { pin: number }): Bus;
	crc(bytes: ArrayBuffer): number;
	hex(id: ArrayBuffer): string;
};

export interface ThermometerOptions {
	/** One of the ids that `search` returns. Leave it out if the bus has only one sensor. */
	readonly id?: string;
	/** A reading below this is a miss. By default -50 °C. */
	readonly lowest?: number;
	/** A reading above this is a miss. By default 110 °C. */
	readonly highest?: number;
}

function parseId(text: string): ArrayBuffer {
	const bytes = /^[0-9a-f]{14}28$/i.test(text) && Uint8Array.from(text.match(/../g) ?? [], (two) => parseInt(two, 16));
	if (bytes && Driver.crc(bytes.slice().reverse().buffer) === 0) return bytes.buffer;
	throw new RangeError(`${text} is not the id of a DS18B20; give one that search() returns`);
}

class Thermometer {
	/** Undefined until the first reading, and after several misses in a row. */
	celsius: number | undefined;
	readonly id: ArrayBuffer | undefined;
	readonly #lowest: number;
	readonly #highest: number;
	#misses = 0;

	constructor({ highest = 110, id, lowest = -50 }: ThermometerOptions) {
		if (!(lowest < highest)) throw new RangeError("lowest and highest must be numbers, and lowest the smaller one");
		this.id = id === undefined ? undefined : parseId(id);
		this.#lowest = lowest;
		this.#highest = highest;
	}

	update(celsius: number | undefined): void {
		if (celsius !== undefined && this.#isPlausible(celsius)) {
			this.celsius = celsius;
			this.#misses = 0;
		} else if (++this.#misses > MISSES_MAX) this.celsius = undefined;
	}

	/** A sensor that has lost power reads exactly 85 °C, so that counts only if the last reading was close to it. */
	#isPlausible(celsius: number): boolean {
		if (celsius === POWER_ON_CELSIUS && Math.abs(celsius - (this.celsius ?? 0)) > 2) return false;
		return celsius >= this.#lowest && celsius <= this.#highest;
	}
}

/** The thermometers at one pin. Each needs its own supply, and the line a pull-up resistor of 4.7 kΩ to 3.3 V. */
export default class Thermometers {
	readonly #pin: number;
	readonly #all: Thermometer[] = [];
	#bus: Bus | undefined;

	/** @param options `intervalMs` is the time between two readings, by default 5 s */
	constructor({ intervalMs = 5000, pin }: { readonly pin: number; readonly intervalMs?: number }) {
		if (!(intervalMs >= 1000)) throw new RangeError("intervalMs must be at least 1000, because a DS18B20 is slow");
		this.#pin = pin;
		this.#bus = new Driver({ pin });
		Timer.set(() => this.#convert(), 0, intervalMs);
	}

	/** Starts to read a sensor. */
	add(options: ThermometerOptions = {}): { readonly celsius: number | undefined } {
		const thermometer = new Thermometer(options);
		this.#all.push(thermometer);
		return thermometer;
	}

	/** @returns the ids of the sensors. It blocks for about 0.1 s for each */
	search(): string[] {
		return (this.#reset()?.search() ?? []).map((id) => Driver.hex(id));
	}

	#convert(): void {
		const bus = this.#reset();
		if (bus === undefined) {
			for (const thermometer of this.#all) thermometer.update(undefined);
			return;
		}
		bus.write(SKIP_ROM);
		bus.write(CONVERT);
		Timer.set(() => this.#readAll(), CONVERSION_MS);
	}

	#readAll(): void {
		for (const thermometer of this.#all) thermometer.update(this.#read(thermometer.id));
	}

	#read(id: ArrayBuffer | undefined): number | undefined {
		// A reset of a shorted line blocks for a second, so the first one that fails is the last of this round.
		const bus = this.#bus && this.#reset();
		if (bus === undefined) return undefined;
		if (id) bus.select(id);
		else bus.write(SKIP_ROM);
		bus.write(READ_SCRATCHPAD);
		const scratchpad = bus.read(9);
		// A shorted line reads nine zeros, whose checksum is right.
		if (new Uint8Array(scratchpad).every((byte) => byte === 0)) return this.#close();
		return Driver.crc(scratchpad) === 0 ? new DataView(scratchpad).getInt16(0, true) / 16 : undefined;
	}

	/** @returns the bus if a sensor answers */
	#reset(): Bus | undefined {
		try {
			this.#bus ??= new Driver({ pin: this.#pin });
		} catch {
			// The heap may be short for a moment.
			return undefined;
		}
		return this.#bus.reset() ? this.#bus : this.#close();
	}

	/** After a short, only a new bus works. */
	#close(): undefined {
		this.#bus?.close();
		this.#bus = undefined;
	}
}
