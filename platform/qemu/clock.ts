/** Time on the emulated board: a 1 MHz counter. The driver counts its wraps. */
import type { Clock } from "../../core/ports.ts";
import { milliseconds } from "./board";

export class BoardClock implements Clock {
	milliseconds(): number {
		return milliseconds();
	}
}
