/**
 * What is connected to a simulated board: the levels at its pins, and the devices on its buses.
 *
 *   the program ── modules/* (the SDK's classes) ── Wiring ── a test, an emulated board or `balsa serve`
 *
 * The modules are bundled with the program, so each boot has new ones, and a module that it does not import takes no memory.
 * They keep their state in plain objects and arrays, so that they can also be preloaded.
 */
import type { Timers } from "./timers.ts";

/** A simulated I2C chip. An exception in one of its functions counts as a missing acknowledgement. */
export interface I2CDevice {
	/** Gets the bytes of one write. */
	write?(bytes: Uint8Array): void;
	/** @returns the bytes of one read */
	read?(count: number): ArrayLike<number>;
	/** While this is true, the bus hangs: each call blocks the board until its timeout of 400 ms, and then fails. */
	readonly holdsBus?: boolean;
}

/** A simulated device at a serial port. It answers with `sendSerial`. */
export interface SerialDevice {
	/** Gets the bytes that the program has sent, in pieces of any size. */
	write(bytes: Uint8Array): void;
}

/** A simulated DS18B20 thermometer on a 1-Wire bus. */
export interface DS18B20 {
	/** The temperature. It is read at each conversion, so it may be a getter. */
	readonly celsius: number;
	/** The 48 bits of its id between the checksum and the family. By default its position in the list, counted from 1. */
	readonly serial?: number;
	/**
	 * While this is true, the line is shorted to ground: a call blocks for a second, and reads zeros. The bus then stays
	 * dead until the program makes a new one, as on a chip.
	 */
	readonly holdsBus?: boolean;
}

/** What runs the program. */
export interface Platform {
	/** The timers of this boot. */
	readonly timers: Timers;
	/** Resets the board at once. */
	restart?(): never;
	/** `Time.ticks`, before it wraps. */
	ticks(): number;
	/** The true time, in milliseconds since 1970. */
	dateMs(): number;
	/** What the clock shows until the program sets it. By default the true time. */
	unsetMs?(): number;
	/** The program has set the clock, or has read the time of day or the date from it. */
	onClock?(use: "set" | "read"): void;
	/** The program has parsed a date in a form that each engine reads in its own way. */
	onAmbiguousDate?(): void;
	/** The total time for which the board's JavaScript could not run. */
	blockedMs?(): number;
	/** Seconds east of UTC at a time, until the program sets a time zone. By default 0. */
	zoneSeconds?(dateMs: number): number;
	/** True if a time server can be reached. By default it always can. */
	isOnline?(): boolean;
	/** The program uses a pin, as an input or as an output. */
	onPin?(pin: number): void;
	/** Follows each write to an output. @param level 0 to 1 @param isNew false if the pin had this level already */
	onOutput(pin: number, level: number, isNew: boolean): void;
	/** A job has opened an output. A resistor is taken to hold the pin at `offLevel` while nothing drives it. */
	onJobOutput?(pin: number, offLevel: number): void;
	/** The program has done something that a chip accepts in silence, and that cannot have been meant. */
	onMistake(explanation: string): void;
	/** Something has gone wrong that a correct program may be prepared for. */
	onWarning?(explanation: string): void;
	/** The program does something that may go wrong on a chip, and that must not fail a test. */
	onNote?(explanation: string): void;
}

/** What simulated devices see of a board. A board of `balsa/testing` has it too. */
export interface Connections {
	/** Connects a device to the board's I2C buses. @param device null disconnects it */
	attachI2C(address: number, device: I2CDevice | null): void;
	/** Connects a device to a serial port. @param device null disconnects it */
	attachSerial(port: number, device: SerialDevice | null): void;
	/**
	 * Connects thermometers to the 1-Wire bus at a pin. Every board has this method. It is optional only so that your own
	 * implementations of this interface need none.
	 * @param sensors all that the bus has; null is a missing one
	 */
	attachOneWire?(pin: number, sensors: readonly (DS18B20 | null)[]): void;
	/** Sends bytes, or a text of ASCII, to a serial port. They are lost unless the program has opened it. */
	sendSerial(port: number, data: ArrayLike<number> | string): void;
	/** Drives a digital input. */
	setPin(number: number, level: number): void;
	/** Gives an analog input a voltage. */
	setAnalog(number: number, volts: number): void;
	/** @returns the voltage at an analog input. A device can take what it measures from a free pin, as from a knob */
	volts(number: number): number;
	/** @returns the share of the time for which the program drives a pin high, from 0 to 1 */
	duty(number: number): number;
}

function call(listener: () => void): void {
	listener();
}

/** @returns why one of the sensors cannot be told from the others, or "" */
function findBadSerial(sensors: readonly (DS18B20 | null)[]): string {
	const serials = sensors.flatMap((sensor, at) => (sensor ? [sensor.serial ?? at + 1] : []));
	for (const [at, serial] of serials.entries()) {
		if (!Number.isInteger(serial)) return `has the ${typeof serial} ${serial} as its serial. Give a whole number`;
		if (serials.indexOf(serial) < at) return `has the serial ${serial}, as another one does. Give each its own`;
	}
	return "";
}

export class Wiring implements Connections {
	readonly platform: Platform;
	/** By pin: the level from 0 to 1 that the program drives. */
	readonly #outputs = new Map<number, number>();
	readonly #i2cDevices = new Map<number, I2CDevice | null>();
	readonly #serialDevices = new Map<number, SerialDevice | null>();
	readonly #oneWireSensors = new Map<number, readonly (DS18B20 | null)[]>();
	/** By port: what takes the bytes for the program. */
	readonly #receivers = new Map<number, ((bytes: Uint8Array) => void) | null>();
	/** They are called after each change of a digital input. */
	readonly listeners = new Set<() => void>();
	/** Is called before the program changes the level of a plain pin. */
	beforeChange: ((number: number) => void) | null = null;
	/** True while a device gets bytes from a serial port. */
	isTransmitting = false;
	readonly #levels = new Map<number, number>();
	readonly #volts = new Map<number, number>();
	readonly #jobPins = new Set<number>();
	#checkJobPin?: (number: number) => void;

	constructor(platform: Platform) {
		this.platform = platform;
	}

	/** What `Date` needs. Unlike the hardware, a module may use it while it is preloaded. */
	get calendar(): Pick<Platform, "dateMs" | "onAmbiguousDate" | "onClock" | "ticks" | "unsetMs" | "zoneSeconds"> {
		return this.platform;
	}

	/** Forgets what the program has done, as a boot does. Inputs and devices stay. */
	reset(): void {
		this.#outputs.clear();
		this.#jobPins.clear();
		this.#receivers.clear();
		this.beforeChange = null;
		this.listeners.clear();
	}

	setPin(number: number, level: number): void {
		this.#levels.set(number, level ? 1 : 0);
		this.notify();
	}

	protected notify(): void {
		this.listeners.forEach(call);
	}

	setAnalog(number: number, volts: number): void {
		this.#volts.set(number, volts);
	}

	attachI2C(address: number, device: I2CDevice | null): void {
		this.#i2cDevices.set(address, device);
	}

	attachSerial(port: number, device: SerialDevice | null): void {
		this.#serialDevices.set(port, device);
	}

	attachOneWire(pin: number, sensors: readonly (DS18B20 | null)[]): void {
		if (!Array.isArray(sensors)) throw new TypeError("attachOneWire takes a list, such as [{ celsius: 20 }]");
		const bad = findBadSerial(sensors);
		if (bad !== "") throw new Error(`a DS18B20 of attachOneWire ${bad}`);
		this.#oneWireSensors.set(pin, sensors);
	}

	sendSerial(port: number, data: ArrayLike<number> | string): void {
		const bytes = typeof data === "string" ? Array.from(data, (letter) => letter.charCodeAt(0)) : data;
		this.receive(port, Uint8Array.from(bytes));
	}

	protected receive(port: number, bytes: Uint8Array): void {
		this.#receivers.get(port)?.(bytes);
	}

	/** @returns the level of a digital input */
	level(number: number, isPulledUp: boolean): number {
		return this.#levels.get(number) ?? (isPulledUp ? 1 : 0);
	}

	volts(number: number): number {
		return this.#volts.get(number) ?? 0;
	}

	/** @returns what an analog input measures, as a share of its range. Unlike `volts`, a test's fault can change it */
	measure(number: number, fullScaleVolts: number): number {
		return this.volts(number) / fullScaleVolts;
	}

	duty(number: number): number {
		return this.#outputs.get(number) ?? 0;
	}

	drive(number: number, level: number): void {
		if (this.#jobPins.has(number))
			this.platform.onMistake(
				`pin ${number} is the output of a job; write to that output, and do not open the pin again`,
			);
		if (level !== this.duty(number)) this.beforeChange?.(number);
		this.driveForJob(number, level);
	}

	driveForJob(number: number, level: number): void {
		const isNew = this.#outputs.get(number) !== level;
		this.#outputs.set(number, level);
		this.platform.onOutput(number, level, isNew);
	}

	checkJobPinsWith(check: (number: number) => void): void {
		this.#checkJobPin = check;
	}

	/** @throws RangeError for a pin that cannot be the output of a job */
	openForJob(number: number, offLevel: number): void {
		this.#checkJobPin?.(number);
		if (number > 48) throw new RangeError(`no ESP32 has a pin ${number}; choose one from 0 to 48`);
		this.#jobPins.add(number);
		this.platform.onJobOutput?.(number, offLevel);
	}

	/** Stops driving a pin. It then counts as low, as with the pull-down resistor that the tutorial asks for. */
	release(number: number): void {
		if (this.duty(number) > 0) this.drive(number, 0);
	}

	get isI2CHeld(): boolean {
		return [...this.#i2cDevices.values()].some((device) => device?.holdsBus);
	}

	oneWireSensors(pin: number): readonly (DS18B20 | null)[] {
		return this.#oneWireSensors.get(pin) ?? [];
	}

	hasI2CDevice(address: number): boolean {
		return Boolean(this.#i2cDevices.get(address));
	}

	/** @returns null if no device answers this call */
	i2cDevice(address: number): I2CDevice | null {
		return this.#i2cDevices.get(address) ?? null;
	}

	/** @param receiver gets the bytes that arrive at the port; null closes it */
	listenToSerial(port: number, receiver: ((bytes: Uint8Array) => void) | null): void {
		this.#receivers.set(port, receiver);
	}

	transmit(port: number, bytes: Uint8Array): void {
		this.isTransmitting = true;
		try {
			this.#serialDevices.get(port)?.write(bytes);
		} finally {
			this.isTransmitting = false;
		}
	}
}
