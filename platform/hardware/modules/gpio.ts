/** What the modules for pins have in common. */
import wiring from "./wiring";

export const MODES = Object.freeze({
	Input: 0,
	InputPullUp: 1,
	InputPullDown: 2,
	InputPullUpDown: 3,
	Output: 8,
	OutputOpenDrain: 9,
});
/** A simulated board has more pins than the largest chip, the ESP32-S3. */
const PINS = 64;
const CHIP_PINS = 49;

export function isMode(mode: number): boolean {
	return Object.values(MODES).some((known) => known === mode);
}

/** @returns the number of a pin, which may be given as a text */
export function checkedPin(given: unknown): number {
	const pin = Number(given ?? Number.NaN);
	if (!Number.isInteger(pin) || pin < 0 || pin >= PINS)
		throw new RangeError(`there is no pin ${given}; the largest ESP32 has pins 0 to ${CHIP_PINS - 1}`);
	if (pin >= CHIP_PINS) wiring.platform.onMistake(`no ESP32 has a pin ${pin}; choose one from 0 to ${CHIP_PINS - 1}`);
	return pin;
}
