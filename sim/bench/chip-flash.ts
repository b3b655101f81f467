/** Flash in memory that counts its work, and the time that a chip needs for it. */
import { BenchFlash } from "./cluster.ts";

/** As in platform/qemu/board/flash.c. */
const PAGE_BYTES = 256;
const PAGE_MICROSECONDS = 700;
export const ERASE_MICROSECONDS = 45_000;

export class ChipFlash extends BenchFlash {
	microseconds = 0;
	readBytes = 0;

	override read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		super.read(offset, target, targetOffset, length);
		this.readBytes += length;
	}

	override program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		super.program(offset, source, sourceOffset, length);
		const pages = Math.floor((offset + length - 1) / PAGE_BYTES) - Math.floor(offset / PAGE_BYTES) + 1;
		this.microseconds += pages * PAGE_MICROSECONDS;
	}

	override erase(offset: number): void {
		super.erase(offset);
		this.microseconds += ERASE_MICROSECONDS;
	}
}
