/** Time on an ESP32: a 64-bit counter of microseconds. It also runs during light sleep, so there is no pause to report. */
import type { Clock } from "../../core/ports.ts";
import { milliseconds } from "./natives";

export class DeviceClock implements Clock {
	milliseconds(): number {
		return milliseconds();
	}
}
