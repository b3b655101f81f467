/** Measures the worst boot and the longest turns, as a program for the emulated board. Its flash has two partitions. */
import { PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../core/limits.ts";
import type { Flash } from "../../../core/ports.ts";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import {
	exit,
	flashErase,
	flashProgram,
	flashRead,
	flashSize,
	microseconds,
	print,
	stopWatchdog,
} from "../../../platform/qemu/board";
import { measureBounds } from "../../../sim/bench/bounds.ts";

/** A half of the board's flash, which notes how long the chip was busy. */
class Partition implements Flash {
	readonly size = flashSize() / 2;
	readonly sectorSize = 4096;
	readonly stallMsMax = 400;
	busyMicroseconds = 0;
	private readonly start: number;

	constructor(half: number) {
		this.start = half * this.size;
	}

	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		flashRead(this.start + offset, target, targetOffset, length);
	}

	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		const start = microseconds();
		flashProgram(this.start + offset, source, sourceOffset, length);
		this.busyMicroseconds += microseconds() - start;
	}

	erase(offset: number): void {
		const start = microseconds();
		flashErase(this.start + offset);
		this.busyMicroseconds += microseconds() - start;
	}
}

export default function main(): void {
	stopWatchdog();
	const [voter, learner] = [new Partition(0), new Partition(1)];
	const limits = voter.size === PROFILE_F_PARTITION_BYTES ? PROFILE_F : PROFILE_M;
	// With -icount shift=0, a thousand instructions take one microsecond.
	const meter = () => (microseconds() - voter.busyMicroseconds - learner.busyMicroseconds) * 1000;
	print(JSON.stringify(measureBounds(limits, NATIVE_CIPHER, [voter, learner], meter)));
	exit(0);
}
