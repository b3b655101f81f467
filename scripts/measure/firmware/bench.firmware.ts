/** The benchmark as a program for XS on an emulated processor, which counts instructions. */
import { exit, print, stopWatchdog } from "../../../platform/qemu/board";
import { measure, SHAPES } from "../../../sim/bench/run.ts";
import { boardMeter } from "./meter.ts";

const WARM_UP = 256;
const ENTRIES = 1024;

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
	exit(0);
}
