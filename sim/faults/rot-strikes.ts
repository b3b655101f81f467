/**
 * Rot in the log, in a snapshot or in the superblock: bits flip in one place on a node's flash. A map of all nodes'
 * flashes decides whether a record may rot. Of each entry in it, whole copies must remain at a majority of the voters, as
 * after a commit. Then every majority has one, so that the run must end well.
 */

import { crc32c } from "../../core/bytes.ts";
import { isVoting } from "../../core/configuration.ts";
import { identify } from "../../core/journal/identify.ts";
import type { Journal } from "../../core/journal/journal.ts";
import {
	PROGRAM_UNIT,
	RECORD_HEADER_BYTES,
	SECTOR_HEADER_BYTES,
	SNAPSHOT_HEADER_BYTES,
	SUPERBLOCK_SECTORS,
	TRAILER_BYTES,
} from "../../core/journal/medium/layout.ts";
import { Medium } from "../../core/journal/medium/medium.ts";
import {
	isTrailer,
	offsetSeed,
	RECORD_PACKED,
	RECORD_REPAIR,
	RECORD_RESTART,
	RecordHeader,
	recordBytes,
} from "../../core/journal/medium/record.ts";
import { SparedFlash } from "../../core/journal/medium/spared-flash.ts";
import { SUPERBLOCK_BYTES } from "../../core/journal/superblock.ts";
import type { Flash } from "../../core/ports.ts";
import type { Member } from "../../core/replica/member.ts";
import type { MemoryFlash } from "../flash/memory-flash.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import { drawTableByte } from "./table-strikes.ts";

/** Largest number of cells that rot at once, in one byte. */
const ROTTEN_BITS_MAX = 4;
const ALL_PERMILLE = 100;
/** How often a snapshot rots, and not the log. */
const SNAPSHOT_PERMILLE = 250;
/** How often a copy of the superblock rots, and how often the header of a log sector does. */
const HEADER_PERMILLE = 100;
/** Longest record. */
const RECORD_BYTES_MAX = 2048;

/** A record of the log, as it stands on flash. */
export interface FlashRecord {
	readonly place: number;
	readonly bytes: number;
	readonly type: number;
	readonly first: number;
	readonly last: number;
	readonly term: number;
	/** False if its header, entries or trailer have rotted. */
	readonly isWhole: boolean;
	/** False if its entries cannot be read. */
	readonly isReadable: boolean;
}

/** @returns the offset at which the chip has a byte of the journal */
function locate({ medium }: Journal, place: number): number {
	return medium.flash instanceof SparedFlash ? medium.flash.locate(place) : place;
}

/** Reads the cells without any effect on the simulated chip. */
function reader(flash: MemoryFlash): Flash {
	return {
		size: flash.size,
		sectorSize: flash.sectorSize,
		stallMsMax: 0,
		read: (offset, target, at, length) => target.set(flash.bytes.subarray(offset, offset + length), at),
		program: () => undefined,
		erase: () => undefined,
	};
}

/** @returns the records of a journal's log, in the order in which they were written; up to one that nobody can read */
export function recordsOf(journal: Journal, flash: MemoryFlash): FlashRecord[] {
	const medium = new Medium(reader(flash), RECORD_BYTES_MAX);
	const { log } = journal;
	const header = new RecordHeader();
	const records: FlashRecord[] = [];
	for (let sector = log.ring.tailSequence; sector <= log.ring.headSequence; sector++) {
		const start = locate(journal, log.ring.placeOf(sector));
		const seed = log.seedOf(sector);
		for (let offset = RECORD_HEADER_BYTES; offset < log.endOf(sector);) {
			if (!identify(medium, header, start, seed, offset, log.lastIndex)) return records;
			const bytes = recordBytes(header.length);
			medium.load(start + offset, bytes);
			const { scratch, scratchView } = medium;
			const data = crc32c(0, scratch, RECORD_HEADER_BYTES, header.length);
			const isReadable = header.hasHeader && data === header.dataCrc;
			const trailer = bytes - TRAILER_BYTES;
			records.push({
				place: start + offset,
				bytes,
				type: header.type,
				first: header.firstIndex,
				last: header.firstIndex + header.count - 1,
				term: header.term,
				isWhole: isReadable && isTrailer(scratch, scratchView, trailer, offsetSeed(seed, offset + trailer)),
				isReadable,
			});
			offset += bytes;
		}
	}
	return records;
}

/** @returns by index: the term of each entry that can be read from the log */
function readableEntries(records: readonly FlashRecord[]): Map<number, number> {
	const entries = new Map<number, number>();
	for (const { first, isReadable, last, term, type } of records) {
		if (type === RECORD_RESTART) entries.clear();
		else if (type !== RECORD_REPAIR) for (const index of entries.keys()) if (index >= first) entries.delete(index);
		if (isReadable) for (let index = first; index <= last; index++) entries.set(index, term);
	}
	return entries;
}

/** @returns true if the snapshot in a slot can be read */
function isWhole({ flash }: SimulatedNode, journal: Journal, slot: number): boolean {
	const { snapshots } = journal;
	const { size, streamCrc, whole } = snapshots.slots[slot];
	if (!whole) return false;
	const start = snapshots.offsetOf(slot) + SNAPSHOT_HEADER_BYTES;
	let crc = 0;
	for (let at = 0; at < size; at += PROGRAM_UNIT)
		crc = crc32c(crc, flash.bytes, locate(journal, start + at), Math.min(PROGRAM_UNIT, size - at));
	return crc === streamCrc;
}

/** @returns the last entry of the newest snapshot that can be read */
function snapshotIndexOf(node: SimulatedNode, journal: Journal): number {
	const { newestSlot, slots } = journal.snapshots;
	return slots[isWhole(node, journal, newestSlot) ? newestSlot : 1 - newestSlot].index;
}

/** A record whose trailer was cut off has no second place that says which entries it has. */
function isStrong({ flash }: SimulatedNode, { bytes, isWhole, place, type }: FlashRecord): boolean {
	return isWhole && type !== RECORD_PACKED && !flash.isUnsettledIn(place, bytes);
}

export class RotStrikes {
	private readonly world: World;
	/** The node and the place of each record that follows a rotten header, and so must stay whole. */
	private readonly spared = new Set<string>();

	constructor(world: World) {
		this.world = world;
	}

	/**
	 * Usually strikes one node. Sometimes it strikes all: if they start together, none can lead before it has repaired its
	 * own log.
	 * @param struck called for each node with a new rotten place
	 * @returns these nodes
	 */
	strike(node: SimulatedNode, struck: (node: SimulatedNode) => void): SimulatedNode[] {
		const { nodes, random } = this.world;
		const rotten = (random.chance(ALL_PERMILLE) ? nodes : [node]).filter((each) => this.rot(each));
		rotten.forEach(struck);
		return rotten;
	}

	/** @returns false if nothing on the node's flash may rot */
	private rot(node: SimulatedNode): boolean {
		const { random } = this.world;
		const member = node.replica?.member ?? null;
		if (member === null) return false;
		const { journal } = member;
		const footer = drawTableByte(node, random, true);
		if (footer >= 0) return this.flip(node, footer);
		if (random.chance(SNAPSHOT_PERMILLE) && this.rotSnapshot(node, journal)) return true;
		if (random.chance(HEADER_PERMILLE) && this.rotSuperblock(node)) return true;
		if (random.chance(HEADER_PERMILLE) && this.rotSectorHeader(node, journal)) return true;
		const candidates = this.spareRecords(node, member);
		// Entries that no snapshot covers are more interesting, and so are the latest ones.
		const needed = candidates.filter(({ last }) => last > journal.snapshotIndex);
		const choice = needed.length > 0 ? needed : candidates;
		if (choice.length === 0) return false;
		const { bytes, place } =
			choice[choice.length - 1 - random.below(Math.min(choice.length, 1 + random.below(choice.length)))];
		return this.flip(node, place + random.below(bytes));
	}

	/** @returns the records of a node's log that may rot, because enough other nodes have their entries */
	spareRecords(node: SimulatedNode, { journal, raft }: Member): FlashRecord[] {
		const { configuration } = raft;
		const others: { snapshot: number; entries: Map<number, number> }[] = [];
		for (const other of this.world.nodes) {
			const { replica } = other;
			if (
				other === node ||
				other.isWiped ||
				other.oddity !== "" ||
				!replica?.member ||
				replica.member.journal.isWitness
			)
				continue;
			const { id, incarnation } = replica.member.journal;
			const slot = configuration.slotOfIncarnation(id, incarnation);
			// A voter of only the outgoing half of a joint configuration is about to leave, and takes its copies with it.
			if (slot < 0 || !isVoting(configuration.roles[slot])) continue;
			const entries = readableEntries(recordsOf(replica.member.journal, other.flash));
			others.push({ snapshot: snapshotIndexOf(other, replica.member.journal), entries });
		}
		const snapshotIndex = snapshotIndexOf(node, journal);
		const majority = Math.floor(configuration.voters() / 2) + 1;
		const isSafe = ({ first, last, term }: FlashRecord): boolean => {
			for (let index = Math.max(first, snapshotIndex + 1); index <= last; index++) {
				const copies = others.filter(({ entries, snapshot }) => index <= snapshot || entries.get(index) === term);
				if (copies.length < majority) return false;
			}
			return true;
		};
		return recordsOf(journal, node.flash).filter(
			(record) => isStrong(node, record) && isSafe(record) && !this.spared.has(`${node.id} ${record.place}`),
		);
	}

	/** One of two snapshots may rot if the node can start from the other one and its log. */
	private rotSnapshot(node: SimulatedNode, journal: Journal): boolean {
		const { log, snapshots } = journal;
		const slot = this.world.random.below(2);
		const isComplete = recordsOf(journal, node.flash).every(({ isReadable }) => isReadable);
		if (!isComplete || snapshots.slots[1 - slot].index < log.baseIndex) return false;
		if (!isWhole(node, journal, 0) || !isWhole(node, journal, 1)) return false;
		// The first snapshot of a board that was formatted to be added does not know the cluster.
		if (node.joins && snapshots.slots[1 - slot].index === 0) return false;
		const { size } = snapshots.slots[slot];
		// Until the next one, the node may start from its older snapshot.
		node.lostSnapshot ||= slot === snapshots.newestSlot;
		return this.flip(
			node,
			locate(journal, snapshots.offsetOf(slot) + SNAPSHOT_HEADER_BYTES + this.world.random.below(size)),
		);
	}

	/** One copy of the superblock may rot while the other one is equal to it. */
	private rotSuperblock(node: SimulatedNode): boolean {
		const { random } = this.world;
		const { flash } = node;
		const { bytes, sectorSize } = flash;
		if (bytes.subarray(0, SUPERBLOCK_BYTES).some((byte, at) => byte !== bytes[sectorSize + at])) return false;
		if (flash.isUnsettledIn(0, SUPERBLOCK_SECTORS * sectorSize)) return false;
		return this.flip(node, random.below(SUPERBLOCK_SECTORS) * sectorSize + random.below(SUPERBLOCK_BYTES));
	}

	/**
	 * The header of a log sector is restored from the end of the sector before it, and verified by its first record. So it
	 * may rot only while that record is whole, and no interrupted record could pass for the end.
	 */
	private rotSectorHeader(node: SimulatedNode, journal: Journal): boolean {
		const { random } = this.world;
		if (node.flash.isUnsettledIn(0, node.flash.size)) return false;
		const firsts = recordsOf(journal, node.flash).filter(
			(record) => record.place % node.flash.sectorSize === SECTOR_HEADER_BYTES && isStrong(node, record),
		);
		// The newest header stays, because a boot needs an intact one to find the others.
		if (firsts.length < 2) return false;
		const { place } = firsts[random.below(firsts.length - 1)];
		this.spared.add(`${node.id} ${place}`);
		return this.flip(node, place - 1 - random.below(SECTOR_HEADER_BYTES));
	}

	/** Lets some bits of one byte rot. @returns false if they have their old values again */
	private flip(node: SimulatedNode, at: number): boolean {
		const { random } = this.world;
		const before = node.flash.bytes[at];
		const bits = random.between(1, ROTTEN_BITS_MAX);
		for (let i = 0; i < bits; i++) node.flash.bytes[at] ^= 1 << random.below(8);
		return node.flash.bytes[at] !== before;
	}
}
