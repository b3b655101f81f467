/**
 * Reads registers of Modbus RTU devices in the background. Copy this file into your project (docs/sensors.md).
 *
 * It takes no library. jsmodbus, modbus-serial and modbus-pdu need Node's Buffer, which XS lacks, and modbus-webserial
 * needs a browser's port for all but building and parsing a whole frame.
 */
import Digital from "embedded:io/digital";
import Serial from "embedded:io/serial";
import Time from "time";
import Timer from "timer";

/** So many misses in a row keep the last reading. */
const MISSES_MAX = 3;
/** The least and the most time for which the bus waits for late replies, after a device has answered again. */
const LATE_MS_MIN = 5000;
const LATE_MS_MAX = 10_000;
/** An exception has this bit in its function, and five bytes: address, function, code and checksum. */
const EXCEPTION = 0x80;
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
	/** How long a device may take to answer. By default 1 s. */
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

/** A value that the bus reads in the background. */
export interface Reading {
	/** Undefined until the first reading, and after several misses in a row. */
	readonly value: number | undefined;
	/** Why the last try was a miss: "no reply", "out of range", or the device's own, as "exception 2" for a wrong register. */
	readonly error: string | undefined;
}

/** The requests that a device has left unanswered. */
interface Debt {
	/** null if they were for several. */
	register: Register | null;
	readonly sinceTicks: number;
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

class Register implements Reading {
	value: number | undefined;
	error: string | undefined;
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
		if (this.#exception !== undefined) return true;
		if (heard[0] !== request[0] || heard[1] !== request[1] || heard[2] !== heard.length - 5) return false;
		// For some registers, the echo of the request and a zero byte have the form of a reply.
		return crcOf(heard) === 0 && heard.some((each, at) => at < request.length && each !== request[at]);
	}

	/** Ends a request. @param hasReply true if `hear` has just found one */
	update(hasReply: boolean): void {
		const { highest = Infinity, lowest = -Infinity } = this.#options;
		const exception = this.#exception;
		const value = this.#decode();
		if (!hasReply) this.error = "no reply";
		else if (exception !== undefined) this.error = `exception ${exception}`;
		else this.error = Number.isFinite(value) && value >= lowest && value <= highest ? undefined : "out of range";
		this.#misses = this.error ? this.#misses + 1 : 0;
		if (!this.error) this.value = value;
		else if (this.#misses > MISSES_MAX) this.value = undefined;
		this.#heard.fill(0);
	}

	/** The code of the exception that the last bytes are, if they are one. */
	get #exception(): number | undefined {
		const last = this.#heard.subarray(-5);
		const [device, code] = this.request;
		return last[0] === device && last[1] === (code | EXCEPTION) && crcOf(last) === 0 ? last[2] : undefined;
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
	/** The time that the eight bytes of a request take, with the call that writes them. */
	readonly #requestMs: number;
	readonly #timeoutMs: number;
	readonly #intervalMs: number;
	readonly #all: Register[] = [];
	/** By device. A reply does not name its register, so one that may belong to another is dropped. */
	readonly #debts = new Map<number, Debt>();
	#next = 0;
	/** The register whose reply has not come yet. */
	#awaited: Register | undefined;
	#timer: Timer;

	constructor({ baud = 9600, direction, intervalMs = 1000, receive, timeoutMs = 1000, transmit }: ModbusOptions) {
		check("timeoutMs", timeoutMs, 10, 60_000);
		check("intervalMs", intervalMs, 0, 86_400_000);
		this.#requestMs = Math.ceil(80_000 / baud + 0.3);
		this.#timeoutMs = timeoutMs;
		this.#intervalMs = intervalMs;
		this.#direction = direction === undefined ? undefined : new Digital({ pin: direction, mode: Digital.Output });
		this.#port = new Serial({ port: 1, baud, receive, transmit, onReadable: () => this.#receive() });
		this.#timer = Timer.set(() => this.#ask());
	}

	/** Starts to read a value. */
	add(options: RegisterOptions): Reading {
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
		// A delay counts ticks of a millisecond, so it is exact only if it begins at one.
		if (this.#direction) Timer.delay(1);
		this.#direction?.write(1);
		// One write, because a pause between two bytes would end the frame.
		this.#port.write(request);
		// `onWritable` comes before the bytes have left, and a timer may come after the device has begun its reply.
		if (this.#direction) Timer.delay(this.#requestMs);
		this.#direction?.write(0);
	}

	#receive(): void {
		for (const byte of new Uint8Array((this.#port.read() as ArrayBuffer | undefined) ?? []))
			if (this.#awaited?.hear(byte)) this.#onReply(this.#awaited);
	}

	#onReply(register: Register): void {
		const [device] = register.request;
		const debt = this.#debts.get(device);
		this.#debts.delete(device);
		this.#awaited = undefined;
		const isCertain = debt === undefined || debt.register === register;
		register.update(isCertain);
		if (isCertain) this.#next++;
		const hasOthers = this.#all.some((other) => other !== register && other.request[0] === device);
		// Frames are parted by the silence of 3.5 bytes.
		this.#after(this.#requestMs + 2 + (debt && hasOthers ? this.#lateMs(debt) : 0), () => this.#ask());
	}

	/** @returns how long to wait for the device's other replies, which may be as late as this one */
	#lateMs({ sinceTicks }: Debt): number {
		return Math.max(LATE_MS_MIN, Math.min(Time.delta(sinceTicks), LATE_MS_MAX) + 2 * this.#timeoutMs);
	}

	#onTimeout(): void {
		// The reply may have come while the board was blocked.
		this.#receive();
		const register = this.#awaited;
		if (register === undefined) return;
		this.#awaited = undefined;
		register.update(false);
		const [device] = register.request;
		const debt = this.#debts.get(device);
		// A device's first miss is repeated at once.
		if (debt) this.#next++;
		else this.#debts.set(device, { register, sinceTicks: Time.ticks });
		if (debt && debt.register !== register) debt.register = null;
		this.#ask();
	}

	#after(delayMs: number, act: () => void): void {
		Timer.clear(this.#timer);
		this.#timer = Timer.set(act, delayMs);
	}
}
