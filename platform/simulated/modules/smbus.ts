/** The SDK's module `embedded:io/smbus`: the registers of an I2C device, which most drivers of sensors use. */
import I2C from "./i2c.ts";
import { type Bytes, bytesOf } from "./io.ts";

export default class SMBus extends I2C {
	readUint8(register: number): number {
		return this.#registers(register, 1).getUint8(0);
	}

	readUint16(register: number, isBigEndian = false): number {
		return this.#registers(register, 2).getUint16(0, !isBigEndian);
	}

	readBuffer(register: number, into: Bytes | number): ArrayBufferLike | number {
		return this.writeRead(Uint8Array.of(register), into);
	}

	writeUint8(register: number, byte: number): void {
		this.write(Uint8Array.of(register, byte));
	}

	writeUint16(register: number, word: number, isBigEndian = false): void {
		this.write(isBigEndian ? Uint8Array.of(register, word >> 8, word) : Uint8Array.of(register, word, word >> 8));
	}

	writeBuffer(register: number, buffer: Bytes | number[]): void {
		this.write(Uint8Array.of(register, ...(Array.isArray(buffer) ? buffer : bytesOf(buffer))));
	}

	sendByte(command: number): void {
		this.write(Uint8Array.of(command));
	}

	receiveByte(): number {
		return new Uint8Array(this.read(1) as ArrayBuffer)[0];
	}

	readQuick(): void {
		this.read(0);
	}

	writeQuick(): void {
		this.write(new ArrayBuffer(0));
	}

	#registers(first: number, count: number): DataView {
		return new DataView(this.readBuffer(first, count) as ArrayBuffer);
	}
}
