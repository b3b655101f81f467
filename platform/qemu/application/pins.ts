/** The SDK's module `pins/digital` on the emulated board. An output is a line on the console, and the host gives the inputs. */
import { print } from "../board";
import { inputLevel } from "./natives";

/** As many as board/control.h has inputs. */
const PINS = 64;
const MODES = Object.freeze({
	Input: 0,
	InputPullUp: 1,
	InputPullDown: 2,
	InputPullUpDown: 3,
	Output: 8,
	OutputOpenDrain: 9,
});

function checked(pin: unknown): number {
	const number = Number(pin);
	if (Number.isInteger(number) && number >= 0 && number < PINS) return number;
	throw new RangeError(`there is no pin ${pin}; the board has pins 0 to ${PINS - 1}`);
}

/** @returns the class `Digital`. It has state, so the read-only heap cannot hold it */
export function digitalClass(): unknown {
	/** By pin: the level of an output, or -1. */
	const outputs = new Int8Array(PINS).fill(-1);
	function write(pin: number, value: number): void {
		const level = value | 0 ? 1 : 0;
		if (outputs[pin] !== level) print(`pin ${pin} is ${level}`);
		outputs[pin] = level;
	}
	function read(pin: number, mode: number): number {
		if (mode >= MODES.Output) return outputs[pin];
		const level = inputLevel(pin);
		return level >= 0 ? level : Number(mode === MODES.InputPullUp);
	}
	class Digital {
		readonly #pin: number;
		#mode = 0;

		/** Takes a dictionary; pin and mode; or port, pin and mode. */
		constructor(...given: unknown[]) {
			const { mode, pin } = given.length === 1 ? Object(given[0]) : { pin: given.at(-2), mode: given.at(-1) };
			if (typeof mode !== "number") throw new TypeError("Digital needs a pin and a mode, such as Digital.Output");
			this.#pin = checked(pin);
			this.mode(mode);
		}

		static read(pin: number): number {
			return read(checked(pin), MODES.Input);
		}

		static write(pin: number, value: number): void {
			write(checked(pin), value);
		}

		mode(mode: number): void {
			const pin = this.#pin;
			this.#mode = mode;
			// A new output is low, and so is a pin that is no longer driven.
			if (outputs[pin] === (mode >= MODES.Output ? -1 : 1)) write(pin, 0);
		}

		read(): number {
			return read(this.#pin, this.#mode);
		}

		write(value: number): void {
			if (this.#mode < MODES.Output) throw new Error(`pin ${this.#pin} is an input; open it with Digital.Output`);
			write(this.#pin, value);
		}

		close(): void {}
	}
	return Object.assign(Digital, MODES);
}
