/**
 * The pins and units that a program can use on each chip. The sources are soc_caps.h and the GPIO tables of ESP-IDF 6,
 * and _analog.c, _pwm.c and each target's provider.js in the Moddable SDK.
 */

/** Ranges of pin numbers, each with its first and its last pin. */
export type Pins = readonly (readonly [number, number])[];

export interface ChipModel {
	/** The name for messages. It is "" if the project names no chip. */
	readonly name: string;
	/** The pins that the chip has, without those that connect its flash. */
	readonly pins: Pins;
	/** The pins above this one are only inputs, and have no pull resistors. */
	readonly lastOutput: number;
	/** The analog inputs that work while Wi-Fi is on. */
	readonly analogPins: Pins;
	readonly i2cBuses: number;
	/** Each needs a receiver and a transmitter of the RMT. */
	readonly oneWireBuses: number;
	readonly pulseCounters: number;
	readonly pwmBits: number;
	/** The lowest PWM frequency for each resolution from 8 bits on. */
	readonly pwmLowestHz: readonly number[];
	/** The default pins in the global `device`. */
	readonly defaults: { readonly [unit in "analog" | "i2c" | "serial" | "pin"]: Readonly<Record<string, number>> };
}

export const CHIP_NAMES = ["esp32", "esp32c3", "esp32c6", "esp32s3"] as const;
export type ChipName = (typeof CHIP_NAMES)[number];

// biome-ignore format: a table
export const CHIP_MODELS: Readonly<Record<ChipName, ChipModel>> = {
	esp32: {
		name: "ESP32", pins: [[0, 5], [12, 23], [25, 27], [32, 39]], lastOutput: 33, analogPins: [[32, 39]],
		i2cBuses: 2, oneWireBuses: 4, pulseCounters: 8, pwmBits: 20, pwmLowestHz: [65, 33, 17, 9, 5, 3, 2],
		defaults: { analog: { pin: 33 }, i2c: { data: 21, clock: 22 }, serial: { port: 1, receive: 3, transmit: 1 }, pin: { button: 0, buttonA: 0, led: 2 } },
	},
	esp32c3: {
		name: "ESP32-C3", pins: [[0, 11], [18, 21]], lastOutput: 21, analogPins: [[0, 4]],
		i2cBuses: 1, oneWireBuses: 2, pulseCounters: 0, pwmBits: 14, pwmLowestHz: [71, 36, 18, 9, 5, 3, 2],
		defaults: { analog: { pin: 1 }, i2c: { data: 2, clock: 3 }, serial: { port: 1, receive: 4, transmit: 5 }, pin: { button: 9, buttonA: 9, led: 8 } },
	},
	esp32c6: {
		name: "ESP32-C6", pins: [[0, 23]], lastOutput: 23, analogPins: [[0, 6]],
		i2cBuses: 1, oneWireBuses: 2, pulseCounters: 4, pwmBits: 20, pwmLowestHz: [65, 33, 17, 9, 5, 3, 2],
		defaults: { analog: { pin: 0 }, i2c: { data: 6, clock: 7 }, serial: { port: 0, receive: 17, transmit: 16 }, pin: { button: 9, buttonA: 9, led: 8 } },
	},
	esp32s3: {
		name: "ESP32-S3", pins: [[0, 21], [33, 48]], lastOutput: 48, analogPins: [[1, 10]],
		i2cBuses: 2, oneWireBuses: 4, pulseCounters: 4, pwmBits: 14, pwmLowestHz: [68, 34, 17, 9, 5, 3, 2],
		defaults: { analog: { pin: 1 }, i2c: { data: 4, clock: 5 }, serial: { port: 0, receive: 44, transmit: 43 }, pin: { button: 0, buttonA: 0, led: 48 } },
	},
};

/** A project that names no chip may use whatever some ESP32 has. */
// biome-ignore format: a table
export const ANY_CHIP: ChipModel = {
	...CHIP_MODELS.esp32c6, name: "", pins: [[0, 63]], lastOutput: 63, analogPins: [[0, 20], [25, 27], [32, 39]], i2cBuses: 2,
	oneWireBuses: 4, pulseCounters: 8,
};
