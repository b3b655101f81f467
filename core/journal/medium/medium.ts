/**
 * The journal's access to the flash, with what all its parts share: a scratch buffer for reads, the seed of all
 * checksums, and counters. It also replaces a worn-out sector with the spare sector (docs/internals/design.md#wear).
 */
import { assert } from "../../assert.ts";
import { compare, isFilled } from "../../bytes.ts";
import { FLASH_WORN_TEXT, type Flash } from "../../ports.ts";
import { LOG_SECTOR } from "./layout.ts";
import { SparedFlash } from "./spared-flash.ts";

/**
 * A byte of erased flash. A sector whose erase was interrupted may read as blank now and as something else later. So a
 * sector counts as erased only in the boot that erased it. The journal never programs a sector just because it reads as
 * blank.
 */
export const BLANK = 0xff;
/** In `cached`: the scratch buffer holds no record that can be reused. */
const NO_RECORD = -1;

/** A node stops when more read-backs than this have failed since its boot. */
const READ_BACKS_MAX = 8;

/** Regions by which erases are counted. */
export const REGION_LOG = 0;
export const REGION_SNAPSHOT = 1;
export const REGION_HARD_STATE = 2;
export const REGION_FORMAT = 3;
export const REGIONS = 4;

/** Records on flash which sector is worn out. `HardState` implements it. */
interface WearNotes {
	/** The worn sector, counted from the first sector of the log; a number beyond the flash if no sector is worn out. */
	readonly wornSector: number;
	noteWorn(sector: number): void;
}

export class Medium {
	/** The driver's flash. */
	readonly chip: Flash;
	/** The flash to use: `chip`, or a view of it in which the spare sector replaces a worn sector. */
	flash: Flash;
	private notes: WearNotes | null = null;
	readonly sectorSize: number;
	/** Has room for the longest record. Code that fills it must set `cached`. */
	readonly scratch: Uint8Array;
	readonly scratchView: DataView;
	/** The scratch buffer as little-endian words. Indexing this array is cheaper than calling a DataView. */
	readonly scratchWords: Uint32Array;
	/** Flash offset of the record that the scratch buffer holds, or NO_RECORD. */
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

	/** True once the spare sector is in use. Sectors wear evenly, so another may fail soon, which would stop the node. */
	get isWorn(): boolean {
		return this.flash !== this.chip;
	}

	/** Redirects the worn sector in `notes`, if there is one, to the spare sector. From now on `replace` may be used. */
	useSpare(notes: WearNotes): void {
		this.notes = notes;
		const worn = (LOG_SECTOR + notes.wornSector) * this.sectorSize;
		if (worn < this.chip.size) this.flash = new SparedFlash(this.chip, worn);
	}

	/**
	 * Erases the spare sector and uses it instead of the sector at `flashOffset`, whose content is lost. If the spare
	 * sector is already in use, the node stops.
	 */
	replace(flashOffset: number, region: number): void {
		const { chip, notes, sectorSize } = this;
		const sector = Math.floor(flashOffset / sectorSize) - LOG_SECTOR;
		assert(
			notes !== null && sector >= 0 && !this.isWorn && this.tryErase(chip.size - sectorSize, region),
			FLASH_WORN_TEXT,
		);
		// Mark: a sector is worn out, and the spare one takes its place
		notes.noteWorn(sector);
		this.useSpare(notes);
	}

	/** Reads to the start of the scratch buffer. */
	load(flashOffset: number, length: number): void {
		this.cached = NO_RECORD;
		this.flash.read(flashOffset, this.scratch, 0, length);
	}

	/** Programs whole units without reading them back. Call `confirm` to verify them. */
	program(flashOffset: number, source: Uint8Array, offset: number, length: number): void {
		this.programs++;
		this.programmedBytes += length;
		this.flash.program(flashOffset, source, offset, length);
	}

	/**
	 * Verifies programmed bytes by reading them back. A difference stops the node before it acknowledges anything. A
	 * retry would be unsafe, because the node could acknowledge bytes that a worn cell loses later (pitfall 66).
	 */
	confirm(flashOffset: number, source: Uint8Array, offset: number, length: number): void {
		if (!this.matches(flashOffset, source, offset, length)) this.failReadBack();
	}

	/**
	 * Programs whole units and reads them back. If the program left the cells blank, it is repeated once.
	 * @returns false when the flash reads back other bytes
	 */
	write(flashOffset: number, source: Uint8Array, offset: number, length: number): boolean {
		if (this.tryProgram(flashOffset, source, offset, length)) return true;
		return this.isBlank(flashOffset, length) && this.tryProgram(flashOffset, source, offset, length);
	}

	/**
	 * Programs whole units, without a retry.
	 * @returns true if they read back correctly
	 */
	tryProgram(flashOffset: number, source: Uint8Array, offset: number, length: number): boolean {
		const { flash, scratch } = this;
		this.programs++;
		this.programmedBytes += length;
		this.cached = NO_RECORD;
		flash.program(flashOffset, source, offset, length);
		flash.read(flashOffset, scratch, 0, length);
		return compare(scratch, 0, length, source, offset, length) === 0;
	}

	/**
	 * Writes the first bytes of an erased log sector. After a failure it erases the sector and tries again. After a
	 * second failure it replaces the sector as worn out.
	 */
	beginSector(flashOffset: number, source: Uint8Array, length: number): void {
		for (let tries = 1; !this.write(flashOffset, source, 0, length); tries++) {
			this.countReadBack();
			if (tries % 2 === 0) this.replace(flashOffset, REGION_LOG);
			else this.erase(flashOffset, REGION_LOG);
		}
	}

	/**
	 * Programs a page of a snapshot. Normally the caller reads the snapshot back as a whole. Once any read-back has
	 * failed, each page is read back too, to find the worn sector. Pages longer than the scratch buffer occur only in
	 * files.
	 */
	programPage(flashOffset: number, source: Uint8Array, offset: number, length: number): void {
		if (this.readBacksFailed === 0 || length > this.scratch.length) this.program(flashOffset, source, offset, length);
		else if (!this.write(flashOffset, source, offset, length)) this.replace(flashOffset, REGION_SNAPSHOT);
	}

	/** @returns true when the flash reads back those bytes */
	matches(flashOffset: number, source: Uint8Array, offset: number, length: number): boolean {
		this.load(flashOffset, length);
		return compare(this.scratch, 0, length, source, offset, length) === 0;
	}

	failReadBack(): void {
		this.readBacksFailed++;
		assert(false, FLASH_WORN_TEXT);
	}

	/** Counts a failed read-back whose bytes the caller will write elsewhere. Too many failures stop the node. */
	countReadBack(): void {
		this.readBacksFailed++;
		assert(this.readBacksFailed <= READ_BACKS_MAX, FLASH_WORN_TEXT);
	}

	/** Erases a sector, or replaces it if it does not become blank. This boot may then program the sector. */
	erase(flashOffset: number, region: number): void {
		if (!this.tryErase(flashOffset, region)) this.replace(flashOffset, region);
	}

	/**
	 * Erases a sector, and erases it once more if it is not blank.
	 * @returns false if the sector does not become blank
	 */
	tryErase(flashOffset: number, region: number): boolean {
		this.eraseOnce(flashOffset, region);
		if (this.isBlank(flashOffset, this.sectorSize)) return true;
		this.readBacksFailed++;
		this.eraseOnce(flashOffset, region);
		return this.isBlank(flashOffset, this.sectorSize);
	}

	private eraseOnce(flashOffset: number, region: number): void {
		this.erases[region]++;
		this.flash.erase(flashOffset);
	}

	isBlank(flashOffset: number, length: number): boolean {
		const { flash, scratch } = this;
		this.cached = NO_RECORD;
		let part = scratch.length;
		for (let at = 0; at < length; at += part) {
			if (part > length - at) part = length - at;
			flash.read(flashOffset + at, scratch, 0, part);
			if (!isFilled(scratch, 0, part, BLANK)) return false;
		}
		return true;
	}
}
