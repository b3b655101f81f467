/**
 * What a damaged journal still says for certain: whose it is. The node may have forgotten a promise, so its incarnation
 * is over. It may return in the next one, once the cluster has committed that (core/replica/boot/amnesia.ts).
 *
 * Before the node asks for its next incarnation, it notes that here, behind copy 0 of the superblock. Without a note, a
 * later incarnation in the configuration belongs to another board, which replaced this one. Two boards must never run as
 * the same member.
 *
 *   0      4           6          12    16
 *   | magic| incarnation| reserved | crc |
 *
 * Another note says that the flash is an old image of itself: other members know later boots (core/replica/peers/boots.ts).
 */
import { crc32c } from "../../bytes";
import type { Limits } from "../../limits";
import type { Flash } from "../../ports";
import { identitySeed } from "../identity";
import { PROGRAM_UNIT, recordBytesMax } from "../medium/layout";
import { Medium } from "../medium/medium";
import { SECRET_PLACE } from "../secret";
import { isForgetful, READY, SUPERBLOCK_DAMAGED } from "../status";
import { STAYS_DOWN, SUPERBLOCK_END, Superblock } from "../superblock";

/** "BNXT" in ASCII, little-endian: the node asks for its next incarnation. */
const ASKS = 0x54584e42;
/** "BOLD": the flash is an old image of itself. */
const IS_OLD = 0x444c4f42;
const CRC_AT = 12;
/** Incarnations are u16. */
const INCARNATION_MAX = 0xffff;

/** The notes behind copy 0 of the superblock. */
class Notes {
	/** True once the node may have asked for its next incarnation. */
	hasAsked = false;
	/** True if the flash is an old image of itself. */
	isOld = false;
	private readonly medium: Medium;
	/** The first unit behind the notes. */
	private place = SUPERBLOCK_END;

	/** @param medium with the seed of the node's identity */
	constructor(medium: Medium) {
		this.medium = medium;
		// A blank unit is not the end: the flash may have lost a note before the one that counts.
		for (; !medium.isBlank(this.place, SECRET_PLACE - this.place); this.place += PROGRAM_UNIT) {
			medium.load(this.place, PROGRAM_UNIT);
			const view = medium.scratchView;
			if (view.getUint32(CRC_AT, true) !== crc32c(medium.seed, medium.scratch, 0, CRC_AT)) continue;
			if (view.getUint32(0, true) === ASKS) this.hasAsked = true;
			if (view.getUint32(0, true) === IS_OLD) this.isOld = true;
		}
	}

	get isFull(): boolean {
		return this.place + PROGRAM_UNIT > SECRET_PLACE;
	}

	/** @returns false when the note does not read back */
	write(magic: number, incarnation: number): boolean {
		const { medium, place } = this;
		if (this.isFull) return false;
		const bytes = new Uint8Array(PROGRAM_UNIT);
		const view = new DataView(bytes.buffer);
		view.setUint32(0, magic, true);
		view.setUint16(4, incarnation, true);
		view.setUint32(CRC_AT, crc32c(medium.seed, bytes, 0, CRC_AT), true);
		medium.program(place, bytes, 0, PROGRAM_UNIT);
		this.place += PROGRAM_UNIT;
		return medium.matches(place, bytes, 0, PROGRAM_UNIT);
	}
}

/** @param medium with the seed of the node's identity @returns true if a note says that the flash is an old image */
export function isOldImage(medium: Medium): boolean {
	return new Notes(medium).isOld;
}

/** Notes that the flash is an old image of itself. If the note fails, the next boot finds it out again. */
export function noteOldImage(medium: Medium, incarnation: number): void {
	new Notes(medium).write(IS_OLD, incarnation);
}

export class Remains {
	/** Names the node in its old incarnation. */
	readonly superblock = new Superblock();
	/** True once the node may have asked for its next incarnation. */
	hasAsked = false;
	private readonly medium: Medium;
	private notes: Notes | null = null;
	private isNoted = false;

	constructor(medium: Medium) {
		this.medium = medium;
	}

	/** @returns true when the flash says whose it is */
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

	/** False if an operator forbids it, or if no incarnation is left. */
	get mayReturn(): boolean {
		return (this.superblock.flags & STAYS_DOWN) === 0 && this.nextIncarnation <= INCARNATION_MAX;
	}

	/**
	 * Notes that the node asks for its next incarnation. Each boot writes a note of its own: an earlier one may have been
	 * cut off, and then it can fade.
	 * @returns false when the note does not read back: the node must not ask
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
 * @param status why the journal does not open
 * @returns what is left of a node that may have forgotten a promise; null for a flash that is damaged in another way, and
 * for one that does not say whose it is
 */
export function findRemains(flash: Flash, limits: Limits, status: number): Remains | null {
	if (!isForgetful(status) && status !== SUPERBLOCK_DAMAGED) return null;
	const remains = new Remains(new Medium(flash, recordBytesMax(limits, flash.sectorSize)));
	if (!remains.load()) return null;
	// The superblocks differ only because the node was formatting itself, if it had asked for that.
	return status === SUPERBLOCK_DAMAGED && !remains.hasAsked ? null : remains;
}

/** @returns true if the flash says that it belongs to a member with another id */
export function isOfAnother(flash: Flash, id: number): boolean {
	const superblock = new Superblock();
	return superblock.load(new Medium(flash, SUPERBLOCK_END)) === READY && superblock.id !== id;
}

/** Completes the format of a node that formatted itself and was cut off at its last step. @returns true if it did so */
export function completeFormat(flash: Flash, limits: Limits): boolean {
	return new Superblock().complete(new Medium(flash, recordBytesMax(limits, flash.sectorSize)));
}
