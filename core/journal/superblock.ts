/**
 * The superblock says which node the flash belongs to, and how it is divided. `format` writes it last, in two equal
 * copies, each alone in its sector, and nothing writes it again. After copy 0 comes a unit that is programmed when both
 * copies were read back. If it is blank, the format may have been cut off. Notes of a forgetful node follow
 * (remains.ts).
 *
 *   0      4       5      6     8            12          16        18           20     24
 *   | magic| format| unit | id  | cluster high | low     | incarn. | slot size  | size | sector size | kind | flags | tree | … | crc |
 *     u32    u8      u8     u16   u32            u32        u16       u16 sectors  u32    u32 (28)      u8     u8      u16        60
 */
import { crc32c } from "../bytes";
import { HardState } from "./hard-state";
import { type Identity, identitySeed } from "./identity";
import { FORMAT_VERSION, HARD_STATES, PROGRAM_UNIT } from "./medium/layout";
import { type Medium, REGION_FORMAT } from "./medium/medium";
import { laterKeys, readSecrets, type Secrets, settleSecrets, writeSecrets } from "./secret";
import { READY, SUPERBLOCK_DAMAGED, UNFORMATTED, UNKNOWN_FORMAT } from "./status";

export const SUPERBLOCK_BYTES = 64;
/** Bytes of the unit that confirms that the format ended. */
const END_BYTES = 16;
/** Where free units begin in the sector of copy 0. */
export const SUPERBLOCK_END = SUPERBLOCK_BYTES + END_BYTES;
const FORMAT_AT = 4;
const CRC_AT = 60;
/** "BLSA" in ASCII, little-endian. */
const MAGIC = 0x41534c42;
/** Both copies are whole, or none is. */
export const NO_COPY = -1;
const KEEPER = 0;
const WITNESS = 1;
/** Flag: an operator forbids that the node returns by itself when it has forgotten something. */
export const STAYS_DOWN = 1;
/** Flag: the node formatted itself, in its next incarnation, after it had forgotten something. */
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
	/** Bytes of the partition and of a sector when it was formatted. */
	size = 0;
	sectorSize = 0;
	/** True for a node that keeps no state. It is fixed for the incarnation. */
	isWitness = false;
	/** STAYS_DOWN and RETURNED, or 0. */
	flags = 0;
	/** True when the format surely ended. If not, the cells of copy 0 may fade. */
	isSettled = false;
	/** The copy that has rotted, or NO_COPY. */
	rotten = NO_COPY;
	/** With UNKNOWN_FORMAT: what a later version wrote, in words; "" if the flash is of an earlier one. */
	later = "";

	/**
	 * One whole copy is enough if the hard state says that this node has booted: then its format ended.
	 * @returns READY, UNFORMATTED, UNKNOWN_FORMAT or SUPERBLOCK_DAMAGED
	 */
	load(medium: Medium): number {
		this.isSettled = !medium.isBlank(SUPERBLOCK_BYTES, END_BYTES);
		this.rotten = NO_COPY;
		if (medium.isBlank(0, SUPERBLOCK_BYTES) && medium.isBlank(medium.sectorSize, SUPERBLOCK_BYTES)) return UNFORMATTED;
		const { scratch, scratchView } = medium;
		const second = this.loadCopy(medium, medium.sectorSize);
		// A right checksum proves that another version wrote this copy.
		if (second !== READY && isSealed(medium)) return this.refuse(scratch[FORMAT_AT]);
		const crc = scratchView.getUint32(CRC_AT, true);
		const format = scratch[FORMAT_AT];
		const first = this.loadCopy(medium, 0);
		if (first !== READY && isSealed(medium)) return this.refuse(scratch[FORMAT_AT]);
		// Rot does not give both copies the same new format.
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

	/** Writes a rotten copy again. If its sector no longer holds it, the node runs with the other copy. */
	heal(medium: Medium): void {
		const { rotten } = this;
		if (rotten === NO_COPY || !medium.tryErase(rotten * medium.sectorSize, REGION_FORMAT)) return;
		medium.program(rotten * medium.sectorSize, this.encode(), 0, SUPERBLOCK_BYTES);
		if (rotten === 0) this.confirmEnd(medium);
		// The keys stood in the same sector. The other copy still has them.
		settleSecrets(medium);
		this.rotten = NO_COPY;
	}

	/**
	 * Reads copy 0 alone. While a node formats itself again, copy 0 names its old incarnation until the rest is complete.
	 * @returns true when copy 0 is whole
	 */
	loadOld(medium: Medium): boolean {
		return this.loadCopy(medium, 0) === READY;
	}

	/**
	 * Completes the format of a node that formatted itself and was cut off at the last step, in copy 0. Copy 1 was read
	 * back before that step began, and everything else before copy 1.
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

	private loadCopy(medium: Medium, place: number): number {
		medium.load(place, SUPERBLOCK_BYTES);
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
	 * Erases and writes the sector of copy 1, then that of copy 0, and then confirms that the format ended.
	 * @param secrets the cluster's keys; empty if it has none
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

/** @returns true if the superblock in the scratch buffer has the right checksum */
function isSealed(medium: Medium): boolean {
	return medium.scratchView.getUint32(CRC_AT, true) === crc32c(0, medium.scratch, 0, CRC_AT);
}
