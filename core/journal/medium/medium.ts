/**
 * The flash, with what every part of the journal needs: a scratch buffer for reads, the seed of all checksums, and
 * counters. It also replaces a sector that is worn out (decision 29).
 */
import { assert } from "../../assert";
import { compare, isFilled } from "../../bytes";
import { FLASH_WORN_TEXT, type Flash } from "../../ports";
import { LOG_SECTOR } from "./layout";
import { SparedFlash } from "./spared-flash";

/**
 * A byte of erased flash. A sector whose erase was cut off may read as blank now and as something else later. So a
 * sector counts as erased only in the boot that erased it. The journal never programs a sector just because it reads as
 * blank.
 */
export const BLANK = 0xff;
/** The scratch buffer holds no record that can be used again. */
const NO_RECORD = -1;

/** With more failed read-backs since its start, a node stops. */
const READ_BACKS_MAX = 8;

/** Regions by which erases are counted. */
export const REGION_LOG = 0;
export const REGION_SNAPSHOT = 1;
export const REGION_HARD_STATE = 2;
export const REGION_FORMAT = 3;
export const REGIONS = 4;

/** Keeps on flash which sector is worn out: the hard state does. */
interface WearNotes {
	/** Counted from the first sector of the log; beyond the flash if none is worn out. */
	readonly wornSector: number;
	noteWorn(sector: number): void;
}

export class Medium {
	/** The driver's flash. */
	readonly chip: Flash;
	/** The same; or with the spare sector in place of a worn one. */
	flash: Flash;
	private notes: WearNotes | null = null;
	readonly sectorSize: number;
	/** Has room for the longest record. Code that fills it must set `cached`. */
	readonly scratch: Uint8Array;
	readonly scratchView: DataView;
	/** The same bytes as little-endian numbers, without the cost of a call. */
	readonly scratchWords: Uint32Array;
	/** Place in the flash of the record that the scratch buffer holds, or NO_RECORD. */
	cached = NO_RECORD;
	/** True when `Journal.prepare` may find a sector to erase. Code that uses up or frees a sector sets it. */
	wantsErase = true;
	/** CRC of the node's identity. */
	seed = 0;

	programs = 0;
	programmedBytes = 0;
	/** Erases by region. */
	readonly erases = new Float64Array(REGIONS);
	/** Erases that a write had to wait for, because `prepare` was not called often enough. */
	erasesInWrites = 0;
	readBacksFailed = 0;

	constructor(flash: Flash, scratchBytes: number) {
		this.chip = flash;
		this.flash = flash;
		this.sectorSize = flash.sectorSize;
		this.scratch = new Uint8Array(scratchBytes);
		this.scratchView = new DataView(this.scratch.buffer);
		this.scratchWords = new Uint32Array(this.scratch.buffer, 0, scratchBytes >> 2);
	}

	/** True once the spare sector is in use. Sectors wear alike, so the next one may fail soon, and then the node stops. */
	get isWorn(): boolean {
		return this.flash !== this.chip;
	}

	/** Uses the spare sector as the notes say, and lets it replace a sector from now on. */
	useSpare(notes: WearNotes): void {
		this.notes = notes;
		const worn = (LOG_SECTOR + notes.wornSector) * this.sectorSize;
		if (worn < this.chip.size) this.flash = new SparedFlash(this.chip, worn);
	}

	/** Puts the erased spare sector in place of the one at `place`, whose content is lost. Without a spare the node stops. */
	replace(place: number, region: number): void {
		const { chip, notes, sectorSize } = this;
		const sector = Math.floor(place / sectorSize) - LOG_SECTOR;
		assert(
			notes !== null && sector >= 0 && !this.isWorn && this.tryErase(chip.size - sectorSize, region),
			FLASH_WORN_TEXT,
		);
		// Mark: a sector is worn out, and the spare one takes its place
		notes.noteWorn(sector);
		this.useSpare(notes);
	}

	/** Reads to the start of the scratch buffer. */
	load(place: number, length: number): void {
		this.cached = NO_RECORD;
		this.flash.read(place, this.scratch, 0, length);
	}

	/** Programs whole units. They may still be wrong when it returns: call `confirm`. */
	program(place: number, source: Uint8Array, offset: number, length: number): void {
		this.programs++;
		this.programmedBytes += length;
		this.flash.program(place, source, offset, length);
	}

	/**
	 * Reads back programmed bytes. A difference stops the node before it acknowledges anything. If the node tried again,
	 * it could acknowledge bytes that a worn cell loses later (pitfall 66).
	 */
	confirm(place: number, source: Uint8Array, offset: number, length: number): void {
		if (!this.matches(place, source, offset, length)) this.failReadBack();
	}

	/**
	 * Programs whole units and reads them back. It repeats a program that had no effect, once.
	 * @returns false when the flash reads back other bytes
	 */
	write(place: number, source: Uint8Array, offset: number, length: number): boolean {
		if (this.tryProgram(place, source, offset, length)) return true;
		return this.isBlank(place, length) && this.tryProgram(place, source, offset, length);
	}

	/** Programs whole units. @returns true if the flash reads them back */
	tryProgram(place: number, source: Uint8Array, offset: number, length: number): boolean {
		const { flash, scratch } = this;
		this.programs++;
		this.programmedBytes += length;
		this.cached = NO_RECORD;
		flash.program(place, source, offset, length);
		flash.read(place, scratch, 0, length);
		return compare(scratch, 0, length, source, offset, length) === 0;
	}

	/** Writes the first bytes of an erased sector of the log. If that fails after another erase too, the sector is worn out. */
	beginSector(place: number, source: Uint8Array, length: number): void {
		for (let tries = 1; !this.write(place, source, 0, length); tries++) {
			this.countReadBack();
			if (tries % 2 === 0) this.replace(place, REGION_LOG);
			else this.erase(place, REGION_LOG);
		}
	}

	/**
	 * Programs a page of a snapshot, which the caller reads back as a whole. After a failure each page is read back too,
	 * to find the worn sector. Only files have pages that are longer than the scratch buffer.
	 */
	programPage(place: number, source: Uint8Array, offset: number, length: number): void {
		if (this.readBacksFailed === 0 || length > this.scratch.length) this.program(place, source, offset, length);
		else if (!this.write(place, source, offset, length)) this.replace(place, REGION_SNAPSHOT);
	}

	/** @returns true when the flash reads back those bytes */
	matches(place: number, source: Uint8Array, offset: number, length: number): boolean {
		this.load(place, length);
		return compare(this.scratch, 0, length, source, offset, length) === 0;
	}

	failReadBack(): void {
		this.readBacksFailed++;
		assert(false, FLASH_WORN_TEXT);
	}

	/** Counts bytes that did not read back, and that go to another place now. */
	countReadBack(): void {
		this.readBacksFailed++;
		assert(this.readBacksFailed <= READ_BACKS_MAX, FLASH_WORN_TEXT);
	}

	/** Erases a sector, or replaces it if it does not get blank. This boot may program it from now on. */
	erase(place: number, region: number): void {
		if (!this.tryErase(place, region)) this.replace(place, region);
	}

	/** Erases a sector, and once more if it is not blank then. @returns false if it does not get blank */
	tryErase(place: number, region: number): boolean {
		this.eraseOnce(place, region);
		if (this.isBlank(place, this.sectorSize)) return true;
		this.readBacksFailed++;
		this.eraseOnce(place, region);
		return this.isBlank(place, this.sectorSize);
	}

	private eraseOnce(place: number, region: number): void {
		this.erases[region]++;
		this.flash.erase(place);
	}

	isBlank(place: number, length: number): boolean {
		const { flash, scratch } = this;
		this.cached = NO_RECORD;
		let part = scratch.length;
		for (let at = 0; at < length; at += part) {
			if (part > length - at) part = length - at;
			flash.read(place + at, scratch, 0, part);
			if (!isFilled(scratch, 0, part, BLANK)) return false;
		}
		return true;
	}
}
