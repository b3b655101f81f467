/** The SDK's module `crc`, which is written in C. Many drivers of sensors import it. */
import { type Bytes, bytesOf, DISPOSE } from "./io.ts";

type Table = Uint8Array | Uint16Array | Uint32Array;
type Flag = number | boolean;
type Parameters = [
	polynomial: number,
	initial?: number,
	reflectsInput?: Flag,
	reflectsOutput?: Flag,
	xorOutput?: number,
];

function reflected(value: number, bits: number): number {
	let result = 0;
	for (let bit = 0; bit < bits; bit++) result = (result << 1) | ((value >> bit) & 1);
	return result;
}

class Crc {
	/** A chip has such a table too, so `balsa esp32 memory` counts it. */
	readonly #table: Table;
	readonly #bits: number;
	readonly #given: Parameters;
	#remainder = 0;

	constructor(table: Table, given: Parameters) {
		const bits = 8 * table.BYTES_PER_ELEMENT;
		for (let byte = 0; byte < 256; byte++) {
			let value = byte << (bits - 8);
			for (let bit = 0; bit < 8; bit++) value = (value << 1) ^ ((value >> (bits - 1)) & 1 ? given[0] : 0);
			table[byte] = value;
		}
		this.#table = table;
		this.#bits = bits;
		this.#given = given;
		this.reset();
	}

	/** Goes on from the previous call, until `reset`. */
	checksum(buffer: Bytes): number {
		const [, , reflectsInput, reflectsOutput, xorOutput = 0] = this.#given;
		const bits = this.#bits;
		for (const byte of bytesOf(buffer)) {
			const index = (this.#remainder >> (bits - 8)) ^ (reflectsInput ? reflected(byte, 8) : byte);
			this.#remainder = (this.#remainder << 8) ^ this.#table[index & 0xff];
		}
		const result = (reflectsOutput ? reflected(this.#remainder, bits) : this.#remainder) ^ xorOutput;
		return (result & (2 ** bits - 1)) >>> 0;
	}

	reset(): this {
		this.#remainder = this.#given[1] ?? 0;
		return this;
	}

	close(): void {}

	[DISPOSE](): void {}
}

class CRC8 extends Crc {
	constructor(...given: Parameters) {
		super(new Uint8Array(256), given);
	}
}

class CRC16 extends Crc {
	constructor(...given: Parameters) {
		super(new Uint16Array(256), given);
	}
}

class CRC32 extends Crc {
	constructor(...given: Parameters) {
		super(new Uint32Array(256), given);
	}
}

export { CRC8 as default, CRC8, CRC16, CRC32 };
