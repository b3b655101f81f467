/** The outputs of jobs on simulated pins, as platform/native/outputs.h drives them on a board. */
import type { Wiring } from "./wiring.ts";

interface Pin {
	readonly offLevel: number;
	/** It stays after it has passed, and is 0 while the pin is switched off. */
	untilMs: number;
	isOn: boolean;
}

export class SimulatedOutputs {
	/** When `expire` must be called, also while the program is blocked. */
	dueMs = Infinity;
	readonly #wiring: Wiring;
	readonly #nowMs: () => number;
	readonly #pins = new Map<number, Pin>();

	constructor(wiring: Wiring, nowMs: () => number) {
		this.#wiring = wiring;
		this.#nowMs = nowMs;
	}

	/** @returns false, because it depends on the caller how punctually `expire` comes */
	open(number: number, offLevel: number): boolean {
		this.#wiring.openForJob(number, offLevel);
		this.#pins.set(number, { offLevel, untilMs: 0, isOn: false });
		this.#wiring.driveForJob(number, offLevel);
		return false;
	}

	drive(number: number, untilMs: number): boolean {
		const pin = this.#pins.get(number) as Pin;
		const isInTime = untilMs === 0 || pin.untilMs === 0 || this.#nowMs() < pin.untilMs;
		if (isInTime) pin.untilMs = untilMs;
		this.expire();
		return isInTime;
	}

	expire(): void {
		this.dueMs = Infinity;
		for (const [number, pin] of this.#pins) {
			const wasOn = pin.isOn;
			pin.isOn = this.#nowMs() < pin.untilMs;
			if (pin.isOn) this.dueMs = Math.min(this.dueMs, pin.untilMs);
			if (pin.isOn !== wasOn) this.#wiring.driveForJob(number, Number(pin.isOn) ^ pin.offLevel);
		}
	}
}
