/** The SDK's module `embedded:io/digital`, as its digitalbank.c behaves on an ESP32. */

import { isMode, MODES } from "./gpio.ts";
import { freePin, giveBack, Io, type Options, resetOutput, take } from "./io.ts";
import wiring from "./wiring";

interface DigitalOptions extends Options {
	readonly pin: number;
	readonly mode: number;
	readonly edge?: number;
	readonly activeLow?: boolean;
	readonly initialValue?: number;
	readonly onReadable?: (this: Digital) => void;
}

export default class Digital extends Io {
	static readonly Input = MODES.Input;
	static readonly InputPullUp = MODES.InputPullUp;
	static readonly InputPullDown = MODES.InputPullDown;
	static readonly InputPullUpDown = MODES.InputPullUpDown;
	static readonly Output = MODES.Output;
	static readonly OutputOpenDrain = MODES.OutputOpenDrain;
	static readonly Rising = 1;
	static readonly Falling = 2;
	readonly #pin: number;
	readonly #mode: number;
	readonly #inversion: number;
	#listener = () => {};

	constructor(options: DigitalOptions) {
		super(options, "number");
		const { edge = 0, initialValue = 0, mode, onReadable } = options;
		this.#pin = freePin(options.pin, mode);
		if (!isMode(mode)) throw new RangeError("invalid mode: give one such as Digital.Output");
		this.#mode = mode;
		this.#inversion = options.activeLow ? 1 : 0;
		if (mode >= MODES.Output) this.write(initialValue);
		else if (onReadable) this.#listen(edge, onReadable);
		take(this.#pin);
	}

	read(): number {
		this.checkOpen();
		if (this.#mode >= MODES.Output) throw new Error(`can't read output: keep the level of pin ${this.#pin} yourself`);
		return wiring.level(this.#pin, this.#mode === MODES.InputPullUp) ^ this.#inversion;
	}

	write(value: number): void {
		this.checkOpen();
		if (this.#mode < MODES.Output) throw new Error(`can't write input: open pin ${this.#pin} with Digital.Output`);
		wiring.drive(this.#pin, (Number(value) ? 1 : 0) ^ this.#inversion);
	}

	/** As on a chip, all edges that come before the callback has run lead to one call. */
	#listen(edges: number, onReadable: (this: Digital) => void): void {
		if ((edges & (Digital.Rising | Digital.Falling)) === 0)
			throw new RangeError("invalid edges: onReadable needs the option edge, such as Digital.Falling");
		let last = this.read();
		let isPosted = false;
		const deliver = () => {
			isPosted = false;
			if (wiring.listeners.has(this.#listener)) onReadable.call(this);
		};
		this.#listener = () => {
			if (this.read() === last) return;
			last ^= 1;
			if (isPosted || (edges & (last ? Digital.Rising : Digital.Falling)) === 0) return;
			isPosted = true;
			wiring.platform.timers.set(deliver);
		};
		wiring.listeners.add(this.#listener);
	}

	protected onClose(): void {
		wiring.listeners.delete(this.#listener);
		if (this.#mode >= MODES.Output) resetOutput(this.#pin);
		else wiring.release(this.#pin);
		giveBack(this.#pin);
	}
}
