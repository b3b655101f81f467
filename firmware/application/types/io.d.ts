/**
 * The types of the ECMA-419 classes on an ESP32, for tsconfig-application.json. npm has the SDK's typings only in an old
 * release, which refuses correct programs. A build for a chip takes those of the installed SDK, so these accept no more.
 */
declare module "balsa:io" {
	export type Bytes = ArrayBufferLike | Uint8Array | Uint8ClampedArray | Int8Array | DataView;
	export interface Options<Format> {
		format?: Format;
		/** Any value. It becomes the property `target`. */
		target?: unknown;
	}
	export class IO<Format> {
		format: Format;
		target?: unknown;
		/** Frees the pins. */
		close(): void;
	}
}

declare module "embedded:io/digital" {
	import type { IO, Options } from "balsa:io";
	export interface DigitalOptions extends Options<"number"> {
		pin: number;
		mode: number;
		activeLow?: boolean;
		initialValue?: 0 | 1;
		/** `Digital.Rising`, `Digital.Falling` or their sum: the edges that call `onReadable`. */
		edge?: number;
		onReadable?(this: Digital): void;
	}
	export default class Digital extends IO<"number"> {
		static readonly Input: number;
		static readonly InputPullUp: number;
		static readonly InputPullDown: number;
		static readonly InputPullUpDown: number;
		static readonly Output: number;
		static readonly OutputOpenDrain: number;
		static readonly ActiveLow: number;
		static readonly Rising: number;
		static readonly Falling: number;
		constructor(options: DigitalOptions);
		read(): 0 | 1;
		write(level: number): void;
	}
}

declare module "embedded:io/analog" {
	import type { IO, Options } from "balsa:io";
	export interface AnalogOptions extends Options<"number"> {
		pin: number;
	}
	export default class Analog extends IO<"number"> {
		constructor(options: AnalogOptions);
		/** Bits of a reading. */
		readonly resolution: number;
		read(): number;
	}
}

declare module "embedded:io/pulsecount" {
	import type { IO, Options } from "balsa:io";
	export interface PulseCountOptions extends Options<"number"> {
		/** The two pins of a quadrature encoder. */
		signal: number | string;
		control: number | string;
		/** Shorter glitches are ignored, in nanoseconds. */
		filter?: number;
		onReadable?(this: PulseCount): void;
		onError?(this: PulseCount): void;
	}
	export default class PulseCount extends IO<"number"> {
		constructor(options: PulseCountOptions);
		read(): number;
		write(count: number): void;
	}
}

declare module "embedded:io/pwm" {
	import type { IO, Options } from "balsa:io";
	export interface PWMOptions extends Options<"number"> {
		pin: number;
		hz?: number;
		resolution?: number;
		port?: number;
	}
	export default class PWM extends IO<"number"> {
		/** @param options `from` takes over the pin of another `PWM`, and closes that */
		constructor(options: PWMOptions | (Partial<PWMOptions> & { from: PWM }));
		readonly hz: number;
		/** Bits of the duty cycle. */
		readonly resolution: number;
		/** @param duty from 0 to `2 ** resolution - 1` */
		write(duty: number): void;
	}
}

declare module "embedded:io/i2c" {
	import type { Bytes, IO, Options } from "balsa:io";
	export interface I2COptions extends Options<"buffer"> {
		data: number;
		clock: number;
		hz: number;
		address: number;
		port?: number;
		timeout?: number;
	}
	export default class I2C extends IO<"buffer"> {
		constructor(options: I2COptions);
		read(byteLength: number, stop?: boolean): ArrayBuffer;
		read(into: Bytes, stop?: boolean): number;
		write(bytes: Bytes, stop?: boolean): void;
		writeRead(bytes: Bytes, byteLength: number, stop?: boolean): ArrayBuffer;
		writeRead(bytes: Bytes, into: Bytes, stop?: boolean): number;
	}
}

declare module "embedded:io/smbus" {
	import type { Bytes } from "balsa:io";
	import type I2C from "embedded:io/i2c";
	import type { I2COptions } from "embedded:io/i2c";
	export default class SMBus extends I2C {
		constructor(options: I2COptions & { stop?: boolean });
		readUint8(register: number): number;
		writeUint8(register: number, value: number): void;
		readUint16(register: number, bigEndian?: boolean): number;
		writeUint16(register: number, value: number, bigEndian?: boolean): void;
		readBuffer(register: number, byteLength: number): ArrayBuffer;
		readBuffer(register: number, into: Bytes): void;
		writeBuffer(register: number, bytes: Bytes): void;
		receiveByte(): number;
		sendByte(command: number): void;
		readQuick(): void;
		writeQuick(): void;
	}
}

declare module "embedded:io/serial" {
	import type { Bytes, IO, Options } from "balsa:io";
	export interface SerialOptions extends Options<"number" | "buffer"> {
		baud: number;
		port: number;
		receive?: number;
		transmit?: number;
		onReadable?(this: Serial, byteLength: number): void;
		onWritable?(this: Serial, byteLength: number): void;
	}
	export default class Serial extends IO<"number" | "buffer"> {
		constructor(options: SerialOptions);
		/** @returns one byte in the format "number", all bytes in the format "buffer", or undefined if none has come */
		read(): number | ArrayBuffer | undefined;
		read(byteLength: number): ArrayBuffer | undefined;
		read(into: Bytes): number | undefined;
		write(data: number | Bytes): void;
	}
}

declare module "embedded:provider/builtin" {
	import type Analog from "embedded:io/analog";
	import type Digital from "embedded:io/digital";
	import type I2C from "embedded:io/i2c";
	import type PulseCount from "embedded:io/pulsecount";
	import type PWM from "embedded:io/pwm";
	import type Serial from "embedded:io/serial";
	import type SMBus from "embedded:io/smbus";
	/** The classes and the usual pins of the board. Each target of the SDK has its own, and may lack some of the pins. */
	export interface Device {
		readonly io: {
			readonly Analog: typeof Analog;
			readonly Digital: typeof Digital;
			readonly I2C: typeof I2C;
			readonly PulseCount: typeof PulseCount;
			readonly PWM: typeof PWM;
			readonly Serial: typeof Serial;
			readonly SMBus: typeof SMBus;
		};
		readonly pin: Readonly<Record<string, number>>;
		readonly analog: { readonly default: { io: typeof Analog; pin: number } };
		readonly i2c: { readonly default: { io: typeof I2C; data: number; clock: number; port?: number } };
		readonly serial: { readonly default: { io: typeof Serial; receive: number; transmit: number; port: number } };
		readonly system: { restart?(): never; sleep?(delayMs: number): void };
	}
	const device: Device;
	export default device;
}

declare var device: import("embedded:provider/builtin").Device;
