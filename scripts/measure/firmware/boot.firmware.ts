/** Measures the cost of a boot, as a program for the emulated board, which counts instructions. */
import { exit, microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { BOOTS, measureBoot, measureScrubbing } from "../../../sim/bench/boot.ts";

export default function main(): void {
	stopWatchdog();
	// With -icount shift=0, one instruction takes one nanosecond.
	const unit = (ticks: number) => ({ instructions: Math.round(ticks * 1000) });
	for (const boot of BOOTS) print(measureBoot("xs-board", microseconds, boot, unit));
	print(measureScrubbing("xs-board", microseconds, unit));
	exit(0);
}
