/** Takes the place of chip/pin-level.js on an emulated board, where a low pin cannot be told from a released one. */
let wiring;

export function connect(board) {
	wiring = board;
}

export function pinLevel(pin) {
	return wiring.duty(pin) ? 1 : -1;
}
