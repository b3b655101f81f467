/** The SDK's module `embedded:io/i2c`, as its _i2c.c behaves on an ESP32. */
import type { I2CDevice } from "../wiring.ts";
import chip from "./chip.ts";
import { type Bytes, bytesOf, checkRange, freePin, giveBack, Io, type Options, take } from "./io.ts";
import wiring from "./wiring";

export interface I2COptions extends Options {
	readonly data: number;
	readonly clock: number;
	readonly address: number;
	readonly hz: number;
	readonly port?: number;
	/** In milliseconds; -1 waits forever. */
	readonly timeout?: number;
}

const TIMEOUT_MS = 400;
const PROBE_MS = 1000;

const opened: I2C[] = [];

/** While the bus hangs, a call blocks the whole board until its timeout. */
function timesOut(timeoutMs: number): boolean {
	if (!wiring.isI2CHeld) return false;
	if (timeoutMs < 0) wiring.platform.onMistake("the I2C bus hangs, so a chip would block forever; give a timeout");
	wiring.platform.timers.delay(Math.max(0, timeoutMs));
	return true;
}

export default class I2C extends Io {
	readonly #data: number;
	readonly #clock: number;
	readonly #port: number;
	readonly #address: number;
	readonly #timeoutMs: number;

	constructor(options: I2COptions) {
		super(options, "buffer");
		for (const name of ["data", "clock", "address", "hz"] as const)
			if (options[name] === undefined) throw new RangeError(`${name} required: I2C needs data, clock, address and hz`);
		this.#data = Number(options.data);
		this.#clock = Number(options.clock);
		this.#address = checkRange(options.address | 0, "address", 0, 127);
		checkRange(options.hz | 0, "hz", 1, 20_000_000);
		checkRange(Number(options.port) | 0, "port", 0, chip.i2cBuses - 1);
		this.#timeoutMs = options.timeout ?? TIMEOUT_MS;
		const others = this.#onSameBus();
		const pins = others.length === 0 ? [freePin(options.data), freePin(options.clock)] : [];
		this.#port = others.length === 0 ? I2C.#freePort(options.port) : others[0].#port;
		take(...pins);
		if (others.some((other) => other.#address === this.#address))
			throw new RangeError("duplicate address: this device is open already; close it first");
		opened.push(this);
	}

	/** @param into a buffer to fill, or a number of bytes @returns the number of bytes in the first case, else a new buffer */
	read(into: Bytes | number): ArrayBufferLike | number {
		return this.#read(into, "read");
	}

	/** @returns 1 if no device answers an empty write, which is the way to probe an address */
	write(buffer: Bytes): number | undefined {
		const bytes = bytesOf(buffer).slice();
		this.checkOpen();
		if (bytes.length === 0) return timesOut(PROBE_MS) || wiring.i2cDevice(this.#address) === null ? 1 : undefined;
		this.#ask("write", (device) => device.write?.(bytes));
		return undefined;
	}

	writeRead(buffer: Bytes, into: Bytes | number): ArrayBufferLike | number {
		const bytes = bytesOf(buffer).slice();
		this.#ask("writeRead", (device) => device.write?.(bytes));
		return this.#read(into, "writeRead");
	}

	#read(into: Bytes | number, verb: string): ArrayBufferLike | number {
		const bytes = typeof into === "object" ? bytesOf(into) : new Uint8Array(into | 0);
		const answer = this.#ask(verb, (device) => device.read?.(bytes.length)) ?? [];
		// A line that the device does not drive is pulled up.
		for (let at = 0; at < bytes.length; at++) bytes[at] = answer[at] ?? 0xff;
		return typeof into === "object" ? bytes.length : bytes.buffer;
	}

	#ask<Result>(verb: string, question: (device: I2CDevice) => Result): Result {
		this.checkOpen();
		const device = wiring.i2cDevice(this.#address);
		const subject = `${verb} failed: the I2C address 0x${this.#address.toString(16)}`;
		if (timesOut(this.#timeoutMs)) throw new Error(`${subject} has not answered in time, because the bus hangs`);
		if (device === null && wiring.hasI2CDevice(this.#address)) throw new Error(`${subject} does not acknowledge`);
		if (device === null) throw new Error(`${subject} has no simulated device; connect one with attachI2C`);
		try {
			return question(device);
		} catch (error) {
			throw new Error(`${subject} does not acknowledge, because its device has thrown ${error}`);
		}
	}

	/** Each pair of pins needs a port of the chip. Without a wish, ESP-IDF takes the first one that is free. */
	static #freePort(wish: number | undefined): number {
		for (let port = 0; port < chip.i2cBuses; port++)
			if ((wish === undefined || (wish | 0) === port) && !opened.some((other) => other.#port === port)) return port;
		const problem = wish === undefined ? `the chip has only ${chip.i2cBuses} for I2C` : `I2C port ${wish} is in use`;
		throw new Error(`can't create bus: ${problem}; connect the devices to the same two pins, or close the other bus`);
	}

	#onSameBus(): I2C[] {
		return opened.filter((other) => other.#data === this.#data && other.#clock === this.#clock);
	}

	protected onClose(): void {
		opened.splice(opened.indexOf(this), 1);
		if (this.#onSameBus().length === 0) giveBack(this.#data, this.#clock);
	}
}
