/** The benchmark as a program for XS: on the emulated board, which counts instructions, or on this machine. */
import { exit, print, stopWatchdog } from "../../../platform/qemu/board";
import { measureRequests } from "../../../sim/bench/requests.ts";
import { measure, SHAPES } from "../../../sim/bench/run.ts";
import { boardMeter } from "./meter.ts";

const WARM_UP = 256;
const ENTRIES = 1024;
/** Batches of requests of each kind. */
const BATCHES = 8;

export default function main(): void {
	stopWatchdog();
	const meter = boardMeter();
	// With -icount shift=0, one instruction takes one nanosecond.
	const instructions = (ticks: number, count: number) => Math.round((ticks * 1000) / count);
	for (const shape of SHAPES) {
		print(
			measure(meter, shape, WARM_UP, ENTRIES, (ticks, entries) => ({
				instructions_per_entry: instructions(ticks, entries),
			})),
		);
	}
	// After the others, so that their figures are those of earlier builds.
	measureRequests(meter, BATCHES, (ticks, count) => ({ instructions_per_request: instructions(ticks, count) }), print);
	exit(0);
}
