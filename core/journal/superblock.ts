/**
 * The superblock says which node the flash belongs to, and how the flash is divided. `format` writes it last, in two
 * equal copies, each at the start of its own sector. Its content does not change afterwards. Copy 0 is followed by a
 * program unit that is programmed once both copies were read back. If that unit is blank, the format may have been
 * interrupted. After it come the notes of a node that has lost data (remains.ts).
 *
 *   0      4       5      6     8            12          16        18           20     24
 *   | magic| format| unit | id  | cluster high | low     | incarn. | slot size  | size | sector size | kind | flags | tree | … | crc |
 *     u32    u8      u8     u16   u32            u32        u16       u16 sectors  u32    u32 (28)      u8     u8      u16        60
 */
import { crc32c } from "../bytes.ts";
import { HardState } from "./hard-state.ts";
import { type Identity, identitySeed } from "./identity.ts";
import { FORMAT_VERSION, HARD_STATES, PROGRAM_UNIT } from "./medium/layout.ts";
import { type Medium, REGION_FORMAT } from "./medium/medium.ts";
import { laterKeys, readSecrets, type Secrets, settleSecrets, writeSecrets } from "./secret.ts";
import { READY, SUPERBLOCK_DAMAGED, UNFORMATTED, UNKNOWN_FORMAT } from "./status.ts";

export const SUPERBLOCK_BYTES = 64;
/** Bytes of the unit that confirms that the format completed. */
const END_BYTES = 16;
/** Where free units begin in the sector of copy 0. */
export const SUPERBLOCK_END = SUPERBLOCK_BYTES + END_BYTES;
const FORMAT_AT = 4;
const CRC_AT = 60;
/** "BLSA" in ASCII, little-endian. */
const MAGIC = 0x41534c42;
/** In `rotten`: both copies are intact, or neither is. */
export const NO_COPY = -1;
const KEEPER = 0;
const WITNESS = 1;
/** Flag: an operator forbids the node to return by itself after it has lost a vote or an acknowledged entry. */
export const STAYS_DOWN = 1;
/** Flag: the node formatted itself for its next incarnation, after it had lost a vote or an acknowledged entry. */
export const RETURNED = 2;

export class Superblock implements Identity {
	clusterHigh = 0;
	clusterLow = 0;
	id = 0;
	incarnation = 0;
	/** Sectors of one snapshot slot. */
	snapshotSectors = 0;
	/** Sectors of the LSM tree; 0 for a node whose keys are in RAM. */
	treeSectors = 0;
	/** Bytes of the partition when it was formatted. */
	size = 0;
	/** Bytes of a sector when the partition was formatted. */
	sectorSize = 0;
	/** True for a node that keeps no state. It is fixed for the incarnation. */
	isWitness = false;
	/** STAYS_DOWN and RETURNED, or 0. */
	flags = 0;
	/** True if the format is known to have completed. Otherwise the cells of copy 0 may fade. */
	isSettled = false;
	/** The copy that has rotted, or NO_COPY. */
	rotten = NO_COPY;
	/** With UNKNOWN_FORMAT: a description of what a later version wrote; "" if the flash is of an earlier version. */
	later = "";

	/**
	 * Reads both copies. One intact copy is enough if the hard state shows that this node has booted, because its format
	 * must then have completed.
	 * @returns READY, UNFORMATTED, UNKNOWN_FORMAT or SUPERBLOCK_DAMAGED
	 */
	load(medium: Medium): number {
		this.isSettled = !medium.isBlank(SUPERBLOCK_BYTES, END_BYTES);
		this.rotten = NO_COPY;
		if (medium.isBlank(0, SUPERBLOCK_BYTES) && medium.isBlank(medium.sectorSize, SUPERBLOCK_BYTES)) return UNFORMATTED;
		const { scratch, scratchView } = medium;
		const second = this.loadCopy(medium, medium.sectorSize);
		// A valid checksum proves that another version wrote this copy.
		if (second !== READY && isSealed(medium)) return this.refuse(scratch[FORMAT_AT]);
		const crc = scratchView.getUint32(CRC_AT, true);
		const format = scratch[FORMAT_AT];
		const first = this.loadCopy(medium, 0);
		if (first !== READY && isSealed(medium)) return this.refuse(scratch[FORMAT_AT]);
		// Bit rot would not change the format number of both copies in the same way.
		if (first === UNKNOWN_FORMAT && second === first && format === scratch[FORMAT_AT]) return this.refuse(format);
		this.later = laterKeys(medium.flash);
		if (this.later !== "") return UNKNOWN_FORMAT;
		if (first === READY && second === READY)
			return crc === scratchView.getUint32(CRC_AT, true) ? READY : SUPERBLOCK_DAMAGED;
		if (first !== READY && second !== READY) return SUPERBLOCK_DAMAGED;
		const rotten = first === READY ? 1 : 0;
		this.loadCopy(medium, (1 - rotten) * medium.sectorSize);
		medium.seed = identitySeed(this);
		const hardState = new HardState(medium, HARD_STATES);
		hardState.recover();
		if (hardState.bootEpoch === 0) return SUPERBLOCK_DAMAGED;
		// Mark: a copy of the superblock has rotted
		this.rotten = rotten;
		return READY;
	}

	private refuse(format: number): number {
		this.later = format < FORMAT_VERSION ? "" : `a superblock of format ${format}`;
		return UNKNOWN_FORMAT;
	}

	/** Rewrites a rotten copy. If its sector cannot keep the data, the node runs with the other copy. */
	heal(medium: Medium): void {
		const { rotten } = this;
		if (rotten === NO_COPY || !medium.tryErase(rotten * medium.sectorSize, REGION_FORMAT)) return;
		medium.program(rotten * medium.sectorSize, this.encode(), 0, SUPERBLOCK_BYTES);
		if (rotten === 0) this.confirmEnd(medium);
		// The erase also removed the cluster keys from this sector. Restore them from the other copy.
		settleSecrets(medium);
		this.rotten = NO_COPY;
	}

	/**
	 * Reads copy 0 alone. While a node formats itself again, copy 0 names its old incarnation until the rest is complete.
	 * @returns true if copy 0 is intact
	 */
	loadOld(medium: Medium): boolean {
		return this.loadCopy(medium, 0) === READY;
	}

	/**
	 * Completes the format of a node that formatted itself and lost power in the last step, the write of copy 0. This is
	 * safe because copy 1 was read back before that step began, and everything else before copy 1.
	 * @returns false, with nothing written, when the flash is in another state
	 */
	complete(medium: Medium): boolean {
		const isOldThere = this.loadOld(medium);
		const { incarnation } = this;
		if (this.loadCopy(medium, medium.sectorSize) !== READY || (this.flags & RETURNED) === 0) return false;
		if (isOldThere && this.incarnation !== incarnation) return false;
		this.saveCopy(medium, 0, readSecrets(medium.flash));
		this.confirmEnd(medium);
		return true;
	}

	private loadCopy(medium: Medium, flashOffset: number): number {
		medium.load(flashOffset, SUPERBLOCK_BYTES);
		const view = medium.scratchView;
		if (view.getUint32(0, true) !== MAGIC) return SUPERBLOCK_DAMAGED;
		// Check the version before the checksum: a later version may keep the checksum elsewhere.
		if (view.getUint8(FORMAT_AT) !== FORMAT_VERSION || view.getUint8(5) !== PROGRAM_UNIT) return UNKNOWN_FORMAT;
		if (!isSealed(medium)) return SUPERBLOCK_DAMAGED;
		const kind = view.getUint8(28);
		if (kind !== KEEPER && kind !== WITNESS) return UNKNOWN_FORMAT;
		this.isWitness = kind === WITNESS;
		this.flags = view.getUint8(29);
		this.id = view.getUint16(6, true);
		this.clusterHigh = view.getUint32(8, true);
		this.clusterLow = view.getUint32(12, true);
		this.incarnation = view.getUint16(16, true);
		this.snapshotSectors = view.getUint16(18, true);
		this.treeSectors = view.getUint16(30, true);
		this.size = view.getUint32(20, true);
		this.sectorSize = view.getUint32(24, true);
		return READY;
	}

	/**
	 * Erases and writes the sector of copy 1, then that of copy 0, and then confirms that the format completed.
	 * @param secrets the cluster keys; empty if the cluster has none
	 */
	save(medium: Medium, secrets: Secrets): void {
		for (let copy = 1; copy >= 0; copy--) this.saveCopy(medium, copy, secrets);
		this.confirmEnd(medium);
	}

	private saveCopy(medium: Medium, copy: number, secrets: Secrets): void {
		const bytes = this.encode();
		medium.erase(copy * medium.sectorSize, REGION_FORMAT);
		writeSecrets(medium, copy, secrets);
		medium.program(copy * medium.sectorSize, bytes, 0, SUPERBLOCK_BYTES);
		medium.confirm(copy * medium.sectorSize, bytes, 0, SUPERBLOCK_BYTES);
	}

	private confirmEnd(medium: Medium): void {
		medium.program(SUPERBLOCK_BYTES, new Uint8Array(END_BYTES), 0, END_BYTES);
	}

	private encode(): Uint8Array {
		const bytes = new Uint8Array(SUPERBLOCK_BYTES);
		const view = new DataView(bytes.buffer);
		view.setUint32(0, MAGIC, true);
		view.setUint8(FORMAT_AT, FORMAT_VERSION);
		view.setUint8(5, PROGRAM_UNIT);
		view.setUint16(6, this.id, true);
		view.setUint32(8, this.clusterHigh, true);
		view.setUint32(12, this.clusterLow, true);
		view.setUint16(16, this.incarnation, true);
		view.setUint16(18, this.snapshotSectors, true);
		view.setUint32(20, this.size, true);
		view.setUint32(24, this.sectorSize, true);
		view.setUint8(28, this.isWitness ? WITNESS : KEEPER);
		view.setUint8(29, this.flags);
		view.setUint16(30, this.treeSectors, true);
		view.setUint32(CRC_AT, crc32c(0, bytes, 0, CRC_AT), true);
		return bytes;
	}
}

/** @returns true if the superblock in the scratch buffer has a valid checksum */
function isSealed(medium: Medium): boolean {
	return medium.scratchView.getUint32(CRC_AT, true) === crc32c(0, medium.scratch, 0, CRC_AT);
}
