/** Measures how costs grow with the keys, on the emulated board, which counts instructions. */
import { exit, microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { measureKeys } from "../../../sim/bench/keys.ts";

const ROUNDS = 3;

export default function main(): void {
	stopWatchdog();
	// With -icount shift=0, one instruction takes one nanosecond.
	const unit = (ticks: number) => ({ instructions: Math.round(ticks * 1000) });
	for (const line of measureKeys("xs-board", microseconds, ROUNDS, unit)) print(line);
	exit(0);
}
