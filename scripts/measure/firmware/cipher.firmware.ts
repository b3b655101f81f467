/** Measures the cryptography of the emulated board, which counts instructions, and what an entry costs with it. */
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { exit, microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { measureCipher } from "../../../sim/bench/cipher.ts";
import { measure, SHAPES } from "../../../sim/bench/run.ts";
import { boardMeter } from "./meter.ts";

const ROUNDS = 20;
/** As in the benchmark without a key. */
const WARM_UP = 256;
const ENTRIES = 1024;

export default function main(): void {
	stopWatchdog();
	// With -icount shift=0, one instruction takes one nanosecond.
	const unit = (ticks: number) => ({ instructions: Math.round(ticks * 1000) });
	for (const line of measureCipher(NATIVE_CIPHER, "xs-board", microseconds, ROUNDS, unit)) print(line);
	const meter = boardMeter();
	for (const shape of SHAPES) {
		const perEntry = (ticks: number, entries: number) => ({
			instructions_per_entry: Math.round((ticks * 1000) / entries),
		});
		for (const integrityOnly of [false, true])
			print(measure(meter, shape, WARM_UP, ENTRIES, perEntry, { cipher: NATIVE_CIPHER, integrityOnly }));
	}
	exit(0);
}
