/**
 * The SDK's module `embedded:io/pulsecount`, as its _pulsecount.c behaves on an ESP32. It decodes the two signals of a
 * quadrature encoder. While `control` stays at one level, the two edges of a pulse cancel each other.
 */
import chip from "./chip.ts";
import { MODES } from "./gpio.ts";
import { freePin, giveBack, Io, type Options, take } from "./io.ts";
import wiring from "./wiring";

/** The hardware returns to 0 at either limit, so a program must read it before then. */
const COUNT_MAX = 32_767;
const COUNT_MIN = -32_768;

interface PulseCountOptions extends Options {
	readonly signal: number;
	readonly control?: number;
	readonly onReadable?: (this: PulseCount) => void;
}

const units = { open: 0 };

export default class PulseCount extends Io {
	readonly #pins: number[];
	readonly #levels = [0, 0];
	readonly #onReadable: PulseCountOptions["onReadable"];
	readonly #listener = () => this.#follow();
	/** The total at the last read, and what the hardware has counted since. */
	#base = 0;
	#count = 0;
	#isPosted = false;

	constructor(options: PulseCountOptions) {
		super(options, "number");
		const { control, onReadable, signal } = options;
		if (chip.pulseCounters === 0) throw new Error(`no hardware: an ${chip.name} has no PulseCount; use Digital`);
		this.#pins = ("control" in options ? [signal, control] : [signal]).map((pin) => freePin(pin, MODES.Input));
		if (units.open === chip.pulseCounters) throw new Error(`no pcnt: only ${units.open} counters can be open`);
		if (control === undefined)
			wiring.platform.onWarning?.(
				"PulseCount without control counts each pulse up and down again, also on a chip. Count the edges with Digital (docs/sensors.md#pulses)",
			);
		for (const [at, pin] of this.#pins.entries()) this.#levels[at] = wiring.level(pin, false);
		this.#onReadable = onReadable;
		units.open++;
		take(...this.#pins);
		wiring.listeners.add(this.#listener);
	}

	read(): number {
		this.write(this.#base + this.#count);
		return this.#base;
	}

	write(count: number): void {
		this.checkOpen();
		this.#base = count | 0;
		this.#count = 0;
	}

	/** It counts up while `signal` leads `control`. */
	#follow(): void {
		const levels = this.#levels;
		for (let at = 0; at < this.#pins.length; at++) {
			if (wiring.level(this.#pins[at], false) === levels[at]) continue;
			levels[at] ^= 1;
			this.#count += levels[0] ^ levels[1] ^ at ? 1 : -1;
			if (this.#count === COUNT_MAX || this.#count === COUNT_MIN) this.#count = 0;
			if (Math.abs(this.#count) === 1) this.#post();
		}
	}

	/** The chip interrupts only at a count of 1 or -1, so a callback that does not read is not called again. */
	#post(): void {
		if (this.#isPosted || !this.#onReadable) return;
		this.#isPosted = true;
		wiring.platform.timers.set(() => {
			this.#isPosted = false;
			if (wiring.listeners.has(this.#listener)) this.#onReadable?.();
		});
	}

	protected onClose(): void {
		units.open--;
		giveBack(...this.#pins);
		wiring.listeners.delete(this.#listener);
	}
}
