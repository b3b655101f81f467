/** The pins whose level at a reset can keep a chip from starting, by "Boot Mode Selection" in the manual of esptool. */

const BOOT_LOADER = "low at a reset, the chip waits in its boot loader";
const FLASH_VOLTAGE = "high at a reset, the flash may get too low a voltage";

const DANGERS: Readonly<Record<string, Readonly<Record<number, string>>>> = Object.freeze({
	esp32: { 0: BOOT_LOADER, 12: FLASH_VOLTAGE },
	esp32c3: { 9: BOOT_LOADER },
	esp32c6: { 9: BOOT_LOADER },
	esp32s3: { 0: BOOT_LOADER, 45: FLASH_VOLTAGE },
});

/** @returns what is dangerous about an input or an output at this pin; "" if nothing is */
export function strappingPinNote(chip: string, pin: number): string {
	const danger = DANGERS[chip]?.[pin];
	if (danger === undefined) return "";
	return `pin ${pin} is a strapping pin of an ${chip}. If a switch, a sensor or a resistor holds it ${danger}, so the board does not return after a power cut. Choose another pin`;
}
