/** The SDK's module `pins/digital`, as its digital.c and modGPIO.c behave on an ESP32. */
import { checkedPin, isMode, MODES } from "./gpio.ts";
import wiring from "./wiring";

/** By pin. The mode belongs to the pin, and not to an object: the last one that sets it decides for all. */
const modes: Record<number, number> = {};

function isOutput(pin: number): boolean {
	return (modes[pin] ?? MODES.Input) >= MODES.Output;
}

function setMode(pin: number, mode: number): void {
	if (!isMode(mode)) throw new Error(`there is no mode ${mode}; give one such as Digital.Output`);
	modes[checkedPin(pin, mode)] = mode;
	if (isOutput(pin)) wiring.drive(pin, 0);
	else wiring.release(pin);
}

export default class Digital {
	static readonly Input = MODES.Input;
	static readonly InputPullUp = MODES.InputPullUp;
	static readonly InputPullDown = MODES.InputPullDown;
	static readonly InputPullUpDown = MODES.InputPullUpDown;
	static readonly Output = MODES.Output;
	static readonly OutputOpenDrain = MODES.OutputOpenDrain;
	/** -1 after `close`. */
	#pin: number;

	/** Takes a dictionary; pin and mode; or port, pin and mode. */
	constructor(...given: unknown[]) {
		const { mode, pin } = given.length === 1 ? Object(given[0]) : { pin: given.at(-2), mode: given.at(-1) };
		if (mode === undefined) throw new TypeError("Digital needs a pin and a mode, such as Digital.Output");
		this.#pin = checkedPin(pin);
		this.mode(mode);
	}

	static read(given: number): number {
		const pin = checkedPin(given);
		if (isOutput(pin))
			wiring.platform.onMistake(
				`Digital.read(${pin}) makes the output an input, so the pin is no longer driven; keep its level in a variable`,
			);
		setMode(pin, MODES.Input);
		return wiring.level(pin, false);
	}

	static write(given: number, value: number): void {
		const pin = checkedPin(given, MODES.Output);
		modes[pin] = MODES.Output;
		wiring.drive(pin, value | 0 ? 1 : 0);
	}

	mode(mode: number): void {
		setMode(this.#open(), mode | 0);
	}

	read(): number {
		const pin = this.#open();
		if (!isOutput(pin)) return wiring.level(pin, modes[pin] === MODES.InputPullUp);
		wiring.platform.onMistake(`pin ${pin} is an output, which always reads 0 on a chip; keep its level in a variable`);
		return 0;
	}

	write(value: number): void {
		const pin = this.#open();
		if (!isOutput(pin)) throw new Error(`pin ${pin} is an input; open it with Digital.Output`);
		// The SDK passes the value on as one byte.
		wiring.drive(pin, value & 0xff ? 1 : 0);
	}

	/** The pin keeps its mode and its level. */
	close(): void {
		this.#pin = -1;
	}

	#open(): number {
		if (this.#pin < 0) throw new Error("the pin has been closed; open it again with new Digital");
		return this.#pin;
	}
}
