/**
 * A node's flash is replaced by an old image of itself, as from a backup. The node lacks votes and entries that came
 * later, and other members know it (core/replica/peers/boots.ts).
 *
 * A restore that no member can contradict is outside of the fault model. So the fault strikes only if all other members
 * run and know a later boot. If one of them loses its power before the node has noticed, the node loses its hard state
 * too, and has forgotten its promises for sure.
 */
import { OLD_IMAGE } from "../../core/journal/status.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import type { FlashStrikes } from "./flash-strikes.ts";

/** A boot's name is its epoch times this, and a random number. */
const BOOT_RANDOM = 0x10000;

interface Image {
	readonly bytes: Uint8Array;
	readonly incarnation: number;
	readonly epoch: number;
}

export class OldImages {
	private readonly world: World;
	private readonly flashes: FlashStrikes;
	private readonly images = new Map<SimulatedNode, Image>();

	constructor(world: World, flashes: FlashStrikes) {
		this.world = world;
		this.flashes = flashes;
	}

	/** Keeps the node's flash as an image for later, unless there is one. @returns true if it did */
	keep(node: SimulatedNode): boolean {
		const journal = node.replica?.member?.journal;
		if (journal === undefined || this.images.get(node)?.incarnation === node.incarnation) return false;
		const { incarnation } = node;
		this.images.set(node, { bytes: node.flash.bytes.slice(), incarnation, epoch: journal.bootEpoch });
		return true;
	}

	/** @returns true if the node's image can be restored, because all other members know a later boot */
	isReady(node: SimulatedNode): boolean {
		const image = this.images.get(node);
		if (image === undefined || image.incarnation !== node.incarnation) return false;
		return this.world.nodes.every((other) => other === node || this.knownEpoch(other, node) > image.epoch);
	}

	/** @returns the epoch of the latest boot of `node` that another one knows; 0 for none */
	private knownEpoch(other: SimulatedNode, node: SimulatedNode): number {
		const raft = other.replica?.member?.raft;
		const slot = raft?.slots.find(node.id, node.incarnation) ?? -1;
		return raft === undefined || slot < 0 ? 0 : Math.floor(raft.claims.bootOf(slot) / BOOT_RANDOM);
	}

	/** Restores the image on a node without power. */
	restore(node: SimulatedNode): void {
		const image = this.images.get(node);
		if (image === undefined) return;
		this.images.delete(node);
		node.flash.settle();
		node.flash.bytes.set(image.bytes);
		node.isOldImage = true;
	}

	/** Call this when a node loses its power. @returns other nodes that must lose their power too */
	lostPower(lost: SimulatedNode): SimulatedNode[] {
		const isUnnoticed = ({ isOldImage, replica }: SimulatedNode) => isOldImage && replica?.journalStatus !== OLD_IMAGE;
		const unnoticed = this.world.nodes.filter(isUnnoticed);
		for (const node of unnoticed) {
			this.flashes.loseHardState(node, 2);
			// The others do so when they lose their power.
			if (node === lost || node.replica === null) node.isOldImage = false;
		}
		return unnoticed.filter((node) => node.isOldImage);
	}
}
