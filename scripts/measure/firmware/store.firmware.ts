/** Measures the LSM tree on the emulated board, which counts instructions and allocations. */
import {
	CHUNK_BYTES_ALLOCATED,
	COLLECTIONS,
	counter,
	exit,
	microseconds,
	print,
	SLOTS_ALLOCATED,
	stopWatchdog,
} from "../../../platform/qemu/board";
import type { Meter } from "../../../sim/bench/run";
import { StoreBench } from "../../../sim/bench/store";

/** Enough for a merge into the last level. */
const PUTS = 6000;

export default function main(): void {
	stopWatchdog();
	const meter: Meter = {
		runtime: "xs-board",
		ticks: microseconds,
		slots: () => counter(SLOTS_ALLOCATED),
		chunkBytes: () => counter(CHUNK_BYTES_ALLOCATED),
		collections: () => counter(COLLECTIONS),
	};
	// With -icount shift=0, one instruction takes one nanosecond.
	print(new StoreBench().measure(meter, PUTS, "instructions", (ticks) => Math.round(ticks * 1000)));
	exit(0);
}
