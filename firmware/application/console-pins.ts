/** The pins of each chip's consoles, by uart_pins.h and usb_pins.h of ESP-IDF. */

/** By chip: TX and RX of the serial console, and then D- and D+ of the USB console. */
const CONSOLE_PINS: Readonly<Record<string, string>> = Object.freeze({
	esp32: "1 3",
	esp32c3: "21 20 18 19",
	esp32c6: "16 17 12 13",
	esp32s3: "43 44 19 20",
});

/** @returns what is dangerous about an output at this pin; "" if nothing is */
export function consolePinNote(chip: string, pin: number): string {
	const at = CONSOLE_PINS[chip]?.split(" ").indexOf(String(pin)) ?? -1;
	if (at < 0) return "";
	const line = at < 2 ? `the ${at === 0 ? "TX" : "RX"} line of the serial console` : "a data line of the USB console";
	return `pin ${pin} is ${line} on an ${chip}. It can be high from power-on until the program opens it, which would switch the load on at every board, and that console stops working. Choose another pin`;
}
