/**
 * The places of the journal's parts in the partition. They follow from its geometry, the limits, and the moves of the slots.
 *
 *   | superblock ×2 | hard state A ×2 | hard state B ×2 | log … | LSM tree | snapshot 0 | snapshot 1 | spare ×2 |
 *
 * Only a node with its keys on flash has the tree (core/lsm). The journal leaves its sectors alone.
 *
 * The log's ring is divided into windows of the size of a slot. A slot that has moved lies in a window, and the ring has
 * the slot's home in place of that window (slot-moves.ts).
 *
 * Each program unit is programmed only once between two erases, because flash with ECC or encryption forbids more. So
 * no status bit is cleared later.
 */
import { assert } from "../../assert";
import { ENTRY_HEADER_BYTES } from "../../entry";
import type { Limits } from "../../limits";
import type { Flash } from "../../ports";

/** Bytes of a program unit: they are programmed together, once. */
export const PROGRAM_UNIT = 16;
/** Version of everything that the journal writes; a flash with another number is UNKNOWN_FORMAT. */
export const FORMAT_VERSION = 3;
/** The version in the hard state once a slot has moved. A build that would look for the slots at their homes refuses it. */
export const FORMAT_MOVED = 4;
/** Version of the LSM tree: its tables, the hash of their filters, and its manifest. Each snapshot's header has it. */
export const TABLE_VERSION = 1;

export const SUPERBLOCK_SECTORS = 2;
const HARD_STATE_SECTORS = 2;
/** The first sectors of both copies of the hard state. */
export const HARD_STATES = Object.freeze({
	hardStateA: SUPERBLOCK_SECTORS,
	hardStateB: SUPERBLOCK_SECTORS + HARD_STATE_SECTORS,
});
/** The first sector of the log. Everything before it has two copies. */
export const LOG_SECTOR = SUPERBLOCK_SECTORS + 2 * HARD_STATE_SECTORS;
const SPARE_SECTORS = 2;
/** Two sectors of reserve, two that are erased ahead, and two that hold entries. */
const LOG_SECTORS_MIN = 6;

/** The header before a snapshot's stream, with the unit that confirms it. */
export const SNAPSHOT_HEADER_BYTES = 80;
/** The header before the entries in a record of the log. */
export const RECORD_HEADER_BYTES = 32;
/** The trailer after the entries, programmed when the rest of the record is. */
export const TRAILER_BYTES = 16;
/** The header at the start of each sector of the log. */
export const SECTOR_HEADER_BYTES = 32;

/** @returns `bytes` rounded up to whole program units */
export function aligned(bytes: number): number {
	return (bytes + PROGRAM_UNIT - 1) & -PROGRAM_UNIT;
}

/** @returns an upper bound for the bytes of a snapshot of a state within `limits` */
export function snapshotBytesMax(limits: Limits): number {
	// A session takes 78 bytes at most. The rest is for the replies in windows, 58 bytes each.
	const sessions = limits.sessions * 120;
	const history = limits.historyBytes + limits.historyEvents * 10;
	// In place of the keys, a node with a tree has their manifest, and nothing else makes up for long numbers of events.
	const keys = limits.treeSectors === undefined ? limits.keys * 40 + limits.liveBytes : limits.historyEvents * 32;
	return 2048 + keys + sessions + limits.leases * 16 + history;
}

/**
 * @returns bytes of the longest record with its trailer: a buffer must hold one. A trailer counts up to 255 entries and
 * units, and the shortest entry has 8 bytes
 */
export function recordBytesMax(limits: Limits, sectorSize: number): number {
	const largest = RECORD_HEADER_BYTES + aligned(ENTRY_HEADER_BYTES + limits.commandBytes) + TRAILER_BYTES;
	const bytes = Math.min(sectorSize - SECTOR_HEADER_BYTES, 2048);
	assert(bytes >= largest, "the largest entry does not fit a sector of the flash");
	return bytes;
}

/** Most bytes that a record takes besides its entries. */
export const RECORD_WASTE_BYTES = RECORD_HEADER_BYTES + TRAILER_BYTES + PROGRAM_UNIT - 1;

/** @returns bytes of entries that surely fit an empty sector of the log: the largest entry may not fit its end */
export function sectorRoomBytes(limits: Limits, sectorSize: number): number {
	const entryBytesMax = ENTRY_HEADER_BYTES + limits.commandBytes;
	return Math.max(sectorSize - SECTOR_HEADER_BYTES - entryBytesMax - 3 * RECORD_WASTE_BYTES, entryBytesMax);
}

/** Regions by their first sector, in sectors. */
export class Layout {
	readonly sectorSize: number;
	readonly sectors: number;
	readonly hardStateA: number;
	readonly hardStateB: number;
	readonly log: number;
	readonly logSectors: number;
	readonly snapshots: number;
	readonly snapshotSectors: number;
	/** The log is packed there (packing.ts). The spare sector behind it takes the place of a worn one. */
	readonly spare: number;
	/** Moves of the slots, as the hard state counts them. Slot 0 moves first, and slot 1 follows one window behind. */
	moves = 0;

	/** @param snapshotSectors sectors of one slot, and `treeSectors` of the tree: from the limits, or from the superblock */
	constructor(flash: Flash, snapshotSectors: number, treeSectors = 0) {
		this.sectorSize = flash.sectorSize;
		this.sectors = flash.size / flash.sectorSize;
		this.hardStateA = HARD_STATES.hardStateA;
		this.hardStateB = HARD_STATES.hardStateB;
		this.log = LOG_SECTOR;
		this.snapshotSectors = snapshotSectors;
		this.snapshots = this.sectors - SPARE_SECTORS - 2 * snapshotSectors;
		this.logSectors = this.snapshots - treeSectors - this.log;
		this.spare = this.sectors - SPARE_SECTORS;
	}

	/** The first sector of the LSM tree. It ends where the snapshots begin. */
	get tree(): number {
		return this.log + this.logSectors;
	}

	get windows(): number {
		return Math.floor(this.logSectors / this.snapshotSectors);
	}

	/** @returns the place in the ring at which a slot is after so many moves; the end of the ring while it is at home */
	windowOf(slot: number, moves: number): number {
		const own = (moves + 1 - slot) >> 1;
		return own === 0 ? this.logSectors : ((own - slot) % this.windows) * this.snapshotSectors;
	}

	/** @returns bytes from the start of the flash to a snapshot slot */
	placeOfSlot(slot: number): number {
		const window = this.windowOf(slot, this.moves);
		return (window < this.logSectors ? this.log + window : this.homeOf(slot)) * this.sectorSize;
	}

	/** @returns the first sector of a slot that has not moved */
	homeOf(slot: number): number {
		return this.snapshots + slot * this.snapshotSectors;
	}

	/** @returns bytes from the start of the flash to the sector of the log with this sequence number */
	placeInLog(sequence: number): number {
		const at = sequence % this.logSectors;
		for (let slot = 0; slot < 2 && this.moves > 0; slot++) {
			const within = at - this.windowOf(slot, this.moves);
			if (within >= 0 && within < this.snapshotSectors) return (this.homeOf(slot) + within) * this.sectorSize;
		}
		return (this.log + at) * this.sectorSize;
	}

	/** @returns true when no region is too small */
	isSound(): boolean {
		return this.snapshotSectors >= 1 && this.logSectors >= LOG_SECTORS_MIN;
	}

	/** @returns the most bytes that a snapshot's stream may have */
	snapshotCapacity(): number {
		return this.snapshotSectors * this.sectorSize - SNAPSHOT_HEADER_BYTES;
	}
}

/** @returns sectors that one snapshot slot needs for these limits */
export function snapshotSectors(flash: Flash, limits: Limits): number {
	return Math.ceil((SNAPSHOT_HEADER_BYTES + snapshotBytesMax(limits)) / flash.sectorSize);
}

/** @returns the layout that `format` gives a partition: the log gets the sectors that the other regions leave */
export function planLayout(flash: Flash, limits: Limits): Layout {
	assert(flash.sectorSize % 64 === 0 && flash.sectorSize <= 65536, "the flash's sector size is out of range");
	assert(flash.size % flash.sectorSize === 0, "the partition does not hold whole sectors");
	const layout = new Layout(flash, snapshotSectors(flash, limits), limits.treeSectors);
	assert(layout.isSound(), "the partition is too small for these limits");
	return layout;
}
