/** The wiring of a board in a test, whose devices can fail. What the test has attached stays attached meanwhile. */
import {
	type DS18B20,
	type I2CDevice,
	type Platform,
	type SerialDevice,
	Wiring,
} from "../../platform/simulated/wiring.ts";

/** What becomes of a device's answer. On I2C, it can only be lost. */
type Mishap = "lost" | "late" | "split" | "truncated";

/**
 * Is called for each exchange with a device.
 * @param part on a serial port, a request and its reply are two calls, and only the reply can have a mishap
 * @returns for a DS18B20, either "lost" or "shorted"
 */
export type OnDevice = (device: string, part: "request" | "reply" | "both") => Mishap | "shorted" | undefined;

export const LATE_MS = 2500;
const PIECE_MS = 30;

export const isSerial = (device: string): boolean => device.includes("serial port");
const atI2C = (address: number) => `the device at I2C address 0x${address.toString(16)}`;
const atSerial = (port: number) => `the device at serial port ${port}`;
const atOneWire = (pin: number, index: number) => `DS18B20 number ${index + 1} at pin ${pin}`;

export class LooseWiring extends Wiring {
	/** The names of all devices that were ever attached, or have sent something. */
	readonly devices = new Set<string>();
	/** The buses and addresses whose devices the test has chosen. `main.devices.js` leaves them alone at each boot. */
	readonly #ofTest = new Set<string>();
	readonly #onDevice: OnDevice;
	/** The ports with delayed bytes. */
	readonly #busy = new Set<number>();

	constructor(platform: Platform & { readonly onDevice: OnDevice }) {
		super(platform);
		this.#onDevice = platform.onDevice;
	}

	override reset(): void {
		super.reset();
		this.#busy.clear();
	}

	#mayAttach(place: string, isOfTest: boolean): boolean {
		if (isOfTest) this.#ofTest.add(place);
		return isOfTest || !this.#ofTest.has(place);
	}

	override attachI2C(address: number, device: I2CDevice | null, isOfTest = false): void {
		if (!this.#mayAttach(atI2C(address), isOfTest)) return;
		super.attachI2C(address, device);
		if (device) this.devices.add(atI2C(address));
	}

	override attachSerial(port: number, device: SerialDevice | null, isOfTest = false): void {
		if (!this.#mayAttach(atSerial(port), isOfTest)) return;
		super.attachSerial(port, device);
		if (device) this.devices.add(atSerial(port));
	}

	override attachOneWire(pin: number, sensors: readonly (DS18B20 | null)[], isOfTest = false): void {
		if (!this.#mayAttach(atOneWire(pin, 0), isOfTest)) return;
		super.attachOneWire(pin, sensors);
		for (const [at, sensor] of sensors.entries()) if (sensor) this.devices.add(atOneWire(pin, at));
	}

	override i2cDevice(address: number): I2CDevice | null {
		const device = super.i2cDevice(address);
		return device && this.#onDevice(atI2C(address), "both") ? null : device;
	}

	override oneWireSensors(pin: number): readonly (DS18B20 | null)[] {
		return super.oneWireSensors(pin).map((one, at) => {
			if (!one) return null;
			const mishap = this.#onDevice(atOneWire(pin, at), "both");
			if (mishap === "shorted") return { ...one, holdsBus: true };
			return mishap ? null : one;
		});
	}

	override transmit(port: number, bytes: Uint8Array): void {
		this.#onDevice(atSerial(port), "request");
		super.transmit(port, bytes);
	}

	protected override receive(port: number, bytes: Uint8Array): void {
		this.devices.add(atSerial(port));
		// A device that still owes bytes is busy, so nothing overtakes them.
		if (this.#busy.has(port)) return;
		const half = Math.ceil(bytes.length / 2);
		const mishap = this.#onDevice(atSerial(port), "reply");
		if (mishap === undefined) super.receive(port, bytes);
		if (mishap === "truncated") super.receive(port, bytes.slice(0, half));
		if (mishap === "late") this.#trickle(port, [bytes], LATE_MS);
		if (mishap === "split") this.#trickle(port, [bytes.slice(0, 1), bytes.slice(1, half), bytes.slice(half)], PIECE_MS);
	}

	#trickle(port: number, [piece, ...rest]: Uint8Array[], gapMs: number): void {
		this.#busy.add(port);
		this.platform.timers.set(() => {
			this.#busy.delete(port);
			super.receive(port, piece);
			if (rest.length > 0) this.#trickle(port, rest, gapMs);
		}, gapMs);
	}
}
