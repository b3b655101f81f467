/** What the classes of ECMA-419 have in common (builtinCommon.c of the SDK). */
import chip from "./chip.ts";
import { checkedPin, MODES } from "./gpio.ts";
import wiring from "./wiring";

export interface Options {
	readonly format?: string;
	readonly target?: unknown;
}

export type Bytes = ArrayBufferLike | ArrayBufferView;

/** The engine of the emulated boards lacks `Symbol.dispose`. For `using`, the bundler then looks for this symbol. */
export const DISPOSE: symbol = Reflect.get(Symbol, "dispose") ?? Symbol.for("Symbol.dispose");

/** By pin: true while an open object uses it. */
const taken: Record<number, boolean> = {};

/** @returns the number of a pin that no open object uses */
export function freePin(given: unknown, mode: number = MODES.Output): number {
	const pin = checkedPin(given, mode);
	if (taken[pin]) throw new Error(`in use: pin ${pin} is open already; close it first, or choose another`);
	return pin;
}

export function take(...pins: number[]): void {
	for (const pin of pins) taken[pin] = true;
}

export function giveBack(...pins: number[]): void {
	for (const pin of pins) taken[pin] = false;
}

/** Closes an output with gpio_reset_pin, which turns the pull-up on. `setPin` can stand for a stronger pull-down. */
export function resetOutput(pin: number): void {
	if (chip.name) wiring.drive(pin, wiring.level(pin, true));
	else wiring.release(pin);
}

/** @returns a view of the same memory. As in the SDK, an array or a text is refused */
export function bytesOf(given: Bytes): Uint8Array {
	if (given instanceof ArrayBuffer || given instanceof SharedArrayBuffer) return new Uint8Array(given);
	if (given instanceof DataView || (given as Uint8Array | undefined)?.BYTES_PER_ELEMENT === 1)
		return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
	throw new TypeError("invalid buffer: give a Uint8Array or an ArrayBuffer");
}

export function checkRange(value: number, name: string, least: number, most: number): number {
	if (value < least || value > most) throw new RangeError(`invalid ${name}: it must be from ${least} to ${most}`);
	return value;
}

export abstract class Io {
	declare target?: unknown;
	readonly #formats: readonly string[];
	#format = "";
	#isClosed = false;

	/** @param formats the first one is the default */
	constructor(options: Options, ...formats: string[]) {
		this.#formats = formats;
		this.format = options.format || formats[0];
		if ("target" in options) this.target = options.target;
	}

	get format(): string {
		return this.#format;
	}

	set format(format: string) {
		if (!this.#formats.includes(format)) throw new RangeError(`invalid format: use ${this.#formats.join(" or ")}`);
		this.#format = format;
	}

	close(): void {
		if (!this.#isClosed) this.onClose();
		this.#isClosed = true;
	}

	[DISPOSE](): void {
		this.close();
	}

	protected checkOpen(): void {
		if (this.#isClosed) throw new Error("the object has been closed; make a new one");
	}

	protected abstract onClose(): void;
}
