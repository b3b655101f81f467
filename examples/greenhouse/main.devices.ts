// The simulated thermometer, for the test and for emulated boards. A chip never gets this file.
import type { Connections } from "balsa/testing";

/** A free pin serves as a knob: `balsa node analog 1 1 3` heats the sensor of board 1 to 30 degrees. */
const KNOB = 1;

export default function connect(board: Connections): void {
	board.attachI2C(0x48, {
		read() {
			const steps = Math.round(10 * board.volts(KNOB) * 256);
			return [steps >> 8, steps & 0xf0];
		},
	});
}
