/**
 * Reads what a damaged journal still shows for certain: the identity of its node. The node may have forgotten a vote or
 * an acknowledged entry, so its incarnation must end. It may return in its next incarnation once the cluster has
 * committed that change (core/replica/boot/amnesia.ts).
 *
 * Before the node asks for its next incarnation, it writes a note after copy 0 of the superblock. If there is no such
 * note, a later incarnation in the configuration belongs to another board, which has replaced this board. This matters
 * because two boards must never run as the same member. A note has this format:
 *
 *   0      4           6          12    16
 *   | magic| incarnation| reserved | crc |
 *
 * A second kind of note says that the flash holds an old image of itself, because other members know of later boots
 * (core/replica/peers/boots.ts).
 */
import { crc32c } from "../../bytes.ts";
import type { Limits } from "../../limits.ts";
import type { Flash } from "../../ports.ts";
import { identitySeed } from "../identity.ts";
import { PROGRAM_UNIT, recordBytesMax } from "../medium/layout.ts";
import { Medium } from "../medium/medium.ts";
import { SECRET_PLACE } from "../secret.ts";
import { isForgetful, READY, SUPERBLOCK_DAMAGED } from "../status.ts";
import { STAYS_DOWN, SUPERBLOCK_END, Superblock } from "../superblock.ts";

/** "BNXT" in ASCII, little-endian: the node asks for its next incarnation. */
const ASKS = 0x54584e42;
/** "BOLD": the flash is an old image of itself. */
const IS_OLD = 0x444c4f42;
const CRC_AT = 12;
/** Incarnations are u16. */
const INCARNATION_MAX = 0xffff;

/** The notes after copy 0 of the superblock. */
class Notes {
	/** True once the node may have asked for its next incarnation. */
	hasAsked = false;
	/** True if the flash is an old image of itself. */
	isOld = false;
	private readonly medium: Medium;
	/** Flash offset of the first free program unit after the notes. */
	private nextOffset = SUPERBLOCK_END;

	/** @param medium its `seed` must be that of the node's identity */
	constructor(medium: Medium) {
		this.medium = medium;
		// One blank unit is not the end, because the flash may have lost a note that came before a valid note.
		for (; !medium.isBlank(this.nextOffset, SECRET_PLACE - this.nextOffset); this.nextOffset += PROGRAM_UNIT) {
			medium.load(this.nextOffset, PROGRAM_UNIT);
			const view = medium.scratchView;
			if (view.getUint32(CRC_AT, true) !== crc32c(medium.seed, medium.scratch, 0, CRC_AT)) continue;
			if (view.getUint32(0, true) === ASKS) this.hasAsked = true;
			if (view.getUint32(0, true) === IS_OLD) this.isOld = true;
		}
	}

	get isFull(): boolean {
		return this.nextOffset + PROGRAM_UNIT > SECRET_PLACE;
	}

	/** @returns false when the note does not read back */
	write(magic: number, incarnation: number): boolean {
		const { medium, nextOffset } = this;
		if (this.isFull) return false;
		const bytes = new Uint8Array(PROGRAM_UNIT);
		const view = new DataView(bytes.buffer);
		view.setUint32(0, magic, true);
		view.setUint16(4, incarnation, true);
		view.setUint32(CRC_AT, crc32c(medium.seed, bytes, 0, CRC_AT), true);
		medium.program(nextOffset, bytes, 0, PROGRAM_UNIT);
		this.nextOffset += PROGRAM_UNIT;
		return medium.matches(nextOffset, bytes, 0, PROGRAM_UNIT);
	}
}

/**
 * Checks whether a note says that the flash is an old image of itself.
 * @param medium its `seed` must be that of the node's identity
 */
export function isOldImage(medium: Medium): boolean {
	return new Notes(medium).isOld;
}

/**
 * Writes the note that the flash is an old image of itself. If the write fails, the next boot detects the old image
 * again.
 */
export function noteOldImage(medium: Medium, incarnation: number): void {
	new Notes(medium).write(IS_OLD, incarnation);
}

export class Remains {
	/** Identifies the node in its old incarnation. */
	readonly superblock = new Superblock();
	/** True once the node may have asked for its next incarnation. */
	hasAsked = false;
	private readonly medium: Medium;
	private notes: Notes | null = null;
	private isNoted = false;

	constructor(medium: Medium) {
		this.medium = medium;
	}

	/** @returns true if the flash still identifies its node */
	load(): boolean {
		const { medium, superblock } = this;
		if (!superblock.loadOld(medium)) return false;
		if (superblock.size !== medium.flash.size || superblock.sectorSize !== medium.sectorSize) return false;
		medium.seed = identitySeed(superblock);
		this.notes = new Notes(medium);
		this.hasAsked = this.notes.hasAsked;
		return true;
	}

	get nextIncarnation(): number {
		return this.superblock.incarnation + 1;
	}

	/** False if an operator forbids the node to return by itself, or if no incarnation is left. */
	get mayReturn(): boolean {
		return (this.superblock.flags & STAYS_DOWN) === 0 && this.nextIncarnation <= INCARNATION_MAX;
	}

	/**
	 * Writes the note that the node asks for its next incarnation. Each boot writes its own note, because a power cut may
	 * have interrupted an earlier note, which can then fade.
	 * @returns false if the note does not read back; the node must then not ask
	 */
	note(): boolean {
		const { notes } = this;
		if (this.isNoted || notes === null || notes.isFull) return this.hasAsked;
		this.isNoted = notes.write(ASKS, this.nextIncarnation);
		if (this.isNoted) this.hasAsked = true;
		return this.isNoted;
	}
}

/**
 * Reads the identity of a node whose journal does not open because the node may have forgotten a vote or an entry.
 * @param status why the journal does not open
 * @returns null if the flash is damaged in another way, or does not identify its node
 */
export function findRemains(flash: Flash, limits: Limits, status: number): Remains | null {
	if (!isForgetful(status) && status !== SUPERBLOCK_DAMAGED) return null;
	const remains = new Remains(new Medium(flash, recordBytesMax(limits, flash.sectorSize)));
	if (!remains.load()) return null;
	// If the node had asked for its next incarnation, the superblocks differ only because it was formatting itself.
	return status === SUPERBLOCK_DAMAGED && !remains.hasAsked ? null : remains;
}

/** @returns true if the flash says that it belongs to a member with another id */
export function isOfAnother(flash: Flash, id: number): boolean {
	const superblock = new Superblock();
	return superblock.load(new Medium(flash, SUPERBLOCK_END)) === READY && superblock.id !== id;
}

/**
 * Completes the format of a node that formatted itself and lost power in the last step.
 * @returns true if there was such a format to complete
 */
export function completeFormat(flash: Flash, limits: Limits): boolean {
	return new Superblock().complete(new Medium(flash, recordBytesMax(limits, flash.sectorSize)));
}
