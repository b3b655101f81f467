/** A DS18B20 as the 1-Wire bus sees it, byte by byte. It has its own supply, and no alarm search. */
import type { DS18B20 } from "../wiring.ts";
import wiring from "./wiring";

export const MATCH_ROM = 0x55;
const READ_ROM = 0x33;
const SKIP_ROM = 0xcc;
const CONVERT = 0x44;
const WRITE_SCRATCHPAD = 0x4e;
const READ_SCRATCHPAD = 0xbe;
const FAMILY = 0x28;
const POWER_ON_CELSIUS = 85;
/** With 12 bits. Each bit less halves it. */
const CONVERSION_MS = 750;

export function crcOf(bytes: Iterable<number>): number {
	let crc = 0;
	for (const byte of bytes) {
		crc ^= byte;
		for (let bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ (crc & 1 ? 0x8c : 0);
	}
	return crc;
}

function withCrc(...values: number[]): Uint8Array {
	return Uint8Array.of(...values, crcOf(Uint8Array.from(values)));
}

export class Thermometer {
	/** In the order of the wire, which begins with the family. */
	readonly rom: Uint8Array;
	/** The two limits of the alarm, and the resolution. */
	readonly #settings = Uint8Array.of(0x4b, 0x46, 0x7f);
	#sensor: DS18B20 | undefined;
	/** In sixteenths of a degree: what the scratchpad has, and what it gets at `#readyMs`. */
	#reading = 16 * POWER_ON_CELSIUS;
	#next = this.#reading;
	#readyMs = 0;
	/** The bytes that the board has written since the reset, and how many it has read. */
	#heard: number[] = [];
	#sent = 0;

	constructor(serial: number) {
		this.rom = withCrc(FAMILY, ...[0, 1, 2, 3, 4, 5].map((at) => serial / 256 ** at));
	}

	get isPresent(): boolean {
		return this.#sensor !== undefined;
	}

	/** @param sensor undefined while it is disconnected, which also cuts its power */
	reset(sensor: DS18B20 | undefined): void {
		this.#sensor = sensor;
		this.#heard = [];
		this.#sent = 0;
		if (sensor === undefined) this.#next = 16 * POWER_ON_CELSIUS;
		if (sensor === undefined || this.#isReady) this.#reading = this.#next;
	}

	write(byte: number): void {
		if (this.#sensor === undefined) return;
		this.#heard.push(byte);
		const [command, ...data] = this.#request;
		if (command === CONVERT && data.length === 0) this.#convert(this.#sensor.celsius);
		if (command === WRITE_SCRATCHPAD && data.length === 3) this.#settings.set([data[0], data[1], (byte & 0x60) | 0x1f]);
	}

	/** A line that nothing drives is pulled up. */
	read(): number {
		const [command] = this.#request;
		if (command === CONVERT) return this.#isReady ? 0xff : 0;
		if (this.#heard[0] === READ_ROM) return this.rom[this.#sent++] ?? 0xff;
		if (command !== READ_SCRATCHPAD) return 0xff;
		return withCrc(this.#reading, this.#reading >> 8, ...this.#settings, 0xff, 0x0c, 0x10)[this.#sent++] ?? 0xff;
	}

	get #isReady(): boolean {
		return wiring.platform.ticks() >= this.#readyMs;
	}

	/** The command and its data, if the board has addressed this sensor. */
	get #request(): number[] {
		const [addressing, ...rest] = this.#heard;
		if (addressing === SKIP_ROM) return rest;
		return addressing === MATCH_ROM && this.rom.every((byte, at) => byte === rest[at]) ? rest.slice(8) : [];
	}

	#convert(celsius: number): void {
		const step = 8 >> (this.#settings[2] >> 5);
		if (!Number.isFinite(celsius)) wiring.platform.onMistake(`a DS18B20 needs a number as celsius, and has ${celsius}`);
		this.#next = Math.round(16 * Math.max(-55, Math.min(celsius, 125))) & -step;
		this.#readyMs = wiring.platform.ticks() + CONVERSION_MS / step;
	}
}
