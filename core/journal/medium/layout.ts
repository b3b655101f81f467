/**
 * Where each part of the journal lies in the partition. This follows from the partition's geometry, the limits, and how
 * often the snapshot slots have moved.
 *
 *   | superblock ×2 | hard state A ×2 | hard state B ×2 | log … | LSM tree | snapshot 0 | snapshot 1 | spare ×2 |
 *
 * Only a node with its keys on flash has the tree (core/lsm). The journal does not touch the tree's sectors.
 *
 * To spread wear, the snapshot slots can move through the log's ring (slot-moves.ts). For this the ring is divided into
 * windows, each as large as a slot. A slot that has moved occupies a window, and the log uses the slot's original
 * sectors, called its home, instead of that window.
 *
 * Each program unit is programmed only once between two erases, because flash with ECC or encryption allows no more. So
 * the format has no status bits that are cleared later.
 */
import { assert } from "../../assert.ts";
import { ENTRY_HEADER_BYTES } from "../../entry.ts";
import type { Limits } from "../../limits.ts";
import type { Flash } from "../../ports.ts";

/** Bytes of a program unit: the smallest piece of flash that the journal programs. */
export const PROGRAM_UNIT = 16;
/** Version of everything that the journal writes; a flash with another number is UNKNOWN_FORMAT. */
export const FORMAT_VERSION = 3;
/** The version in the hard state once a snapshot slot has moved. Builds that cannot find moved slots refuse it. */
export const FORMAT_MOVED = 4;
/** The version in the hard state while it has an adopted term. Builds that would forget that term refuse it. */
export const FORMAT_ADOPTED = 5;
/** Version of the LSM tree's format: tables, filter hash and manifest. It is stored in each snapshot's header. */
export const TABLE_VERSION = 1;

export const SUPERBLOCK_SECTORS = 2;
const HARD_STATE_SECTORS = 2;
/** The first sector of each copy of the hard state. */
export const HARD_STATES = Object.freeze({
	hardStateA: SUPERBLOCK_SECTORS,
	hardStateB: SUPERBLOCK_SECTORS + HARD_STATE_SECTORS,
});
/** The first sector of the log. Everything before it has two copies. */
export const LOG_SECTOR = SUPERBLOCK_SECTORS + 2 * HARD_STATE_SECTORS;
const SPARE_SECTORS = 2;
/** Two sectors in reserve, two that are erased in advance, and two that hold entries. */
const LOG_SECTORS_MIN = 6;

/** The header before a snapshot's stream, with the unit that confirms it. */
export const SNAPSHOT_HEADER_BYTES = 80;
/** The header before the entries in a record of the log. */
export const RECORD_HEADER_BYTES = 32;
/** The trailer after the entries. It is programmed after the rest of the record. */
export const TRAILER_BYTES = 16;
/** The header at the start of each sector of the log. */
export const SECTOR_HEADER_BYTES = 32;

/** @returns `bytes` rounded up to whole program units */
export function aligned(bytes: number): number {
	return (bytes + PROGRAM_UNIT - 1) & -PROGRAM_UNIT;
}

/** @returns an upper bound for the bytes of a snapshot of a state within `limits` */
export function snapshotBytesMax(limits: Limits): number {
	// A session takes at most 78 bytes. The rest is for the replies kept in windows (core/store/windows.ts), 58 bytes
	// each.
	const sessions = limits.sessions * 120;
	const history = limits.historyBytes + limits.historyEvents * 10;
	// With a tree, the snapshot has a manifest instead of the keys. The allowance for the keys then cannot absorb events
	// with large numbers, so those get their own.
	const keys = limits.treeSectors === undefined ? limits.keys * 40 + limits.liveBytes : limits.historyEvents * 32;
	return 2048 + keys + sessions + limits.leases * 16 + history;
}

/**
 * Computes the size of the longest record with its trailer, which a buffer must hold. The limit of 2,048 bytes comes
 * from the trailer: it counts at most 255 entries and 255 program units, and the shortest entry has 8 bytes.
 */
export function recordBytesMax(limits: Limits, sectorSize: number): number {
	const largest = RECORD_HEADER_BYTES + aligned(ENTRY_HEADER_BYTES + limits.commandBytes) + TRAILER_BYTES;
	const bytes = Math.min(sectorSize - SECTOR_HEADER_BYTES, 2048);
	assert(bytes >= largest, "the largest entry does not fit a sector of the flash");
	return bytes;
}

/** Most bytes that a record takes besides its entries. */
export const RECORD_WASTE_BYTES = RECORD_HEADER_BYTES + TRAILER_BYTES + PROGRAM_UNIT - 1;

/** @returns bytes of entries that always fit an empty sector of the log, even if a large entry leaves its end unused */
export function sectorRoomBytes(limits: Limits, sectorSize: number): number {
	const entryBytesMax = ENTRY_HEADER_BYTES + limits.commandBytes;
	return Math.max(sectorSize - SECTOR_HEADER_BYTES - entryBytesMax - 3 * RECORD_WASTE_BYTES, entryBytesMax);
}

/** The regions of the partition, each given by the number of its first sector. */
export class Layout {
	readonly sectorSize: number;
	readonly sectors: number;
	readonly hardStateA: number;
	readonly hardStateB: number;
	readonly log: number;
	readonly logSectors: number;
	readonly snapshots: number;
	readonly snapshotSectors: number;
	/**
	 * The first spare sector, where the log is packed (packing.ts). The second spare sector can replace a worn sector.
	 */
	readonly spare: number;
	/**
	 * How often the snapshot slots have moved (`HardState.moves`). Slot 0 moves first, and slot 1 follows one window
	 * behind.
	 */
	moves = 0;

	/**
	 * Computes the regions. The two sizes come from the limits or from the superblock.
	 * @param snapshotSectors sectors of one snapshot slot
	 * @param treeSectors sectors of the LSM tree
	 */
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

	/**
	 * @returns the ring index of the window that a slot occupies after `moves` moves; `logSectors` while it is at home
	 */
	windowOf(slot: number, moves: number): number {
		const own = (moves + 1 - slot) >> 1;
		return own === 0 ? this.logSectors : ((own - slot) % this.windows) * this.snapshotSectors;
	}

	/** @returns the flash offset of a snapshot slot */
	offsetOfSlot(slot: number): number {
		const window = this.windowOf(slot, this.moves);
		return (window < this.logSectors ? this.log + window : this.homeOf(slot)) * this.sectorSize;
	}

	/** @returns the first sector of a slot that has not moved */
	homeOf(slot: number): number {
		return this.snapshots + slot * this.snapshotSectors;
	}

	/** @returns the flash offset of the log sector with this sequence number */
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
