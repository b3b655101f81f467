/**
 * The SDK's module `embedded:io/serial`, as its serial.c behaves on an ESP32. It has no buffers besides the two FIFOs of the
 * UART, and bytes move at the baud rate.
 */

import { MODES } from "./gpio";
import { type Bytes, bytesOf, checkRange, freePin, giveBack, Io, type Options, take } from "./io";
import wiring from "./wiring";

const FIFO_BYTES = 128;
/** The UART interrupts when so many bytes have arrived, so a callback that reads them loses none. */
const FULL_BYTES = 120;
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

export default class Serial extends Io {
	readonly #options: SerialOptions;
	readonly #port: number;
	readonly #pins: number[];
	readonly #bytesPerStep: number;
	readonly #timer: ReturnType<typeof wiring.platform.timers.set>;
	/** What the device has sent and is still on the line, and the two FIFOs. */
	#arriving: number[] = [];
	readonly #received: number[] = [];
	readonly #leaving: number[] = [];
	#isMoving = true;
	#isOpen = true;
	#owesWritable = true;
	/** True if bytes have reached the FIFO while the board was blocked. */
	#owesReadable = false;
	/** `Platform.blockedMs` at the last look. */
	#blockedMs = 0;

	constructor(options: SerialOptions) {
		super(options, "buffer", "number");
		const { baud, port = 0, receive, transmit } = options;
		this.#options = { ...options };
		this.#pins = [transmit, receive]
			.filter((pin) => pin !== undefined)
			.map((pin) => freePin(pin, pin === transmit ? MODES.Output : MODES.Input));
		if (this.#pins.length === 0) throw new Error("invalid: Serial needs the pin transmit, the pin receive, or both");
		this.#port = port | 0;
		// Where a chip has a third UART, serial.c connects its pins, but reads and writes the registers of the second.
		if (this.#port >>> 0 > 1) throw new RangeError("invalid port: the SDK can use only port 1 beside the console");
		if (this.#port === 0) throw new RangeError("port in use: port 0 is the board's console; give the option port: 1");
		this.#bytesPerStep = Math.ceil((checkRange(baud | 0, "baud", 1, 20_000_000) * STEP_MS) / 1000 / BITS_PER_BYTE);
		this.#timer = wiring.platform.timers.set(() => this.#step(), 0, STEP_MS);
		if (receive !== undefined) wiring.listenToSerial(this.#port, (bytes) => this.#arrive(bytes));
		if (!options.onReadable && !options.onWritable) wiring.quietTimers++;
		take(...this.#pins);
	}

	/** @param into a buffer to fill, or a number of bytes; by default all that have arrived @returns undefined if none has */
	read(into?: Bytes | number): ArrayBufferLike | number | undefined {
		this.checkOpen();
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
		const room = FIFO_BYTES - this.#leaving.length;
		if (bytes.length > room) throw new Error(`output full: there is room for ${room} bytes; write more in onWritable`);
		this.#leaving.push(...bytes);
		this.#owesWritable = true;
		this.#move();
	}

	#arrive(bytes: Uint8Array): void {
		this.#catchUp();
		this.#arriving = this.#arriving.concat(Array.from(bytes));
		this.#move();
	}

	#move(): void {
		if (!this.#isMoving) wiring.platform.timers.schedule(this.#timer, STEP_MS, STEP_MS);
		this.#isMoving = true;
	}

	/** The line does not stop while the board is blocked. */
	#catchUp(): void {
		const { platform } = wiring;
		const sinceMs = (platform.blockedMs?.() ?? 0) - this.#blockedMs;
		const count = Math.min(this.#arriving.length, Math.floor((sinceMs * this.#options.baud) / 1000 / BITS_PER_BYTE));
		this.#blockedMs += sinceMs;
		if (count === 0) return;
		const room = FIFO_BYTES - this.#received.length;
		this.#received.push(...this.#arriving.splice(0, count).slice(0, room));
		this.#owesReadable = true;
		platform.timers.schedule(this.#timer, 0, STEP_MS);
		if (count > room)
			platform.onWarning?.(
				`the serial port has lost ${count - room} bytes, because it holds only ${FIFO_BYTES} while the board is blocked, ` +
					"as by each erase of the flash. Use shorter messages or a lower baud rate",
			);
	}

	#step(): void {
		this.#catchUp();
		this.#receive(this.#owesReadable ? [] : this.#arriving.splice(0, Math.min(this.#bytesPerStep, FULL_BYTES)));
		if (this.#isOpen) this.#send(this.#leaving.splice(0, this.#bytesPerStep));
		this.#isMoving = this.#arriving.length + this.#leaving.length > 0;
		if (this.#isOpen && !this.#isMoving) wiring.platform.timers.schedule(this.#timer);
	}

	#receive(bytes: number[]): void {
		if (bytes.length === 0 && !this.#owesReadable) return;
		this.#owesReadable = false;
		if (this.#received.push(...bytes) > FIFO_BYTES) {
			this.#received.length = FIFO_BYTES;
			wiring.platform.onMistake(`the serial port holds ${FIFO_BYTES} bytes, and loses the rest; read in onReadable`);
		}
		if (this.#received.length > 0) this.#options.onReadable?.call(this, this.#received.length);
	}

	#send(bytes: number[]): void {
		if (this.#options.transmit === undefined) return;
		if (bytes.length > 0) wiring.transmit(this.#port, Uint8Array.from(bytes));
		if (this.#leaving.length > 0 || !this.#owesWritable) return;
		this.#owesWritable = false;
		this.#options.onWritable?.call(this, FIFO_BYTES);
	}

	protected onClose(): void {
		this.#isOpen = false;
		wiring.platform.timers.clear(this.#timer);
		wiring.listenToSerial(this.#port, null);
		if (!this.#options.onReadable && !this.#options.onWritable) wiring.quietTimers--;
		giveBack(...this.#pins);
	}
}
