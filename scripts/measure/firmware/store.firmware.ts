/** Measures the LSM tree on the emulated board, which counts instructions and allocations. */
import { exit, print, stopWatchdog } from "../../../platform/qemu/board";
import { StoreBench } from "../../../sim/bench/store.ts";
import { boardMeter } from "./meter.ts";

/** Enough for a merge into the last level. */
const PUTS = 6000;

export default function main(): void {
	stopWatchdog();
	const meter = boardMeter();
	// With -icount shift=0, one instruction takes one nanosecond.
	print(new StoreBench().measure(meter, PUTS, "instructions", (ticks) => Math.round(ticks * 1000)));
	exit(0);
}
