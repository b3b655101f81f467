/** @returns the level at the pad of a pin that the chip drives, or -1 if it does not drive the pin */
export function pinLevel(pin) {
	return native("xs_check_pinLevel").call(this, pin);
}
