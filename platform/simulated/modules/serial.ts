/**
 * The SDK's module `embedded:io/serial`, as its serial.c behaves on an ESP32. It has no buffers besides the two FIFOs of the
 * UART, and bytes move at the baud rate. They reach the device in pieces, each of which takes about one step.
 */

import { MODES } from "./gpio.ts";
import { type Bytes, bytesOf, checkRange, freePin, giveBack, Io, type Options, take } from "./io.ts";
import wiring from "./wiring";

const FIFO_BYTES = 128;
/** The UART interrupts when so many bytes have arrived, so a callback that reads them loses none. */
const FULL_BYTES = 120;
/** The UART interrupts when fewer than 10 bytes are left to send, so `onWritable` does not mean that all have left. */
const WRITABLE_BYTES = 9;
/** A device answers after so many bytes of silence, as Modbus demands. */
const PAUSE_BYTES = 4;
const STEP_MS = 10;
/** With the start bit and the stop bit. */
const BITS_PER_BYTE = 10;

interface SerialOptions extends Options {
	readonly baud: number;
	readonly port?: number;
	readonly transmit?: number;
	readonly receive?: number;
	readonly onReadable?: (this: Serial, count: number) => void;
	readonly onWritable?: (this: Serial, count: number) => void;
}

/** Options of other platforms. Each has the value, if any, that matches what the SDK does anyway. */
// biome-ignore format: a table
const IGNORED: Readonly<Record<string, unknown>> = Object.freeze({
	parity: "none", dataBits: 8, bits: 8, stopBits: 1, stop: 1, flowControl: "none", rts: undefined, cts: undefined,
});

function noteIgnored(options: SerialOptions): void {
	for (const [name, usual] of Object.entries(IGNORED))
		if ((Reflect.get(options, name) || usual) !== usual)
			wiring.platform.onNote?.(
				`Serial ignores the option ${name}. The SDK has only 8 data bits, no parity, one stop bit and no flow control, so set the device to that`,
			);
}

export default class Serial extends Io {
	readonly #options: SerialOptions;
	readonly #port: number;
	readonly #pins: number[];
	readonly #bytesPerStep: number;
	readonly #byteMs: number;
	readonly #timer: ReturnType<typeof wiring.platform.timers.set>;
	/** What the device has sent and is still on the line, and the two FIFOs. */
	#arriving: number[] = [];
	readonly #received: number[] = [];
	readonly #leaving: number[] = [];
	/** What the device has answered since the last step, and when the first of those bytes begins. */
	#answer: number[] = [];
	#answerMs = 0;
	/** The time of the last write, and the time at which its last byte leaves a chip. */
	#wroteMs = -Infinity;
	#emptyMs = -Infinity;
	/** During `onWritable`: how much earlier a chip would have called it. */
	#lagMs: number | undefined;
	#isMoving = true;
	#isOpen = true;
	#owesWritable = true;
	/** True if bytes have reached the FIFO while the board was blocked. */
	#owesReadable = false;
	/** `Platform.blockedMs` at the last look. */
	#blockedMs = 0;

	constructor(options: SerialOptions) {
		super(options, "buffer", "number");
		const { baud, onReadable, onWritable, port = 0, receive, transmit } = options;
		// The callbacks may be methods of a class, which a spread would leave out.
		this.#options = { baud, onReadable, onWritable, transmit } as SerialOptions;
		this.#pins = [transmit, receive]
			.filter((pin) => pin !== undefined)
			.map((pin) => freePin(pin, pin === transmit ? MODES.Output : MODES.Input));
		if (this.#pins.length === 0) throw new Error("invalid: Serial needs the pin transmit, the pin receive, or both");
		this.#port = port | 0;
		// Where a chip has a third UART, serial.c connects its pins, but reads and writes the registers of the second.
		if (this.#port >>> 0 > 1) throw new RangeError("invalid port: the SDK can use only port 1 beside the console");
		if (this.#port === 0) throw new RangeError("port in use: port 0 is the board's console; give the option port: 1");
		this.#bytesPerStep = Math.ceil((checkRange(baud | 0, "baud", 1, 20_000_000) * STEP_MS) / 1000 / BITS_PER_BYTE);
		this.#byteMs = (1000 * BITS_PER_BYTE) / (baud | 0);
		this.#timer = wiring.platform.timers.set(() => this.#step(), 0, STEP_MS);
		if (receive !== undefined) wiring.listenToSerial(this.#port, (bytes) => this.#arrive(bytes));
		if (transmit !== undefined) wiring.beforeChange = (pin) => this.#beforeChange(pin);
		noteIgnored(options);
		take(...this.#pins);
	}

	/** @param into a buffer to fill, or a number of bytes; by default all that have arrived @returns undefined if none has */
	read(into?: Bytes | number): ArrayBufferLike | number | undefined {
		this.checkOpen();
		if (this.#leaving.length + this.#answer.length > 0) this.#takeAnswer();
		const received = this.#received;
		if (received.length === 0 || this.format === "number") return received.shift();
		const bytes = typeof into === "object" ? bytesOf(into) : new Uint8Array(into ?? received.length);
		if (bytes.length === 0) throw new Error("invalid: read at least one byte");
		if (typeof into !== "object" && bytes.length > received.length)
			wiring.platform.onMistake(
				`read(${into}) with ${received.length} bytes in the serial port makes up the rest; read() gives only those`,
			);
		const taken = received.splice(0, bytes.length);
		bytes.set(taken);
		return typeof into === "object" ? taken.length : bytes.buffer;
	}

	write(data: Bytes | number): void {
		this.checkOpen();
		const bytes = this.format === "number" ? Uint8Array.of(data as number) : bytesOf(data as Bytes);
		this.#lagMs = undefined;
		const room = FIFO_BYTES - Math.min(this.#leaving.length, this.#unsent);
		if (bytes.length > room) throw new Error(`output full: there is room for ${room} bytes; write more in onWritable`);
		this.#wroteMs = this.#nowMs;
		this.#emptyMs = Math.max(this.#emptyMs, this.#wroteMs) + bytes.length * this.#byteMs;
		this.#leaving.push(...bytes);
		this.#owesWritable = true;
		this.#move();
	}

	get #nowMs(): number {
		return wiring.platform.ticks() - (this.#lagMs ?? 0);
	}

	/** How many bytes a chip would not have finished sending. */
	get #unsent(): number {
		return Math.max(0, Math.ceil((this.#emptyMs - this.#nowMs) / this.#byteMs - 0.001));
	}

	/** A device must see the level that a direction pin had while the bytes left, also if the program has blocked. */
	#beforeChange(pin: number): void {
		this.#sendDue();
		if (this.#lagMs !== undefined && this.#unsent > 0)
			wiring.platform.onNote?.(
				`pin ${pin} changes in onWritable, which a chip calls while up to ${WRITABLE_BYTES} bytes have not left. A direction pin must wait for them (docs/sensors.md#a-modbus-meter)`,
			);
	}

	/** The line does not stop while the program waits with `Timer.delay`. */
	#takeAnswer(): void {
		this.#sendDue();
		const due = this.#arriving.length > 0 ? 0 : Math.floor((this.#nowMs - this.#answerMs) / this.#byteMs);
		const bytes = this.#answer.splice(0, due);
		this.#answerMs += bytes.length * this.#byteMs;
		this.#store(bytes);
	}

	#arrive(bytes: Uint8Array): void {
		this.#catchUp();
		if (wiring.isTransmitting || this.#answer.length > 0) this.#answer = this.#answer.concat(Array.from(bytes));
		else this.#arriving = this.#arriving.concat(Array.from(bytes));
		this.#move();
	}

	#move(): void {
		if (!this.#isMoving) wiring.platform.timers.schedule(this.#timer, STEP_MS, STEP_MS);
		this.#isMoving = true;
	}

	/** The line does not stop while the board is blocked. */
	#catchUp(): void {
		const sinceMs = (wiring.platform.blockedMs?.() ?? 0) - this.#blockedMs;
		this.#blockedMs += sinceMs;
		this.#store(this.#arriving.splice(0, Math.floor((sinceMs * this.#options.baud) / 1000 / BITS_PER_BYTE)));
	}

	/** Puts bytes into the FIFO that have arrived while the board was blocked. */
	#store(bytes: number[]): void {
		const { platform } = wiring;
		if (bytes.length === 0) return;
		const lost = this.#fill(bytes);
		this.#owesReadable = true;
		platform.timers.schedule(this.#timer, 0, STEP_MS);
		if (lost > 0)
			platform.onWarning?.(
				`the serial port has lost ${lost} bytes, because it holds only ${FIFO_BYTES} while the board is blocked, ` +
					"as by each erase of the flash. Use shorter messages or a lower baud rate",
			);
	}

	/** With `onReadable`, the SDK empties a FIFO that has overflowed. @returns how many bytes are lost */
	#fill(bytes: number[]): number {
		const count = this.#received.length + bytes.length;
		this.#received.push(...bytes.slice(0, FIFO_BYTES - this.#received.length));
		if (count > FIFO_BYTES && this.#options.onReadable) this.#received.length = 0;
		return count - this.#received.length;
	}

	#step(): void {
		this.#catchUp();
		this.#receive(this.#owesReadable ? [] : this.#arriving.splice(0, Math.min(this.#bytesPerStep, FULL_BYTES)));
		if (this.#isOpen) this.#transmit();
		if (this.#answer.length > 0) this.#arriving = this.#arriving.concat(this.#answer.splice(0));
		this.#isMoving = this.#arriving.length + this.#leaving.length > 0;
		if (this.#isOpen && !this.#isMoving) wiring.platform.timers.schedule(this.#timer);
	}

	#receive(bytes: number[]): void {
		if (bytes.length === 0 && !this.#owesReadable) return;
		this.#owesReadable = false;
		if (this.#fill(bytes) > 0)
			wiring.platform.onMistake(`the serial port holds ${FIFO_BYTES} bytes, and has overflowed; read in onReadable`);
		if (this.#received.length > 0) this.#options.onReadable?.call(this, this.#received.length);
	}

	#transmit(): void {
		if (this.#unsent <= WRITABLE_BYTES) this.#callWritable();
		this.#sendDue();
	}

	/** Sends each piece that has left a chip by now. */
	#sendDue(): void {
		const leaving = this.#leaving;
		while (leaving.length > 0 && Math.max(0, leaving.length - this.#bytesPerStep) >= this.#unsent) this.#sendPiece();
	}

	#sendPiece(): void {
		const bytes = this.#leaving.splice(0, this.#bytesPerStep);
		if (bytes.length === 0 || this.#options.transmit === undefined) return;
		if (this.#answer.length === 0) this.#answerMs = this.#emptyMs + (PAUSE_BYTES - this.#leaving.length) * this.#byteMs;
		wiring.transmit(this.#port, Uint8Array.from(bytes));
	}

	#callWritable(): void {
		const { onWritable, transmit } = this.#options;
		if (!this.#owesWritable || !onWritable || transmit === undefined) return;
		this.#owesWritable = false;
		const calledMs = Math.max(this.#wroteMs, this.#emptyMs - WRITABLE_BYTES * this.#byteMs);
		this.#lagMs = calledMs === -Infinity ? undefined : Math.max(0, this.#nowMs - calledMs);
		try {
			onWritable.call(this, FIFO_BYTES - Math.min(this.#leaving.length, this.#unsent));
		} finally {
			this.#lagMs = undefined;
		}
	}

	protected onClose(): void {
		this.#isOpen = false;
		if (this.#options.transmit !== undefined) wiring.beforeChange = null;
		wiring.platform.timers.clear(this.#timer);
		wiring.listenToSerial(this.#port, null);
		giveBack(...this.#pins);
	}
}
