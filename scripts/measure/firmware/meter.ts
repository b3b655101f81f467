/** The clock and the counters of the emulated board, for the benchmarks. */
import {
	CHUNK_BYTES_ALLOCATED,
	COLLECTIONS,
	counter,
	microseconds,
	SLOTS_ALLOCATED,
} from "../../../platform/qemu/board";
import type { Meter } from "../../../sim/bench/run.ts";

export function boardMeter(): Meter {
	return {
		runtime: "xs-board",
		ticks: microseconds,
		slots: () => counter(SLOTS_ALLOCATED),
		chunkBytes: () => counter(CHUNK_BYTES_ALLOCATED),
		collections: () => counter(COLLECTIONS),
	};
}
