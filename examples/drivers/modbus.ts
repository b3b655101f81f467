/**
 * Reads registers of Modbus RTU devices in the background. Copy this file into your project (docs/sensors.md).
 *
 * It takes no library. jsmodbus, modbus-serial and modbus-pdu need Node's Buffer, which XS lacks, and modbus-webserial
 * needs a browser's port for all but building and parsing a whole frame.
 */
import Digital from "embedded:io/digital";
import Serial from "embedded:io/serial";
import Timer from "timer";

/** So many misses in a row keep the last reading. */
const MISSES_MAX = 3;
const FUNCTIONS = Object.freeze({ holding: 3, input: 4 });
const TYPES = Object.freeze({
	int16: (data: DataView) => data.getInt16(0),
	uint16: (data: DataView) => data.getUint16(0),
	int32: (data: DataView) => data.getInt32(0),
	uint32: (data: DataView) => data.getUint32(0),
	float32: (data: DataView) => data.getFloat32(0),
});

export interface ModbusOptions {
	readonly receive: number;
	readonly transmit: number;
	/** The pin at DE and /RE of an RS-485 adapter that does not switch by itself. */
	readonly direction?: number;
	/** By default 9600. The SDK has only 8 data bits, no parity and one stop bit. */
	readonly baud?: number;
	/** How long a device may take to answer. By default 500 ms. */
	readonly timeoutMs?: number;
	/** The pause after all registers have been read. By default 1 s. */
	readonly intervalMs?: number;
}

export interface RegisterOptions {
	/** The device's address, 1 to 247. */
	readonly device: number;
	readonly table: keyof typeof FUNCTIONS;
	/** Counted from 0. Many data sheets call input register 0 "30001", and holding register 0 "40001". */
	readonly register: number;
	readonly type: keyof typeof TYPES;
	/** True if the low word of 32 bits comes first. */
	readonly isSwapped?: boolean;
	/** A reading below this is a miss. */
	readonly lowest?: number;
	/** A reading above this is a miss. */
	readonly highest?: number;
}

function check(name: string, value: number, least: number, most: number): void {
	if (!Number.isInteger(value) || value < least || value > most)
		throw new RangeError(`${name} must be a whole number from ${least} to ${most}`);
}

function checkAmong(name: string, value: string, table: object): void {
	if (!Object.keys(table).includes(value)) throw new RangeError(`${name} must be one of ${Object.keys(table)}`);
}

/** @returns 0 for bytes that end with their own checksum */
function crcOf(bytes: Iterable<number>): number {
	let crc = 0xffff;
	for (const byte of bytes) {
		crc ^= byte;
		for (let bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ (crc & 1 ? 0xa001 : 0);
	}
	return crc;
}

class Register {
	/** Undefined until the first reading, and after several misses in a row. */
	value: number | undefined;
	readonly request: Uint8Array;
	readonly #options: RegisterOptions;
	/** The last bytes from the line, as many as a reply has: address, function, length, data and checksum. */
	readonly #heard: Uint8Array;
	#misses = 0;

	constructor(options: RegisterOptions) {
		const { device, register, table, type } = options;
		check("device", device, 1, 247);
		check("register", register, 0, 0xffff);
		checkAmong("table", table, FUNCTIONS);
		checkAmong("type", type, TYPES);
		const count = type.endsWith("16") ? 1 : 2;
		const head = [device, FUNCTIONS[table], register >> 8, register & 0xff, 0, count];
		this.request = Uint8Array.of(...head, crcOf(head), crcOf(head) >> 8);
		this.#options = options;
		this.#heard = new Uint8Array(5 + 2 * count);
	}

	/** @returns true if this byte ends a reply. Noise, an echo and the frames of other devices may come before it */
	hear(byte: number): boolean {
		const { request } = this;
		const heard = this.#heard.copyWithin(0, 1);
		heard[heard.length - 1] = byte;
		if (heard[0] !== request[0] || heard[1] !== request[1] || heard[2] !== heard.length - 5) return false;
		// For some registers, the echo of the request and a zero byte have the form of a reply.
		return crcOf(heard) === 0 && heard.some((each, at) => at < request.length && each !== request[at]);
	}

	/** Ends a request. @param hasReply true if `hear` has just found one */
	update(hasReply: boolean): void {
		const { highest = Infinity, lowest = -Infinity } = this.#options;
		const value = hasReply ? this.#decode() : Number.NaN;
		if (Number.isFinite(value) && value >= lowest && value <= highest) {
			this.value = value;
			this.#misses = 0;
		} else if (++this.#misses > MISSES_MAX) this.value = undefined;
		this.#heard.fill(0);
	}

	#decode(): number {
		const { isSwapped, type } = this.#options;
		const data = this.#heard.slice(3, -2);
		if (isSwapped && data.length === 4) data.set([data[2], data[3], data[0], data[1]]);
		return TYPES[type](new DataView(data.buffer));
	}
}

/** The master of one bus, on serial port 1. It asks for one register after the other. */
export default class Modbus {
	readonly #port: Serial;
	readonly #direction: Digital | undefined;
	/** The time that the eight bytes of a request take. */
	readonly #requestMs: number;
	readonly #timeoutMs: number;
	readonly #intervalMs: number;
	readonly #all: Register[] = [];
	/**
	 * By device: the register whose request it has left unanswered, or null for several. A reply does not name its
	 * register, so one that may belong to another is dropped.
	 */
	readonly #owed = new Map<number, Register | null>();
	#next = 0;
	/** The register whose reply has not come yet. */
	#awaited: Register | undefined;
	#timer: Timer;

	constructor({ baud = 9600, direction, intervalMs = 1000, receive, timeoutMs = 500, transmit }: ModbusOptions) {
		check("timeoutMs", timeoutMs, 10, 60_000);
		check("intervalMs", intervalMs, 0, 86_400_000);
		this.#requestMs = Math.ceil(80_000 / baud);
		this.#timeoutMs = timeoutMs;
		this.#intervalMs = intervalMs;
		this.#direction = direction === undefined ? undefined : new Digital({ pin: direction, mode: Digital.Output });
		this.#port = new Serial({ port: 1, baud, receive, transmit, format: "number", onReadable: () => this.#receive() });
		this.#timer = Timer.set(() => this.#ask());
	}

	/** Starts to read a value. */
	add(options: RegisterOptions): { readonly value: number | undefined } {
		const register = new Register(options);
		this.#all.push(register);
		return register;
	}

	#ask(): void {
		const register = this.#all[this.#next];
		if (register === undefined) {
			this.#next = 0;
			this.#after(this.#intervalMs, () => this.#ask());
			return;
		}
		// What has come before the request is no reply to it.
		this.#receive();
		this.#awaited = register;
		this.#send(register.request);
		this.#after(2 * this.#requestMs + this.#timeoutMs, () => this.#onTimeout());
	}

	#send(request: Uint8Array): void {
		this.#direction?.write(1);
		for (const byte of request) this.#port.write(byte);
		// `onWritable` comes before the bytes have left, and a timer may come after the device has begun its reply.
		// A delay can end up to a millisecond early.
		if (this.#direction) Timer.delay(this.#requestMs + 1);
		this.#direction?.write(0);
	}

	#receive(): void {
		for (let byte = this.#port.read(); byte !== undefined; byte = this.#port.read())
			if (this.#awaited?.hear(byte as number)) this.#onReply(this.#awaited);
	}

	#onReply(register: Register): void {
		const [device] = register.request;
		const owed = this.#owed.get(device);
		this.#owed.delete(device);
		this.#awaited = undefined;
		if (owed === undefined || owed === register) {
			register.update(true);
			this.#next++;
		}
		// Frames are parted by the silence of 3.5 bytes. After a late reply, the right one may still follow.
		this.#after(this.#requestMs + (owed === undefined ? 2 : this.#timeoutMs), () => this.#ask());
	}

	#onTimeout(): void {
		// The reply may have come while the board was blocked.
		this.#receive();
		const register = this.#awaited;
		if (register === undefined) return;
		this.#awaited = undefined;
		register.update(false);
		const [device] = register.request;
		const owed = this.#owed.get(device);
		this.#owed.set(device, owed === undefined || owed === register ? register : null);
		// A device's first miss is repeated at once.
		if (owed !== undefined) this.#next++;
		this.#ask();
	}

	#after(delayMs: number, act: () => void): void {
		Timer.clear(this.#timer);
		this.#timer = Timer.set(act, delayMs);
	}
}
