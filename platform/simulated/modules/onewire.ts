/** The SDK's module `onewire`, as its modonewire.c behaves on an ESP32. It reports no error of the bus. */
import chip from "./chip.ts";
import { crcOf, MATCH_ROM, Thermometer } from "./ds18b20.ts";
import { checkedPin, MODES } from "./gpio.ts";
import { type Bytes, bytesOf } from "./io.ts";
import wiring from "./wiring";

/** The times are those of onewire_bus_impl_rmt.c, in Espressif's component. Each reception ends with an idle line. */
const BIT_MS = 0.067;
const IDLE_MS = 0.7;
const RESET_MS = 0.7 + IDLE_MS;
/** A search reads two single bits and writes one, for each bit of each address. */
const SEARCH_MS = 8 * BIT_MS + 64 * (3 * BIT_MS + 2 * IDLE_MS);
const TIMEOUT_MS = 1000;
const READ_BYTES_MAX = 10;
/** A program may finish its reading after a timeout, before it makes a new bus. */
const GRACE_MS = 3000;

/** By pin and serial number. A sensor goes on converting while its bus is closed. */
const known: Record<number, Record<number, Thermometer>> = {};
/** A bus that is not closed keeps its hardware, even if nothing refers to it. */
const buses = { open: 0 };
/** By id: true once `isPresent` has looked for it. */
const sought: Record<string, boolean> = {};

/** A search decides on the lowest bit first, and takes 0 before 1. */
function bySearchOrder(one: Thermometer, other: Thermometer): number {
	const at = one.rom.findIndex((byte, index) => byte !== other.rom[index]);
	const difference = one.rom[at] ^ other.rom[at];
	return one.rom[at] & difference & -difference ? 1 : -1;
}

function romOf(id: ArrayBuffer): Uint8Array {
	if (!(id instanceof ArrayBuffer) || id.byteLength !== 8)
		throw new TypeError("invalid id: give an ArrayBuffer of 8 bytes, as search returns it");
	return new Uint8Array(id.slice(0)).reverse();
}

export default class OneWire {
	readonly #pin: number;
	/** The sensors that have answered the last reset. */
	#present: Thermometer[] = [];
	#isHeld = false;
	#isClosed = false;
	/** When a call first timed out. Espressif's component then leaves its reception pending, and refuses all others. */
	#timedOutMs: number | undefined;
	/** The fraction of a millisecond for which the board has not been blocked yet. */
	#owedMs = 0;

	constructor(options: { readonly pin: number }) {
		if (options.pin === undefined) throw new Error("pin missing: OneWire needs the option pin");
		this.#pin = checkedPin(options.pin, MODES.OutputOpenDrain);
		if (buses.open >= chip.oneWireBuses)
			throw new Error(
				`can't init pin: an ${chip.name || "ESP32"} has only ${chip.oneWireBuses} buses for 1-Wire. Close a bus before you make a new one, or let sensors share a pin`,
			);
		buses.open++;
		known[this.#pin] ??= {};
	}

	static crc(buffer: Bytes, length?: number): number {
		return crcOf(bytesOf(buffer).subarray(0, length));
	}

	static hex(buffer: ArrayBuffer): string {
		return Array.from(new Uint8Array(buffer), (byte) => (0x100 + byte).toString(16).slice(1)).join("");
	}

	/** @returns true if a sensor answers */
	reset(): boolean {
		if (this.#timedOutMs !== undefined && wiring.platform.ticks() - this.#timedOutMs > GRACE_MS)
			wiring.platform.onNote?.(
				`the 1-Wire bus at pin ${this.#pin} stays dead after a short, as on a chip. Close it and make a new one (docs/sensors.md#a-ds18b20)`,
			);
		if (this.#isDead) {
			this.#block(0);
			return false;
		}
		const sensors = wiring.oneWireSensors(this.#pin);
		const serials = sensors.map((sensor, at) => (sensor ? (sensor.serial ?? at + 1) : undefined));
		const all = known[this.#pin];
		this.#isHeld = sensors.some((sensor) => sensor?.holdsBus);
		this.#block(this.#isHeld ? TIMEOUT_MS : RESET_MS);
		if (this.#isHeld) this.#timedOutMs ??= wiring.platform.ticks();
		for (const serial of serials) if (serial !== undefined) all[serial] ??= new Thermometer(serial);
		for (const [serial, one] of Object.entries(all)) one.reset(sensors[serials.indexOf(Number(serial))] ?? undefined);
		this.#present = Object.values(all).filter((one) => one.isPresent && !this.#isHeld);
		return this.#present.length > 0;
	}

	/** @returns one byte without a count, and otherwise a buffer */
	read(count?: number): ArrayBuffer | number {
		const bytes = new Uint8Array(count ?? 1);
		if (this.#isDead) this.#block(0);
		else this.#block(this.#isHeld ? TIMEOUT_MS : 8 * BIT_MS * bytes.length + IDLE_MS);
		if (bytes.length > READ_BYTES_MAX)
			wiring.platform.onMistake(`read(${count}) reads nothing on a chip; take at most ${READ_BYTES_MAX} bytes at once`);
		for (let at = 0; at < bytes.length && !this.#isHeld; at++)
			bytes[at] = this.#present.reduce((line, one) => line & one.read(), 0xff);
		return count === undefined ? bytes[0] : bytes.buffer;
	}

	write(byte: number): void {
		this.#block(8 * BIT_MS);
		for (const one of this.#present) one.write(byte & 0xff);
	}

	select(id: ArrayBuffer): void {
		const rom = romOf(id);
		if (this.reset()) for (const byte of [MATCH_ROM, ...rom]) this.write(byte);
	}

	/** @returns the ids. On an ESP32, each has its checksum first and its family last */
	search(): ArrayBuffer[] {
		return this.#searchUntil("").map((rom) => rom.slice().reverse().buffer);
	}

	isPresent(id: ArrayBuffer): boolean {
		const wanted = romOf(id).join();
		// modonewire.c never frees the iterator of this search. One call for each sensor does no harm.
		if (sought[wanted])
			wiring.platform.onNote?.(
				"each isPresent of the 1-Wire bus loses memory on a chip, until the heap is gone. Read the sensor and check the checksum instead",
			);
		sought[wanted] = true;
		return this.#searchUntil(wanted).pop()?.join() === wanted;
	}

	close(): void {
		this.#block(0);
		if (!this.#isClosed) buses.open--;
		this.#isClosed = true;
	}

	get #isDead(): boolean {
		return this.#timedOutMs !== undefined;
	}

	#searchUntil(wanted: string): Uint8Array[] {
		const found: Uint8Array[] = [];
		this.reset();
		for (const { rom } of this.#present.sort(bySearchOrder)) {
			this.#block(SEARCH_MS + (found.length > 0 ? RESET_MS : 0));
			found.push(rom);
			if (rom.join() === wanted) break;
		}
		return found;
	}

	#block(milliseconds: number): void {
		if (this.#isClosed)
			wiring.platform.onMistake("the 1-Wire bus has been closed, so a chip would crash; make a new one");
		this.#owedMs += milliseconds;
		wiring.platform.timers.delay(Math.floor(this.#owedMs));
		this.#owedMs %= 1;
	}
}
