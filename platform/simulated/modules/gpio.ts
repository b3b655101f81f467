/** What the modules for pins have in common. */
import type { Pins } from "../chips.ts";
import chip from "./chip.ts";
import wiring from "./wiring";

export const MODES = Object.freeze({
	Input: 0,
	InputPullUp: 1,
	InputPullDown: 2,
	InputPullUpDown: 3,
	Output: 8,
	OutputOpenDrain: 9,
});
/** The pins of the largest chip, the ESP32-S3. */
const CHIP_PINS = 49;

export function isMode(mode: number): boolean {
	return Object.values(MODES).some((known) => known === mode);
}

export function isAmong(pins: Pins, pin: number): boolean {
	return Number.isInteger(pin) && pins.some(([first, last]) => pin >= first && pin <= last);
}

/** @returns advice that lists some pins of the chip that the project names */
export function choiceOf(pins: Pins): string {
	return `on an ${chip.name}, use pins ${pins.map((range) => range.join(" to ")).join(" or ")}`;
}

/** @returns the number of a pin, which may be given as a text */
export function checkedPin(given: unknown, mode: number = MODES.Input): number {
	const pin = Number(given ?? Number.NaN);
	if (!isAmong(chip.pins, pin))
		throw new RangeError(
			chip.name
				? `there is no pin ${given}, or the flash needs it; ${choiceOf(chip.pins)}`
				: `there is no pin ${given}; the largest ESP32 has pins 0 to ${CHIP_PINS - 1}`,
		);
	if (pin > chip.lastOutput && mode !== MODES.Input)
		throw new RangeError(`pin ${pin} is only an input, without pull resistors; use a pin up to ${chip.lastOutput}`);
	if (pin >= CHIP_PINS) wiring.platform.onMistake(`no ESP32 has a pin ${pin}; choose one from 0 to ${CHIP_PINS - 1}`);
	wiring.platform.onPin?.(pin);
	return pin;
}
