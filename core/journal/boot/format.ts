/**
 * Formats a flash: gives it an identity and an empty journal. Normally a person or the cluster's launcher does this. A
 * board formats itself only for its next incarnation, and only after the cluster has committed that incarnation
 * (remains.ts, pitfall 67).
 */
import { assert } from "../../assert.ts";
import type { Limits } from "../../limits.ts";
import type { Flash } from "../../ports.ts";
import { atOnce, between, type Slices } from "../../slices.ts";
import { HardState, NOT_FOUND } from "../hard-state.ts";
import { type Identity, identitySeed } from "../identity.ts";
import { Log } from "../log.ts";
import { Layout, planLayout, recordBytesMax, SUPERBLOCK_SECTORS } from "../medium/layout.ts";
import { Medium, REGION_FORMAT } from "../medium/medium.ts";
import { readSecrets, type Secrets } from "../secret.ts";
import { movesMax } from "../slot-moves.ts";
import { SnapshotSlots } from "../snapshot-slots.ts";
import { READY } from "../status.ts";
import { RETURNED, Superblock } from "../superblock.ts";

const BLANKS_PER_SLICE = 64;

/**
 * Writes the first journal of a node. Each step erases the sectors that it writes to, so it can be repeated from its
 * beginning.
 */
export class Formatter {
	readonly snapshots: SnapshotSlots;
	private readonly identity: Identity;
	private readonly layout: Layout;
	private readonly limits: Limits;
	private readonly medium: Medium;

	/** @param snapshotSectors sectors of one snapshot slot, from `planLayout` or from the flash's superblock */
	constructor(flash: Flash, limits: Limits, identity: Identity, snapshotSectors: number) {
		assert(identity.id >= 1 && identity.id <= 255, "a node's id is 1 to 255");
		assert(identity.incarnation >= 1 && identity.incarnation <= 65535, "an incarnation is 1 to 65535");
		this.identity = identity;
		this.limits = limits;
		this.layout = new Layout(flash, snapshotSectors, limits.treeSectors);
		this.medium = new Medium(flash, recordBytesMax(limits, flash.sectorSize));
		this.medium.seed = identitySeed(identity);
		this.snapshots = new SnapshotSlots(this.medium, this.layout);
	}

	/**
	 * Erases every sector that does not read as blank.
	 * @param first the first sector to erase
	 */
	*erase(first: number): Slices<void> {
		const { flash } = this.medium;
		for (let flashOffset = first * flash.sectorSize; flashOffset < flash.size; flashOffset += flash.sectorSize) {
			// A failed erase can be ignored: each region erases its sectors again before writing, and replaces a worn sector.
			const isBlank = this.medium.isBlank(flashOffset, flash.sectorSize);
			if (!isBlank) this.medium.tryErase(flashOffset, REGION_FORMAT);
			if (!isBlank || (flashOffset / flash.sectorSize + 1) % BLANKS_PER_SLICE === 0) yield flashOffset / flash.size;
		}
	}

	/** Adds bytes to the snapshot that is being written. */
	writeSnapshot(bytes: Uint8Array, length: number): void {
		let at = 0;
		do {
			this.snapshots.prepare();
			at += this.snapshots.write(bytes, at, length - at);
		} while (at < length);
	}

	/** @returns true if the node has booted since `finish`, and so may have votes and entries that must not be lost */
	hasLived(): boolean {
		const hardState = new HardState(this.medium, this.layout);
		hardState.recover();
		return hardState.bootEpoch > 0;
	}

	/** @returns true if an earlier boot has left an intact first snapshot of this identity on the flash */
	findSnapshot(): boolean {
		const { layout } = this;
		// The flash's earlier node may have moved its snapshot slots, so try every number of moves.
		for (layout.moves = 0; layout.moves <= movesMax(layout); layout.moves++)
			if (this.snapshots.recover(NOT_FOUND, NOT_FOUND) === READY) return true;
		return false;
	}

	/** Writes a hard state with term 0, after which a worn sector can be recorded. Call it before `finish`. */
	createHardState(): void {
		const hardState = new HardState(this.medium, this.layout);
		hardState.moves = this.layout.moves;
		hardState.create();
		this.medium.useSpare(hardState);
	}

	/**
	 * Writes an empty log and, last, the superblocks: from then on the flash belongs to this node.
	 * @param isWitness true for a node that keeps no state
	 * @param flags the flags of the superblock
	 * @param secrets the cluster keys; by default those that are on the flash
	 */
	finish(isWitness: boolean, flags = 0, secrets: Secrets = readSecrets(this.medium.flash)): void {
		const { identity, layout, medium } = this;
		new Log(medium, layout, this.limits).create();
		const superblock = new Superblock();
		superblock.clusterHigh = identity.clusterHigh;
		superblock.clusterLow = identity.clusterLow;
		superblock.id = identity.id;
		superblock.incarnation = identity.incarnation;
		superblock.snapshotSectors = layout.snapshotSectors;
		superblock.treeSectors = layout.snapshots - layout.tree;
		superblock.size = medium.flash.size;
		superblock.sectorSize = medium.sectorSize;
		superblock.isWitness = isWitness;
		superblock.flags = flags;
		superblock.save(medium, secrets);
	}
}

interface FormatOptions {
	/** True for a node that keeps no state. */
	readonly isWitness?: boolean;
	/**
	 * The flags of the superblock. With RETURNED, the flash keeps the superblocks of the old incarnation until the rest
	 * is complete, because after a power cut the node must still know its identity.
	 */
	readonly flags?: number;
	/** The cluster keys. */
	readonly secrets?: Secrets;
}

/**
 * Erases and formats the flash. The superblocks are written last, so after a power cut there is no half-formatted node.
 * @param stream the first snapshot, which holds the initial configuration
 * @param hash the hash of the state in that snapshot
 */
export function* formatting(
	flash: Flash,
	limits: Limits,
	identity: Identity,
	stream: Uint8Array,
	hash: number,
	{ flags = 0, isWitness = false, secrets = [] }: FormatOptions = {},
): Slices<void> {
	const formatter = new Formatter(flash, limits, identity, planLayout(flash, limits).snapshotSectors);
	// A sector that reads as blank may be half erased by an earlier format that lost power. So the steps below erase the
	// sectors that they write to, and later boots erase the other sectors before they use them.
	yield* between(0, 1, formatter.erase((flags & RETURNED) === 0 ? 0 : SUPERBLOCK_SECTORS));
	formatter.createHardState();
	yield 1;
	// This loop ends, because `Medium` stops the node after a few failures.
	do {
		formatter.snapshots.begin(0, 0);
		formatter.writeSnapshot(stream, stream.length);
	} while (!formatter.snapshots.finish(stream.length, hash));
	yield 1;
	formatter.finish(isWitness, flags, secrets);
}

/** As `formatting`, without a pause. */
export function format(...parameters: Parameters<typeof formatting>): void {
	atOnce(formatting(...parameters));
}
