/** Measures how long commands wait while a full node takes snapshots, as a program for the emulated board. */
import { exit, microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { measureWaits } from "../../../sim/bench/waits.ts";

/** Instructions that an ESP32 runs in a microsecond. */
const INSTRUCTIONS_PER_MICROSECOND = 160;

export default function main(): void {
	stopWatchdog();
	// With -icount shift=0, a thousand instructions take one microsecond.
	print(measureWaits("xs-board", () => (microseconds() * 1000) / INSTRUCTIONS_PER_MICROSECOND));
	exit(0);
}
