/** Measures the longest turns of profile F, as a program for the emulated board. */
import { PROFILE_F_PARTITION_BYTES } from "../../../core/limits.ts";
import { exit, microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { measureTurns } from "../../../sim/bench/turns.ts";

/** Instructions that an ESP32 runs in a microsecond. */
const INSTRUCTIONS_PER_MICROSECOND = 160;

export default function main(): void {
	stopWatchdog();
	// With -icount shift=0, a thousand instructions take one microsecond.
	const processor = () => (microseconds() * 1000) / INSTRUCTIONS_PER_MICROSECOND;
	measureTurns("xs-board", PROFILE_F_PARTITION_BYTES, processor, print);
	exit(0);
}
