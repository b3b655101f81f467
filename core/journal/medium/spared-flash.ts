/**
 * A view of a flash in which the last sector replaces a worn-out sector (docs/internals/design.md#wear). It is used
 * only once a sector has worn out.
 */
import type { Flash } from "../../ports.ts";

export class SparedFlash implements Flash {
	readonly size: number;
	readonly sectorSize: number;
	readonly stallMsMax: number;
	private readonly chip: Flash;
	private readonly worn: number;

	/** @param worn offset of the worn sector, in bytes */
	constructor(chip: Flash, worn: number) {
		this.size = chip.size;
		this.sectorSize = chip.sectorSize;
		this.stallMsMax = chip.stallMsMax;
		this.chip = chip;
		this.worn = worn;
	}

	/** @returns the offset on the chip that holds the byte at `offset` */
	locate(offset: number): number {
		const within = offset % this.sectorSize;
		return offset - within === this.worn ? this.size - this.sectorSize + within : offset;
	}

	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		for (let done = 0; done < length;) {
			const part = this.inSector(offset + done, length - done);
			this.chip.read(this.locate(offset + done), target, targetOffset + done, part);
			done += part;
		}
	}

	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		for (let done = 0; done < length;) {
			const part = this.inSector(offset + done, length - done);
			this.chip.program(this.locate(offset + done), source, sourceOffset + done, part);
			done += part;
		}
	}

	erase(offset: number): void {
		this.chip.erase(this.locate(offset));
	}

	/** @returns how many bytes of a range are in its first sector */
	private inSector(offset: number, length: number): number {
		return Math.min(length, this.sectorSize - (offset % this.sectorSize));
	}
}
