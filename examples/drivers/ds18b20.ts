/**
 * Reads DS18B20 thermometers in the background. Copy this file into your project (docs/sensors.md).
 *
 * It builds on the SDK's driver `onewire`, and decodes the nine bytes of a reading itself. The SDK's class DS18X20 loses
 * the sign, reads a shorted line as 0 °C, and takes one sensor in 256 for another model.
 */
// biome-ignore lint/suspicious/noTsIgnore: the import has types in the SDK's build, and none elsewhere
// @ts-ignore
import OneWire from "onewire";
import Time from "time";
import Timer from "timer";

/** So many misses in a row keep the last reading. */
const MISSES_MAX = 3;
/** A conversion takes up to 750 ms. */
const CONVERSION_MS = 800;
/** A call on a shorted line blocks the board for a second, and a good one for a few milliseconds. */
const TIMEOUT_MS = 900;
/** After such a call the line is left alone, so that the board has time for its cluster. */
const SHORT_PAUSE_MS = 4000;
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

function read(bus: Bus, id: ArrayBuffer | undefined): number | undefined {
	if (id) bus.select(id);
	else bus.write(SKIP_ROM);
	bus.write(READ_SCRATCHPAD);
	const scratchpad = bus.read(9);
	// A shorted line reads nine zeros, whose checksum is right.
	const isGood = Driver.crc(scratchpad) === 0 && new Uint8Array(scratchpad).some((byte) => byte !== 0);
	return isGood ? new DataView(scratchpad).getInt16(0, true) / 16 : undefined;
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
	#bus: Bus;
	#isShorted = false;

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
		return (this.#use((bus) => bus.search()) ?? []).map((id) => Driver.hex(id));
	}

	#convert(): void {
		const isConverting = this.#use((bus) => {
			bus.write(SKIP_ROM);
			bus.write(CONVERT);
			return true;
		});
		if (isConverting) Timer.set(() => this.#readAll(), CONVERSION_MS);
		else for (const thermometer of this.#all) thermometer.update(undefined);
	}

	#readAll(): void {
		for (const thermometer of this.#all) thermometer.update(this.#use((bus) => read(bus, thermometer.id)));
	}

	/** Resets the bus, and uses it if a sensor answers. */
	#use<Result>(act: (bus: Bus) => Result): Result | undefined {
		if (this.#isShorted) return undefined;
		const ticks = Time.ticks;
		const result = this.#bus.reset() ? act(this.#bus) : undefined;
		if (result === undefined && Time.delta(ticks) >= TIMEOUT_MS) this.#renew();
		return result;
	}

	/**
	 * After a timeout, only a new bus works. It takes the memory of the old one at once, because a chip that finds none
	 * throws no exception, and crashes later.
	 */
	#renew(): void {
		this.#bus.close();
		this.#bus = new Driver({ pin: this.#pin });
		this.#isShorted = true;
		Timer.set(() => {
			this.#isShorted = false;
		}, SHORT_PAUSE_MS);
	}
}
